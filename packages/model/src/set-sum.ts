/**
 * A fingerprint of a set that does not depend on its order: the number of elements and the sum of their
 * hashes mod 2^256. It can be updated when elements are added or removed. It is used for sets of intentions
 * (weaver.md §6) and for the rows of tables (§8).
 *
 * An attacker who chooses the elements can construct two sets with the same sum (Wagner, "A Generalized
 * Birthday Problem", 2002). So equal sums mean that a comparison can stop, but never prove that data is
 * valid.
 */
import { readSeqBe, writeU64be } from "./bytes.ts";
import type { Hash } from "./hash.ts";

export const SET_SUM_BYTES = 40;
const SUM_BYTES = 32;
const ZERO: readonly number[] = [...new Uint8Array(SUM_BYTES / 2)];

export class SetSum {
  #count = 0;
  /** Words of 16 bits, the least significant first. */
  #words: number[] = ZERO.slice();

  get count(): number {
    return this.#count;
  }

  add(hash: Hash): void {
    this.addAt(hash, 0);
  }

  /** Adds the hash that starts at `offset`. */
  addAt(bytes: Uint8Array, offset: number): void {
    this.#change(bytes, offset, 1);
  }

  remove(hash: Hash): void {
    this.#change(hash, 0, -1);
  }

  /** Adds the elements of another set, whose encoded sum starts at `offset`. The sets must be disjoint. */
  addSet(encoded: Uint8Array, offset: number): void {
    this.addAt(encoded, offset + 8);
    this.#count += readSeqBe(encoded, offset) - 1;
  }

  /** The sum without the count: 32 bytes, little-endian. */
  sum(): Uint8Array {
    return this.#writeTo(new Uint8Array(SUM_BYTES), 0);
  }

  /** 40 bytes: the count (big-endian) ‖ the sum. */
  encode(): Uint8Array {
    const out = new Uint8Array(SET_SUM_BYTES);
    writeU64be(out, this.#count, 0);
    return this.#writeTo(out, 8);
  }

  /** Returns undefined if the bytes are invalid. */
  static decode(bytes: Uint8Array): SetSum | undefined {
    if (bytes.length !== SET_SUM_BYTES) return undefined;
    const out = new SetSum();
    out.addAt(bytes, 8);
    out.#count = readSeqBe(bytes);
    if (!Number.isSafeInteger(out.#count)) return undefined;
    return out;
  }

  clone(): SetSum {
    const out = new SetSum();
    out.#count = this.#count;
    out.#words = this.#words.slice();
    return out;
  }

  equals(other: SetSum): boolean {
    return this.#count === other.#count && this.#words.every((word, at) => word === other.#words[at]);
  }

  #change(bytes: Uint8Array, offset: number, sign: 1 | -1): void {
    this.#count += sign;
    const words = this.#words;
    for (let at = 0, carry = 0; at < words.length; at++, carry >>= 16) {
      carry += words[at]! + Math.imul(sign, bytes[offset + 2 * at]! | (bytes[offset + 2 * at + 1]! << 8));
      words[at] = carry & 0xffff;
    }
  }

  #writeTo(out: Uint8Array, offset: number): Uint8Array {
    const words = this.#words;
    for (let at = 0; at < words.length; at++) {
      out[offset + 2 * at] = words[at]!;
      out[offset + 2 * at + 1] = words[at]! >>> 8;
    }
    return out;
  }
}
