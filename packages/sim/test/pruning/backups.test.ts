/** Exports and imports of stores with a window. */
import { importExport, verifyExport } from "@lattice/api/backup";
import { concatBytes, utf8 } from "@lattice/model";
import { expect } from "vitest";
import type { Person } from "../../src/life/person.ts";
import { allOf } from "../../src/life/step.ts";
import type { Team } from "../../src/life/team.ts";
import {
  contentOf,
  digestOf,
  expectFile,
  exported,
  hasOnDisk,
  idOf,
  imported,
  NOTES,
  pruneAll,
  put,
  putFile,
  scene,
  streamOf,
  TEAM,
  warningsOf,
  WINDOW_MS,
  wipe,
} from "./window-scene.ts";

const PHOTO = utf8("a photo ".repeat(1_000));
const partCountOf = async (file: Uint8Array[]) =>
  (await verifyExport(streamOf(file))).stores[1]!.window!.partCount;
const checkpointOf = async ({ client }: Person) => (await client!.store.status(NOTES)).window!.checkpoint;

/** Gives the snapshot more parts than a switch asks for at once. */
async function fill(person: Person): Promise<void> {
  for (let at = 0; at < 12; at++) await put(person, `large${at}`, `${at}`.padEnd(100_000));
}

scene(
  "a backup restores the snapshot, later writes, files and children after a lost disk",
  [],
  async (team, ann) => {
    await fill(ann);
    const file = await putFile(ann, "photo", PHOTO);
    await ann.client!.store.create({ name: "below", parent: "notes" });
    await put(ann, "k", "below", "below");
    await pruneAll(team, ann);
    await put(ann, "large0", "later");
    const [digest, checkpoint, backup] = [digestOf(ann), await checkpointOf(ann), await exported(ann)];
    expect(await partCountOf(backup)).toBeGreaterThan(12);
    await wipe(ann);
    expect((await imported(ann, backup)).warnings).toEqual([]);
    expect([digestOf(ann), await checkpointOf(ann)]).toEqual([digest, checkpoint]);
    expect(await contentOf(ann, "below")).toEqual({ k: "below" });
    await expectFile(ann, file, PHOTO);
    expect((await imported(ann, backup)).newCount).toBe(0);
    await put(ann, "k", "goes on");
    expect((await ann.client!.store.forks(NOTES)).forks).toEqual([]);
  },
);

scene(
  "an incremental export has the snapshot only if the checkpoint has changed",
  ["writer"],
  async (team, ann, ben) => {
    await put(ann, "a", "1");
    await put(ben, "b", "1");
    const chain = [await exported(ann)];
    const next = async () => void chain.push(await exported(ann, { since: chain.at(-1)! }));
    await pruneAll(team, ann);
    await next();
    await next();
    await put(ben, "b", "2");
    await team.pause(1_000);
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
    expect((await verifyExport(streamOf(chain[4]!))).stores[1]!.intentionCount).toBe(1n);
    const guest = await team.stranger();
    await imported(guest, chain[0]!);
    await expect(imported(guest, chain[3]!)).rejects.toThrow("continues an earlier export");
    for (const file of chain) await imported(guest, file);
    expect(await contentOf(guest)).toEqual({ a: "2", b: "2" });
    // A node that has pruned the base of a file still has it.
    await pruneAll(team, ann);
    for (const file of chain.toReversed()) expect((await imported(ann, file)).newCount).toBe(0);
  },
);

scene(
  "an old backup brings back a lost write, but nothing that was erased",
  ["writer"],
  async (team, ann, ben) => {
    await put(ben, "password", "hunter2-secret");
    await putFile(ben, "scan", utf8("hunter2-secret on paper"));
    const file = await putFile(ben, "photo", PHOTO);
    await team.pause(1_000);
    await ann.stop();
    await put(ben, "lost", "only in the backup");
    const backup = await exported(ben);
    await ben.stop();
    await ann.start();
    for (const key of ["password", "scan"])
      await ann.client!.store.erase({ ...NOTES, key: utf8(key), force: true });
    await pruneAll(team, ann);
    const checkpoint = await checkpointOf(ann);
    await ann.client!.store.keepArchives({ ...NOTES, keepMs: 0n });
    const { intentionCount } = await ann.client!.store.status(NOTES);
    expect((await imported(ann, backup)).newCount).toBe(1);
    expect((await ann.client!.store.status(NOTES)).intentionCount).toBe(intentionCount + 1n);
    expect(await contentOf(ann)).toEqual({ lost: "only in the backup", photo: "" });
    expect(await checkpointOf(ann)).toBe(checkpoint);
    await expectFile(ann, file, PHOTO);
    const id = idOf(ann);
    await ann.stop();
    expect(hasOnDisk(ann, id, "hunter2-secret")).toBe(false);
  },
);

scene(
  "a file carries a checkpoint to a member without a network, which keeps its own writes",
  ["writer"],
  async (team, ann, ben) => {
    await ben.stop();
    await put(ann, "a", "ann");
    await pruneAll(team, ann);
    const [whole, childAlone] = [await exported(ann), await exported(ann, NOTES)];
    await ann.stop();
    await ben.start();
    await put(ben, "b", "ben");
    await expect(imported(ben, childAlone)).rejects.toThrow('does not know the checkpoint of "notes"');
    await imported(ben, whole);
    const [digest, back] = [digestOf(ben), await exported(ben, { since: whole })];
    await ben.stop();
    await ann.start();
    await imported(ann, back);
    expect([await contentOf(ann), digestOf(ann)]).toEqual([{ a: "ann", b: "ben" }, digest]);
  },
);

/** Ann and Ben each prune their own write while apart. Returns an export of each. Ben's checkpoint is the better one. */
async function makeRivals(team: Team, ann: Person, ben: Person): Promise<Uint8Array[][]> {
  const files: Uint8Array[][] = [];
  await ann.client!.store.create({ name: "other", parent: "team" });
  await team.pause(2_000);
  for (const person of [ann, ben]) await person.stop();
  for (const person of [ann, ben]) {
    await person.start();
    for (const store of ["notes", "other"]) await put(person, person.name, "1", store);
    await pruneAll(team, person);
    files.push(await exported(person));
    await person.stop();
  }
  return files;
}

scene(
  "a rival's snapshot that cannot be merged is refused, and the other stores are imported",
  ["admin"],
  async (team, ann, ben) => {
    const [hers, his] = await makeRivals(team, ann, ben);
    for (const [person, file] of [
      [ben, hers!],
      [ann, his!],
    ] as const) {
      await person.start();
      await person.client!.store.keepArchives({ ...NOTES, keepMs: 0n });
      await expect(imported(person, file)).rejects.toThrow(
        /^"notes" was not imported, because its snapshot .* empty data directory$/,
      );
      expect(await contentOf(person)).toEqual({ [person.name]: "1" });
      expect(await contentOf(person, "other")).toEqual({ ann: "1", ben: "1" });
      await person.stop();
    }
  },
);

scene("a better rival is imported with the help of the archives", ["admin"], async (team, ann, ben) => {
  const [, his] = await makeRivals(team, ann, ben);
  await ann.start();
  await imported(ann, his!);
  expect(await contentOf(ann)).toEqual({ ann: "1", ben: "1" });
});

scene(
  "writes that only the archives have make an export incomplete, and stop a delete",
  ["admin"],
  async (team, ann, ben) => {
    const [hers, his] = await makeRivals(team, ann, ben);
    await wipe(ann);
    await imported(ann, hers!);
    expect((await imported(ann, his!)).warnings.join()).toContain("only in this node's archives");
    const [first] = await allOf(ann.client!.store.export(TEAM));
    expect(first!.missing).toEqual([`writes in "team/notes" that are only in the exporting node's archives`]);
    await ben.start();
    await team.pause(5_000);
    await ann.client!.store.syncChildren({ ...TEAM, pattern: "none" });
    await ann.client!.store.delete({ store: "other" });
    await expect(ann.client!.store.delete(NOTES)).rejects.toThrow("may exist only on this node");
  },
);

scene(
  "a cut checkpoint is imported only to restore a node",
  ["admin", "writer"],
  async (team, ann, ben, cara) => {
    await put(cara, "plan", "real");
    await team.pause(2_000);
    await cara.stop();
    const [before, sinceMs] = [await exported(ann), BigInt(ann.machine.node!.nowMs)];
    await team.pause(1_000);
    await put(ann, "a", "ann");
    await team.pause(1_000);
    await ben.client!.store.erase(NOTES);
    await team.pause(3_000);
    await ben.stop();
    await ann.client!.store.revoke({ ...TEAM, member: "ben", sinceMs });
    const [checkpoint, after] = [await checkpointOf(ann), await exported(ann, { since: before })];
    await ann.stop();
    await cara.start();
    await expect(imported(cara, after)).rejects.toThrow("a revocation has cut its checkpoint");
    expect(await contentOf(cara)).toEqual({ plan: "real" });
    await cara.stop();
    await wipe(ann);
    await imported(ann, before);
    expect((await imported(ann, after)).warnings.join()).toContain(
      "a revocation has cut the checkpoint by ben",
    );
    expect(await contentOf(ann)).toEqual({ plan: "real", a: "ann" });
    await ann.client!.store.prune({ ...NOTES, from: checkpoint, force: true });
    expect(warningsOf(ann).join()).not.toContain("revocation has cut");
  },
);

scene("a switch at any part of an export ends it with a request to repeat it", [], async (team, ann) => {
  await putFile(ann, "photo", PHOTO);
  await pruneAll(team, ann);
  await put(ann, "k", "1");
  for (let at = 1, isWhole = false; !isWhole; at++) {
    const file: Uint8Array[] = [];
    try {
      for await (const { data } of ann.client!.store.export(TEAM))
        if (file.push(data) === at) await ann.client!.store.prune(NOTES);
    } catch (error) {
      expect(error).toMatchObject({
        code: "unavailable",
        message: '"team/notes" was pruned or rebuilt during the export: export again',
      });
      continue;
    }
    isWhole = true;
    expect(at).toBeGreaterThan(5);
    const guest = await team.stranger();
    await imported(guest, file);
    expect(digestOf(guest)).toBe(digestOf(ann));
  }
});

scene(
  "an import that stops inside the snapshot changes nothing there, and can be repeated",
  [],
  async (team, ann) => {
    await fill(ann);
    await pruneAll(team, ann);
    const [digest, backup] = [digestOf(ann), await exported(ann)];
    const half = backup.slice(0, 8);
    await wipe(ann);
    await expect(imported(ann, half)).rejects.toThrow("cut off");
    await expect(put(ann, "k", "would fork")).rejects.toMatchObject({ code: "unavailable" });
    // The switch gives up by itself, and also when the node stops or another import begins.
    await team.pause(4 * WINDOW_MS);
    await ann.client!.store.rebuild(NOTES);
    expect(await checkpointOf(ann)).toBe("start");
    await expect(imported(ann, half)).rejects.toThrow("cut off");
    await ann.stop();
    await ann.start();
    await expect(imported(ann, half)).rejects.toThrow("cut off");
    await imported(ann, backup);
    expect(digestOf(ann)).toBe(digest);
  },
);

scene("a part that the root's checkpoint does not name is refused", [], async (team, ann) => {
  await put(ann, "k", "real");
  await pruneAll(team, ann);
  const backup = await exported(ann);
  await wipe(ann);
  const { store } = ann.client!;
  const changing: typeof store.import = ({ batch, ...request }, options) => {
    const part = batch?.snapshotPart;
    const changed =
      part?.index === 2
        ? { snapshotPart: { index: 2, data: concatBytes(part.data!, Uint8Array.of(0)) } }
        : {};
    return store.import({ ...request, batch: { ...batch!, ...changed } }, options);
  };
  await expect(importExport({ store: { ...store, import: changing } }, streamOf(backup))).rejects.toThrow(
    "part 2 of the snapshot is not the one",
  );
  expect(await contentOf(ann)).toEqual({});
});

scene(
  "a member with a lost disk returns by a link, although all its writes are covered",
  ["writer"],
  async (team, ann, ben) => {
    await put(ben, "b", "1");
    const file = await putFile(ben, "photo", PHOTO);
    await ben.client!.store.wait(NOTES);
    await pruneAll(team, ann);
    await team.pause(2_000);
    await wipe(ben);
    await allOf(ben.client!.node.join({ token: (await ann.client!.store.link(TEAM)).link }));
    await team.pause(5_000);
    await put(ben, "b", "2");
    await ben.client!.store.wait(NOTES);
    await expectFile(ben, file, PHOTO);
    expect([await contentOf(ann), warningsOf(ben)]).toEqual([{ b: "2", photo: "" }, []]);
    expect((await ann.client!.store.forks(NOTES)).forks).toEqual([]);
  },
);

scene(
  "a member that restores an old backup catches up with a later checkpoint",
  ["writer"],
  async (team, ann, ben) => {
    await put(ben, "b", "1");
    await pruneAll(team, ann);
    await team.pause(2_000);
    const backup = await exported(ben);
    await put(ben, "b", "2");
    await pruneAll(team, ann);
    await wipe(ben);
    await imported(ben, backup);
    await team.pause(10_000);
    expect(await contentOf(ben)).toEqual({ b: "2" });
    await put(ben, "b", "3");
    await ben.client!.store.wait(NOTES);
    expect((await ann.client!.store.forks(NOTES)).forks).toEqual([]);
  },
);
