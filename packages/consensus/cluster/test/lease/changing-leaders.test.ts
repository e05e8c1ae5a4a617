import fc from "fast-check";
import { expect, test } from "vitest";
import type { LeaseRow } from "../../src/lease/lessor.ts";
import type { LeaseChange } from "../../src/machine/batch-parts.ts";
import { decodeLeaseCheckpoints, decodeLeaseExpiry } from "../../src/machine/lease-decision.ts";
import { RequestKind } from "../../src/machine/request.ts";
import { MemberLeases } from "../../src/member/member-leases.ts";

const ELECTION_MS = 1000;

/** Three members with a manual clock. The leader applies the log at once, the others when they are told to. */
class World {
  nowMs = 0;
  term = 0;
  leader = -1;
  readonly log: LeaseChange[] = [];
  readonly endedAtMs = new Map<bigint, number>();
  #timers: { atMs: number; callback: () => void }[] = [];
  readonly members;

  constructor() {
    this.members = [0, 1, 2].map((at) => this.#member(at, { rows: new Map(), applied: 0 }));
  }

  async lead(at: number) {
    this.leader = at;
    this.term = this.term + 1;
    for (const { leases } of this.members) leases.leaderChanged(true);
    await this.pass(0);
  }

  restart(at: number) {
    this.members[at]!.leases.close();
    this.members[at] = this.#member(at, this.members[at]!.disk);
    this.members[at].leases.leaderChanged(true);
  }

  append(change: LeaseChange) {
    this.log.push(change);
    this.catchUp(this.leader);
  }

  catchUp(at: number) {
    const { disk, leases } = this.members[at]!;
    const changes = this.log.slice(disk.applied);
    disk.applied = this.log.length;
    for (const change of changes) {
      if (change.kind === "granted") disk.rows.set(change.row.id, change.row);
      else if (change.kind === "revoked") disk.rows.delete(change.id);
      else
        disk.rows.set(change.id, { ...disk.rows.get(change.id)!, remainingSeconds: change.remainingSeconds });
    }
    leases.applied({ leases: changes });
  }

  grant(id: bigint, ttlSeconds: number) {
    this.append({ kind: "granted", row: { id, ttlSeconds, remainingSeconds: 0 } });
  }

  renew(id: bigint): Promise<number> {
    return this.members[this.leader]!.leases.clock.renew(id);
  }

  async pass(ms: number, { isPrompt = true } = {}) {
    const end = this.nowMs + ms;
    for (;;) {
      await new Promise(setImmediate);
      if (isPrompt) for (const at of this.members.keys()) this.catchUp(at);
      const next = this.#timers.toSorted((a, b) => a.atMs - b.atMs)[0];
      if (next === undefined || next.atMs > end) break;
      this.nowMs = next.atMs;
      this.#timers = this.#timers.filter((each) => each !== next);
      next.callback();
    }
    this.nowMs = end;
  }

  #member(at: number, disk: { rows: Map<bigint, LeaseRow>; applied: number }) {
    const now = () => ({ leader: this.leader, term: this.term });
    const handlers = new Map();
    const leases = new MemberLeases({
      machine: {
        keys: { leases: () => disk.rows.values(), lease: (id: bigint) => disk.rows.get(id) },
      },
      port: { proposeOwn: async (kind: RequestKind, body: Uint8Array) => this.#propose(kind, body) },
      leadership: {
        get isOwn() {
          return now().leader === at;
        },
        get hasLeader() {
          return now().leader >= 0;
        },
        get term() {
          return now().term;
        },
        confirmWithoutDisk: async () => {},
        confirm: async () => this.catchUp(await Promise.resolve(at)),
      },
      leaderCalls: {
        handle: (name: string, handler: unknown) => handlers.set(name, handler),
        call: (name: string, request: Uint8Array) => handlers.get(name)(request),
      },
      clock: {
        nowMs: () => this.nowMs + 1e6 * at,
        after: (ms: number, callback: () => void) => {
          const timer = { atMs: this.nowMs + ms, callback };
          this.#timers.push(timer);
          return () => (this.#timers = this.#timers.filter((each) => each !== timer));
        },
      },
      electionTimeoutMs: ELECTION_MS,
      requestTimeoutMs: 0,
    } as never);
    return { leases, disk };
  }

  #propose(kind: RequestKind, body: Uint8Array) {
    if (kind === RequestKind.LEASE_CHECKPOINT) {
      for (const each of decodeLeaseCheckpoints(body).checkpoints)
        this.append({ kind: "checkpointed", ...each });
      return;
    }
    const { id } = decodeLeaseExpiry(body);
    this.endedAtMs.set(id, this.nowMs);
    this.append({ kind: "revoked", id });
  }
}

async function changeLeaders(world: World, { everyMs = 0, forMs = 0, restarts = false }) {
  for (const endMs = world.nowMs + forMs; world.nowMs < endMs;) {
    await world.pass(everyMs);
    const last = world.leader;
    await world.lead((last + 1) % 3);
    if (restarts) world.restart(last);
  }
}

test.each([false, true])(
  "idle leases end in time although the leader keeps changing; restarts: %s",
  async (restarts) => {
    const world = new World();
    await world.lead(0);
    world.grant(1n, 20);
    world.grant(2n, 20);
    await world.renew(2n);
    await changeLeaders(world, { everyMs: 3000, forMs: 40_000, restarts });
    expect(world.endedAtMs.get(1n)).toBeLessThan(22_000);
    // The first new leader cannot know when it was last renewed.
    expect(world.endedAtMs.get(2n)).toBeLessThan(25_000);
  },
);

test("time without a leader does not count", async () => {
  const world = new World();
  await world.lead(0);
  world.grant(1n, 20);
  await world.pass(5000);
  await world.lead(-1);
  await world.pass(60_000);
  await world.lead(1);
  await world.pass(60_000);
  expect(world.endedAtMs.get(1n)).toBe(80_250);
});

test("a lease that is renewed in time causes no entries", async () => {
  const world = new World();
  await world.lead(0);
  world.grant(1n, 9);
  for (let count = 0; count < 20; count++) {
    await world.renew(1n);
    await world.pass(3000);
  }
  expect(world.log).toHaveLength(1);
});

test("a new leader sees a renewal that it had not applied yet", async () => {
  const world = new World();
  await world.lead(0);
  world.grant(1n, 20);
  await world.pass(19_000);
  await world.renew(1n);
  await world.lead(1);
  await world.pass(60_000);
  expect(world.endedAtMs.get(1n)).toBe(40_000);
});

test("no lease ends early, whatever members lag, restart or lead", async () => {
  const id = fc.bigInt({ min: 1n, max: 3n });
  const at = fc.nat({ max: 2 });
  const step = fc.oneof(
    fc.record({ kind: fc.constant("renew"), id }),
    fc.record({ kind: fc.constant("pass"), ms: fc.nat({ max: 6000 }), isPrompt: fc.boolean() }),
    fc.record({ kind: fc.constantFrom("lead", "restart", "catch up"), at }),
  );
  await fc.assert(
    fc.asyncProperty(fc.array(step, { maxLength: 40, size: "max" }), async (steps) => {
      const world = new World();
      await world.lead(0);
      const promised = new Map([1n, 2n, 3n].map((each) => [each, 10_000]));
      for (const each of promised.keys()) world.grant(each, 10);
      for (const each of steps) {
        if (each.kind === "pass") await world.pass(each.ms, each);
        else if (each.kind === "lead") await world.lead(each.at);
        else if (each.kind === "catch up") world.catchUp(each.at);
        else if (each.kind === "restart" && each.at !== world.leader) world.restart(each.at);
        else if (each.kind === "renew" && (await world.renew(each.id)) > 0)
          promised.set(each.id, world.nowMs + 10_000);
      }
      await world.pass(10_000 + ELECTION_MS);
      for (const [each, untilMs] of promised)
        expect(world.endedAtMs.get(each)).toBeGreaterThanOrEqual(untilMs);
    }),
    { numRuns: 200 },
  );
});
