import { bytesKey, toHex } from "@lattice/model";
import { FakeClock, fuzzRuns, seededRandom } from "@lattice/testkit";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { picture } from "../../../test/harness/stores/picture.ts";
import { crashableReplica } from "./crash.ts";
import { deliver, expectedWitnessed, kvstore3, randomWorld, shuffled } from "./oracle.ts";
import { toBatches, type Replica } from "../src/index.ts";

const shape = fc.record({
  seed: fc.nat(),
  authors: fc.integer({ min: 1, max: 4 }),
  ops: fc.integer({ min: 1, max: 40 }),
});

function delivered(seed: number, { world, forged }: ReturnType<typeof randomWorld>, index: number): Replica {
  const random = seededRandom(seed + index * 7919);
  const replica = world.replica({ type: kvstore3 });
  const how = {
    duplicates: random(2) === 0,
    tipSigned: random(2) === 0,
    batchMax: [1, 3, 12, 100][random(4)]!,
  };
  for (const batch of deliver(forged, random, how)) replica.ingest(batch);
  return replica;
}

describe("a set of intentions", () => {
  it("results in the same state, frontier and verdicts, in any order and any batches", () => {
    fc.assert(
      fc.property(shape, ({ seed, ...size }) => {
        const made = randomWorld(seededRandom(seed), size);
        const replicas = [0, 1, 2, 3].map((index) => delivered(seed, made, index));
        const [first, ...others] = replicas.map(picture);
        for (const other of others) expect(other).toEqual(first);
        const expected = expectedWitnessed(made.world, made.forged);
        expect(first!.ids).toEqual([...expected.values()].map(({ id }) => toHex(id)).sort());
        expect(first!.floating).toHaveLength(made.forged.length + 1 - expected.size);
      }),
      // In the example, a reader writes after the store has got people.
      { ...fuzzRuns(80), examples: [[{ seed: 1629980722, authors: 2, ops: 9 }]] },
    );
  });

  it("results in the same state when it is rebuilt from scratch", () => {
    fc.assert(
      fc.property(shape, ({ seed, ...size }) => {
        const replica = delivered(seed, randomWorld(seededRandom(seed), size), 1);
        const before = picture(replica);
        replica.projection.clear();
        while (replica.catchUp().more);
        expect(picture(replica)).toEqual(before);
      }),
      fuzzRuns(40),
    );
  });

  it("reaches another replica completely in the batches of the first", () => {
    fc.assert(
      fc.property(shape, ({ seed, ...size }) => {
        const made = randomWorld(seededRandom(seed), size);
        const from = delivered(seed, made, 2);
        const to = made.world.replica({ type: kvstore3 });
        for (const { items } of toBatches(from.log, from.log.records({ from: 2 }))) {
          expect(to.ingest(items).report.rejectedByReason.size).toBe(0);
        }
        const left = picture(from);
        expect({ ...picture(to), floating: left.floating }).toEqual(left);
      }),
      fuzzRuns(40),
    );
  });

  it("survives crashes at any point between writes of the log and the state", async () => {
    await fc.assert(
      fc.asyncProperty(shape, async ({ seed, ...size }) => {
        const random = seededRandom(seed);
        const made = randomWorld(random, size);
        const want = picture(delivered(seed, made, 0));
        const store = crashableReplica(made.world, kvstore3);
        await store.log.flush();
        // Delivered in three rounds, because anti-entropy would resend what a crash lost.
        const batches = [
          ...deliver(made.forged, random, { duplicates: false, tipSigned: true, batchMax: 12 }),
        ];
        for (let round = 0; round < 3; round++) {
          for (const batch of round === 2 ? batches : shuffled(batches, random)) {
            store.replica.ingest(batch);
            if (random(3) === 0) await store.log.flush();
            if (random(4) === 0) await store.state.flush();
            if (round < 2 && random(6) === 0) store.crash({ log: random(2) === 0, state: random(2) === 0 });
          }
        }
        expect(picture(store.replica)).toEqual(want);
        expect(bytesKey(store.replica.genesisHash)).toBe(bytesKey(made.world.first.hash));
      }),
      fuzzRuns(40),
    );
  });

  it("results in the same state if clocks were ahead and time has passed", () => {
    fc.assert(
      fc.property(shape, ({ seed, ...size }) => {
        const made = randomWorld(seededRandom(seed), size);
        const want = picture(delivered(seed, made, 0));
        const random = seededRandom(seed + 1);
        // This node's clock is nearly five minutes behind, so it must hold some intentions.
        const clock = new FakeClock();
        clock.jump(-(5 * 60_000 - random(4000)));
        const replica = made.world.replica({ type: kvstore3, clock });
        for (const batch of deliver(made.forged, random, {
          duplicates: true,
          tipSigned: true,
          batchMax: 9,
        })) {
          replica.ingest(batch);
          if (random(5) === 0) clock.jump(random(500));
          if (random(5) === 0) replica.reconsiderFloating();
        }
        clock.jump(10 * 60_000);
        replica.reconsiderFloating();
        expect(picture(replica)).toEqual(want);
      }),
      fuzzRuns(40),
    );
  });
});
