import { isJoint, memberId } from "@lattice/raft";
import { describe, expect, it } from "vitest";
import { CLUSTER, RaftCluster } from "../../../../test/harness/clusters/raft-cluster.ts";
import { until } from "../../../../test/harness/until.ts";
import { askToReplace, reasonOf } from "../src/index.ts";
import { type Replacement } from "../src/members/replacement.ts";
import { rejection } from "./rejection.ts";

const FOUR = memberId(4);

describe("leadership", () => {
  it("can be transferred to a given member without losing proposals", async () => {
    await using cluster = await RaftCluster.start(3);
    const leader = await cluster.leader();
    const follower = await cluster.follower();
    const proposals = Array.from({ length: 50 }, (_, at) => leader.node.propose(Buffer.from(`a=${at}`)));
    const transfer = leader.node.transfer(follower.node.id);
    for (let at = 50; at < 100; at++) proposals.push(leader.node.propose(Buffer.from(`a=${at}`)));
    await transfer;
    await Promise.all(proposals);
    expect(leader.node.leader).toBe(follower.node.id);
    await until(() => follower.node.status().role === "leader");
    expect(leader.machine.get("a")).toBeDefined();
  });

  it("cannot be transferred to a non-voter, or by a follower", async () => {
    await using cluster = await RaftCluster.start(3);
    const leader = await cluster.leader();
    const follower = await cluster.follower();
    expect(reasonOf(await rejection(leader.node.transfer(memberId(9))))).toBe("invalid");
    const error = await rejection(follower.node.transfer(follower.node.id));
    expect([reasonOf(error), error.details["leader"]]).toEqual(["not-leader", leader.node.id.toString(16)]);
  });

  it("stays with the leader if the other member does not respond", async () => {
    await using cluster = await RaftCluster.start(3);
    const leader = await cluster.leader();
    const follower = await cluster.follower();
    await cluster.kill(follower.node.id);
    expect(reasonOf(await rejection(leader.node.transfer(follower.node.id)))).toBe("timeout");
    await leader.node.propose(Buffer.from("a=1"));
  });

  it("is transferred when the leader stops", async () => {
    await using cluster = await RaftCluster.start(3);
    const leader = await cluster.leader();
    const others = [...cluster.members.values()].filter((each) => each !== leader);
    await leader.node.propose(Buffer.from("a=1"));
    cluster.members.delete(leader.node.id);
    await leader.node.stop({ transfer: true });
    const [next] = others.filter(({ node }) => node.status().role === "leader");
    expect(next).toBeDefined();
    await next!.node.propose(Buffer.from("a=2"));
  });
});

describe("members", () => {
  it("can join and leave while requests are answered", async () => {
    await using cluster = await RaftCluster.start(3, { snapshotCount: 20, tailCount: 5 });
    const leader = await cluster.leader();
    // A new leader cannot change the membership before it has committed an entry.
    await leader.node.propose(Buffer.from("begun=yes"));
    let isOver = false;
    let count = 0;
    const load = [...cluster.members.values()].map(async ({ node }) => {
      while (!isOver) {
        count += 1;
        await node.propose(Buffer.from(`key${count % 10}=${count}`));
      }
    });
    for (let round = 0; round < 3; round++) {
      const id = memberId(10 + round);
      await leader.node.changeMembership([{ kind: "add-learner", member: id }]);
      const joined = await cluster.start(id);
      await cluster.promote(id);
      await joined.node.propose(Buffer.from(`joined=${id}`));
      await leader.node.changeMembership([{ kind: "remove", member: id }]);
    }
    isOver = true;
    await Promise.all(load);
    expect(leader.machine.get("joined")).toBe("12");
  });

  it("can only be changed by the leader, one change at a time", async () => {
    await using cluster = await RaftCluster.start(3);
    const leader = await cluster.leader();
    const follower = await cluster.follower();
    const change = [{ kind: "add-learner", member: FOUR }] as const;
    await leader.node.propose(Buffer.from("begun=yes"));
    expect(reasonOf(await rejection(follower.node.changeMembership(change)))).toBe("not-leader");
    const first = leader.node.changeMembership(change);
    expect(reasonOf(await rejection(leader.node.changeMembership(change)))).toBe("change-under-way");
    expect((await first).learners).toEqual([FOUR]);
  });

  it("learn that they were removed, also after a restart", async () => {
    await using cluster = await RaftCluster.start(3);
    const leader = await cluster.leader();
    const follower = await cluster.follower();
    const { id } = follower.node;
    await leader.node.propose(Buffer.from("begun=yes"));
    await cluster.kill(id);
    await leader.node.changeMembership([{ kind: "remove", member: id }]);
    const { membership, applied } = leader.node.status();
    const rest = new Map(membership.voters.map((each) => [each, [cluster.peers.addressOf(each)]]));
    for (const { node } of cluster.members.values()) node.network.setPeers(rest, applied);
    const removed: string[] = [];
    await cluster.start(id, { removed: (why) => removed.push(why) });
    await until(() => removed.length > 0);
    expect(removed[0]).toContain("removed");
  });
});

describe("a member whose log is damaged", () => {
  it("is replaced by a new one, which becomes a voter automatically", async () => {
    const prepared: Replacement[] = [];
    await using cluster = await RaftCluster.start(3, {
      prepareReplacement: async (replacement) => void prepared.push(replacement),
    });
    const leader = await cluster.leader();
    const follower = await cluster.follower();
    await leader.node.propose(Buffer.from("a=1"));
    const replaced = follower.node.id;
    await cluster.kill(replaced);
    const note = Buffer.from("still the same name");
    const request = { cluster: CLUSTER, replaced, by: FOUR, note };
    await ask(cluster, request);
    // A member that crashed before it got the answer asks again.
    await ask(cluster, request);
    expect(prepared).toMatchObject([{ replaced, by: FOUR }]);
    expect(Buffer.from(prepared[0]!.note)).toEqual(note);
    await until(() => leader.node.status().membership.learners.includes(FOUR));
    expect(leader.node.status().membership.voters).not.toContain(replaced);
    const { node, machine } = await cluster.start(FOUR, {}, { isReplacement: true });
    await until(() => {
      const { membership, last, commit } = leader.node.status();
      return membership.voters.includes(FOUR) && !isJoint(membership) && commit === last.index;
    });
    expect(node.status().role).toBe("follower");
    expect(machine.get("a")).toBe("1");
    await cluster.kill([...cluster.members.keys()].find((id) => id !== FOUR && id !== leader.node.id)!);
    await leader.node.propose(Buffer.from("a=2"));
    expect(machine.count).toBeGreaterThanOrEqual(2);
  });

  it("is told why it cannot be replaced", async () => {
    await using cluster = await RaftCluster.start(3);
    const leader = await cluster.leader();
    const note = Buffer.from("");
    const elsewhere = ask(cluster, { cluster: 99, replaced: leader.node.id, by: FOUR, note });
    expect(await rejection(elsewhere)).toMatchObject({ code: "failed-precondition" });
    const unknown = ask(cluster, { cluster: CLUSTER, replaced: memberId(9), by: FOUR, note });
    expect(await rejection(unknown)).toMatchObject({ code: "not-found" });
    const signal = AbortSignal.abort();
    const nobody = askToReplace({
      cluster: CLUSTER,
      replaced: memberId(1),
      by: FOUR,
      note,
      members: [],
      clock: cluster.clock,
      signal,
    });
    expect(await rejection(nobody)).toMatchObject({ code: "unavailable" });
  });
});

function ask(cluster: RaftCluster, request: Replacement & { readonly cluster: number }): Promise<void> {
  const guest = cluster.peers.join({
    cluster: CLUSTER,
    id: memberId(999),
    events: { received: () => {}, lost: () => {}, refused: () => {} },
  });
  const { signal } = new AbortController();
  const members = [...cluster.members.keys()].map((id) => {
    const address = cluster.peers.addressOf(id);
    return (method: string, bytesOf: Uint8Array) => guest.introduce(address, method, bytesOf, { signal });
  });
  return askToReplace({ ...request, members, clock: cluster.clock, signal });
}
