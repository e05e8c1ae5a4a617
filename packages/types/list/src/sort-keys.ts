/**
 * Orders the items of a list by fractional indexing: each item has a sort key, and an insertion chooses a key between
 * those of its neighbours. Items never name each other, so a removed item leaves no tombstone.
 *
 * A write carries a *position*. The sort key of an item, `place` in the messages, is that position and a suffix that no
 * other item has. Keys are compared as bytes, and read as fractions with 32-bit digits.
 *
 * A position ends with the start of its author's key, so the hash in the suffix only matters if an author forks. Hashes
 * change when a node corrects the time of its writes, and the order must not.
 */
import { concatBytes } from "@lattice/store";

const DIGIT_BYTES = 4;
const BASE = 2 ** 32;
/** Leaves room between the items of a run, and room for a long run. */
const STEP = 2 ** 12;
const HASH_BYTES = 16;
const AUTHOR_BYTES = 8;
/** Between the items of one write. */
const ITEM_STEP = 2 ** 22;

/** `at` counts the items of one write. The last byte is not 0, so there is room between any two keys. */
export function sortKeyOf(position: Uint8Array, hash: Uint8Array, at: number): Uint8Array {
  return concatBytes(position, bytesOf([at * ITEM_STEP]), hash.subarray(0, HASH_BYTES), Uint8Array.of(0x80));
}

export interface Gap {
  /** Undefined at that end of the list. */
  readonly left: Uint8Array | undefined;
  readonly right: Uint8Array | undefined;
  /** The next insertion is probably beside this one, on its other side. So staying near the newer neighbour keeps positions short. */
  readonly near: "left" | "right";
}

/** Returns a position that lies in the gap with any suffix. */
export function positionIn({ left, right, near }: Gap, author: Uint8Array): Uint8Array {
  const digits: number[] = [];
  for (let bound = right; ;) {
    const low = digitOf(left, digits.length);
    const high = bound === undefined ? BASE : digitOf(bound, digits.length);
    if (high - low > 1) {
      const half = Math.floor((high - low) / 2);
      const step = high - low === BASE ? half : Math.min(STEP, half);
      digits.push(near === "left" ? low + step : high - step);
      return concatBytes(bytesOf(digits), author.subarray(0, AUTHOR_BYTES));
    }
    digits.push(low);
    if (high > low) bound = undefined;
  }
}

function digitOf(place: Uint8Array | undefined, index: number): number {
  let digit = 0;
  for (let at = 0; at < DIGIT_BYTES; at++) digit = digit * 256 + (place?.[index * DIGIT_BYTES + at] ?? 0);
  return digit;
}

function bytesOf(digits: readonly number[]): Uint8Array {
  const view = new DataView(new ArrayBuffer(digits.length * DIGIT_BYTES));
  digits.forEach((digit, at) => view.setUint32(at * DIGIT_BYTES, digit));
  return new Uint8Array(view.buffer);
}
