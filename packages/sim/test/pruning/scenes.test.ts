/** Checkpoints, rivals and erasures between whole nodes. Through the API, in simulated time. */
import { methodsOfStore } from "@lattice/api";
import { KvStoreClient } from "@lattice/kvstore";
import { toBatches } from "@lattice/kernel";
import { checkpointName, checkpointOp, writeSnapshot } from "@lattice/kernel/internal/pruning";
import { say, sha256, toHex, utf8 } from "@lattice/model";
import { checkpoint } from "@lattice/proto";
import { expect, it } from "vitest";
import type { Person } from "../../src/life/person.ts";
import { found } from "../../src/life/simulate-life.ts";
import { allOf } from "../../src/life/step.ts";
import { Team } from "../../src/life/team.ts";

const NOTES = { store: "notes" };
const WINDOW_MS = 20_000;

/** Ann owns `team` with the child `notes`, which has a window. The others have the given roles. */
function scene(
  title: string,
  roles: string[],
  play: (team: Team, ...people: [Person, Person, Person]) => Promise<void>,
) {
  it(title, async () => {
    const plan = { seed: "1", roles, actions: [], untilMs: 0 };
    const team = new Team(plan, { keepsTimeline: false });
    const people = team.people as [Person, Person, Person];
    await team.finish(found(team, plan));
    await team.finish(
      people[0].client!.store.create({ name: "notes", parent: "team", windowMs: BigInt(WINDOW_MS) }),
    );
    await team.finish(team.pause(3_000));
    await team.finish(play(team, ...people));
    for (const { client } of people.filter((each) => each.client))
      expect((await team.finish(client!.store.verify(NOTES))).problems).toEqual([]);
  });
}

const notes = ({ machine }: Person) => machine.node!.open("notes");
const keys = (person: Person) => person.keys(person.machine.node!.resolve("notes").row.id);
const put = (person: Person, key: string, value: string) =>
  keys(person).put({ key: utf8(key), value: utf8(value) });
const windowOf = async ({ client }: Person) => (await client!.store.status(NOTES)).window!;
const warningsOf = ({ machine }: Person) => machine.node!.warnings().map((each) => say(each));

async function contentOf(person: Person): Promise<Record<string, string>> {
  const { entries } = await keys(person).list({});
  return Object.fromEntries(
    entries.map(({ key, value }) => [key, value].map((bytes) => new TextDecoder().decode(bytes))),
  );
}

async function expectAll(people: Person[], content: Record<string, string>): Promise<void> {
  for (const person of people) expect(await contentOf(person), person.name).toEqual(content);
  expect(new Set(people.map((person) => toHex(notes(person).state!.digest()))).size).toBe(1);
  expect(people.flatMap(warningsOf)).toEqual([]);
}

/** Rewrites one key once a second. */
async function rewrite(team: Team, person: Person, key: string, count: number): Promise<void> {
  for (let at = 1; at <= count; at++) {
    await put(person, key, `${at}`);
    await team.pause(1_000);
  }
}

function isOnDisk({ machine }: Person, text: string): boolean {
  const rows = [...machine.disk.image().values()].flatMap((file) => file.rows);
  return rows.some(([, key, value]) => Buffer.concat([key, value]).includes(text));
}

scene(
  "only the checkpointer prunes unasked, once in a window, and if it pays",
  ["admin"],
  async (team, ann, ben) => {
    const names = new Set<string>();
    for (let second = 0; second < 65; second++) {
      await put(ben, "a", `${second}`.repeat(200));
      await team.pause(1_000);
      names.add((await windowOf(ben)).checkpoint);
    }
    names.delete("start");
    expect([2, 3]).toContain(names.size);
    await put(ben, "large", "x".repeat(50_000));
    await team.pause(WINDOW_MS + 1_000);
    await ben.client!.store.prune(NOTES);
    const { checkpoint } = await windowOf(ben);
    await put(ben, "a", "little");
    await team.pause(3 * WINDOW_MS);
    expect((await windowOf(ann)).checkpoint).toBe(checkpoint);
  },
);

scene("an admin leaves the pruning to the checkpointer", ["admin", "writer"], async (team, ann, ben) => {
  await ann.stop();
  await rewrite(team, ben, "a", 45);
  expect((await windowOf(ben)).checkpoint).toBe("start");
});

scene(
  "a checkpoint waits for the cut of each revocation",
  ["admin", "writer"],
  async (team, ann, ben, cara) => {
    await put(cara, "a", "cara");
    await team.pause(1_000);
    await Promise.all([ben.stop(), cara.stop()]);
    await ann.client!.store.revoke({ store: "team", member: "cara", force: true });
    const { log } = ann.machine.node!.open("team");
    const batches = [...toBatches(log, [...log.records({ from: 2 })])];
    await ann.stop();
    await ben.start();
    for (const { items } of batches) await ben.machine.node!.open("team").ingest(items);
    await expect(ben.client!.store.prune({ ...NOTES, force: true })).rejects.toThrow(
      "a revocation has not reached",
    );
  },
);

scene(
  "an archive stays for a window, and until another member has switched",
  ["writer"],
  async (team, ann, ben) => {
    await ben.stop();
    await team.pause(WINDOW_MS);
    await ann.client!.store.prune({ ...NOTES, force: true });
    await team.pause(2 * WINDOW_MS);
    expect((await windowOf(ann)).archiveCount).toBe(1);
    await ben.start();
    await team.pause(WINDOW_MS * 0.75);
    expect([(await windowOf(ann)).archiveCount, (await windowOf(ben)).archiveCount]).toEqual([0, 1]);
  },
);

scene("an erased value goes even if no other member is connected", ["writer"], async (team, ann, ben) => {
  await put(ann, "password", "hunter2-secret");
  await ben.stop();
  await ann.client!.store.erase({ ...NOTES, key: utf8("password"), force: true });
  await team.pause(1.5 * WINDOW_MS);
  await ann.stop();
  expect(isOnDisk(ann, "hunter2-secret")).toBe(false);
});

scene(
  "an erasure that another has overtaken is reported until it is repeated",
  ["admin"],
  async (team, ann, ben) => {
    for (const key of ["ann", "ben"]) await put(ann, key, "secret");
    await team.pause(1_000);
    await ben.stop();
    await ann.client!.store.erase({ ...NOTES, key: utf8("ann"), force: true });
    await ann.stop();
    await ben.start();
    await ben.client!.store.erase({ ...NOTES, key: utf8("ben"), force: true });
    await ann.start();
    await team.pause(5_000);
    for (const person of [ann, ben])
      expect(warningsOf(person).join()).toContain("has overtaken the one by ann");
    await ann.client!.store.erase(NOTES);
    await team.pause(3_000);
    await expectAll([ann, ben], {});
  },
);

/** Ann covers a write of her own, and gives her checkpoint to Cara. Ben, who lacks that write, then makes a later one. */
async function makeRivals(team: Team, ann: Person, ben: Person, cara: Person): Promise<void> {
  await Promise.all([ben.stop(), cara.stop()]);
  await put(ann, "a", "ann");
  await team.pause(WINDOW_MS + 1_000);
  await ann.client!.store.prune({ ...NOTES, force: true });
  await cara.start();
  await team.pause(3_000);
  await Promise.all([ann.stop(), cara.stop()]);
  await ben.start();
  await ben.client!.store.prune({ ...NOTES, force: true });
}

scene("an archive stays while only it covers a write", ["admin", "writer"], async (team, ann, ben, cara) => {
  await makeRivals(team, ann, ben, cara);
  await cara.start();
  await team.pause(3 * WINDOW_MS);
  expect(await contentOf(cara)).toEqual({});
  expect(warningsOf(cara).join()).toContain("writes of 1 member are only in this node's archives");
  await ann.start();
  await team.pause(5_000);
  await expectAll([ann, ben, cara], { a: "ann" });
});

scene("an archive stays while a member is on a rival", ["admin", "writer"], async (team, ann, ben, cara) => {
  await makeRivals(team, ann, ben, cara);
  await ben.stop();
  await ann.start();
  await ann.client!.store.keepArchives({ ...NOTES, keepMs: 0n });
  await Promise.all([ben.start(), cara.start()]);
  await team.pause(3 * WINDOW_MS);
  expect((await windowOf(cara)).checkpoint).toBe((await windowOf(ben)).checkpoint);
  expect((await windowOf(ben)).archiveCount).toBe(1);
  await ann.stop();
});

scene("a node keeps and reports its own writes that a span may hide", ["writer"], async (team, ann, ben) => {
  await put(ben, "b", "first");
  await team.pause(1_000);
  await ben.stop();
  const backup = ben.machine.disk.image();
  await ben.start();
  await team.pause(1_000);
  // The machines keep four spans for each author, and these three pauses are longer than the first.
  for (const pauseMs of [5_000, 5_000, 5_000, 0]) {
    await put(ben, "b", "later");
    await team.pause(pauseMs);
  }
  await team.pause(1_000);
  await ben.stop();
  await team.pause(WINDOW_MS);
  await ann.client!.store.prune({ ...NOTES, force: true });
  ben.machine.disk.restore(backup);
  await ben.start();
  await team.pause(3 * WINDOW_MS);
  expect(warningsOf(ben).join()).toContain("cannot prove that a checkpoint contains its own last writes");
  await ben.client!.store.keepArchives({ ...NOTES, keepMs: 0n });
  await expectAll([ann, ben], { b: "later" });
});

scene(
  "the log stays short under steady writes, and a newcomer gets the snapshot",
  ["writer"],
  async (team, ann, ben) => {
    await Promise.all([rewrite(team, ann, "a", 200), rewrite(team, ben, "b", 200)]);
    for (const person of [ann, ben]) {
      expect(notes(person).log.head.wseq).toBeLessThan(2 * 2.5 * 20);
      expect((await windowOf(person)).archiveCount).toBeLessThanOrEqual(2);
    }
    const cara = await team.stranger();
    await allOf(cara.client!.node.join(await ann.client!.store.invite({ store: "team" })));
    await team.pause(3_000);
    await put(cara, "a", "cara");
    await team.pause(3_000);
    await expectAll([ann, ben, cara], { a: "cara", b: "200" });
    expect((await windowOf(cara)).coveredCount).toBeGreaterThan(300n);
  },
);

scene(
  "a member returns after many checkpoints with writes of its own",
  ["writer"],
  async (team, ann, ben) => {
    await put(ann, "both", "first");
    await team.pause(1_000);
    await ann.stop();
    await put(ben, "both", "ben");
    await put(ben, "own", "ben");
    await ben.stop();
    await ann.start();
    await put(ann, "both", "ann");
    for (let round = 0; round < 3; round++) {
      await rewrite(team, ann, "a", 25);
      await ann.client!.store.prune({ ...NOTES, force: true });
    }
    await ben.start();
    const { peers } = await ben.client!.store.sync(NOTES);
    expect(peers.map(({ same, error }) => [same, error])).toEqual([[true, ""]]);
    await expectAll([ann, ben], { a: "25", both: "ann", own: "ben" });
    const { heads } = await ben.client!.store.explain({ ...NOTES, subject: utf8("both") });
    expect(heads.map(({ value }) => new TextDecoder().decode(value))).toEqual(["ann", "ben"]);
    expect((await ben.client!.store.receipts({ ...NOTES, refresh: true })).unconfirmedCount).toBe(0n);
  },
);

scene("a member that dials during a switch waits, and is not refused", ["writer"], async (team, ann, ben) => {
  ben.machine.disk.flushMs = [400, 500];
  await put(ann, "a", "1");
  await ann.client!.store.erase(NOTES);
  const { peers } = await ann.client!.store.sync(NOTES);
  expect(peers.map(({ same, error }) => [same, error])).toEqual([[true, ""]]);
  await team.pause(3_000);
  await expectAll([ann, ben], { a: "1" });
});

scene(
  "the past is read from the log and the archives, as far as they are whole",
  ["writer"],
  async (team, ann, ben) => {
    await ann.client!.store.keepArchives({ ...NOTES, forever: true });
    const times: number[] = [];
    for (let at = 0; at < 12; at++) {
      if (at === 1) await ben.stop();
      await put(ann, "a", `${at}`);
      await team.pause(6_000);
      times.push(Math.floor(ann.machine.node!.nowMs));
      await team.pause(6_000);
      if (at % 4 === 3) await ann.client!.store.prune({ ...NOTES, force: true });
    }
    await ben.start();
    await ben.client!.store.sync(NOTES);
    const valueAt = async (person: Person, at: number): Promise<string> => {
      const then = methodsOfStore(person.client!, { store: notes(person).id, service: KvStoreClient, at });
      return new TextDecoder().decode((await then.get({ key: utf8("a") })).value);
    };
    for (const [at, time] of times.entries()) expect(await valueAt(ann, time)).toBe(`${at}`);
    expect(await valueAt(ben, times[10]!)).toBe("10");
    await expect(valueAt(ben, times[5]!)).rejects.toThrow("does not have the store's past from before");

    await ann.client!.store.restore({ ...NOTES, atMs: BigInt(times[2]!) });
    expect(await contentOf(ann)).toEqual({ a: "2" });
    await ann.client!.store.erase(NOTES);
    await expect(valueAt(ann, times[11]!)).rejects.toThrow("has erased the store's past from before");
  },
);

scene("a checkpoint waits for another member, unless it is forced", ["writer"], async (_team, ann, ben) => {
  await ben.stop();
  await expect(ann.client!.store.prune(NOTES)).rejects.toThrow("no other member is reachable");
  await ben.start();
  await expect(ben.client!.store.prune(NOTES)).rejects.toMatchObject({ code: "permission-denied" });
  await expect(ann.client!.store.prune({ store: "team" })).rejects.toThrow("has no window");
});

scene("rivals settle on the later one, and lose no write", ["admin"], async (team, ann, ben) => {
  for (const [person, other] of [
    [ann, ben],
    [ben, ann],
  ] as const) {
    await other.stop();
    if (person.client === undefined) await person.start();
    await rewrite(team, person, person.name, 25);
    await person.client!.store.prune({ ...NOTES, force: true });
  }
  const { checkpoint } = await windowOf(ben);
  await ann.start();
  await team.pause(5_000);
  expect((await windowOf(ann)).checkpoint).toBe(checkpoint);
  await expectAll([ann, ben], { ann: "25", ben: "25" });
});

scene(
  "a node without its archives refuses a rival, until it prunes again",
  ["admin"],
  async (team, ann, ben) => {
    for (const [person, other] of [
      [ann, ben],
      [ben, ann],
    ] as const) {
      await other.stop();
      if (person.client === undefined) await person.start();
      await rewrite(team, person, person.name, 25);
      await person.client!.store.prune({ ...NOTES, force: true });
      if (person === ann) await ann.client!.store.keepArchives({ ...NOTES, keepMs: 0n });
    }
    await ann.start();
    await team.pause(2 * WINDOW_MS);
    expect(await contentOf(ann)).toEqual({ ann: "25" });
    expect(warningsOf(ann).join()).toMatch(/cannot switch to checkpoint \w+ by ben.*must prune the store/);
    const top = { store: "team" };
    expect((await ann.client!.store.verify(top)).problems.join()).toContain("cannot switch");
    expect((await ben.client!.store.verify(top)).warnings.join()).toContain("ann is on the rival checkpoint");
    const { steps } = await ben.machine.node!.diagnosis.examine(notes(ben), notes(ann).author);
    expect(steps.map(({ text }) => say(text)).join()).toContain("on different checkpoints");
    await ann.client!.store.prune(NOTES);
    await team.pause(5_000);
    await expectAll([ann, ben], { ann: "25", ben: "25" });
  },
);

scene("a side that gives way keeps its data in a copy", ["admin"], async (team, ann, ben) => {
  for (const [person, other] of [
    [ann, ben],
    [ben, ann],
  ] as const) {
    await other.stop();
    if (person.client === undefined) await person.start();
    await put(person, person.name, "1");
    await person.client!.store.erase({ ...NOTES, force: true });
    await team.pause(2 * WINDOW_MS);
  }
  await ann.start();
  await team.pause(5_000);
  expect(warningsOf(ann).join()).toContain("one side must give way");
  const { store } = ann.client!;
  await store.copy({ ...NOTES, name: "notes-ann", parent: "team" });
  await store.syncChildren({ store: "team", pattern: "none" });
  await store.delete({ ...NOTES, force: true });
  await store.syncChildren({ store: "team", pattern: "all" });
  await team.pause(5_000);
  await store.erase(NOTES);
  await team.pause(5_000);
  await expectAll([ann, ben], { ben: "1" });
  const { value } = await ben.keys(ben.machine.node!.resolve("notes-ann").row.id).get({ key: utf8("ann") });
  expect(value).toEqual(utf8("1"));
});

scene(
  "an erased value leaves every disk after the delay",
  ["writer", "reader"],
  async (team, ann, ben, cara) => {
    await put(ben, "password", "hunter2-secret");
    await put(ben, "kept", "yes");
    await team.pause(1_000);
    await cara.stop();
    await ann.client!.store.erase({ ...NOTES, key: utf8("password") });
    await team.pause(WINDOW_MS / 2);
    await ben.stop();
    expect(isOnDisk(ben, "hunter2-secret")).toBe(true);
    for (const person of [ben, cara]) await person.start();
    await team.pause(1.5 * WINDOW_MS);
    await expectAll([ann, ben, cara], { kept: "yes" });
    for (const person of [ann, ben, cara]) {
      await person.stop();
      expect(isOnDisk(person, "hunter2-secret"), person.name).toBe(false);
    }
  },
);

scene("a node that keeps archives asks its owner before an erasure", ["writer"], async (team, ann, ben) => {
  await ben.client!.store.keepArchives({ ...NOTES, forever: true });
  await put(ann, "password", "hunter2-secret");
  await team.pause(1_000);
  await ann.client!.store.erase({ ...NOTES, key: utf8("password") });
  await team.pause(2 * WINDOW_MS);
  expect(warningsOf(ben).join()).toContain("an admin has erased the past");
  expect(await windowOf(ben)).toMatchObject({ isErasureHeld: true });
  const atMs = BigInt(Math.floor(ben.machine.node!.nowMs) - 2 * WINDOW_MS - 500);
  for (const { client } of [ann, ben])
    await expect(client!.store.restore({ ...NOTES, atMs })).rejects.toThrow(
      "an admin has erased the store's past",
    );
  expect(await ben.client!.store.keepArchives(NOTES)).toMatchObject({ archiveCount: 0 });
  await ben.stop();
  expect(isOnDisk(ben, "hunter2-secret")).toBe(false);
});

scene("a thief's erasure is undone from the archives", ["admin", "writer"], async (team, ann, ben, cara) => {
  await put(cara, "plan", "real");
  await team.pause(2_000);
  const sinceMs = BigInt(ann.machine.node!.nowMs);
  await team.pause(1_000);
  await put(ben, "junk", "thief");
  await ben.client!.store.erase({ ...NOTES, key: utf8("plan") });
  await team.pause(3_000);
  await put(cara, "later", "cara");
  await team.pause(1_000);
  expect(await contentOf(ann)).toEqual({ junk: "thief", later: "cara" });
  await ben.stop();
  await ann.client!.store.revoke({ store: "team", member: "ben", sinceMs });
  await team.pause(2 * WINDOW_MS);
  expect(warningsOf(cara).join()).toContain("a revocation has cut the checkpoint by ben");
  await expect(ann.client!.store.prune(NOTES)).rejects.toThrow(/this node has start, \w{8}$/);
  await ann.client!.store.prune({ ...NOTES, from: "start" });
  await team.pause(5_000);
  await expectAll([ann, cara], { plan: "real", later: "cara" });
});

const FORGERIES = {
  "changes a value": (rows) =>
    rows.values.forEach((row) => row.set(utf8("fake"), Buffer.from(row).indexOf("real"))),
  "drops a key": (rows) => void [rows.keys.pop(), rows.values.pop()],
  "adds a key": (rows) => void [rows.keys.push(utf8("zzz")), rows.values.push(rows.values[0]!)],
} satisfies Record<string, (rows: checkpoint.SnapshotRows) => void>;

for (const [what, forge] of Object.entries(FORGERIES))
  scene(`verify finds a snapshot that ${what}`, ["admin"], async (team, ann, ben) => {
    for (const key of ["plan", "price"]) await put(ann, key, "real");
    await team.pause(1_000);
    const parts: Uint8Array[] = [];
    const store = notes(ben);
    await writeSnapshot(store, {
      lastWseq: store.durableWseq,
      put: async (at, part) => void (parts[at] = part),
    });
    const manifest = checkpoint.Manifest.fromBinary(parts[0]!);
    const at = manifest.parts.findIndex((_, index) => Buffer.from(parts[index + 1]!).includes("real"));
    const rows = checkpoint.SnapshotRows.fromBinary(parts[at + 1]!);
    forge(rows);
    parts[at + 1] = checkpoint.SnapshotRows.toBinary(rows);
    Object.assign(manifest.parts[at]!, { hash: sha256(parts[at + 1]!), size: parts[at + 1]!.length });
    parts[0] = checkpoint.Manifest.toBinary(manifest);
    const forged = checkpoint.Checkpoint.create({ store: store.genesisHash, snapshot: sha256(parts[0]) });
    const { node } = ben.machine;
    await node!.open("team").submitNote(checkpointOp(forged));
    await node!.pruning.switchTo(store.id, {
      choose: (open) => node!.pruning.checkpoint(open, checkpointName(open.author, forged)),
      get: async (index) => parts[index]!,
    });
    await team.pause(3_000);
    const { problems } = await ann.client!.store.verify({ store: "team" });
    expect(problems).toEqual([expect.stringContaining('notes": the snapshot by ben has other data')]);
    await ann.client!.store.prune({ ...NOTES, from: "start" });
    await team.pause(3_000);
    await expectAll([ann, ben], { plan: "real", price: "real" });
  });

scene("verify passes at every moment of a checkpoint", ["writer"], async (team, ann, ben) => {
  for (let delayMs = 0; delayMs < 60; delayMs += 2) {
    await put(ann, "a", `${delayMs}`);
    const erasing = ann.client!.store.erase(NOTES);
    await team.pause(delayMs);
    for (const { problems } of await Promise.all(
      [ann, ben].map(({ client }) => client!.store.verify({ store: "team" })),
    ))
      expect([delayMs, problems]).toEqual([delayMs, []]);
    await erasing;
    await team.pause(3_000);
  }
});

scene("a restore brings back the keys whose rows a snapshot has dropped", [], async (team, ann) => {
  const names = Array.from({ length: 600 }, (_, at) => `key-${at}`);
  await keys(ann).batch({ writes: names.map((name) => ({ key: utf8(name), value: utf8("old") })) });
  await team.pause(1_000);
  const [atMs, before] = [BigInt(Math.floor(ann.machine.node!.nowMs)), await contentOf(ann)];
  await team.pause(1_000);
  const changes = names.map((name, at) =>
    at % 3 > 0 ? { key: utf8(name), delete: true } : { key: utf8(`${name}+`), value: utf8("new") },
  );
  await keys(ann).batch({ writes: changes });
  await team.pause(WINDOW_MS + 1_000);
  await ann.client!.store.prune(NOTES);
  const reply = await ann.client!.store.restore({ ...NOTES, atMs });
  expect(reply).toMatchObject({ addedCount: 400, deletedCount: 200, unchangedCount: 200 });
  expect(await contentOf(ann)).toEqual(before);
});

scene(
  "a revocation reaches back to the checkpoint, and no further",
  ["writer", "writer"],
  async (team, ann, ben, cara) => {
    await put(ben, "old", "ben");
    await team.pause(WINDOW_MS + 1_000);
    await put(ben, "new", "ben");
    await team.pause(1_000);
    await ann.client!.store.prune(NOTES);
    await ann.client!.store.revoke({ store: "team", member: "ben", sinceMs: 1n });
    await ben.stop();
    await team.pause(5_000);
    await expectAll([ann, cara], { old: "ben" });
    await team.pause(2 * WINDOW_MS);
    await ann.client!.store.prune(NOTES);
    await team.pause(3_000);
    expect(notes(cara).log.head.wseq).toBe(1);
    await cara.client!.store.rebuild(NOTES);
    await expectAll([ann, cara], { old: "ben" });
  },
);
