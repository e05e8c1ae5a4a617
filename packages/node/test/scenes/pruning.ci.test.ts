/** Checkpoints, rivals and erasures between whole nodes. Through the API, in simulated time. */
import { KvStoreClient } from "@lattice/kvstore";
import { toBatches } from "@lattice/kernel";
import { checkpointName, checkpointOp, writeSnapshot } from "@lattice/kernel/internal/pruning";
import { say, sha256, utf8 } from "@lattice/model";
import { checkpoint } from "@lattice/proto";
import { expect } from "vitest";
import { contentOf, keysOf, methodsOf, put } from "../../../../test/harness/nodes/client-steps.ts";
import type { Device } from "../../../../test/harness/nodes/device.ts";
import type { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { digestOf, newcomer, NOTES, pruneAll, warningsOf, WINDOW_MS, windowScene } from "./scene.ts";

const notes = ({ node }: Device) => node.open("notes");
const windowOf = async ({ client }: Device) => (await client.store.status(NOTES)).window!;

async function expectAll(devices: Device[], content: Record<string, string>): Promise<void> {
  for (const device of devices) expect(await contentOf(device), device.name).toEqual(content);
  expect(new Set(devices.map((device) => digestOf(device))).size).toBe(1);
  expect(devices.flatMap(warningsOf)).toEqual([]);
}

/** Rewrites one key once a second. */
async function rewrite(mesh: Mesh, device: Device, key: string, count: number): Promise<void> {
  for (let at = 1; at <= count; at++) {
    await put(device, key, `${at}`);
    await mesh.pass(1_000);
  }
}

windowScene(
  "only the checkpointer prunes unasked, once in a window, and if it pays",
  ["admin"],
  async (mesh, ann, ben) => {
    const names = new Set<string>();
    for (let second = 0; second < 65; second++) {
      await put(ben, "a", `${second}`.repeat(200));
      await mesh.pass(1_000);
      names.add((await windowOf(ben)).checkpoint);
    }
    names.delete("start");
    expect([2, 3]).toContain(names.size);
    await put(ben, "large", "x".repeat(50_000));
    await mesh.pass(WINDOW_MS + 1_000);
    await ben.client.store.prune(NOTES);
    const { checkpoint } = await windowOf(ben);
    await put(ben, "a", "little");
    await mesh.pass(3 * WINDOW_MS);
    expect((await windowOf(ann)).checkpoint).toBe(checkpoint);
  },
);

windowScene(
  "an admin leaves the pruning to the checkpointer",
  ["admin", "writer"],
  async (mesh, ann, ben) => {
    await ann.stop();
    await rewrite(mesh, ben, "a", 45);
    expect((await windowOf(ben)).checkpoint).toBe("start");
  },
);

windowScene(
  "a checkpoint waits for the cut of each revocation",
  ["admin", "writer"],
  async (mesh, ann, ben, cara) => {
    await put(cara, "a", "cara");
    await mesh.pass(1_000);
    await Promise.all([ben.stop(), cara.stop()]);
    await ann.client.store.revoke({ store: "team", member: "cara", force: true });
    const { log } = ann.node.open("team");
    const batches = [...toBatches(log, [...log.records({ from: 2 })])];
    await ann.stop();
    await ben.start();
    for (const { items } of batches) await ben.node.open("team").ingest(items);
    await expect(ben.client.store.prune({ ...NOTES, force: true })).rejects.toThrow(
      "a revocation has not reached",
    );
  },
);

windowScene(
  "an archive stays for a window, and until another member has switched",
  ["writer"],
  async (mesh, ann, ben) => {
    await ben.stop();
    await mesh.pass(WINDOW_MS);
    await ann.client.store.prune({ ...NOTES, force: true });
    await mesh.pass(2 * WINDOW_MS);
    expect((await windowOf(ann)).archiveCount).toBe(1);
    await ben.start();
    await mesh.pass(WINDOW_MS * 0.75);
    expect([(await windowOf(ann)).archiveCount, (await windowOf(ben)).archiveCount]).toEqual([0, 1]);
  },
);

windowScene(
  "an erased value goes even if no other member is connected",
  ["writer"],
  async (mesh, ann, ben) => {
    await put(ann, "password", "hunter2-secret");
    await ben.stop();
    await ann.client.store.erase({ ...NOTES, key: utf8("password"), force: true });
    await mesh.pass(1.5 * WINDOW_MS);
    expect((await ann.diskText()).includes("hunter2-secret")).toBe(false);
  },
);

windowScene(
  "an erasure that another has overtaken is reported until it is repeated",
  ["admin"],
  async (mesh, ann, ben) => {
    for (const key of ["ann", "ben"]) await put(ann, key, "secret");
    await mesh.pass(1_000);
    await ben.stop();
    await ann.client.store.erase({ ...NOTES, key: utf8("ann"), force: true });
    await ann.stop();
    await ben.start();
    await ben.client.store.erase({ ...NOTES, key: utf8("ben"), force: true });
    await ann.start();
    await mesh.pass(5_000);
    for (const device of [ann, ben])
      expect(warningsOf(device).join()).toContain("has overtaken the one by ann");
    await ann.client.store.erase(NOTES);
    await mesh.pass(3_000);
    await expectAll([ann, ben], {});
  },
);

/** Ann covers a write of her own, and gives her checkpoint to Cara. Ben, who lacks that write, then makes a later one. */
async function makeRivals(mesh: Mesh, ann: Device, ben: Device, cara: Device): Promise<void> {
  await Promise.all([ben.stop(), cara.stop()]);
  await put(ann, "a", "ann");
  await pruneAll(mesh, ann);
  await cara.start();
  await mesh.pass(3_000);
  await Promise.all([ann.stop(), cara.stop()]);
  await ben.start();
  await ben.client.store.prune({ ...NOTES, force: true });
}

windowScene(
  "an archive stays while only it covers a write",
  ["admin", "writer"],
  async (mesh, ann, ben, cara) => {
    await makeRivals(mesh, ann, ben, cara);
    await cara.start();
    await mesh.pass(3 * WINDOW_MS);
    expect(await contentOf(cara)).toEqual({});
    expect(warningsOf(cara).join()).toContain("writes of 1 member are only in this node's archives");
    await ann.start();
    await mesh.pass(5_000);
    await expectAll([ann, ben, cara], { a: "ann" });
  },
);

windowScene(
  "an archive stays while a member is on a rival",
  ["admin", "writer"],
  async (mesh, ann, ben, cara) => {
    await makeRivals(mesh, ann, ben, cara);
    await ben.stop();
    await ann.start();
    await ann.client.store.keepArchives({ ...NOTES, keepMs: 0n });
    await Promise.all([ben.start(), cara.start()]);
    await mesh.pass(3 * WINDOW_MS);
    expect((await windowOf(cara)).checkpoint).toBe((await windowOf(ben)).checkpoint);
    expect((await windowOf(ben)).archiveCount).toBe(1);
    await ann.stop();
  },
);

windowScene(
  "a node keeps and reports its own writes that a span may hide",
  ["writer"],
  async (mesh, ann, ben) => {
    await put(ben, "b", "first");
    await mesh.pass(1_000);
    await ben.stop();
    const backup = ben.disk.image();
    await ben.start();
    await mesh.pass(1_000);
    // The nodes keep four spans for each author, and these three pauses are longer than the first.
    for (const pauseMs of [5_000, 5_000, 5_000, 0]) {
      await put(ben, "b", "later");
      await mesh.pass(pauseMs);
    }
    await mesh.pass(1_000);
    await ben.stop();
    await mesh.pass(WINDOW_MS);
    await ann.client.store.prune({ ...NOTES, force: true });
    ben.disk.restore(backup);
    await ben.start();
    await mesh.pass(3 * WINDOW_MS);
    expect(warningsOf(ben).join()).toContain("cannot prove that a checkpoint contains its own last writes");
    await ben.client.store.keepArchives({ ...NOTES, keepMs: 0n });
    await expectAll([ann, ben], { b: "later" });
  },
);

windowScene(
  "the log stays short under steady writes, and a newcomer gets the snapshot",
  ["writer"],
  async (mesh, ann, ben) => {
    await Promise.all([rewrite(mesh, ann, "a", 200), rewrite(mesh, ben, "b", 200)]);
    for (const device of [ann, ben]) {
      expect(notes(device).log.head.wseq).toBeLessThan(2 * 2.5 * 20);
      expect((await windowOf(device)).archiveCount).toBeLessThanOrEqual(2);
    }
    const cara = await newcomer(mesh);
    await mesh.pass(3_000);
    await put(cara, "a", "cara");
    await mesh.pass(3_000);
    await expectAll([ann, ben, cara], { a: "cara", b: "200" });
    expect((await windowOf(cara)).coveredCount).toBeGreaterThan(300n);
  },
);

windowScene(
  "a member returns after many checkpoints with writes of its own",
  ["writer"],
  async (mesh, ann, ben) => {
    await put(ann, "both", "first");
    await mesh.pass(1_000);
    await ann.stop();
    await put(ben, "both", "ben");
    await put(ben, "own", "ben");
    await ben.stop();
    await ann.start();
    await put(ann, "both", "ann");
    for (let round = 0; round < 3; round++) {
      await rewrite(mesh, ann, "a", 25);
      await ann.client.store.prune({ ...NOTES, force: true });
    }
    await ben.start();
    const { peers } = await ben.client.store.sync(NOTES);
    expect(peers.map(({ same, error }) => [same, error])).toEqual([[true, ""]]);
    await expectAll([ann, ben], { a: "25", both: "ann", own: "ben" });
    const { heads } = await ben.client.store.explain({ ...NOTES, subject: utf8("both") });
    expect(heads.map(({ value }) => new TextDecoder().decode(value))).toEqual(["ann", "ben"]);
    expect((await ben.client.store.receipts({ ...NOTES, refresh: true })).unconfirmedCount).toBe(0n);
  },
);

windowScene(
  "a member that dials during a switch waits, and is not refused",
  ["writer"],
  async (mesh, ann, ben) => {
    ben.disk.flushMs = [400, 500];
    await put(ann, "a", "1");
    await ann.client.store.erase(NOTES);
    const { peers } = await ann.client.store.sync(NOTES);
    expect(peers.map(({ same, error }) => [same, error])).toEqual([[true, ""]]);
    await mesh.pass(3_000);
    await expectAll([ann, ben], { a: "1" });
  },
);

windowScene(
  "the past is read from the log and the archives, as far as they are whole",
  ["writer"],
  async (mesh, ann, ben) => {
    await ann.client.store.keepArchives({ ...NOTES, forever: true });
    const times: number[] = [];
    for (let at = 0; at < 12; at++) {
      if (at === 1) await ben.stop();
      await put(ann, "a", `${at}`);
      await mesh.pass(6_000);
      times.push(Math.floor(ann.node.nowMs));
      await mesh.pass(6_000);
      if (at % 4 === 3) await ann.client.store.prune({ ...NOTES, force: true });
    }
    await ben.start();
    await ben.client.store.sync(NOTES);
    const valueAt = async (device: Device, at: number): Promise<string> => {
      const then = methodsOf(device, { ...NOTES, service: KvStoreClient, at });
      return new TextDecoder().decode((await then.get({ key: utf8("a") })).value);
    };
    for (const [at, time] of times.entries()) expect(await valueAt(ann, time)).toBe(`${at}`);
    expect(await valueAt(ben, times[10]!)).toBe("10");
    await expect(valueAt(ben, times[5]!)).rejects.toThrow("does not have the store's past from before");

    await ann.client.store.restore({ ...NOTES, atMs: BigInt(times[2]!) });
    expect(await contentOf(ann)).toEqual({ a: "2" });
    await ann.client.store.erase(NOTES);
    await expect(valueAt(ann, times[11]!)).rejects.toThrow("has erased the store's past from before");
  },
);

windowScene("a checkpoint waits for another member, unless it is forced", ["writer"], async (_, ann, ben) => {
  await ben.stop();
  await expect(ann.client.store.prune(NOTES)).rejects.toThrow("no other member is reachable");
  await ben.start();
  await expect(ben.client.store.prune(NOTES)).rejects.toMatchObject({ code: "permission-denied" });
  await expect(ann.client.store.prune({ store: "team" })).rejects.toThrow(
    /has no window.*original keeps its past/,
  );
});

windowScene("rivals settle on the later one, and lose no write", ["admin"], async (mesh, ann, ben) => {
  for (const [device, other] of [
    [ann, ben],
    [ben, ann],
  ] as const) {
    await other.stop();
    if (!device.isOn) await device.start();
    await rewrite(mesh, device, device.name, 25);
    await device.client.store.prune({ ...NOTES, force: true });
  }
  const { checkpoint } = await windowOf(ben);
  await ann.start();
  await mesh.pass(5_000);
  expect((await windowOf(ann)).checkpoint).toBe(checkpoint);
  await expectAll([ann, ben], { ann: "25", ben: "25" });
});

windowScene(
  "a node without its archives refuses a rival, until it prunes again",
  ["admin"],
  async (mesh, ann, ben) => {
    for (const [device, other] of [
      [ann, ben],
      [ben, ann],
    ] as const) {
      await other.stop();
      if (!device.isOn) await device.start();
      await rewrite(mesh, device, device.name, 25);
      await device.client.store.prune({ ...NOTES, force: true });
      if (device === ann) await ann.client.store.keepArchives({ ...NOTES, keepMs: 0n });
    }
    await ann.start();
    await mesh.pass(2 * WINDOW_MS);
    expect(await contentOf(ann)).toEqual({ ann: "25" });
    expect(warningsOf(ann).join()).toMatch(/cannot switch to checkpoint \w+ by ben.*must prune the store/);
    const top = { store: "team" };
    expect((await ann.client.store.verify(top)).problems.join()).toContain("cannot switch");
    expect((await ben.client.store.verify(top)).warnings.join()).toContain("ann is on the rival checkpoint");
    const { steps } = await ben.node.diagnosis.examine(notes(ben), notes(ann).author);
    expect(steps.map(({ text }) => say(text)).join()).toContain("on different checkpoints");
    await ann.client.store.prune(NOTES);
    await mesh.pass(5_000);
    await expectAll([ann, ben], { ann: "25", ben: "25" });
  },
);

windowScene("a side that gives way keeps its data in a copy", ["admin"], async (mesh, ann, ben) => {
  for (const [device, other] of [
    [ann, ben],
    [ben, ann],
  ] as const) {
    await other.stop();
    if (!device.isOn) await device.start();
    await put(device, device.name, "1");
    await device.client.store.erase({ ...NOTES, force: true });
    await mesh.pass(2 * WINDOW_MS);
  }
  await ann.start();
  await mesh.pass(5_000);
  expect(warningsOf(ann).join()).toContain("one side must give way");
  const { store } = ann.client;
  await store.copy({ ...NOTES, name: "notes-ann", parent: "team" });
  await store.syncChildren({ store: "team", pattern: "none" });
  await store.delete({ ...NOTES, force: true });
  await store.syncChildren({ store: "team", pattern: "all" });
  await mesh.pass(5_000);
  await store.erase(NOTES);
  await mesh.pass(5_000);
  await expectAll([ann, ben], { ben: "1" });
  expect(await contentOf(ben, "notes-ann")).toEqual({ ann: "1" });
});

windowScene(
  "an erased value leaves every disk after the delay",
  ["writer", "reader"],
  async (mesh, ann, ben, cara) => {
    await put(ben, "password", "hunter2-secret");
    await put(ben, "kept", "yes");
    await mesh.pass(1_000);
    await cara.stop();
    await ann.client.store.erase({ ...NOTES, key: utf8("password") });
    await mesh.pass(WINDOW_MS / 2);
    expect((await ben.diskText()).includes("hunter2-secret")).toBe(true);
    for (const device of [ben, cara]) await device.start();
    await mesh.pass(1.5 * WINDOW_MS);
    await expectAll([ann, ben, cara], { kept: "yes" });
    for (const device of [ann, ben, cara]) {
      expect((await device.diskText()).includes("hunter2-secret"), device.name).toBe(false);
    }
  },
);

windowScene(
  "a node that keeps archives asks its owner before an erasure",
  ["writer"],
  async (mesh, ann, ben) => {
    await ben.client.store.keepArchives({ ...NOTES, forever: true });
    await put(ann, "password", "hunter2-secret");
    await mesh.pass(1_000);
    await ann.client.store.erase({ ...NOTES, key: utf8("password") });
    await mesh.pass(2 * WINDOW_MS);
    expect(warningsOf(ben).join()).toContain("an admin has erased the past");
    expect(await windowOf(ben)).toMatchObject({ isErasureHeld: true });
    const atMs = BigInt(Math.floor(ben.node.nowMs) - 2 * WINDOW_MS - 500);
    for (const { client } of [ann, ben])
      await expect(client.store.restore({ ...NOTES, atMs })).rejects.toThrow(
        "an admin has erased the store's past",
      );
    expect(await ben.client.store.keepArchives(NOTES)).toMatchObject({ archiveCount: 0 });
    expect((await ben.diskText()).includes("hunter2-secret")).toBe(false);
  },
);

windowScene(
  "a thief's erasure is undone from the archives",
  ["admin", "writer"],
  async (mesh, ann, ben, cara) => {
    await put(cara, "plan", "real");
    await mesh.pass(2_000);
    const sinceMs = BigInt(ann.node.nowMs);
    await mesh.pass(1_000);
    await put(ben, "junk", "thief");
    await ben.client.store.erase({ ...NOTES, key: utf8("plan") });
    await mesh.pass(3_000);
    await put(cara, "later", "cara");
    await mesh.pass(1_000);
    expect(await contentOf(ann)).toEqual({ junk: "thief", later: "cara" });
    await ben.stop();
    await ann.client.store.revoke({ store: "team", member: "ben", sinceMs });
    await mesh.pass(5_000);
    await expectAll([ann, cara], { plan: "real", later: "cara" });
  },
);

windowScene(
  "a cut that a thief's erasure covers is repeated only after going back, with its tips",
  ["admin", "writer"],
  async (mesh, ann, ben, cara) => {
    await put(cara, "plan", "real");
    await mesh.pass(2_000);
    await cara.stop();
    await ben.client.store.revoke({ store: "team", member: "cara" });
    await mesh.pass(10_000);
    const sinceMs = BigInt(ann.node.nowMs);
    await mesh.pass(1_000);
    await ben.client.store.erase({ ...NOTES, key: utf8("plan") });
    await mesh.pass(3_000);
    await ben.stop();
    await ann.client.store.revoke({ store: "team", member: "ben", sinceMs });
    await mesh.pass(15_000);
    await expectAll([ann], { plan: "real" });
    const cuts = [...notes(ann).system.ops()].flatMap(({ op: { op } }) =>
      op.oneofKind === "cut" ? op.cut : [],
    );
    // Ben's of Cara, and Ann's of both.
    expect(cuts.map(({ tips }) => tips.length)).toEqual([1, 1, 1]);
  },
);

const FORGERIES = {
  "changes a value": (rows) =>
    rows.values.forEach((row) => row.set(utf8("fake"), Buffer.from(row).indexOf("real"))),
  "drops a key": (rows) => void [rows.keys.pop(), rows.values.pop()],
  "adds a key": (rows) => void [rows.keys.push(utf8("zzz")), rows.values.push(rows.values[0]!)],
} satisfies Record<string, (rows: checkpoint.SnapshotRows) => void>;

for (const [what, forge] of Object.entries(FORGERIES))
  windowScene(`verify finds a snapshot that ${what}`, ["admin"], async (mesh, ann, ben) => {
    for (const key of ["plan", "price"]) await put(ann, key, "real");
    await mesh.pass(1_000);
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
    const { node } = ben;
    await node.open("team").submitNote(checkpointOp(forged));
    await node.pruning.switchTo(store.id, {
      choose: (open) => node.pruning.checkpoint(open, checkpointName(open.author, forged)),
      get: async (index) => parts[index]!,
    });
    await mesh.pass(3_000);
    const { problems } = await ann.client.store.verify({ store: "team" });
    expect(problems).toEqual([expect.stringContaining('notes": the snapshot by ben has other data')]);
    await ann.client.store.prune({ ...NOTES, from: "start" });
    await mesh.pass(3_000);
    await expectAll([ann, ben], { plan: "real", price: "real" });
  });

windowScene("verify passes at every moment of a checkpoint", ["writer"], async (mesh, ann, ben) => {
  for (let delayMs = 0; delayMs < 60; delayMs += 2) {
    await put(ann, "a", `${delayMs}`);
    const erasing = ann.client.store.erase(NOTES);
    await mesh.pass(delayMs);
    for (const { problems } of await Promise.all(
      [ann, ben].map(({ client }) => client.store.verify({ store: "team" })),
    ))
      expect([delayMs, problems]).toEqual([delayMs, []]);
    await erasing;
    await mesh.pass(3_000);
  }
});

windowScene("a restore brings back the keys whose rows a snapshot has dropped", [], async (mesh, ann) => {
  const names = Array.from({ length: 600 }, (_, at) => `key-${at}`);
  await keysOf(ann).batch({ writes: names.map((name) => ({ key: utf8(name), value: utf8("old") })) });
  await mesh.pass(1_000);
  const atMs = BigInt(Math.floor(ann.node.nowMs));
  const before = await contentOf(ann);
  await mesh.pass(1_000);
  const changes = names.map((name, at) =>
    at % 3 > 0 ? { key: utf8(name), delete: true } : { key: utf8(`${name}+`), value: utf8("new") },
  );
  await keysOf(ann).batch({ writes: changes });
  await mesh.pass(WINDOW_MS + 1_000);
  await ann.client.store.prune(NOTES);
  const reply = await ann.client.store.restore({ ...NOTES, atMs });
  expect(reply).toMatchObject({ addedCount: 400, deletedCount: 200, unchangedCount: 200 });
  expect(await contentOf(ann)).toEqual(before);
});

windowScene(
  "a revocation reaches back behind a checkpoint while an archive exists",
  ["writer", "writer"],
  async (mesh, ann, ben, cara) => {
    await put(ben, "old", "ben");
    await mesh.pass(WINDOW_MS + 1_000);
    await put(ben, "new", "ben");
    await mesh.pass(1_000);
    await ann.client.store.prune(NOTES);
    await ann.client.store.revoke({ store: "team", member: "ben", sinceMs: 1n });
    await ben.stop();
    await mesh.pass(5_000);
    await expectAll([ann, cara], {});
    await mesh.pass(2 * WINDOW_MS);
    await ann.client.store.prune(NOTES);
    await mesh.pass(3_000);
    expect(notes(cara).log.head.wseq).toBe(1);
    await cara.client.store.rebuild(NOTES);
    await expectAll([ann, cara], {});
  },
);

windowScene(
  "nodes on a checkpoint that is cut warn, and keep their archives until an admin goes back",
  ["admin", "writer"],
  async (mesh, ann, ben, cara) => {
    await ann.client.store.keepArchives({ ...NOTES, keepMs: 0n });
    await put(ann, "plan", "sail");
    await mesh.pass(2_000);
    const sinceMs = BigInt(Math.floor(ann.node.nowMs));
    await mesh.pass(1_000);
    await ben.client.store.erase({ ...NOTES, key: utf8("plan") });
    await mesh.pass(5_000);
    await Promise.all([ben.stop(), cara.stop()]);
    await ann.client.store.revoke({ store: "team", member: "ben", sinceMs, force: true });
    await cara.start();
    await mesh.pass(3 * WINDOW_MS);
    for (const device of [ann, cara]) {
      expect(await contentOf(device)).toEqual({});
      expect(warningsOf(device).join()).toContain("a revocation has cut the checkpoint by ben");
    }
    await ann.client.store.prune({ ...NOTES, from: "start" });
    await mesh.pass(5_000);
    await expectAll([ann, cara], { plan: "sail" });
  },
);
