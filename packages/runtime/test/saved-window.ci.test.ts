/** A node that earlier code has saved: its store `notes` has a snapshot of version 1, an archive, and one later write. */
import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { gunzipSync } from "node:zlib";
import { methodsOfStore } from "@lattice/api";
import { KvStoreClient } from "@lattice/kvstore";
import { expect, it, onTestFinished } from "vitest";
import { openRuntime } from "../src/index.ts";

const SAVED = join(import.meta.dirname, "saved-window");
const NOTES = { store: "notes" };
const BEFORE_CHECKPOINT_MS = 1_798_448_533_817;

it.each([
  ["with its state", "**/*.gz"],
  ["without its state", "**/!(state.db).gz"],
])("a saved store with a window opens %s", async (_how, pattern) => {
  const dataDirectory = mkdtempSync(join(tmpdir(), "lattice-window-"));
  onTestFinished(() => rmSync(dataDirectory, { recursive: true }));
  for (const file of globSync(pattern, { cwd: SAVED })) {
    mkdirSync(join(dataDirectory, dirname(file)), { recursive: true });
    writeFileSync(join(dataDirectory, file.slice(0, -3)), gunzipSync(readFileSync(join(SAVED, file))));
  }
  writeFileSync(join(dataDirectory, "identity.key"), new Uint8Array(32).fill(1), { mode: 0o600 });
  await using runtime = await openRuntime({ dataDirectory, serve: false, listen: [{ host: "127.0.0.1" }] });
  const { client } = runtime;
  const content = async (at?: number): Promise<string[]> => {
    const keys = methodsOfStore(client, { ...NOTES, service: KvStoreClient, ...(at && { at }) });
    return (await keys.list({})).entries.map(({ key, value }) =>
      [key, value].map((bytes) => new TextDecoder().decode(bytes)).join("="),
    );
  };
  expect(await content()).toEqual(["kept=old", "plan=third"]);
  expect(await content(BEFORE_CHECKPOINT_MS)).toEqual(["gone=soon", "plan=first"]);
  const { window } = await client.store.status(NOTES);
  expect(window).toMatchObject({ checkpoint: "77db32c7", coveredCount: 5n, archiveCount: 1 });
  for (const store of ["team", "notes"]) expect((await client.store.verify({ store })).problems).toEqual([]);
});
