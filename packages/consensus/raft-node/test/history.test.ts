import { logIndex, memberId, type MemberId } from "@lattice/raft";
import { MemoryRaftStorage } from "@lattice/raft/testing";
import { MemoryPeers } from "@lattice/raft-net/testing";
import type { LatticeError } from "@lattice/model";
import { describe, expect, it } from "vitest";
import { RaftCluster } from "../../../../test/harness/clusters/raft-cluster.ts";
import { until } from "../../../../test/harness/until.ts";
import { KnownTimelines } from "../src/history/known-timelines.ts";
import { decodeTimelineFile, decodeTimelines, encodeTimelineFile } from "../src/history/timeline-file.ts";
import { areForked, isAhead, withIncarnation, type Timeline } from "../src/history/timeline.ts";
import { historyFaultOf } from "../src/index.ts";
import { MemoryTimelineFile } from "../src/testing/index.ts";

const [A, B, C] = [1, 2, 3].map(memberId) as [MemberId, MemberId, MemberId];

/** "a2 b9 12": the incarnations a and b began at the entries 2 and 9, and entry 12 is applied. */
function timeline(text: string): Timeline {
  const words = text.split(" ");
  const index = logIndex(Number(words.pop()));
  const runs = words.map((word) => ({ id: word.charCodeAt(0), from: logIndex(Number(word.slice(1))) }));
  return {
    incarnations: runs.reduce<Timeline["incarnations"]>((all, run) => withIncarnation(all, run), []),
    index,
  };
}

describe("two timelines of a member", () => {
  it.each([
    ["a2 9", "a2 5", "ahead"],
    ["a2 b9 10", "a2 9", "ahead"],
    ["a2 3", "2", "ahead"],
    [`a2 ${"b9 ".repeat(40)}10`, "a2 b9 10", "ahead"],
    ["a2 b9 10", "a2 12", "forked"],
    ["a2 b9 10", "a2 c9 10", "forked"],
    ["a2 b9 c20 30", "a2 d9 500", "forked"],
    [`a2 ${"b9 ".repeat(40)}10`, "z2 500", "forked"],
  ])("%s and %s are %s", (first, second, relation) => {
    const a = timeline(first);
    const b = timeline(second);
    expect([areForked(a, b), areForked(b, a)]).toEqual([relation === "forked", relation === "forked"]);
    if (relation === "ahead") expect([isAhead(a, b), isAhead(b, a)]).toEqual([true, false]);
  });
});

describe("the file of timelines", () => {
  const FIXTURE = Buffer.from("ce2e0d983dc4159201919302ce000111709293016102930262cd012c".repeat(2), "hex");
  const content = new Map([[B, timeline("a2 b300 70000")]]);

  it("keeps its format", () => {
    expect(Buffer.from(encodeTimelineFile(content)).toString("hex")).toBe(FIXTURE.toString("hex"));
    expect(decodeTimelineFile(FIXTURE)).toEqual({ timelines: content, damage: undefined });
  });

  it("loses nothing if any bit is flipped, or if its end is cut off", () => {
    for (let bit = 0; bit < 8 * FIXTURE.length; bit++) {
      const bytes = Buffer.from(FIXTURE);
      bytes[bit >> 3]! ^= 1 << (bit & 7);
      expect(decodeTimelineFile(bytes)).toEqual({ timelines: content, damage: "one" });
    }
    expect(decodeTimelineFile(FIXTURE.subarray(0, -5))).toEqual({ timelines: content, damage: "one" });
  });

  it("counts as empty if both copies are damaged", () => {
    for (const bytes of [new Uint8Array(), new Uint8Array(FIXTURE.length)])
      expect(decodeTimelineFile(bytes)).toEqual({ timelines: new Map(), damage: "both" });
  });

  it("is written again after damage, although nothing is new", async () => {
    const file = Object.assign(new MemoryTimelineFile(), { bytes: new Uint8Array(FIXTURE) });
    file.rot(0.25);
    const start = { from: logIndex(9), applied: () => logIndex(9), random: () => 0.5 };
    await new KnownTimelines({ id: A, file, saved: decodeTimelineFile(file.bytes), ...start }).save();
    expect(file.bytes).toEqual(new Uint8Array(FIXTURE));
  });

  it("is begun by a member of an older release, which tells nothing that it has not saved", async () => {
    let isFull = true;
    const file = new MemoryTimelineFile(() =>
      isFull ? Promise.reject(new Error("full")) : Promise.resolve(),
    );
    const start = { from: logIndex(9), applied: () => logIndex(12), random: () => 0.5 };
    const known = new KnownTimelines({ id: A, file, saved: decodeTimelineFile(undefined), ...start });
    await expect(known.save()).rejects.toThrow("full");
    expect(decodeTimelines(known.encode()).size).toBe(0);
    isFull = false;
    expect(await known.save()).toBe(true);
    const incarnations = [{ number: 1, id: 2 ** 47, from: 9 }];
    expect(decodeTimelines(known.encode()).get(A)).toEqual({ incarnations, index: 12 });
    expect(decodeTimelineFile(file.bytes).timelines.get(A)?.incarnations).toEqual(incarnations);
  });
});

describe("without timelines", () => {
  it("a follower fails if its leader counts entries that it has lost", async () => {
    await using cluster = await RaftCluster.start(3);
    const { id } = (await cluster.follower()).node;
    const place = cluster.places.get(id)!;
    const persisted = place.log.durable;
    const kept = place.state.kept;
    await (await cluster.leader()).node.propose(Buffer.from("a=1"));
    await cluster.members.get(id)!.node.propose(Buffer.from("a=2"));
    await cluster.kill(id);
    place.log = new MemoryRaftStorage({ persisted });
    place.state.kept = kept;
    const failed = Promise.withResolvers<LatticeError>();
    await cluster.start(id, { failed: failed.resolve });
    expect(historyFaultOf(await failed.promise)).toBe("rolled-back");
  });

  it("a member fails if its leader has committed other entries, and tells the leader", async () => {
    await using cluster = await RaftCluster.start(3);
    await cluster.leader();
    await cluster.member(A).node.propose(Buffer.from("a=real"));
    for (const id of [A, B, C]) await cluster.kill(id);
    const { entries } = cluster.places.get(A)!.log.durable;
    const told: MemberId[] = [];
    for (const id of [B, C]) {
      cluster.places.delete(id);
      await cluster.start(id, { forked: (member) => told.push(member) });
    }
    // They stay the leaders only if their term is the later one.
    while ((await cluster.leader()).node.status().term <= cluster.places.get(A)!.log.durable.hardState.term)
      await (await cluster.leader()).node.transfer((await cluster.follower()).node.id);
    const { node } = await cluster.leader();
    for (let at = 0; at < 5; at++) await node.propose(Buffer.from(`a=other${at}`));
    const failed = Promise.withResolvers<LatticeError>();
    const { machine } = await cluster.start(A, { failed: failed.resolve });
    expect(historyFaultOf(await failed.promise)).toBe("forked");
    expect(told).toEqual([A]);
    expect(machine.get("a") ?? "real").toBe("real");
    expect(cluster.places.get(A)!.log.durable.entries).toEqual(entries);
  });
});

it("a member that is restored from a copy of its running self fails at another follower, without a leader", async () => {
  await using cluster = new RaftCluster(3);
  const files = new Map([A, B, C].map((id) => [id, new MemoryTimelineFile()]));
  for (const [id, timelineFile] of files) await cluster.start(id, {}, { timelineFile });
  await (await cluster.leader()).node.propose(Buffer.from("a=1"));
  const place = cluster.places.get(B)!;
  const file = files.get(B)!;
  await until(() => file.incarnationCount(B) > 0);
  const persisted = place.log.durable;
  const kept = place.state.kept;
  const { bytes } = file;
  for (const text of ["a=2", "a=3"]) await cluster.member(B).node.propose(Buffer.from(text));
  const index = logIndex(persisted.entries.length);
  await until(() => files.get(C)!.isAheadOf(B, { bytes, index }));
  for (const id of [A, B, C]) await cluster.kill(id);
  place.log = new MemoryRaftStorage({ persisted });
  place.state.kept = kept;
  file.bytes = bytes;
  const failed = Promise.withResolvers<LatticeError>();
  await cluster.start(C, {}, { timelineFile: files.get(C) });
  await cluster.start(B, { failed: failed.resolve }, { timelineFile: file });
  expect((await failed.promise).message).toMatch(/^the log went backwards: member 3 /);
  expect(place.log.durable).toEqual(persisted);
});

it("a leader that a restored member has elected never overwrites a write that looks uncommitted", async () => {
  let onAppend = (): void => {};
  const peers = new MemoryPeers({
    carry: ({ message }, arrive) => {
      if (message?.type === "append") onAppend();
      setImmediate(arrive);
    },
  });
  await using cluster = new RaftCluster(3, { peers });
  const files = new Map([A, B, C].map((id) => [id, new MemoryTimelineFile()]));
  const start = (id: MemberId, events = {}) => cluster.start(id, events, { timelineFile: files.get(id) });
  for (const id of [A, B, C]) await start(id);
  await (await cluster.leader()).node.propose(Buffer.from("a=old"));
  const witness = (await cluster.leader()).node.id;
  const [restored, stale] = [A, B, C].filter((id) => id !== witness) as [MemberId, MemberId];
  const place = cluster.places.get(restored)!;
  const file = files.get(restored)!;
  await until(
    () => file.incarnationCount(restored) === 1 && cluster.member(stale).machine.get("a") === "old",
  );
  for (const id of [stale, restored]) await cluster.kill(id);
  const persisted = place.log.durable;
  const kept = place.state.kept;
  const { bytes } = file;
  await start(restored);
  const { state } = cluster.places.get(witness)!;
  const stateBefore = state.kept;
  await (await cluster.leader()).node.propose(Buffer.from("a=acknowledged"));
  await until(() => files.get(witness)!.incarnationCount(restored) === 2);
  for (const id of [witness, restored]) await cluster.kill(id);
  state.kept = stateBefore;
  const before = cluster.places.get(witness)!.log.durable;
  expect(before.hardState.commit).toBeLessThan(before.entries.length);

  place.log = new MemoryRaftStorage({ persisted });
  place.state.kept = kept;
  file.bytes = bytes;
  const savedWhenElected = new Promise<number>((resolve) => {
    onAppend = () => resolve(file.incarnationCount(restored));
  });
  for (const id of [stale, restored]) await start(id);
  expect(await savedWhenElected).toBe(2);
  const failed = Promise.withResolvers<LatticeError>();
  await start(witness, { failed: failed.resolve });
  expect(historyFaultOf(await failed.promise)).toBe("forked");
  expect(cluster.places.get(witness)!.log.durable.entries).toEqual(before.entries);
});

it("members that cannot save their timelines still elect a leader", async () => {
  const timelineFile = new MemoryTimelineFile(() => Promise.reject(new Error("full")));
  await using cluster = await RaftCluster.start(3, { timelineFile });
  expect(await (await cluster.leader()).node.propose(Buffer.from("a=1"))).toBe("2: a is 1");
});
