import fc from "fast-check";
import { term } from "@lattice/raft";
import { expect, test } from "vitest";
import type { LeaseCheckpoint } from "../../src/lease/checkpointer.ts";
import { Lessor, type LeaseRow } from "../../src/lease/lessor.ts";

/** A manual clock, and a cluster that applies requests at once. */
class World {
  nowMs = 1000;
  readonly rows = new Map<bigint, LeaseRow>();
  readonly revoked: { id: bigint; atMs: number }[] = [];
  readonly checkpoints: LeaseCheckpoint[][] = [];
  /** The term of each entry in `checkpoints`. */
  readonly terms: number[] = [];
  isReachable = true;
  checkpointsFail = false;
  /** Checkpoints are committed once it resolves. */
  disk: Promise<void> | undefined;
  checkpointed = (): void => {};
  #timers: { atMs: number; callback: () => void }[] = [];
  readonly lessor = new Lessor({
    nowMs: () => this.nowMs,
    after: (ms, callback) => {
      const timer = { atMs: this.nowMs + ms, callback };
      this.#timers.push(timer);
      return () => (this.#timers = this.#timers.filter((each) => each !== timer));
    },
    leases: () => this.rows.values(),
    leftMs: () => undefined,
    revoke: async (id) => {
      if (!this.isReachable) throw new Error("no leader");
      this.rows.delete(id);
      this.revoked.push({ id, atMs: this.nowMs });
      this.lessor.revoked(id);
    },
    checkpoint: async (checkpoints, of) => {
      if (this.checkpointsFail) throw new Error("no leader");
      this.checkpoints.push([...checkpoints]);
      this.terms.push(of);
      this.checkpointed();
      if (this.disk !== undefined) await this.disk;
      for (const { id, remainingSeconds } of checkpoints) {
        const row = this.rows.get(id);
        if (row !== undefined) this.rows.set(id, { ...row, remainingSeconds });
      }
    },
  });

  grant(id: bigint, ttlSeconds: number): void {
    const row = { id, ttlSeconds, remainingSeconds: 0 };
    this.rows.set(id, row);
    this.lessor.granted(row);
  }

  async pass(ms: number): Promise<void> {
    const end = this.nowMs + ms;
    for (;;) {
      const next = this.#timers.toSorted((a, b) => a.atMs - b.atMs)[0];
      if (next === undefined || next.atMs > end) break;
      this.nowMs = Math.max(this.nowMs, next.atMs);
      this.#timers = this.#timers.filter((each) => each !== next);
      next.callback();
      await new Promise((resolve) => setImmediate(resolve));
    }
    this.nowMs = end;
  }

  get goneIds(): bigint[] {
    return this.revoked.map(({ id }) => id);
  }
}

test("a lease expires after its TTL and not before, and a renewal grants the full TTL", async () => {
  const world = new World();
  world.lessor.promote(term(1), 0);
  world.grant(1n, 10);
  world.grant(2n, 10);
  await world.pass(9_000);
  expect(await world.lessor.renew(1n, world.nowMs)).toBe(10);
  expect(world.lessor.remainingMs(1n)).toBe(10_000);
  await world.pass(1_500);
  expect(world.goneIds).toEqual([2n]);
  await world.pass(9_000);
  expect(world.goneIds).toEqual([2n, 1n]);
  expect(await world.lessor.renew(1n, world.nowMs)).toBe("gone");
});

test("a lease does not expire while a renewal waits, and has its full TTL afterwards", async () => {
  const world = new World();
  world.lessor.promote(term(1), 0);
  world.grant(1n, 10);
  await world.pass(9_000);
  const release = world.lessor.hold(1n);
  await world.pass(25_000);
  release();
  await world.pass(9_999);
  expect(world.goneIds).toEqual([]);
  await world.pass(1);
  expect(world.goneIds).toEqual([1n]);
});

test("a renewal that comes too late does not hold a lease", async () => {
  const world = new World();
  world.lessor.promote(term(1), 0);
  world.grant(1n, 10);
  world.nowMs += 10_001;
  world.lessor.hold(1n);
  await world.pass(0);
  expect(world.goneIds).toEqual([1n]);
});

test("while the log cannot withdraw a checkpoint, renewals get the time that every leader grants", async () => {
  const world = new World();
  const disk = Promise.withResolvers<void>();
  world.disk = disk.promise;
  world.rows.set(1n, { id: 1n, ttlSeconds: 9, remainingSeconds: 5 });
  world.lessor.promote(term(1), 1_000);
  const answers: unknown[] = [];
  const renew = () => void world.lessor.renew(1n, world.nowMs).then((answer) => answers.push(answer));
  renew();
  await world.pass(2_999);
  expect(answers).toEqual([]);
  await world.pass(1);
  renew();
  await world.pass(0);
  expect(answers).toEqual([1, 1]);
  expect(world.checkpoints).toEqual([[{ id: 1n, remainingSeconds: 0 }]]);
  disk.resolve();
  expect(await world.lessor.renew(1n, world.nowMs)).toBe(9);
});

test("a renewal counts from the time of its request", async () => {
  const world = new World();
  world.lessor.promote(term(1), 0);
  world.grant(1n, 10);
  await world.pass(5_000);
  await world.lessor.renew(1n, world.nowMs - 2_000);
  expect(world.lessor.remainingMs(1n)).toBe(8_000);
  await world.lessor.renew(1n, world.nowMs - 4_000);
  expect(world.lessor.remainingMs(1n)).toBe(8_000);
});

test("only the leader expires leases, and a new leader extends them", async () => {
  const world = new World();
  world.grant(1n, 10);
  expect(await world.lessor.renew(1n, world.nowMs)).toBe("moved");
  await world.pass(60_000);
  expect(world.goneIds).toEqual([]);
  world.lessor.promote(term(1), 1_000);
  await world.pass(10_900);
  expect(world.goneIds).toEqual([]);
  await world.pass(200);
  expect(world.goneIds).toEqual([1n]);
});

test("a renewal of an expiring lease waits for the revocation, or for a new leader", async () => {
  const world = new World();
  world.lessor.promote(term(1), 0);
  world.grant(1n, 5);
  world.isReachable = false;
  await world.pass(5_100);
  const gone = world.lessor.renew(1n, world.nowMs);
  world.isReachable = true;
  await world.pass(1_000);
  expect(await gone).toBe("gone");
  world.grant(2n, 5);
  world.isReachable = false;
  await world.pass(5_100);
  const moved = world.lessor.renew(2n, world.nowMs);
  world.lessor.demote();
  expect(await moved).toBe("moved");
  await world.pass(60_000);
  expect(world.goneIds).toEqual([1n]);
});

test("the remaining time of a lease is saved, again and again if it is long, and a new leader continues from it", async () => {
  const world = new World();
  world.lessor.promote(term(1), 0);
  world.grant(1n, 3600);
  world.grant(2n, 60);
  await world.pass(10 * 60_000 - 1);
  world.lessor.demote();
  expect(world.checkpoints.flat()).toEqual([
    { id: 1n, remainingSeconds: 3600 },
    { id: 2n, remainingSeconds: 60 },
    { id: 1n, remainingSeconds: 3300 },
  ]);
  world.lessor.promote(term(1), 0);
  expect(world.lessor.remainingMs(1n)).toBe(3300_000);
  await world.lessor.renew(1n, world.nowMs);
  expect(world.rows.get(1n)!.remainingSeconds).toBe(0);
});

test("a renewal succeeds only when a new leader would grant the full TTL too", async () => {
  const world = new World();
  world.lessor.promote(term(1), 0);
  world.grant(1n, 3600);
  await world.pass(10 * 60_000 - 1);
  world.checkpointsFail = true;
  await expect(world.lessor.renew(1n, world.nowMs)).rejects.toThrow("no leader");
  world.checkpointsFail = false;
  expect(await world.lessor.renew(1n, world.nowMs)).toBe(3600);
  expect(world.rows.get(1n)!.remainingSeconds).toBe(0);
});

test("remaining times of an earlier term are not saved", async () => {
  const world = new World();
  world.lessor.promote(term(1), 0);
  for (let id = 1n; id <= 1500n; id++) world.grant(id, 3600);
  world.checkpointed = () => {
    world.checkpointed = () => {};
    world.lessor.promote(term(2), 0);
  };
  await world.pass(60_000);
  expect(world.checkpoints.map(({ length }) => length)).toEqual([1000, 1000, 500]);
  expect(world.terms).toEqual([1, 2, 2]);
});

test("thousands of leases that expire at once are revoked in portions", async () => {
  const world = new World();
  world.lessor.promote(term(1), 0);
  for (let id = 1n; id <= 2_000n; id++) world.grant(id, 5);
  await world.pass(6_000);
  expect(world.goneIds.length).toBe(2_000);
});

test("no lease ends early and each ends soon after its time, whatever the order of events", async () => {
  const id = fc.bigInt({ min: 1n, max: 6n });
  const step = fc.oneof(
    fc.record({ kind: fc.constant("grant" as const), id, ttl: fc.integer({ min: 1, max: 20 }) }),
    fc.record({ kind: fc.constant("renew" as const), id }),
    fc.record({ kind: fc.constant("revoke" as const), id }),
    fc.record({ kind: fc.constant("pass" as const), ms: fc.integer({ min: 1, max: 15_000 }) }),
    fc.record({ kind: fc.constant("lead" as const), extendMs: fc.nat({ max: 500 }) }),
    fc.record({ kind: fc.constant("reach" as const), isReachable: fc.boolean() }),
  );
  await fc.assert(
    fc.asyncProperty(fc.array(step, { maxLength: 40 }), async (steps) => {
      const world = new World();
      world.lessor.promote(term(1), 0);
      /** The earliest time at which each lease may end. */
      const until = new Map<bigint, number>();
      for (const each of steps) {
        if (each.kind === "grant" && !world.rows.has(each.id)) {
          world.grant(each.id, each.ttl);
          until.set(each.id, world.nowMs + each.ttl * 1000);
        } else if (each.kind === "renew") {
          const isAlive =
            (world.lessor.remainingMs(each.id) ?? 0) > 0 && (until.get(each.id) ?? 0) > world.nowMs;
          if (!isAlive) continue;
          const ttl = await world.lessor.renew(each.id, world.nowMs);
          until.set(each.id, world.nowMs + Number(ttl) * 1000);
        } else if (each.kind === "revoke" && world.rows.delete(each.id)) {
          world.lessor.revoked(each.id);
          until.delete(each.id);
        } else if (each.kind === "pass") await world.pass(each.ms);
        else if (each.kind === "lead") {
          world.lessor.promote(term(1), each.extendMs);
          for (const { id: of, ttlSeconds } of world.rows.values()) {
            until.set(of, world.nowMs + ttlSeconds * 1000 + each.extendMs);
          }
        } else if (each.kind === "reach") ({ isReachable: world.isReachable } = each);
        for (const { id: of, atMs } of world.revoked.splice(0)) {
          expect(atMs).toBeGreaterThanOrEqual(until.get(of)!);
          until.delete(of);
        }
      }
      world.isReachable = true;
      await world.pass(21_000 + 500);
      expect(world.rows.size).toBe(0);
    }),
    { numRuns: 200 },
  );
});
