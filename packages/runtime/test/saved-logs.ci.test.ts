/** Stores of `core:logstore` that earlier code has saved. That of schema 1 is from code without rules. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { idText, openStore, verifyStore } from "@lattice/kernel";
import { logstore } from "@lattice/logstore";
import { toHex } from "@lattice/model";
import { expect, it, onTestFinished } from "vitest";
import { folderDevice } from "../src/index.ts";

it.each([
  {
    schema: 1,
    keeps: "all entries",
    digest: "d767b6c06d88fb2123069e99df8e622b1214dbf2a50f1e6a88aacb5facadef1b",
  },
  {
    schema: 2,
    keeps: "the last 2 entries",
    digest: "9eba3a146d8e3ad96f18aaafe2781c7c9c23f97d57f25e1f352868a850f48b69",
  },
])(
  "a saved log of schema $schema opens with the same state, and in a node",
  async ({ schema, keeps, digest }) => {
    const directory = mkdtempSync(join(tmpdir(), "lattice-log-"));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    for (const [folder, name] of Object.entries({ intentions: "log.db", state: "state.db" })) {
      mkdirSync(join(directory, folder));
      const saved = readFileSync(join(import.meta.dirname, `saved-logs/schema-${schema}/${name}.gz`));
      writeFileSync(join(directory, folder, name), gunzipSync(saved));
    }
    writeFileSync(join(directory, "identity.key"), new Uint8Array(32).fill(1), { mode: 0o600 });
    await using store = await openStore({ directory, type: logstore });
    expect((await verifyStore(store)).problems).toEqual([]);
    expect(
      (await store.methods.read({})).entries.map(({ content }) => new TextDecoder().decode(content)),
    ).toEqual(["one", "", "three"]);
    expect(await store.methods.retention({})).toMatchObject({ keeps });
    expect(toHex(store.state!.digest())).toBe(digest);
    await store.methods.append({});
    expect(store.system.schemaNow()).toBe(schema);

    await store.close();
    await using taken = await folderDevice(directory, { listen: [] }).open(undefined, { type: logstore });
    expect(taken.id).toBe(idText(store.id));
    await taken.client.append({});
  },
);
