/** What must go on working while disks are slow. Random plans only check that nothing breaks. */
import { describe, expect, it } from "vitest";
import { simulateCluster } from "../src/cluster/simulate-cluster.ts";
import { FINE_WEATHER, LEADER, type DiskFault, type RaftAction, type RaftPlan } from "../src/raft/action.ts";
import { makeRaftPlan } from "../src/raft/make-raft-plan.ts";
import { RaftWorld } from "../src/raft/raft-world.ts";
import type { SimMember } from "../src/raft/sim-member.ts";
import { seedOf } from "../src/seed.ts";
import { Trace } from "../src/trace.ts";

const TIMEOUT_MS = 1_000;
const SEEDS = [1, 2, 3];

function planOf(seed: number, voterCount: number): RaftPlan {
  const { settings, ...plan } = makeRaftPlan(seedOf(BigInt(seed)));
  return {
    ...plan,
    ...{ voterCount, memberCount: voterCount, weather: FINE_WEATHER, actions: [] },
    settings: {
      ...settings,
      ...{ electionTimeoutMs: TIMEOUT_MS, heartbeatMs: 200, tickMs: 100, diskMs: 1, isLogReal: false },
      ...{ messageEntriesMax: 100, messageBytesMax: 1 << 20, inflightMessagesMax: 256 },
      ...{ uncommittedBytesMax: 1 << 20, snapshotEvery: 10_000 },
    },
  };
}

class Ward {
  readonly world: RaftWorld;
  readonly first: SimMember;
  readonly others: SimMember[];

  constructor(seed: number, voterCount = 3) {
    this.world = new RaftWorld({
      plan: planOf(seed, voterCount),
      trace: new Trace({ keepsTimeline: false }),
      keepsHistory: false,
    });
    this.pass(6);
    this.first = this.world.leader!;
    this.others = this.world.members.filter((member) => member !== this.first);
  }

  infect(members: readonly SimMember[], fault: DiskFault): void {
    for (const { disk } of members) disk.fault = fault;
  }

  /** Writes twice per election timeout. Returns the leaders in that time, one for each term. */
  pass(timeouts: number): SimMember[] {
    const { world } = this;
    const leaders = new Map<number, SimMember>();
    for (let left = 2 * timeouts; left > 0; left--) {
      world.perform({ kind: "write", member: LEADER, count: 1, bytes: 4, atMs: 0 });
      for (const endMs = world.queue.nowMs + TIMEOUT_MS / 2; world.queue.nowMs < endMs; world.queue.step()) {
        if (world.leader !== undefined) leaders.set(world.leader.raft!.term, world.leader);
      }
    }
    return [...leaders.values()];
  }

  commitsWithin(timeouts: number): boolean {
    const before = this.world.committedCount;
    this.pass(timeouts);
    return this.world.committedCount > before;
  }
}

const idsOf = (members: readonly SimMember[]): number[] => members.map(({ id }) => id);

describe.each(SEEDS)("with seed %i", (seed) => {
  it.each(["stalled", "crawling"] as const)(
    "a leader whose disk is %s hands over, and stays a follower",
    (fault) => {
      const ward = new Ward(seed);
      ward.infect([ward.first], fault);
      ward.pass(4);
      const next = ward.world.leader!;
      expect(next.id).not.toBe(ward.first.id);
      ward.world.perform({ kind: "transfer", to: ward.first.id - 1, atMs: 0 });
      expect(idsOf(ward.pass(20))).toEqual([next.id]);
    },
  );

  it.each([
    { slow: "a follower", voters: 3, places: [1] },
    { slow: "the leader and a follower", voters: 3, places: [0, 1] },
    { slow: "both followers", voters: 3, places: [1, 2] },
    { slow: "all members", voters: 3, places: [0, 1, 2] },
    { slow: "the only member", voters: 1, places: [0] },
  ])("the leader stays and commits with slow disks at $slow", ({ voters, places }) => {
    const ward = new Ward(seed, voters);
    ward.infect(
      places.map((place) => [ward.first, ...ward.others][place]!),
      "crawling",
    );
    expect(idsOf(ward.pass(30))).toEqual([ward.first.id]);
    expect(ward.commitsWithin(10)).toBe(true);
  });

  it("a slow member whose turn is first lets a healthy one lead, and its late vote counts", () => {
    const ward = new Ward(seed);
    const [sick, healthy] = ward.others;
    ward.infect([sick!], "crawling");
    ward.pass(6);
    ward.world.perform({ kind: "crash", member: LEADER, forMs: 1e6, connectionsBreak: true, atMs: 0 });
    expect(idsOf(ward.pass(20))).toEqual([healthy!.id]);
  });

  it.each([1, 3, 5])("%i members that are all slow elect a leader", (voters) => {
    const ward = new Ward(seed, voters);
    ward.infect(ward.world.members, "crawling");
    ward.world.perform({ kind: "crash", member: LEADER, forMs: 100, connectionsBreak: true, atMs: 0 });
    ward.pass(40);
    expect(ward.pass(10)).toHaveLength(1);
    expect(ward.commitsWithin(10)).toBe(true);
  });
});

describe("whole servers lose no renewed lease", () => {
  const disk = (member: number, fault: DiskFault): RaftAction => ({
    kind: "disk",
    member,
    fault,
    atMs: 5_000,
    forMs: 9_000,
  });
  const writes = Array.from({ length: 16 }, (_, at): RaftAction => ({
    kind: "write",
    member: at % 3,
    count: 1,
    bytes: 4,
    atMs: 1_000 * at,
  }));

  it.each<{ when: string; faults: RaftAction[] }>([
    { when: "the leader's disk stalls", faults: [disk(LEADER, "stalled")] },
    { when: "all disks stall", faults: [0, 1, 2].map((member) => disk(member, "stalled")) },
    {
      when: "all are paused",
      faults: [0, 1, 2].map((member) => ({ kind: "pause", member, atMs: 5_000, forMs: 6_000 })),
    },
  ])("when $when", async ({ faults }) => {
    const { violation, counts } = await simulateCluster({
      ...planOf(2, 3),
      untilMs: 17_000,
      actions: [...writes, ...faults],
    });
    expect(violation).toBeUndefined();
    expect(counts.get("leases renewed")).toBeGreaterThan(10);
  });
});
