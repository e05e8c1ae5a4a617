import {
  EntryKind,
  logIndex,
  memberId,
  membershipOf,
  PackWriter,
  RaftLog,
  term,
  type Entry,
  type MemberId,
  type Membership,
} from "@lattice/raft";
import { LatticeError } from "@lattice/model";
import { VERSION } from "@lattice/model/internal/version";
import { describe, expect, it } from "vitest";
import { RaftCluster, type RaftMember } from "../../../../test/harness/clusters/raft-cluster.ts";
import { TextDisk, TextMachine } from "../../../../test/harness/clusters/text-machine.ts";
import { until } from "../../../../test/harness/until.ts";
import { ClusterVersion } from "../src/members/cluster-version.ts";
import { systemMonotonicClock } from "../src/index.ts";
import { encodeRequests, requestsIn } from "../src/request-group.ts";

const ONE = memberId(1);
const TWO = memberId(2);
const THREE = memberId(3);
const FOUR = memberId(4);

describe("a leader", () => {
  it("activates the base version before any request, without waiting for members or a membership change", () => {
    const leader = new LoneLeader(membershipOf([ONE, TWO, THREE]), { supported: 5, base: 4, commit: 0 });
    expect(leader.raised).toEqual(["version!=4"]);
    leader.tick();
    expect(leader.raised).toEqual(["version!=4"]);
  });

  it("activates a version once all members support it, including learners", async () => {
    const leader = new LoneLeader(membershipOf([ONE, TWO], [THREE]));
    await leader.hears(TWO, 2);
    leader.tick();
    expect(leader.raised).toEqual([]);
    await leader.hears(THREE, 1);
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
    const leader = new LoneLeader(membershipOf([ONE]), { refuses: true });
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

  it("ignores members that lack a version in its log, including entries not yet applied", async () => {
    const leader = new LoneLeader(membershipOf([ONE, TWO, THREE]), { entries: ["a=1", "version!=2", "a=2"] });
    await leader.hears(TWO, 2);
    await leader.hears(THREE, 1);
    expect([TWO, THREE, FOUR].map((id) => leader.version.admits(id))).toEqual([true, false, false]);
    leader.tick();
    expect(leader.raised).toEqual([]);
    // A follower goes by the version that it has applied.
    leader.role = "follower";
    leader.enter();
    expect(leader.version.admits(THREE)).toBe(true);
  });
});

describe("a member whose release is too old", () => {
  const refusalOf = (names: string): string =>
    `Lattice ${VERSION} refuses members older than 0.6 (${names}): stop all members, update them, then start them again`;

  it.each(["0.5.0", "unnamed", "silent"])("is refused once, until it is updated (%s)", async (release) => {
    const member = new LoneLeader(membershipOf([ONE, TWO, THREE]));
    await member.hears(TWO, 2, "0.6.0");
    await member.hears(THREE, 2, release);
    await member.hears(THREE, 2, release);
    expect([TWO, THREE].map((id) => member.version.admits(id))).toEqual([true, false]);
    expect(member.refusals).toEqual([refusalOf("n3")]);
    member.role = "follower";
    member.tick();
    expect(member.dismissed).toEqual([]);
    member.role = "leader";
    member.tick();
    member.tick();
    expect(member.dismissed).toEqual([THREE]);
    expect(member.raised).toEqual([]);
    await member.hears(THREE, 2);
    expect(member.version.admits(THREE)).toBe(true);
  });

  it("stops a newer one if that is left without a majority", async () => {
    const member = new LoneLeader(membershipOf([ONE, TWO, THREE]));
    for (const id of [THREE, TWO]) await member.hears(id, 2, "0.5.0");
    expect(() => member.tick()).toThrow(refusalOf("n2, n3"));
    expect(member.dismissed).toEqual([]);
  });
});

describe("members with different versions", () => {
  it("work together while they are updated or go back, until all are new", async () => {
    await using cluster = await RaftCluster.start(3);
    for (const id of [ONE, TWO, ONE, TWO]) {
      const isNew = cluster.member(id).machine.versions.supported === 2;
      await restart(cluster, id, isNew ? 1 : 2);
      expect(await (await cluster.leader()).node.propose(Buffer.from("a=1"))).not.toContain("!");
    }
    for (const id of [ONE, TWO, THREE]) await restart(cluster, id, 2);
    await until(() => versionsOf(cluster).every((version) => version === 2));
    expect(await (await cluster.follower()).node.propose(Buffer.from("a=2"))).toMatch(/a is 2!$/);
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
    await cluster.start(THREE);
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

interface LoneLeaderOptions {
  readonly supported?: number;
  readonly base?: number;
  readonly commit?: number;
  readonly refuses?: boolean;
  readonly entries?: readonly string[];
}

/** Member 1 as the leader of term 1, with a fake network and Raft core. */
class LoneLeader {
  readonly version: ClusterVersion;
  readonly machine: TextMachine;
  readonly raised: string[] = [];
  readonly dismissed: MemberId[] = [];
  readonly refusals: string[] = [];
  readonly #log: RaftLog;
  readonly #answers = new Map<MemberId, Uint8Array | undefined>();
  role: "leader" | "follower" = "leader";
  commit: number;
  refuses: boolean;

  constructor(
    membership: Membership,
    { supported = 2, base = 1, commit = 1, refuses = false, entries = [] }: LoneLeaderOptions = {},
  ) {
    this.commit = commit;
    this.refuses = refuses;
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
    this.machine.base = base;
    this.version = new ClusterVersion({
      id: ONE,
      machine: this.machine,
      about: Buffer.from(""),
      network: {
        handle: () => {},
        call: async (to) => {
          const answer = this.#answers.get(to);
          if (answer === undefined) throw new LatticeError("unimplemented", "no such method");
          return answer;
        },
        dismiss: (member) => this.dismissed.push(member) > 0,
      },
      clock: systemMonotonicClock,
      signal: new AbortController().signal,
      nameOf: (member) => `n${member}`,
      refused: (why) => this.refusals.push(why),
      failed: (error) => {
        throw error;
      },
    });
    this.enter();
  }

  /** A "silent" member does not know the call, and an "unnamed" one answers without its release. */
  async hears(member: MemberId, supported: number, release: string = VERSION): Promise<void> {
    const answer = new PackWriter();
    answer.array(release === "unnamed" ? 4 : 5);
    answer.uint(supported);
    answer.uint(1);
    answer.bin(new Uint8Array());
    answer.uint(0);
    if (release !== "unnamed") answer.bin(Buffer.from(release));
    this.#answers.set(member, release === "silent" ? undefined : answer.written);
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
