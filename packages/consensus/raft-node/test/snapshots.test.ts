import { logIndex, memberId } from "@lattice/raft";
import { expect, it, vi } from "vitest";
import { QUICK, RaftCluster, type RaftMember } from "../../../../test/harness/clusters/raft-cluster.ts";
import { until } from "../../../../test/harness/until.ts";

const FEW = { snapshotCount: 10, tailCount: 3, raft: { ...QUICK, chunkBytesMax: 64 } };

async function write(member: RaftMember, from: number, count: number): Promise<void> {
  for (let at = from; at < from + count; at++) await member.node.propose(Buffer.from(`name${at % 20}=${at}`));
}

it("the log is truncated after a checkpoint, except for its most recent entries", async () => {
  await using cluster = await RaftCluster.start(1, FEW);
  const member = await cluster.leader();
  await write(member, 0, 35);
  await until(() => cluster.places.get(memberId(1))!.log.latest.base.index > 20);
  const { base, snapshot } = cluster.places.get(memberId(1))!.log.latest;
  expect(snapshot!.index - base.index).toBe(3);
  expect(cluster.places.get(memberId(1))!.state.kept.id.index).toBeGreaterThanOrEqual(snapshot!.index);
});

it("a follower that was offline for long gets the state while writes continue", async () => {
  await using cluster = await RaftCluster.start(3, FEW);
  const leader = await cluster.leader();
  const follower = await cluster.follower();
  await write(leader, 0, 5);
  await cluster.kill(follower.node.id);
  await write(leader, 5, 100);
  const replaced: number[] = [];
  const back = await cluster.start(follower.node.id, { stateReplaced: ({ index }) => replaced.push(index) });
  for (let at = 105; back.node.status().applied < 50; at++) await write(leader, at, 1);
  await leader.node.propose(Buffer.from("last=yes"));
  await until(() => back.machine.get("last") === "yes");
  expect(replaced.length).toBeGreaterThan(0);
  expect(back.machine.count).toBe(leader.machine.count);
  await back.node.propose(Buffer.from("more=yes"));
  // Both sides delete the snapshot file when it is no longer needed.
  await until(() => [...cluster.places.values()].every(({ snapshots }) => snapshots.names.length === 0));
});

it("no snapshot is created for an offline follower, and the log stays short", async () => {
  await using cluster = await RaftCluster.start(3, FEW);
  const leader = await cluster.leader();
  const follower = await cluster.follower();
  await write(leader, 0, 5);
  await cluster.kill(follower.node.id);
  const { log, snapshots } = cluster.places.get(leader.node.id)!;
  const create = vi.spyOn(snapshots, "create");
  await write(leader, 5, 300);
  expect(create).not.toHaveBeenCalled();
  expect(log.latest.entries.length).toBeLessThan(60);
});

it("a new member gets the state, can become a voter, and can be removed again", async () => {
  await using cluster = await RaftCluster.start(3, FEW);
  const leader = await cluster.leader();
  await write(leader, 0, 100);
  const id = memberId(4);
  await leader.node.changeMembership([{ kind: "add-learner", member: id }]);
  const removed: string[] = [];
  const joined = await cluster.start(id, { removed: (why) => removed.push(why) });
  await until(() => joined.machine.get("name19") === "99");
  await cluster.promote(id);
  expect(leader.node.status().membership.voters).toContain(id);
  await joined.node.propose(Buffer.from("joined=yes"));
  await leader.node.changeMembership([{ kind: "remove", member: id }]);
  await until(() => removed.length > 0);
});

it("a new member is not stopped by old memberships without it", async () => {
  await using cluster = await RaftCluster.start(3);
  const leader = await cluster.leader();
  await write(leader, 0, 5);
  const id = memberId(4);
  await leader.node.changeMembership([{ kind: "add-learner", member: id }]);
  const removed: string[] = [];
  const joined = await cluster.start(id, { removed: (why) => removed.push(why) });
  await until(() => joined.node.status().applied === leader.node.status().applied);
  expect(removed).toEqual([]);
  await leader.node.changeMembership([{ kind: "remove", member: id }]);
  await until(() => removed.length > 0);
});

it("a crash before a snapshot is recorded in the log keeps the old state; a crash after it uses the new state", async () => {
  await using cluster = await RaftCluster.start(3, FEW);
  const leader = await cluster.leader();
  const follower = await cluster.follower();
  const { id } = follower.node;
  await write(leader, 0, 5);
  await until(() => follower.node.status().applied === leader.node.status().applied);
  await cluster.kill(id);
  const place = cluster.places.get(id)!;
  const stale = {
    id: { index: logIndex(9999), term: leader.node.status().term },
    texts: new Map(),
    count: 7,
  };
  place.state.staged = stale;
  const back = await cluster.start(id);
  expect(place.state.staged).toBeUndefined();
  expect(back.machine.count).toBeLessThan(10);
  await write(leader, 5, 5);
  await until(() => back.node.status().applied === leader.node.status().applied);
  await cluster.kill(id);
  const { log } = place;
  const { last, membership } = leader.node.status();
  const snapshot = { ...last, index: logIndex(last.index + 50), membership, sizeBytes: 0, checksum: 0 };
  await log.write({ snapshot });
  place.state.staged = { id: { index: snapshot.index, term: snapshot.term }, texts: new Map(), count: 77 };
  place.log = log.crash();
  const again = await cluster.start(id);
  expect(again.machine.count).toBe(77);
});
