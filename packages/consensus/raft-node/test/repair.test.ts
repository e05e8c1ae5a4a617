import { logIndex, memberId, term, type MemberId } from "@lattice/raft";
import { expect, it, vi } from "vitest";
import {
  CLUSTER,
  Place,
  QUICK,
  RaftCluster,
  type RaftMember,
} from "../../../../test/harness/clusters/raft-cluster.ts";
import { TextDisk, TextMachine } from "../../../../test/harness/clusters/text-machine.ts";
import { until } from "../../../../test/harness/until.ts";
import { fetchState, type Comparison, type FetchStateOptions } from "../src/index.ts";
import { CheckedFile } from "../src/repair/checked-file.ts";
import { judgeHashes } from "../src/repair/judge-hashes.ts";
import { MemoryTimelineFile } from "../src/testing/index.ts";
import { rejection } from "./rejection.ts";

const FEW = { snapshotCount: 10, tailCount: 3, raft: { ...QUICK, chunkBytesMax: 64 } };

async function write(cluster: RaftCluster, count: number): Promise<void> {
  const { node } = await cluster.leader();
  for (let left = count; left > 0; left--) await node.propose(Buffer.from(`name${left % 20}=${left}`));
}

/** Flips a bit in the first file that is created there. */
function damageOnce({ snapshots }: Place): void {
  const create = snapshots.create.bind(snapshots);
  vi.spyOn(snapshots, "create").mockImplementationOnce(async (name) => {
    const file = await create(name);
    const keep = file.write.bind(file);
    vi.spyOn(file, "write").mockImplementationOnce((data, offset) =>
      keep(
        Uint8Array.from(data, (byte, at) => (at === 4 ? byte ^ 1 : byte)),
        offset,
      ),
    );
    return file;
  });
}

it.each(["sender", "receiver"])("a snapshot that is damaged at its %s is sent again", async (where) => {
  const damaged: string[] = [];
  const events = { snapshotDamaged: ({ message }: Error) => damaged.push(message) };
  await using cluster = await RaftCluster.start(3, { ...FEW, events });
  const { id } = (await cluster.follower()).node;
  await cluster.kill(id);
  await write(cluster, 40);
  const leader = await cluster.leader();
  for (const [owner, place] of cluster.places)
    if ((owner === id) === (where === "receiver")) damageOnce(place);
  const back = await cluster.start(id);
  await until(() => back.machine.count === leader.machine.count);
  expect(damaged[0]).toMatch(where === "sender" ? /^the snapshot to send/ : /^the received snapshot/);
});

it("a checked file returns any part of what was written, and notices a change in that part", async () => {
  const raw = await new Place().snapshots.create("out");
  const file = new CheckedFile(raw);
  const content = Uint8Array.from({ length: 200_000 }, (_, at) => at % 251);
  for (let at = 0; at < content.length; at += 70_001) await file.write(content.subarray(at, at + 70_001), at);
  for (const at of [0, 65_530, 199_990])
    expect(await file.read(at, 100)).toEqual(content.subarray(at, at + 100));
  await raw.write(Uint8Array.of(255), 199_999);
  expect(await rejection(file.read(199_990, 100))).toMatchObject({ code: "corrupt" });
});

it.each([
  ["aab", "agreed"],
  ["aa-", "agreed"],
  ["abb", "outvoted"],
  ["ab-", "undecided"],
  ["a--", "undecided"],
  ["abc", "split"],
  ["ab", "split"],
  ["aabb", "split"],
  ["aabb-", "undecided"],
  ["abbb-", "outvoted"],
])("with the hashes %s, the first member's verdict is %s", (text, verdict) => {
  const voters = Array.from(text, (_, at) => memberId(at + 1));
  const hashes = new Map(
    voters.flatMap((id) => (text[id - 1] === "-" ? [] : [[id, text[id - 1]!] as const])),
  );
  expect(judgeHashes(memberId(1), voters, hashes)).toBe(verdict);
});

it("members compare their states at one entry while writes continue, and a wrong leader loses", async () => {
  await using cluster = new RaftCluster(3);
  const verdicts = new Map<MemberId, Comparison["verdict"]>();
  const ids = [1, 2, 3].map(memberId);
  for (const id of ids) await cluster.start(id, { compared: ({ verdict }) => verdicts.set(id, verdict) });
  const leader = await cluster.leader();
  // The request reaches only this member's state.
  leader.machine.apply([
    { kind: "requests", id: leader.machine.applied, requests: [Buffer.from("wrong=yes")] },
  ]);
  const { node } = await cluster.follower();
  await Promise.all([node.compareStates(), write(cluster, 20)]);
  await until(() => verdicts.size === ids.length);
  expect(ids.map((id) => verdicts.get(id))).toEqual(
    ids.map((id) => (id === leader.node.id ? "outvoted" : "agreed")),
  );
});

function fetchFor(
  cluster: RaftCluster,
  id: MemberId,
  own: Partial<FetchStateOptions> = {},
): Promise<MemberId> {
  const place = cluster.places.get(id)!;
  place.state.kept = new TextDisk().kept;
  place.log = place.log.crash();
  return fetchState({
    ...{ cluster: CLUSTER, id, log: place.log, machine: new TextMachine(place.state) },
    ...{ clock: cluster.clock, graceMs: Infinity, signal: new AbortController().signal },
    members: [...cluster.members.keys()].map(
      (to) => (method, request, signal) =>
        cluster.peers.introduce({ from: id, to }, { method, request, signal }),
    ),
    ...own,
  });
}

async function settled(cluster: RaftCluster): Promise<RaftMember> {
  await write(cluster, 40);
  const leader = await cluster.leader();
  const members = [...cluster.members.values()];
  await until(() => members.every(({ machine }) => machine.count === leader.machine.count));
  return leader;
}

it("a member that fetches a state keeps its vote and the entries that only it may have", async () => {
  await using cluster = await RaftCluster.start(3, FEW);
  const { node, machine } = await settled(cluster);
  await cluster.kill(node.id);
  await cluster.kill([...cluster.members.keys()][0]!);
  const place = cluster.places.get(node.id)!;
  const { last, term: now } = node.status();
  const entry = { ...place.log.latest.entries.at(-1)!, index: logIndex(last.index + 1), term: now };
  const hardState = { term: term(now + 1), vote: node.id, commit: last.index };
  await place.log.write({ hardState, entries: [entry] });
  await fetchFor(cluster, node.id);
  expect(place.log.latest.hardState).toEqual(hardState);
  expect(place.log.latest.entries.at(-1)).toEqual(entry);
  expect(place.state.kept.count).toBe(machine.count);
});

it("a fetched state that is ahead of the log starts the log again, also after a crash in between", async () => {
  await using cluster = await RaftCluster.start(3, FEW);
  const { id } = (await settled(cluster)).node;
  await cluster.kill(id);
  const { count } = (await settled(cluster)).machine;
  const machine = new TextMachine(cluster.places.get(id)!.state);
  vi.spyOn(machine, "adopt").mockRejectedValue(new Error("crash"));
  await rejection(fetchFor(cluster, id, { machine }));
  expect((await cluster.start(id)).machine.count).toBe(count);
});

it("a state that fell back behind the log's snapshot catches up from the entries before it", async () => {
  await using cluster = await RaftCluster.start(1, { snapshotCount: 10, tailCount: 1000 });
  const { node, machine } = await settled(cluster);
  await cluster.kill(node.id);
  const place = cluster.places.get(node.id)!;
  expect(place.log.latest.snapshot).toBeDefined();
  place.state.kept = new TextDisk().kept;
  const back = await cluster.start(node.id);
  await until(() => back.machine.count === machine.count);
});

it("a member that gets no state learns why", async () => {
  await using cluster = await RaftCluster.start(2);
  const id = memberId(1);
  await cluster.kill(id);
  const refused = await rejection(fetchFor(cluster, id, { cluster: CLUSTER + 1, graceMs: 0 }));
  expect(refused).toMatchObject({ code: "unavailable", message: expect.stringContaining("not a member") });
});

it("members that began again with empty disks give no state to a survivor, and learn of its history", async () => {
  await using cluster = new RaftCluster(3, FEW);
  const [id, ...emptied] = [1, 2, 3].map(memberId) as [MemberId, ...MemberId[]];
  const timelineFile = new MemoryTimelineFile();
  await cluster.start(id, {}, { timelineFile });
  for (const other of emptied) await cluster.start(other, {}, { timelineFile: new MemoryTimelineFile() });
  await settled(cluster);
  await until(() => emptied.every((other) => timelineFile.incarnationCount(other) === 1));
  for (const each of [id, ...emptied]) await cluster.kill(each);
  const place = cluster.places.get(id)!;
  const before = place.log.durable;
  const forked: MemberId[] = [];
  for (const other of emptied) {
    cluster.places.delete(other);
    const events = { forked: (member: MemberId) => forked.push(member) };
    await cluster.start(other, events, { timelineFile: new MemoryTimelineFile() });
  }
  await write(cluster, 80);
  expect(await rejection(fetchFor(cluster, id, { timelineFile, graceMs: 0 }))).toMatchObject({
    code: "unavailable",
    message: "member 2 has another history; member 3 has another history",
  });
  expect(forked).toEqual([id, id]);
  expect(place.log.durable).toEqual(before);
  expect(place.state.kept.count).toBe(0);
});
