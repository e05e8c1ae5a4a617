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

export function writeLeafElements(page: Buffer, elements: readonly LeafElement[]): void {
  let at = HEADER_BYTES;
  let dataAt = at + elements.length * ELEMENT_BYTES;
  for (const { key, value, isBucket } of elements) {
    page.writeUInt32LE(isBucket ? BUCKET_FLAG : 0, at);
    page.writeUInt32LE(dataAt - at, at + 4);
    page.writeUInt32LE(key.length, at + 8);
    page.writeUInt32LE(value.length, at + 12);
    page.set(key, dataAt);
    page.set(value, dataAt + key.length);
    at += ELEMENT_BYTES;
    dataAt += key.length + value.length;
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
