/** Pairs of sets to reconcile, for property tests. */
import { makeId, type Hash, type IntentionId } from "@lattice/model";
import fc from "fast-check";
import { hashOf } from "./exchange.ts";

/** Length of the artificial part of the hashes in `denseSets`. */
const DENSE_BYTES = 16;

export interface Sets {
  readonly mine: IntentionId[];
  readonly theirs: IntentionId[];
}

/** Distributes the ids: each one is in one of the two sets or in both. */
function setsOf(ids: readonly IntentionId[], ownerOf: (index: number) => "both" | "mine" | "theirs"): Sets {
  return {
    mine: ids.filter((_, index) => ownerOf(index) !== "theirs"),
    theirs: ids.filter((_, index) => ownerOf(index) !== "mine"),
  };
}

/** Up to a few thousand ids. Their timestamps range from all equal to all different. */
const largeSets: fc.Arbitrary<Sets> = fc
  .record({
    seed: fc.nat(1_000_000),
    both: fc.oneof(fc.nat(100), fc.nat(4000)),
    mine: fc.oneof(fc.nat(5), fc.nat(1000)),
    theirs: fc.oneof(fc.nat(5), fc.nat(1000)),
    times: fc.constantFrom(1n, 3n, 1000n, 1n << 40n, (1n << 64n) - 1n),
  })
  .map(({ seed, both, mine, theirs, times }) => {
    const ids = Array.from({ length: both + mine + theirs }, (_, index) => {
      const hash = hashOf(seed * 10_000 + index);
      return makeId(new DataView(hash.buffer, hash.byteOffset).getBigUint64(8) % times, hash);
    });
    return setsOf(ids, (index) => (index < both ? "both" : index < both + mine ? "mine" : "theirs"));
  });

/**
 * Ids that share long prefixes, with zeros and 0xff at the start. The second half of each hash comes from
 * SHA-256, because sums of non-random numbers collide.
 */
export const denseSets: fc.Arbitrary<Sets> = fc
  .array(
    fc.record({
      time: fc.constantFrom(0n, 1n, (1n << 64n) - 2n),
      at: fc.constantFrom(0, 1, DENSE_BYTES - 1),
      byte: fc.constantFrom(0, 1, 2, 0x7f, 0x80, 0xff),
      fill: fc.constantFrom(0, 0xff),
      owner: fc.constantFrom("both" as const, "both" as const, "mine" as const, "theirs" as const),
    }),
    { maxLength: 400, size: "max" },
  )
  .map((shapes) => {
    const ids = shapes.map((shape, index) => makeId(shape.time, denseHash(shape, index)));
    return setsOf(ids, (index) => shapes[index]!.owner);
  });

function denseHash({ at, byte, fill }: { at: number; byte: number; fill: number }, index: number): Hash {
  const hash = hashOf(index);
  hash.fill(fill, 0, DENSE_BYTES);
  hash[at] = byte;
  return hash;
}

export const anySets = fc.oneof(largeSets, denseSets);
