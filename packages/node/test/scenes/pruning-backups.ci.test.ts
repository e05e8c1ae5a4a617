/** Exports and imports of stores with a window. */
import { concatBytes, utf8 } from "@lattice/model";
import { expect } from "vitest";
import {
  contentOf,
  exportOf,
  headerOf,
  importInto,
  join,
  put,
  putFile,
  type Backup,
} from "../../../../test/harness/nodes/client-steps.ts";
import type { Device } from "../../../../test/harness/nodes/device.ts";
import type { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { allOf } from "../../../../test/harness/nodes/steps.ts";
import {
  digestOf,
  expectFile,
  NOTES,
  pruneAll,
  stranger,
  TEAM,
  warningsOf,
  WINDOW_MS,
  windowScene,
  wipe,
} from "./scene.ts";

const PHOTO = utf8("a photo ".repeat(1_000));
const partCountOf = async (file: Backup) => (await headerOf(file)).stores[1]!.window!.partCount;
const checkpointOf = async ({ client }: Device) => (await client.store.status(NOTES)).window!.checkpoint;

async function exported(...given: Parameters<typeof exportOf>): Promise<Backup> {
  const backup = await exportOf(...given);
  expect((await headerOf(backup)).missing).toEqual([]);
  return backup;
}

/** Gives the snapshot more parts than a switch asks for at once. */
async function fill(device: Device): Promise<void> {
  for (let at = 0; at < 12; at++) await put(device, `large${at}`, `${at}`.padEnd(100_000));
}

windowScene(
  "a backup restores the snapshot, later writes, files and children after a lost disk",
  [],
  async (mesh, ann) => {
    await fill(ann);
    const file = await putFile(ann, "photo", PHOTO);
    await ann.client.store.create({ name: "below", parent: "notes" });
    await put(ann, "k", "below", "below");
    await pruneAll(mesh, ann);
    await put(ann, "large0", "later");
    const digest = digestOf(ann);
    const checkpoint = await checkpointOf(ann);
    const backup = await exported(ann);
    expect(await partCountOf(backup)).toBeGreaterThan(12);
    await wipe(ann);
    expect((await importInto(ann, backup)).warnings).toEqual([]);
    expect([digestOf(ann), await checkpointOf(ann)]).toEqual([digest, checkpoint]);
    expect(await contentOf(ann, "below")).toEqual({ k: "below" });
    await expectFile(ann, file, PHOTO);
    expect((await importInto(ann, backup)).newCount).toBe(0);
    await put(ann, "k", "goes on");
    expect((await ann.client.store.forks(NOTES)).forks).toEqual([]);
  },
);

windowScene(
  "an incremental export has the snapshot only if the checkpoint has changed",
  ["writer"],
  async (mesh, ann, ben) => {
    await put(ann, "a", "1");
    await put(ben, "b", "1");
    const chain = [await exported(ann)];
    const next = async () => void chain.push(await exported(ann, { since: chain.at(-1)! }));
    await pruneAll(mesh, ann);
    await next();
    await next();
    await put(ben, "b", "2");
    await mesh.pass(1_000);
    await next();
    await put(ann, "a", "2");
    await next();
    expect(await Promise.all(chain.map(async (file) => (await partCountOf(file)) > 0))).toEqual([
      false,
      true,
      false,
      false,
      false,
    ]);
    expect((await headerOf(chain[4]!)).stores[1]!.intentionCount).toBe(1n);
    const guest = await stranger(mesh);
    await importInto(guest, chain[0]!);
    await expect(importInto(guest, chain[3]!)).rejects.toThrow("continues an earlier export");
    for (const file of chain) await importInto(guest, file);
    expect(await contentOf(guest)).toEqual({ a: "2", b: "2" });
    // A node that has pruned the base of a file still has it.
    await pruneAll(mesh, ann);
    for (const file of chain.toReversed()) expect((await importInto(ann, file)).newCount).toBe(0);
  },
);

windowScene(
  "an old backup brings back a lost write, but nothing that was erased",
  ["writer"],
  async (mesh, ann, ben) => {
    await put(ben, "password", "hunter2-secret");
    await putFile(ben, "scan", utf8("hunter2-secret on paper"));
    const file = await putFile(ben, "photo", PHOTO);
    await mesh.pass(1_000);
    await ann.stop();
    await put(ben, "lost", "only in the backup");
    const backup = await exported(ben);
    await ben.stop();
    await ann.start();
    for (const key of ["password", "scan"])
      await ann.client.store.erase({ ...NOTES, key: utf8(key), force: true });
    await pruneAll(mesh, ann);
    const checkpoint = await checkpointOf(ann);
    await ann.client.store.keepArchives({ ...NOTES, keepMs: 0n });
    const { intentionCount } = await ann.client.store.status(NOTES);
    expect((await importInto(ann, backup)).newCount).toBe(1);
    expect((await ann.client.store.status(NOTES)).intentionCount).toBe(intentionCount + 1n);
    expect(await contentOf(ann)).toEqual({ lost: "only in the backup", photo: "" });
    expect(await checkpointOf(ann)).toBe(checkpoint);
    await expectFile(ann, file, PHOTO);
    expect((await ann.diskText()).includes("hunter2-secret")).toBe(false);
  },
);

windowScene(
  "a file carries a checkpoint to a member without a network, which keeps its own writes",
  ["writer"],
  async (mesh, ann, ben) => {
    await ben.stop();
    await put(ann, "a", "ann");
    await pruneAll(mesh, ann);
    const whole = await exported(ann);
    const childAlone = await exported(ann, NOTES);
    await ann.stop();
    await ben.start();
    await put(ben, "b", "ben");
    await expect(importInto(ben, childAlone)).rejects.toThrow('does not know the checkpoint of "notes"');
    await importInto(ben, whole);
    const digest = digestOf(ben);
    const back = await exported(ben, { since: whole });
    await ben.stop();
    await ann.start();
    await importInto(ann, back);
    expect([await contentOf(ann), digestOf(ann)]).toEqual([{ a: "ann", b: "ben" }, digest]);
  },
);

/** Ann and Ben each prune their own write while apart. Returns an export of each. Ben's checkpoint is the better one. */
async function makeRivals(mesh: Mesh, ann: Device, ben: Device): Promise<Backup[]> {
  const files: Backup[] = [];
  await ann.client.store.create({ name: "other", parent: "team" });
  await mesh.pass(2_000);
  for (const device of [ann, ben]) await device.stop();
  for (const device of [ann, ben]) {
    await device.start();
    for (const store of ["notes", "other"]) await put(device, device.name, "1", store);
    await pruneAll(mesh, device);
    files.push(await exported(device));
    await device.stop();
  }
  return files;
}

windowScene(
  "a rival's snapshot that cannot be merged is refused, and the other stores are imported",
  ["admin"],
  async (mesh, ann, ben) => {
    const [hers, his] = await makeRivals(mesh, ann, ben);
    for (const [device, file] of [
      [ben, hers!],
      [ann, his!],
    ] as const) {
      await device.start();
      await device.client.store.keepArchives({ ...NOTES, keepMs: 0n });
      await expect(importInto(device, file)).rejects.toThrow(
        /^"notes" was not imported, because its snapshot .* empty data directory$/,
      );
      expect(await contentOf(device)).toEqual({ [device.name]: "1" });
      expect(await contentOf(device, "other")).toEqual({ ann: "1", ben: "1" });
      await device.stop();
    }
  },
);

windowScene(
  "the children that only a refused snapshot lists are left out with it, and later stores are imported",
  ["admin"],
  async (mesh, ann, ben) => {
    await ann.stop();
    await put(ben, "ben", "1");
    await pruneAll(mesh, ben);
    await ben.client.store.keepArchives({ ...NOTES, keepMs: 0n });
    await ben.stop();
    await ann.start();
    await ann.client.store.create({ name: "below", parent: "notes" });
    await ann.client.store.create({ name: "deeper", parent: "below" });
    await pruneAll(mesh, ann);
    // A file orders siblings by their hashes.
    let last = "deeper";
    for (let at = 0; last === "deeper"; at++) {
      await ann.client.store.create({ name: `other${at}`, parent: "team" });
      last = (await headerOf(await exported(ann))).stores.at(-1)!.name;
    }
    await put(ann, "k", "v", last);
    const file = await exported(ann);
    await ann.stop();
    await ben.start();
    await expect(importInto(ben, file)).rejects.toThrow('"notes" was not imported, because its snapshot');
    expect([await contentOf(ben), await contentOf(ben, last)]).toEqual([{ ben: "1" }, { k: "v" }]);
  },
);

windowScene("a better rival is imported with the help of the archives", ["admin"], async (mesh, ann, ben) => {
  const [, his] = await makeRivals(mesh, ann, ben);
  await ann.start();
  await importInto(ann, his!);
  expect(await contentOf(ann)).toEqual({ ann: "1", ben: "1" });
});

windowScene(
  "writes that only the archives have make an export incomplete, and stop a delete",
  ["admin"],
  async (mesh, ann, ben) => {
    const [hers, his] = await makeRivals(mesh, ann, ben);
    await wipe(ann);
    await importInto(ann, hers!);
    expect((await importInto(ann, his!)).warnings.join()).toContain("only in this node's archives");
    const [first] = await allOf(ann.client.store.export(TEAM));
    expect(first!.missing).toEqual([`writes in "team/notes" that are only in the exporting node's archives`]);
    await ben.start();
    await mesh.pass(5_000);
    await ann.client.store.syncChildren({ ...TEAM, pattern: "none" });
    await ann.client.store.delete({ store: "other" });
    await expect(ann.client.store.delete(NOTES)).rejects.toThrow("may exist only on this node");
  },
);

windowScene(
  "a cut checkpoint is imported only to restore a node",
  ["admin", "writer"],
  async (mesh, ann, ben, cara) => {
    await put(cara, "plan", "real");
    await mesh.pass(2_000);
    await cara.stop();
    const before = await exported(ann);
    const sinceMs = BigInt(ann.node.nowMs);
    await mesh.pass(1_000);
    await put(ann, "a", "ann");
    await mesh.pass(1_000);
    await ben.client.store.erase(NOTES);
    await mesh.pass(3_000);
    await ben.stop();
    await ann.client.store.keepArchives({ ...NOTES, keepMs: 0n });
    await ann.client.store.revoke({ ...TEAM, member: "ben", sinceMs });
    const checkpoint = await checkpointOf(ann);
    const after = await exported(ann, { since: before });
    await ann.stop();
    await cara.start();
    await expect(importInto(cara, after)).rejects.toThrow("a revocation has cut its checkpoint");
    expect(await contentOf(cara)).toEqual({ plan: "real" });
    await cara.stop();
    await wipe(ann);
    await importInto(ann, before);
    expect((await importInto(ann, after)).warnings.join()).toContain(
      "a revocation has cut the checkpoint by ben",
    );
    expect(await contentOf(ann)).toEqual({ plan: "real", a: "ann" });
    await ann.client.store.prune({ ...NOTES, from: checkpoint, force: true });
    expect(warningsOf(ann).join()).not.toContain("revocation has cut");
  },
);

windowScene(
  "a switch at any part of an export ends it with a request to repeat it",
  [],
  async (mesh, ann) => {
    await putFile(ann, "photo", PHOTO);
    await pruneAll(mesh, ann);
    await put(ann, "k", "1");
    for (let at = 1, isWhole = false; !isWhole; at++) {
      const file: Uint8Array[] = [];
      try {
        for await (const { data } of ann.client.store.export(TEAM))
          if (file.push(data) === at) await ann.client.store.prune(NOTES);
      } catch (error) {
        expect(error).toMatchObject({
          code: "unavailable",
          message: '"team/notes" was pruned or rebuilt during the export: export again',
        });
        continue;
      }
      isWhole = true;
      expect(at).toBeGreaterThan(5);
      const guest = await stranger(mesh);
      await importInto(guest, file);
      expect(digestOf(guest)).toBe(digestOf(ann));
    }
  },
);

windowScene(
  "an import that stops inside the snapshot changes nothing there, and can be repeated",
  [],
  async (mesh, ann) => {
    await fill(ann);
    await pruneAll(mesh, ann);
    const digest = digestOf(ann);
    const backup = await exported(ann);
    const half = backup.slice(0, 8);
    await wipe(ann);
    await expect(importInto(ann, half)).rejects.toThrow("cut off");
    await expect(put(ann, "k", "would fork")).rejects.toMatchObject({ code: "unavailable" });
    // The switch gives up by itself, and also when the node stops or another import begins.
    await mesh.pass(4 * WINDOW_MS);
    await ann.client.store.rebuild(NOTES);
    expect(await checkpointOf(ann)).toBe("start");
    await expect(importInto(ann, half)).rejects.toThrow("cut off");
    await ann.stop();
    await ann.start();
    await expect(importInto(ann, half)).rejects.toThrow("cut off");
    await importInto(ann, backup);
    expect(digestOf(ann)).toBe(digest);
  },
);

windowScene("a part that the root's checkpoint does not name is refused", [], async (mesh, ann) => {
  await put(ann, "k", "real");
  await pruneAll(mesh, ann);
  const backup = await exported(ann);
  await wipe(ann);
  const { store } = ann.client;
  const changing: typeof store.import = ({ batch, ...request }, options) => {
    const part = batch?.snapshotPart;
    const changed =
      part?.index === 2
        ? { snapshotPart: { index: 2, data: concatBytes(part.data!, Uint8Array.of(0)) } }
        : {};
    return store.import({ ...request, batch: { ...batch!, ...changed } }, options);
  };
  await expect(importInto({ client: { store: { ...store, import: changing } } }, backup)).rejects.toThrow(
    "part 2 of the snapshot is not the one",
  );
  await expect(contentOf(ann)).rejects.toThrow("repeat the import");
  await importInto(ann, backup);
  expect(await contentOf(ann)).toEqual({ k: "real" });
});

windowScene(
  "a member with a lost disk returns by a link, although all its writes are covered",
  ["writer"],
  async (mesh, ann, ben) => {
    await put(ben, "b", "1");
    const file = await putFile(ben, "photo", PHOTO);
    await ben.client.store.wait(NOTES);
    await pruneAll(mesh, ann);
    await mesh.pass(2_000);
    await wipe(ben);
    await join(ben, (await ann.client.store.link(TEAM)).link);
    await mesh.pass(5_000);
    await put(ben, "b", "2");
    await ben.client.store.wait(NOTES);
    await expectFile(ben, file, PHOTO);
    expect([await contentOf(ann), warningsOf(ben)]).toEqual([{ b: "2", photo: "" }, []]);
    expect((await ann.client.store.forks(NOTES)).forks).toEqual([]);
  },
);

windowScene(
  "a member that restores an old backup catches up with a later checkpoint",
  ["writer"],
  async (mesh, ann, ben) => {
    await put(ben, "b", "1");
    await pruneAll(mesh, ann);
    await mesh.pass(2_000);
    const backup = await exported(ben);
    await put(ben, "b", "2");
    await pruneAll(mesh, ann);
    await wipe(ben);
    await importInto(ben, backup);
    await mesh.pass(10_000);
    expect(await contentOf(ben)).toEqual({ b: "2" });
    await put(ben, "b", "3");
    await ben.client.store.wait(NOTES);
    expect((await ann.client.store.forks(NOTES)).forks).toEqual([]);
  },
);
