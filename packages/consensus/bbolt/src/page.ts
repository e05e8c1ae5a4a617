/**
 * The format of pages. Numbers are little-endian. A page with `overflow` continues in that many further pages.
 *
 *   page    id u64 | kind u16 | count u16 | overflow u32 | count elements | their keys and values
 *   leaf    flags u32 | offset u32 | key bytes u32 | value bytes u32
 *   branch  offset u32 | key bytes u32 | child page u64
 *   bucket  root page u64 | sequence u64 | a leaf page, if the root is 0
 *
 * An offset counts from the start of its element. A bucket is the value of a leaf element with `BUCKET_FLAG`.
 */

export const PageKind = { BRANCH: 0x01, LEAF: 0x02, META: 0x04, FREELIST: 0x10 } as const;

export const HEADER_BYTES = 16;
export const ELEMENT_BYTES = 16;
export const BUCKET_HEADER_BYTES = 16;
const BUCKET_FLAG = 0x01;

export type Row = readonly [key: Uint8Array, value: Uint8Array];

export interface PageHeader {
  readonly id: number;
  readonly kind: number;
  readonly count: number;
  readonly overflow: number;
}

export interface LeafElement {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  readonly isBucket: boolean;
}

export interface BranchElement {
  /** The first key below the child. */
  readonly key: Uint8Array;
  readonly child: number;
}

export function readHeader(page: Buffer): PageHeader {
  return {
    id: readU64(page, 0),
    kind: page.readUInt16LE(8),
    count: page.readUInt16LE(10),
    overflow: page.readUInt32LE(12),
  };
}

export function writeHeader(page: Buffer, { id, kind, count, overflow }: PageHeader): void {
  writeU64(page, id, 0);
  page.writeUInt16LE(kind, 8);
  page.writeUInt16LE(count, 10);
  page.writeUInt32LE(overflow, 12);
}

/** Returns views of the page, or undefined if the element reaches beyond it. */
export function readLeafElement(page: Buffer, index: number): LeafElement | undefined {
  const at = HEADER_BYTES + index * ELEMENT_BYTES;
  if (at + ELEMENT_BYTES > page.length) return undefined;
  const keyAt = at + page.readUInt32LE(at + 4);
  const valueAt = keyAt + page.readUInt32LE(at + 8);
  const end = valueAt + page.readUInt32LE(at + 12);
  if (end > page.length) return undefined;
  const isBucket = (page.readUInt32LE(at) & BUCKET_FLAG) !== 0;
  return { key: page.subarray(keyAt, valueAt), value: page.subarray(valueAt, end), isBucket };
}

/** Returns undefined if the element reaches beyond the page. */
export function readChild(page: Buffer, index: number): number | undefined {
  const at = HEADER_BYTES + index * ELEMENT_BYTES;
  return at + ELEMENT_BYTES > page.length ? undefined : readU64(page, at + 8);
}

/** The elements of a leaf that is not written yet. It copies their bytes, and can be used again. */
export class NewLeaf {
  /** Flags, key bytes and value bytes of each element. */
  #fields: number[] = [];
  #data = new Uint8Array(0);
  #dataBytes = 0;

  get count(): number {
    return this.#fields.length / 3;
  }

  get bytes(): number {
    return HEADER_BYTES + this.count * ELEMENT_BYTES + this.#dataBytes;
  }

  /** Returns a copy. */
  get firstKey(): Uint8Array {
    return this.#data.slice(0, this.#fields[1]);
  }

  add({ key, value, isBucket }: LeafElement): void {
    const at = this.#dataBytes;
    this.#dataBytes += key.length + value.length;
    if (this.#dataBytes > this.#data.length)
      this.#data = new Uint8Array(this.#data.buffer.transfer(2 * this.#dataBytes));
    this.#data.set(key, at);
    this.#data.set(value, at + key.length);
    this.#fields.push(isBucket ? BUCKET_FLAG : 0, key.length, value.length);
  }

  writeTo(page: Buffer): void {
    const fields = this.#fields;
    let dataAt = HEADER_BYTES + this.count * ELEMENT_BYTES;
    page.set(this.#data.subarray(0, this.#dataBytes), dataAt);
    for (let index = 0, at = HEADER_BYTES; index < fields.length; index += 3, at += ELEMENT_BYTES) {
      page.writeUInt32LE(fields[index]!, at);
      page.writeUInt32LE(dataAt - at, at + 4);
      page.writeUInt32LE(fields[index + 1]!, at + 8);
      page.writeUInt32LE(fields[index + 2]!, at + 12);
      dataAt += fields[index + 1]! + fields[index + 2]!;
    }
  }

  clear(): void {
    this.#fields = [];
    this.#dataBytes = 0;
  }
}

export function writeBranchElements(page: Buffer, elements: readonly BranchElement[]): void {
  let at = HEADER_BYTES;
  let dataAt = at + elements.length * ELEMENT_BYTES;
  for (const { key, child } of elements) {
    page.writeUInt32LE(dataAt - at, at);
    page.writeUInt32LE(key.length, at + 4);
    writeU64(page, child, at + 8);
    page.set(key, dataAt);
    at += ELEMENT_BYTES;
    dataAt += key.length;
  }
}

/** Inexact above 2^53, which is beyond the end of every file. */
export function readU64(bytes: Buffer, at: number): number {
  return bytes.readUInt32LE(at) + bytes.readUInt32LE(at + 4) * 2 ** 32;
}

export function writeU64(bytes: Buffer, value: number, at: number): void {
  bytes.writeUInt32LE(value % 2 ** 32, at);
  bytes.writeUInt32LE(Math.floor(value / 2 ** 32), at + 4);
}
