/**
 * Changes to the rows of one table, one after another in a single buffer. They cost the garbage collector nothing, and another
 * thread gets them with one copy. A change is known by its *offset*, which counts 32-bit words:
 *
 *   key length | value length, or DELETED | offset of the change that it replaces | key | value | padding | own offset
 */

/** No offset. */
export const NONE = -1;

const DELETED = -1;
const HEAD_WORDS = 3;
/** A buffer doubles up to this size, and then grows more slowly. */
const GROWTH_WORDS_MAX = 1 << 17;
/** Buffers share these until their first change. */
const NO_BYTES = new Uint8Array(0);
const NO_WORDS = new Int32Array(0);

export class ChangeBuffer {
  #bytes: Uint8Array<ArrayBuffer>;
  #words: Int32Array;
  #end: number;

  /** Continues the result of `copy`, if one is given. */
  constructor(buffer?: ArrayBuffer) {
    this.#bytes = buffer ? new Uint8Array(buffer) : NO_BYTES;
    this.#words = buffer ? new Int32Array(buffer) : NO_WORDS;
    this.#end = this.#words.length;
  }

  /** The offset of the next change. */
  get end(): number {
    return this.#end;
  }

  /** The offset of the latest change. There must be one. */
  get last(): number {
    return this.#words[this.#end - 1]!;
  }

  /** Returns the offset. Without a value, the change deletes the row. */
  push(key: Uint8Array, value: Uint8Array | undefined, replaced: number): number {
    const offset = this.#end;
    const end = offset + HEAD_WORDS + ((key.length + (value?.length ?? 0) + 3) >>> 2) + 1;
    if (end > this.#words.length) this.#resize(end + Math.min(end, GROWTH_WORDS_MAX) + (end >>> 3));
    const words = this.#words;
    words[offset] = key.length;
    words[offset + 1] = value?.length ?? DELETED;
    words[offset + 2] = replaced;
    words[end - 1] = offset;
    this.#bytes.set(key, keyAt(offset));
    if (value !== undefined) this.#bytes.set(value, keyAt(offset) + key.length);
    this.#end = end;
    return offset;
  }

  pop(): void {
    this.#end = this.last;
  }

  /** Whether the latest change replaces the one right before it. */
  get endsWithRewrite(): boolean {
    return this.#end > 0 && this.last > 0 && this.replacedBy(this.last) === this.#words[this.last - 1];
  }

  /** Moves such a change to the offset of the one that it replaces, and returns that offset. */
  squash(): number {
    const words = this.#words;
    const { last } = this;
    const before = this.replacedBy(last);
    words[last + 2] = this.replacedBy(before);
    words.copyWithin(before, last, this.#end);
    this.#end -= last - before;
    words[this.#end - 1] = before;
    return before;
  }

  /** A view, which is valid until the next change. */
  key(offset: number): Uint8Array {
    return this.#bytes.subarray(keyAt(offset), keyAt(offset) + this.#words[offset]!);
  }

  /** A view, which is valid until the next change. */
  value(offset: number): Uint8Array | undefined {
    if (this.isDeletion(offset)) return undefined;
    const at = keyAt(offset) + this.#words[offset]!;
    return this.#bytes.subarray(at, at + this.#words[offset + 1]!);
  }

  isDeletion(offset: number): boolean {
    return this.#words[offset + 1] === DELETED;
  }

  replacedBy(offset: number): number {
    return this.#words[offset + 2]!;
  }

  /** Returns the offsets from `from` on that no later change replaces. */
  latestFrom(from: number): number[] {
    const offsets: number[] = [];
    const replaced = new Set<number>();
    for (let offset = this.#end; offset > from;) {
      offset = this.#words[offset - 1]!;
      if (replaced.size === 0 || !replaced.delete(offset)) offsets.push(offset);
      if (this.replacedBy(offset) >= from) replaced.add(this.replacedBy(offset));
    }
    return offsets.reverse();
  }

  /** Writes the latest change of each key, in the order of the keys, which is fastest for LMDB. */
  writeTo(table: { put(key: Uint8Array, value: Uint8Array): void; remove(key: Uint8Array): void }): void {
    for (const offset of this.latestFrom(0).sort((a, b) => this.compare(a, b))) {
      const value = this.value(offset);
      if (value === undefined) table.remove(this.key(offset));
      else table.put(this.key(offset), value);
    }
  }

  /** Compares the keys of two changes. */
  compare(a: number, b: number): number {
    return this.compareTo(a, this.#bytes, keyAt(b), this.#words[b]);
  }

  /** Compares the key of a change with `other`, or with a part of it. */
  compareTo(offset: number, other: Uint8Array, start = 0, length = other.length): number {
    const bytes = this.#bytes;
    const ownStart = keyAt(offset);
    const ownLength = this.#words[offset]!;
    for (let at = 0, common = Math.min(ownLength, length); at < common; at++) {
      const difference = bytes[ownStart + at]! - other[start + at]!;
      if (difference !== 0) return difference;
    }
    return ownLength - length;
  }

  copy(): ArrayBuffer {
    return this.#bytes.buffer.slice(0, 4 * this.#end);
  }

  /** Drops all changes and frees their memory at once, because a garbage collection may come late. */
  free(): void {
    this.#end = 0;
    this.#resize(0);
  }

  #resize(words: number): void {
    const buffer =
      this.#bytes === NO_BYTES ? new ArrayBuffer(4 * words) : this.#bytes.buffer.transfer(4 * words);
    this.#bytes = new Uint8Array(buffer);
    this.#words = new Int32Array(buffer);
  }
}

function keyAt(offset: number): number {
  return 4 * (offset + HEAD_WORDS);
}
