import {
  EntryKind,
  logIndex,
  memberId,
  membershipOf,
  RaftLog,
  term,
  type Entry,
  type MemberId,
  type Membership,
} from "@lattice/raft";
import { LatticeError } from "@lattice/model";
import { describe, expect, it } from "vitest";
import { RaftCluster, type RaftMember } from "../../../../test/harness/clusters/raft-cluster.ts";
import { TextDisk, TextMachine } from "../../../../test/harness/clusters/text-machine.ts";
import { until } from "../../../../test/harness/until.ts";
import { ClusterVersion, type MemberVersion } from "../src/members/cluster-version.ts";
import { systemMonotonicClock } from "../src/index.ts";
import { encodeRequests, requestsIn } from "../src/request-group.ts";

const ONE = memberId(1);
const TWO = memberId(2);
const THREE = memberId(3);
const FOUR = memberId(4);

describe("a leader", () => {
  it("activates a version once all members support it, including learners", async () => {
    const leader = new LoneLeader(membershipOf([ONE, TWO], [THREE]));
    await leader.hears(TWO, 2);
    leader.tick();
    expect(leader.raised).toEqual([]);
    await leader.hears(THREE, 0);
    leader.tick();
    expect(leader.raised).toEqual([]);
    await leader.hears(THREE, 2);
    leader.tick();
    leader.tick();
    expect(leader.raised).toEqual(["version!=2"]);
  });

  it("chooses the highest version that all members support", async () => {
    const leader = new LoneLeader(membershipOf([ONE, TWO, THREE]), { supported: 5 });
    await leader.hears(TWO, 3);
    await leader.hears(THREE, 4);
    leader.tick();
    expect(leader.raised).toEqual(["version!=3"]);
  });

  it("waits for unreachable members, and for a membership change to end", async () => {
    const leader = new LoneLeader(membershipOf([ONE, TWO]));
    await leader.hears(TWO, 2);
    leader.version.lost(TWO);
    leader.tick();
    await leader.hears(TWO, 2);
    leader.commit = 0;
    leader.tick();
    expect(leader.raised).toEqual([]);
    leader.commit = 1;
    leader.tick();
    expect(leader.raised).toEqual(["version!=2"]);
  });

  it("tries again if its proposal is refused", async () => {
    const leader = new LoneLeader(membershipOf([ONE]));
    leader.refuses = true;
    leader.tick();
    expect(leader.raised).toEqual([]);
    leader.refuses = false;
    leader.tick();
    expect(leader.raised).toEqual(["version!=2"]);
  });

  it("tries again if its entry is lost", async () => {
    const leader = new LoneLeader(membershipOf([ONE]));
    leader.tick();
    leader.tick();
    expect(leader.raised).toEqual(["version!=2"]);
    leader.machine.apply([{ kind: "nothing", id: { index: logIndex(9), term: term(1) } }]);
    leader.tick();
    expect(leader.raised).toEqual(["version!=2", "version!=2"]);
  });

  it("disconnects members that are too old for its log, including entries not yet applied", async () => {
    const leader = new LoneLeader(membershipOf([ONE, TWO, THREE]), { entries: ["a=1", "version!=2", "a=2"] });
    await leader.hears(TWO, 2);
    await leader.hears(THREE, 0);
    expect([TWO, THREE, FOUR].map((id) => leader.version.admits(id))).toEqual([true, false, false]);
    leader.tick();
    leader.version.connected(THREE);
    leader.tick();
    expect(leader.raised).toEqual([]);
    expect(leader.dismissed).toEqual([THREE]);
    // A follower goes by the version that it has applied.
    leader.role = "follower";
    leader.enter();
    expect(leader.version.admits(THREE)).toBe(true);
  });
});

describe("members of different releases", () => {
  it("work together during upgrades and downgrades, until all are new", async () => {
    await using cluster = new RaftCluster(3);
    for (const id of [ONE, TWO, THREE]) await cluster.start(id, {}, { supported: 0 });
    for (const id of [ONE, TWO, ONE, TWO]) {
      const isNew = cluster.member(id).machine.versions.supported === 2;
      await restart(cluster, id, isNew ? 0 : 2);
      expect(await (await cluster.leader()).node.propose(Buffer.from("a=1"))).not.toContain("!");
    }
    for (const id of [ONE, TWO, THREE]) await restart(cluster, id, 2);
    await until(() => versionsOf(cluster).every((version) => version === 2));
    expect(await (await cluster.follower()).node.propose(Buffer.from("a=2"))).toMatch(/a is 2!$/);
  });

  it("tell a joining member that it is too old and send it nothing; it joins after an update", async () => {
    await using cluster = new RaftCluster(1, { snapshotCount: 5, tailCount: 0 });
    const { node } = await cluster.start(ONE, {}, { supported: 2 });
    await until(() => versionsOf(cluster)[0] === 2);
    for (let count = 0; count < 20; count++) await node.propose(Buffer.from(`a=${count}`));
    await node.changeMembership([{ kind: "add-learner", member: TWO }]);
    const removed: string[] = [];
    const { machine } = await cluster.start(TWO, { removed: (why) => removed.push(why) }, { supported: 0 });
    await until(() => removed.length > 0);
    expect(removed[0]).toBe(
      "its Lattice is too old for cluster version 2. It is still a member: update Lattice, then restart it with the same data",
    );
    expect(machine.applied.index).toBe(0);
    await restart(cluster, TWO, 2);
    await until(() => cluster.member(TWO).machine.get("a") === "19");
    // The follower got the version with a snapshot.
    expect(versionsOf(cluster)).toEqual([2, 2]);
  });

  it("include one that is too old: it stops and says what to do", async () => {
    await using cluster = new RaftCluster(1);
    const { node } = await cluster.start(ONE, {}, { supported: 3 });
    await until(() => versionsOf(cluster)[0] === 3);
    await node.changeMembership([{ kind: "add-learner", member: TWO }]);
    const failures: LatticeError[] = [];
    const { machine } = await cluster.start(
      TWO,
      { failed: (error) => failures.push(error) },
      { supported: 2 },
    );
    await until(() => failures.length > 0);
    expect(failures).toMatchObject([
      {
        code: "failed-precondition",
        message:
          "the cluster runs version 3, but this Lattice supports only version 2: update Lattice, then start this member again",
      },
    ]);
    expect(machine.applied.index).toBe(0);
  });

  it("switch to a new version once the old member is removed, and keep it when the leader changes", async () => {
    await using cluster = new RaftCluster(3);
    for (const id of [ONE, TWO]) await cluster.start(id, {}, { supported: 2 });
    await cluster.start(THREE, {}, { supported: 0 });
    const leader = await cluster.leader();
    await leader.node.propose(Buffer.from("a=1"));
    if (leader.node.id === THREE) await leader.node.transfer(ONE);
    const { node: next } = await cluster.leader();
    await next.propose(Buffer.from("a=2"));
    await next.changeMembership([{ kind: "remove", member: THREE }]);
    await cluster.kill(THREE);
    await until(() => versionsOf(cluster).every((version) => version === 2));
    const { node } = await cluster.leader();
    await node.transfer(node.id === ONE ? TWO : ONE);
    expect(await node.propose(Buffer.from("a=3"))).toMatch(/!$/);
  });
});

function versionsOf({ members }: RaftCluster): readonly number[] {
  return Array.from(members.values(), ({ machine }) => machine.versions.inForce);
}

async function restart(cluster: RaftCluster, id: MemberId, supported: number): Promise<RaftMember> {
  await cluster.kill(id);
  return await cluster.start(id, {}, { supported });
}

/** Member 1 as the leader of term 1, with a fake network and Raft core. */
class LoneLeader {
  readonly version: ClusterVersion;
  readonly machine: TextMachine;
  readonly raised: string[] = [];
  readonly dismissed: MemberId[] = [];
  readonly #log: RaftLog;
  readonly #answers = new Map<MemberId, MemberVersion | undefined>();
  role: "leader" | "follower" = "leader";
  commit = 1;
  refuses = false;

  constructor(
    membership: Membership,
    { supported = 2, entries = [] }: { readonly supported?: number; readonly entries?: string[] } = {},
  ) {
    const first = {
      index: logIndex(1),
      term: term(1),
      kind: EntryKind.MEMBERSHIP,
      data: Buffer.from(""),
      membership,
    };
    const rest = entries.map((text, at): Entry => {
      const data = encodeRequests([Buffer.from(text)]);
      return { index: logIndex(at + 2), term: term(1), kind: EntryKind.DATA, data, membership: undefined };
    });
    this.#log = new RaftLog({
      base: { index: logIndex(0), term: term(0) },
      entries: [first, ...rest],
      snapshot: undefined,
    });
    this.machine = new TextMachine(new TextDisk(), supported);
    this.version = new ClusterVersion({
      id: ONE,
      machine: this.machine,
      about: Buffer.from(""),
      network: {
        handle: () => {},
        call: async (to) => {
          const answer = this.#answers.get(to);
          if (answer === undefined) throw new LatticeError("unimplemented", "no such method");
          return Uint8Array.of(0x93, answer.supported, answer.inForce, 0xc4, 0);
        },
        dismiss: (member) => this.dismissed.push(member) > 0,
      },
      clock: systemMonotonicClock,
      signal: new AbortController().signal,
      failed: (error) => {
        throw error;
      },
    });
    this.enter();
  }

  /** With `supported` 0, the member does not know the call. */
  async hears(member: MemberId, supported: number): Promise<void> {
    const answer = { supported, inForce: 1, about: Buffer.from("") };
    this.#answers.set(member, supported === 0 ? undefined : answer);
    this.version.connected(member);
    await new Promise(setImmediate);
  }

  enter(): void {
    this.version.enter(this.#core);
  }

  tick(): void {
    this.version.tick(this.#core);
  }

  get #core(): Parameters<ClusterVersion["tick"]>[0] {
    return {
      role: this.role,
      leader: ONE,
      term: term(1),
      log: this.#log,
      commit: logIndex(this.commit),
      propose: (data) => {
        if (this.refuses) return { reason: "transferring" };
        const entry = { index: logIndex(9), term: term(1), kind: EntryKind.DATA, membership: undefined };
        for (const each of data)
          this.raised.push(
            ...requestsIn({ ...entry, data: each }).map((request) => Buffer.from(request).toString()),
          );
        return entry;
      },
    };
  }
}
