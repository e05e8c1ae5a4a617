import { HASH_BYTES, idHash, makeId, type Hash } from "@lattice/model";
import fc from "fast-check";
import { fuzzRuns } from "@lattice/testkit";
import { describe, expect, it } from "vitest";
import { FRAME_BYTES_MIN, Initiator, respond } from "../../src/negentropy/index.ts";
import { SortedItems } from "./sorted-items.ts";
import { differences, exchange, hashOf, sortedKeys, type ExchangeOptions } from "./exchange.ts";
import { anySets, denseSets, type Sets } from "./sets.ts";

function log16(count: number): number {
  return count <= 1 ? 0 : Math.ceil(Math.log2(count) / 4);
}

/** Expects every difference to be found; repeats are allowed. Returns the number of rounds. */
function expectDifferences({ mine, theirs }: Sets, options: ExchangeOptions): number {
  const found = exchange(new SortedItems(mine), new SortedItems(theirs), options);
  const expected = differences(mine, theirs);
  expect([...new Set(sortedKeys(found.have))]).toEqual(expected.have);
  expect([...new Set(sortedKeys(found.need))]).toEqual(expected.need);
  return found.rounds;
}

describe("an exchange", () => {
  it("finds each difference once, in log16 n + 2 rounds", () => {
    fc.assert(
      fc.property(anySets, ({ mine, theirs }) => {
        const found = exchange(new SortedItems(mine), new SortedItems(theirs));
        const expected = differences(mine, theirs);
        expect(sortedKeys(found.have)).toEqual(expected.have);
        expect(sortedKeys(found.need)).toEqual(expected.need);
        expect(found.rounds).toBeLessThanOrEqual(log16(Math.min(mine.length, theirs.length)) + 2);
      }),
      fuzzRuns(150),
    );
  });

  it("finds every difference in the smallest frames, in log16 n + 2 rounds for each", () => {
    fc.assert(
      fc.property(anySets, (sets) => {
        const { have, need } = differences(sets.mine, sets.theirs);
        const rounds = expectDifferences(sets, { frameBytesMax: FRAME_BYTES_MIN });
        const roundsEach = log16(Math.min(sets.mine.length, sets.theirs.length)) + 2;
        expect(rounds).toBeLessThanOrEqual(roundsEach * (1 + have.length + need.length));
      }),
      fuzzRuns(100),
    );
  });

  it("finds every difference even if the initiator may report only a few at a time", () => {
    fc.assert(
      fc.property(anySets, fc.constantFrom(10, 50, 300), (sets, haveCountMax) => {
        expectDifferences(sets, { haveCountMax });
      }),
      fuzzRuns(60),
    );
    fc.assert(
      fc.property(denseSets, (sets) => {
        expectDifferences(sets, { haveCountMax: 1 });
      }),
      fuzzRuns(20),
    );
  });

  it("never sends a message over the limit", () => {
    fc.assert(
      fc.property(
        anySets,
        fc.integer({ min: FRAME_BYTES_MIN, max: 2 * FRAME_BYTES_MIN }),
        (sets, frameBytesMax) => {
          const { messages } = exchange(new SortedItems(sets.mine), new SortedItems(sets.theirs), {
            frameBytesMax,
          });
          for (const message of messages) expect(message.length).toBeLessThanOrEqual(frameBytesMax);
        },
      ),
      fuzzRuns(60),
    );
  });

  it("finds any one of many ids that differ only in their last byte", () => {
    const ids = Array.from({ length: 100 }, (_, index) => {
      const hash = new Uint8Array(HASH_BYTES).fill(0xff) as Hash;
      hash[HASH_BYTES - 1] = index;
      return makeId(7n, hash);
    });
    const all = new SortedItems(ids);
    for (const single of ids) {
      const others = new SortedItems(ids.filter((id) => id !== single));
      expect(exchange(all, others)).toMatchObject({ have: [single], need: [] });
      expect(exchange(others, all)).toMatchObject({ have: [], need: [idHash(single)] });
    }
  });

  it("takes one round for equal sets of any size", () => {
    const ids = Array.from({ length: 5000 }, (_, index) => makeId(BigInt(index), hashOf(index)));
    const found = exchange(new SortedItems(ids), new SortedItems(ids));
    expect(found).toMatchObject({ have: [], need: [], rounds: 1 });
    expect(found.messages[1]).toEqual(Uint8Array.of(0x61));
  });

  it("fills frame after frame for an initiator with an empty set", () => {
    const ids = Array.from({ length: 5000 }, (_, index) => makeId(BigInt(index), hashOf(index)));
    const frameBytesMax = 8192;
    const found = exchange(new SortedItems([]), new SortedItems(ids), { frameBytesMax });
    expect(sortedKeys(found.need)).toEqual(sortedKeys(ids.map(idHash)));
    expect(found.rounds).toBeLessThanOrEqual(
      1 + Math.ceil((ids.length * HASH_BYTES) / (frameBytesMax - 512)),
    );
  });

  it("can continue after the sets have grown", () => {
    const ids = Array.from({ length: 2000 }, (_, index) => makeId(BigInt(index), hashOf(index)));
    const grown = Array.from({ length: 2500 }, (_, index) => makeId(BigInt(index), hashOf(index)));
    const initiator = new Initiator(new SortedItems(ids), { frameBytesMax: 8192 });
    const found: Hash[] = [];
    let question: Uint8Array | undefined = initiator.start();
    let theirs = ids.slice(0, 1900);
    while (question !== undefined) {
      const { reply, need } = initiator.receive(
        respond(new SortedItems(theirs), question, { frameBytesMax: 8192 }),
      );
      found.push(...need);
      theirs = grown;
      question = reply;
    }
    const ours = new Set(sortedKeys(ids.map(idHash)));
    for (const key of sortedKeys(found)) expect(ours.has(key)).toBe(false);
  });
});
