import { toHex, type Intention } from "@lattice/model";
import { kvstore } from "@lattice/kvstore";
import { MemoryStorage } from "@lattice/storage";
import type { StoreType } from "@lattice/store";
import { fuzzRuns, seededRandom, signerNamed } from "@lattice/testkit";
import fc from "fast-check";
import { describe, expect, it, vi } from "vitest";
import { putOps } from "../../../../test/harness/stores/ops.ts";
import { World } from "../../../../test/harness/stores/world.ts";
import { inPastOf, type WitnessLog } from "../../src/index.ts";
import { SEEN_CHAINS_MAX } from "../../src/base/limits.ts";
import { SeenIndex } from "../../src/state/seen-index.ts";
import { deliver, kvstore3, randomWorld } from "../oracle.ts";

/** Each call continues the same index. */
function indexer(log: WitnessLog) {
  const storage = new MemoryStorage({ tables: ["seen"] });
  return <T>(use: (index: SeenIndex) => T): T =>
    storage.transaction((table) => {
      const index = new SeenIndex(table("seen"), log);
      index.advance(log.head.wseq);
      return use(index);
    });
}

function expectAsWalked(log: WitnessLog, index: SeenIndex, from = 1) {
  const ids = [...log.records({ from: 1 })].map(({ intention }) => intention.id);
  for (let wseq = from; wseq <= ids.length; wseq++) {
    const seen = ids.filter((id) => index.hasSeen(wseq, id));
    expect(seen.map(toHex)).toEqual(inPastOf(log, ids[wseq - 1]!, ids)!.map(toHex));
  }
}

describe("the index of what was seen", () => {
  it("property: answers as a walk of the log does, with forks, whether it grows with the log or comes later", () => {
    const shape = fc.record({
      seed: fc.nat(),
      authors: fc.integer({ min: 1, max: 4 }),
      ops: fc.integer({ min: 1, max: 40 }),
    });
    fc.assert(
      fc.property(shape, ({ seed, ...size }) => {
        const random = seededRandom(seed);
        const { world, forged } = randomWorld(random, size);
        const replica = world.replica({ type: kvstore3 });
        const growing = indexer(replica.log);
        for (const batch of deliver(forged, random, { duplicates: false, tipSigned: false, batchMax: 3 })) {
          replica.ingest(batch);
          growing(() => undefined);
        }
        for (const use of [growing, indexer(replica.log)]) use((index) => expectAsWalked(replica.log, index));
      }),
      fuzzRuns(30),
    );
  });

  it("stays right if an author has more branches than a row holds", () => {
    const world = new World();
    const replica = world.replica();
    const write = (prev: Intention, condition: Intention[] = []): Intention => {
      const forged = world.forge(world.owner, prev, { condition: condition.map(({ id }) => id) });
      replica.ingest([forged]);
      return forged.intention;
    };
    write(world.first);
    const branches = Array.from({ length: SEEN_CHAINS_MAX + 70 }, () => write(world.first));
    let tip = branches[0]!;
    for (let at = 1; at < branches.length; at += 60) tip = write(tip, branches.slice(at, at + 60));
    write(tip);
    indexer(replica.log)((index) => expectAsWalked(replica.log, index, replica.log.head.wseq - 3));
  });

  it("reads no record to answer, however long ago the write was", () => {
    const world = new World();
    const replica = world.replica();
    const aside = world.forge(world.owner, world.first, { ops: putOps("aside", "") });
    const chain = [world.forge(world.owner, world.first)];
    while (chain.length < 200) chain.push(world.forge(world.owner, chain.at(-1)!.intention));
    replica.ingest([aside, ...chain]);
    indexer(replica.log)((index) => {
      const reading = vi.spyOn(replica.log, "at");
      const answers = [chain[0]!, aside].map(({ intention }) => index.hasSeen(202, intention.id));
      expect(answers).toEqual([true, false]);
      expect(reading).not.toHaveBeenCalled();
    });
  });
});

describe("apply of a type with tracksSeen", () => {
  it("learns what the author had seen, also in a rebuilt state", () => {
    const answers: boolean[][] = [];
    const type: StoreType = {
      ...kvstore,
      tracksSeen: true,
      apply: (_tx, op) => {
        const ids = [own.intention.id, other.intention.id, op.id, new Uint8Array(0), new Uint8Array(5000)];
        answers.push(ids.map((id) => op.hasSeen!(id)));
        return [];
      },
    };
    const world = new World();
    const ben = signerNamed("ben");
    const admission = world.admit(ben);
    const other = world.forge(ben, world.first, { condition: [admission.intention.id] });
    const own = world.forge(world.owner, admission.intention);
    const both = world.forge(world.owner, own.intention, { condition: [other.intention.id] });
    const replica = world.replica({ type });
    for (const forged of [admission, other, own, both]) replica.ingest([forged]);
    const none = [false, false, false, false, false];
    const expected = [none, none, [true, true, false, false, false]];
    expect(answers.splice(0)).toEqual(expected);
    replica.projection.replace([]);
    while (replica.projection.isBehind) replica.projection.advance();
    expect(answers).toEqual(expected);
  });
});
