/**
 * The format of pages 0 and 1. Transactions overwrite them in turn; the valid one with the later transaction
 * counts.
 *
 *   page header | magic u32 | version u32 | page bytes u32 | flags u32 | root page u64 | sequence u64
 *               | freelist page u64 | page count u64 | transaction u64 | checksum u64
 *
 * The checksum is the 64-bit FNV-1a of everything between the page header and itself.
 */
import { PAGE_BYTES_MAX, PAGE_BYTES_MIN } from "./limits.ts";
import { HEADER_BYTES, PageKind, readU64, writeHeader, writeU64 } from "./page.ts";

export interface Meta {
  readonly pageBytes: number;
  /** The root page of the bucket that contains all others. */
  readonly root: number;
  readonly pageCount: number;
  readonly transaction: number;
}

export const META_PAGE_COUNT = 2;
export const META_BYTES = 80;

const MAGIC = 0xed0cdaed;
const VERSION = 2;
const At = {
  MAGIC: 16,
  VERSION: 20,
  PAGE_BYTES: 24,
  ROOT: 32,
  FREELIST: 48,
  PAGE_COUNT: 56,
  TRANSACTION: 64,
  CHECKSUM: 72,
} as const;

export function hasMagic(page: Buffer): boolean {
  return page.length >= At.VERSION && page.readUInt32LE(At.MAGIC) === MAGIC;
}

/** Returns undefined if the page is not a valid meta page. */
export function decodeMeta(page: Buffer): Meta | undefined {
  if (page.length < META_BYTES || !hasMagic(page) || page.readUInt32LE(At.VERSION) !== VERSION)
    return undefined;
  const pageBytes = page.readUInt32LE(At.PAGE_BYTES);
  if (page.readBigUInt64LE(At.CHECKSUM) !== checksumOf(page) || !isPageSize(pageBytes)) return undefined;
  return {
    pageBytes,
    root: readU64(page, At.ROOT),
    pageCount: readU64(page, At.PAGE_COUNT),
    transaction: readU64(page, At.TRANSACTION),
  };
}

export function encodeMeta(meta: Meta, freelist: number): Buffer {
  const page = Buffer.alloc(meta.pageBytes);
  writeHeader(page, { id: meta.transaction % META_PAGE_COUNT, kind: PageKind.META, count: 0, overflow: 0 });
  page.writeUInt32LE(MAGIC, At.MAGIC);
  page.writeUInt32LE(VERSION, At.VERSION);
  page.writeUInt32LE(meta.pageBytes, At.PAGE_BYTES);
  writeU64(page, meta.root, At.ROOT);
  writeU64(page, freelist, At.FREELIST);
  writeU64(page, meta.pageCount, At.PAGE_COUNT);
  writeU64(page, meta.transaction, At.TRANSACTION);
  page.writeBigUInt64LE(checksumOf(page), At.CHECKSUM);
  return page;
}

export function isPageSize(bytes: number): boolean {
  return Number.isInteger(bytes) && bytes >= PAGE_BYTES_MIN && bytes <= PAGE_BYTES_MAX;
}

function checksumOf(page: Buffer): bigint {
  let hash = 0xcbf29ce484222325n;
  for (const byte of page.subarray(HEADER_BYTES, At.CHECKSUM))
    hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n);
  return hash;
}
