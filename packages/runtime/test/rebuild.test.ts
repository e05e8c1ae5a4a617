import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { methodsOfStore, uploadFile } from "@lattice/api";
import { KvStoreClient } from "@lattice/kvstore";
import { equalBytes, idHash, toHex, utf8 } from "@lattice/model";
import { expect, it, onTestFinished } from "vitest";
import { openRuntime } from "../src/index.ts";

it("clients see the progress of a rebuild, and their writes and watches outlast it", async () => {
  const dataDirectory = mkdtempSync(join(tmpdir(), "lattice-rebuild-"));
  onTestFinished(() => rmSync(dataDirectory, { recursive: true }));
  await using runtime = await openRuntime({ dataDirectory, listen: [{ host: "127.0.0.1" }], serve: false });
  const { client } = runtime;
  await client.store.create({ name: "notes" });
  await client.store.create({ name: "child", parent: "notes" });
  const [notes, child] = ["notes", "child"].map((store) =>
    methodsOfStore(client, { store, service: KvStoreClient }),
  );
  const last = utf8("last");
  const watching = (async (): Promise<boolean> => {
    for await (const { key } of notes!.watch({})) if (equalBytes(key, last)) return true;
    return false;
  })();
  const done = new AbortController();
  const stages = new Set<string>();
  const writing = [notes!, child!].map(async (store) => {
    let count = 0;
    while (!done.signal.aborted) {
      await store.put({ key: utf8(`k${count++}`), value: last });
      for (const { kind, stage } of (await client.store.listTasks({})).tasks) stages.add(`${kind} ${stage}`);
    }
    expect(Number((await store.count({})).count)).toBe(count);
  });
  await Promise.all([client.store.rebuild({ store: "notes" }).finally(() => done.abort()), ...writing]);
  await notes!.put({ key: last, value: last });
  expect(await watching).toBe(true);
  expect([...stages]).toEqual(["rebuild copy"]);
  expect(await client.store.listTasks({})).toEqual({ tasks: [] });
});

it("a command that has not written yet runs again if its store is replaced under it", async () => {
  const dataDirectory = mkdtempSync(join(tmpdir(), "lattice-rebuild-"));
  onTestFinished(() => rmSync(dataDirectory, { recursive: true }));
  await using runtime = await openRuntime({ dataDirectory, listen: [{ host: "127.0.0.1" }], serve: false });
  const { client, node } = runtime;
  await client.store.create({ name: "notes" });
  const notes = methodsOfStore(client, { store: "notes", service: KvStoreClient });
  const key = utf8("k");
  const file = await uploadFile(client, { store: "notes", content: [utf8("content")] });
  await notes.put({ key, file });
  const version = toHex(idHash(node.open("notes").history.local.ownTip().id));
  await notes.delete({ key });
  node.open("notes").state!.useFileHolder(async () => {
    await client.store.rebuild({ store: "notes" });
    return true;
  });
  await notes.restore({ key, version });
  expect(await notes.get({ key })).toMatchObject({ file });
});
