/**
 * Sorted rows that are read together, and searched without parsing. Numbers are u32, little-endian.
 *
 *   page = checksum ‖ count ‖ bytes of keys ‖ (end of key ‖ 2 × end of value + is deleted) … ‖ values ‖ keys ‖ padding
 *
 * The keys are one text in UTF-8 with a character for each byte (`bytesKey`), because browsers convert that in one call.
 * Their ends count characters.
 */
import { LatticeError, utf8 } from "@lattice/model";

/** An undefined value hides the row of an earlier run. */
export type Entry = readonly [key: string, value: Uint8Array | undefined];

const HEADER_WORDS = 3;
const decoder = new TextDecoder();

export class Page {
  readonly #words: Uint32Array;
  readonly #values: Uint8Array;
  readonly #keys: string;
  readonly count: number;
  readonly bytes: number;

  /** Throws `corrupt`. */
  constructor(bytes: Uint8Array) {
    const words = (this.#words = new Uint32Array(bytes.buffer, bytes.byteOffset, bytes.length >>> 2));
    if (words[0] !== checksum(words))
      throw new LatticeError("corrupt", "the browser's copy of a store is damaged");
    this.bytes = bytes.length;
    this.count = words[1]!;
    this.#values = bytes.subarray(4 * (HEADER_WORDS + 2 * this.count));
    const keysAt = this.#end(this.count - 1, 1) >>> 1;
    this.#keys = decoder.decode(this.#values.subarray(keysAt, keysAt + words[2]!));
  }

  key(at: number): string {
    return this.#keys.slice(this.#end(at - 1, 0), this.#end(at, 0));
  }

  /** Returns a view of the page. */
  value(at: number): Uint8Array | undefined {
    const end = this.#end(at, 1);
    return end & 1 ? undefined : this.#values.subarray(this.#end(at - 1, 1) >>> 1, end >>> 1);
  }

  /** Returns the number of keys that are less than `key`. */
  search(key: string): number {
    // This search runs for every key, and `partitionPoint` would make it slower.
    let low = 0;
    for (let high = this.count; low < high;) {
      const middle = (low + high) >>> 1;
      if (this.key(middle) < key) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #end(at: number, column: 0 | 1): number {
    return at < 0 ? 0 : this.#words[HEADER_WORDS + 2 * at + column]!;
  }
}

export function encodePage(entries: readonly Entry[]): Uint8Array {
  const keys = utf8(entries.map(([key]) => key).join(""));
  const valuesAt = 4 * (HEADER_WORDS + 2 * entries.length);
  const keysAt = entries.reduce((sum, [, value]) => sum + (value?.length ?? 0), valuesAt);
  const words = new Uint32Array(Math.ceil((keysAt + keys.length) / 4));
  const bytes = new Uint8Array(words.buffer);
  let at = HEADER_WORDS;
  let keyEnd = 0;
  let valueEnd = 0;
  for (const [key, value] of entries) {
    if (value !== undefined) bytes.set(value, valuesAt + valueEnd);
    words[at++] = keyEnd += key.length;
    words[at++] = 2 * (valueEnd += value?.length ?? 0) + (value === undefined ? 1 : 0);
  }
  bytes.set(keys, keysAt);
  words.set([entries.length, keys.length], 1);
  words[0] = checksum(words);
  return bytes;
}

/** Each step is reversible, so a change of one word always shows. A CRC in JavaScript would cost more than the read. */
function checksum(words: Uint32Array): number {
  let sum = words.length;
  for (let at = 1; at < words.length; at++) {
    sum = Math.imul(sum ^ words[at]!, 0x9e3779b1);
    sum ^= sum >>> 15;
  }
  return sum >>> 0;
}
