/**
 * The changes to one table that are not in LMDB yet, with two indexes: a hash table for lookups, and the order of the keys,
 * which is brought up to date only when a range needs it. Keys are numbered as they first appear.
 *
 * Invariant: changes are undone in reverse order. So a key that disappears has the highest number, and no other key was put
 * into a later slot because of it.
 */
import { randomInt } from "node:crypto";
import { copyBytes } from "@lattice/model";
import type { Range } from "../../storage.ts";
import { ChangeBuffer, NONE } from "./change-buffer.ts";
import type { JournalRow } from "../journal/journal-frame.ts";
import { copyOf } from "../row-cursor.ts";

/** The fixed cost of a key besides its bytes, because a merge takes time for each. */
const KEY_COST_BYTES = 80;
const KEY_COUNT_MIN = 8;
/** Most tables of an idle store have no changes, and an array of their own would take 200 bytes. */
const EMPTY = new Int32Array(0);
/** A random seed, so that an attacker cannot choose keys whose hashes collide. */
const SEED = randomInt(2 ** 30);

export class Memtable {
  readonly changes = new ChangeBuffer();
  /** The number of a key plus 1, or 0. At most half of the slots are used. */
  #slots = EMPTY;
  /** By the number of a key: its hash, and the offset of its latest change. */
  #hashes: Int32Array = EMPTY;
  #offsets: Int32Array = EMPTY;
  #size = 0;
  /** Numbers in the order of their keys: all below `#sortedSize`, and perhaps some that were undone since. */
  #order: Int32Array = EMPTY;
  #orderLength = 0;
  #sortedSize = 0;
  /** Changes before this offset are in the journal, or on their way there. */
  #sealed = 0;

  /** The number of changed keys. */
  get size(): number {
    return this.#size;
  }

  /** The approximate memory. */
  get bytes(): number {
    return 4 * this.changes.end + KEY_COST_BYTES * this.#size;
  }

  get unsealedBytes(): number {
    return 4 * (this.changes.end - this.#sealed);
  }

  /** Returns the offset of the latest change of a key, or `NONE`. */
  find(key: Uint8Array): number {
    if (this.#size === 0) return NONE;
    const number = this.#slots[this.#slotOf(key, hashOf(key))]! - 1;
    return number < 0 ? NONE : this.#offsets[number]!;
  }

  /** Returns a copy, or undefined for a deletion. */
  valueAt(offset: number, into?: Uint8Array): Uint8Array | undefined {
    const value = this.changes.value(offset);
    return value && copyOf(value, into);
  }

  set(key: Uint8Array, value: Uint8Array | undefined): void {
    if (this.#size === this.#offsets.length) this.#grow();
    const hash = hashOf(key);
    const slot = this.#slotOf(key, hash);
    const number = this.#slots[slot]! - 1;
    if (number >= 0) this.#offsets[number] = this.changes.push(key, value, this.#offsets[number]!);
    else {
      this.#offsets[this.#size] = this.changes.push(key, value, NONE);
      this.#hashes[this.#size] = hash;
      this.#slots[slot] = ++this.#size;
    }
  }

  /**
   * Frees the change before the latest one if both have the same key, so that a row that is rewritten again and again takes its
   * space only once. Neither may be undone or sealed.
   */
  squash(): void {
    const { changes } = this;
    if (!changes.endsWithRewrite) return;
    const key = changes.key(changes.last);
    const number = this.#slots[this.#slotOf(key, hashOf(key))]! - 1;
    this.#offsets[number] = changes.squash();
  }

  /** Undoes the latest change. */
  undo(): void {
    const { last } = this.changes;
    const key = this.changes.key(last);
    const slot = this.#slotOf(key, hashOf(key));
    const replaced = this.changes.replacedBy(last);
    if (replaced !== NONE) this.#offsets[this.#slots[slot]! - 1] = replaced;
    else {
      this.#slots[slot] = 0;
      this.#sortedSize = Math.min(this.#sortedSize, --this.#size);
    }
    this.changes.pop();
    this.#sealed = Math.min(this.#sealed, last);
  }

  /** Returns what changed since the last call, each key once. The rows are valid until the next change. */
  seal(): JournalRow[] {
    const rows = this.rows(this.#sealed);
    this.#sealed = this.changes.end;
    return rows;
  }

  /** Returns each changed key once, in no particular order. The rows are valid until the next change. */
  rows(from = 0): JournalRow[] {
    const { changes } = this;
    return changes
      .latestFrom(from)
      .map((offset) => ({ key: changes.key(offset), value: changes.value(offset) }));
  }

  /** Yields copies, deletions too, and ignores the limit. Must not be continued after a change. */
  *range({ gte, gt, lt, lte, reverse = false }: Range): Generator<JournalRow> {
    this.#sort();
    const lower = gte ?? gt;
    const upper = lte ?? lt;
    const from = lower === undefined ? 0 : this.#rank(lower, gt !== undefined, this.#size);
    const to = upper === undefined ? this.#size : this.#rank(upper, lte !== undefined, this.#size);
    for (let step = 0; step < to - from; step++) {
      const offset = this.#offsets[this.#order[reverse ? to - 1 - step : from + step]!]!;
      yield { key: copyBytes(this.changes.key(offset)), value: this.valueAt(offset) };
    }
  }

  /** Returns the slot that has the key, or the free one where it belongs. */
  #slotOf(key: Uint8Array, hash: number): number {
    const mask = this.#slots.length - 1;
    for (let slot = hash & mask; ; slot = (slot + 1) & mask) {
      const number = this.#slots[slot]! - 1;
      if (number < 0) return slot;
      if (this.#hashes[number] === hash && this.changes.compareTo(this.#offsets[number]!, key) === 0)
        return slot;
    }
  }

  #grow(): void {
    const count = Math.max(KEY_COUNT_MIN, 4 * this.#size);
    this.#hashes = enlarged(this.#hashes, count);
    this.#offsets = enlarged(this.#offsets, count);
    this.#slots = new Int32Array(2 * count);
    const mask = this.#slots.length - 1;
    for (let number = 0; number < this.#size; number++) {
      let slot = this.#hashes[number]! & mask;
      while (this.#slots[slot] !== 0) slot = (slot + 1) & mask;
      this.#slots[slot] = number + 1;
    }
  }

  /** Inserts new keys from the greatest down, so that each of the others moves only once. */
  #sort(): void {
    const known = this.#sortedSize;
    if (this.#orderLength > known)
      this.#order.set(this.#order.subarray(0, this.#orderLength).filter((number) => number < known));
    this.#orderLength = this.#sortedSize = this.#size;
    if (known === this.#size) return;
    if (this.#order.length < this.#size) this.#order = enlarged(this.#order, this.#offsets.length);
    const added = Array.from({ length: this.#size - known }, (_, at) => known + at);
    added.sort((a, b) => this.changes.compare(this.#offsets[a]!, this.#offsets[b]!));
    for (let at = added.length - 1, end = known; at >= 0; at--) {
      const rank = this.#rank(this.changes.key(this.#offsets[added[at]!]!), false, end);
      this.#order.copyWithin(rank + at + 1, rank, end);
      this.#order[rank + at] = added[at]!;
      end = rank;
    }
  }

  /** Counts the keys below `key` among the first `end` of the order. */
  #rank(key: Uint8Array, orEqual: boolean, end: number): number {
    // This search runs for every key, and `partitionPoint` would make it slower.
    let low = 0;
    let high = end;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const order = this.changes.compareTo(this.#offsets[this.#order[middle]!]!, key);
      if (order < 0 || (orEqual && order === 0)) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

function enlarged(numbers: Int32Array, length: number): Int32Array {
  const out = new Int32Array(length);
  out.set(numbers);
  return out;
}

function hashOf(key: Uint8Array): number {
  let hash = mix(SEED ^ key.length);
  let at = 1;
  for (; at < key.length; at += 2) hash = mix(hash ^ key[at - 1]! ^ (key[at]! << 8));
  return mix(at === key.length ? hash ^ key[at - 1]! : hash);
}

function mix(value: number): number {
  const product = Math.imul(value, 0x9e3779b1);
  return product ^ (product >>> 15);
}
