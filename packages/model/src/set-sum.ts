/**
 * A fingerprint of a set that does not depend on its order: the number of elements and the sum of their
 * hashes mod 2^256. It can be updated when elements are added or removed. It is used for sets of intentions
 * (weaver.md §6) and for the rows of tables (§8).
 *
 * An attacker who chooses the elements can construct two sets with the same sum (Wagner, "A Generalized
 * Birthday Problem", 2002). So equal sums mean that a comparison can stop, but never prove that data is
 * valid.
 */
import { equalBytes, readSeqBe, writeU64be } from "./bytes.ts";
import type { Hash } from "./hash.ts";

export const SET_SUM_BYTES = 40;
const SUM_BYTES = 32;

export class SetSum {
  #count = 0;
  /** Little-endian, so that the carry moves to higher indexes. */
  readonly #sum = new Uint8Array(SUM_BYTES);

  get count(): number {
    return this.#count;
  }

  add(hash: Hash): void {
    this.addAt(hash, 0);
  }

  /** Adds the hash that starts at `offset`. */
  addAt(bytes: Uint8Array, offset: number): void {
    this.#count += 1;
    const sum = this.#sum;
    let carry = 0;
    for (let at = 0; at < SUM_BYTES; at++) {
      carry += sum[at]! + bytes[offset + at]!;
      sum[at] = carry;
      carry >>>= 8;
    }
  }

  remove(hash: Hash): void {
    this.#count -= 1;
    const sum = this.#sum;
    let borrow = 0;
    for (let at = 0; at < SUM_BYTES; at++) {
      borrow += sum[at]! - hash[at]!;
      sum[at] = borrow;
      borrow >>= 8;
    }
  }

  /** Adds the elements of another set, whose encoded sum starts at `offset`. The sets must be disjoint. */
  addSet(encoded: Uint8Array, offset: number): void {
    this.addAt(encoded, offset + 8);
    this.#count += readSeqBe(encoded, offset) - 1;
  }

  /** The sum without the count: 32 bytes, little-endian. */
  sum(): Uint8Array {
    return this.#sum.slice();
  }

  /** 40 bytes: the count (big-endian) ‖ the sum. */
  encode(): Uint8Array {
    const out = new Uint8Array(SET_SUM_BYTES);
    writeU64be(out, this.#count, 0);
    out.set(this.#sum, 8);
    return out;
  }

  /** Returns undefined if the bytes are invalid. */
  static decode(bytes: Uint8Array): SetSum | undefined {
    if (bytes.length !== SET_SUM_BYTES) return undefined;
    const out = new SetSum();
    out.#count = readSeqBe(bytes);
    if (!Number.isSafeInteger(out.#count)) return undefined;
    out.#sum.set(bytes.subarray(8));
    return out;
  }

  clone(): SetSum {
    const out = new SetSum();
    out.#count = this.#count;
    out.#sum.set(this.#sum);
    return out;
  }

  equals(other: SetSum): boolean {
    return this.#count === other.#count && equalBytes(this.#sum, other.#sum);
  }
}
