/**
 * The first two pages of a file. Transactions write them in turn. This is the layout of LMDB 1.0 as built by lmdb-js,
 * after the header of a page:
 *
 *   magic u32 | version u32 | 16 bytes | tree of free pages | tree of databases | last page u64 | transaction u64
 *   tree: page size u32 (only in the first) | flags u16 | depth u16 | three counts of pages u64 | rows u64 | root u64
 *
 * Numbers are in native byte order, which is little-endian on all machines that Node supports.
 */
import { readSync } from "node:fs";

export interface Tree {
  readonly flags: number;
  /** 0 if it is empty. */
  readonly depth: number;
  readonly pageCount: number;
  readonly rowCount: number;
  /** Undefined if it is empty. */
  readonly root: number | undefined;
}

export interface Meta {
  readonly pageBytes: number;
  readonly lastPage: number;
  readonly transaction: number;
  readonly free: Tree;
  readonly databases: Tree;
}

/** page number u64 | transaction u64 | 2 bytes | flags u16 | 4 bytes that depend on the flags */
export const HEADER_BYTES = 24;
export const TREE_BYTES = 48;
export const META_COUNT = 2;

/**
 * LMDB may never write pages at the end of the file that were freed in the transaction that created them. It
 * reuses them soon, so this is more than enough.
 */
export const UNWRITTEN_BYTES_MAX: number = 4 << 20;

const META_BYTES = 160;
const MAGIC = 0xbeefc0de;
const VERSION = 2;
const IS_META = 0x08;
const NO_PAGE = 2n ** 64n - 1n;
/** LMDB's limits for the size of a page. */
const PAGE_BYTES_MIN = 256;
const PAGE_BYTES_MAX = 64 << 10;

/** Returns the newer one first; undefined if they are not LMDB's. */
export function readMetas(fd: number): readonly [Meta, Meta] | undefined {
  const first = readMeta(fd, 0);
  const second = first && readMeta(fd, first.pageBytes);
  if (!first || !second) return undefined;
  return second.transaction > first.transaction ? [second, first] : [first, second];
}

/** Both of a file whose start may be damaged, whatever their marks say. */
export function guessMetas(fd: number): Meta[] {
  const sizes = Array.from({ length: 9 }, (_, at) => PAGE_BYTES_MIN << at);
  const pageBytes = sizes.find((at) => readMeta(fd, at)?.pageBytes === at) ?? readMeta(fd, 0)?.pageBytes;
  if (pageBytes === undefined) return [];
  return [0, pageBytes].map((at) => decodeMeta(readMetaPage(fd, at), pageBytes));
}

export function decodeTree(bytes: Buffer): Tree {
  return {
    flags: bytes.readUInt16LE(4),
    depth: bytes.readUInt16LE(6),
    pageCount: readU64(bytes, 8) + readU64(bytes, 16) + readU64(bytes, 24),
    rowCount: readU64(bytes, 32),
    root: bytes.readBigUInt64LE(40) === NO_PAGE ? undefined : readU64(bytes, 40),
  };
}

export function readU64(bytes: Buffer, at: number): number {
  return bytes.readUInt32LE(at) + bytes.readUInt32LE(at + 4) * 2 ** 32;
}

function readMeta(fd: number, at: number): Meta | undefined {
  const bytes = readMetaPage(fd, at);
  const meta = bytes.subarray(HEADER_BYTES);
  const isMeta = (bytes.readUInt16LE(18) & IS_META) !== 0;
  if (!isMeta || meta.readUInt32LE(0) !== MAGIC || (meta.readUInt32LE(4) & 0xffff) !== VERSION)
    return undefined;
  const pageBytes = meta.readUInt32LE(24);
  return isPageSize(pageBytes) ? decodeMeta(bytes, pageBytes) : undefined;
}

/** Zeros if the file ends before. */
function readMetaPage(fd: number, at: number): Buffer {
  const bytes = Buffer.alloc(HEADER_BYTES + META_BYTES);
  return readSync(fd, bytes, 0, bytes.length, at) < bytes.length ? bytes.fill(0) : bytes;
}

function decodeMeta(page: Buffer, pageBytes: number): Meta {
  const meta = page.subarray(HEADER_BYTES);
  return {
    pageBytes,
    free: decodeTree(meta.subarray(24)),
    databases: decodeTree(meta.subarray(24 + TREE_BYTES)),
    lastPage: readU64(meta, 120),
    transaction: readU64(meta, 128),
  };
}

function isPageSize(bytes: number): boolean {
  return bytes >= PAGE_BYTES_MIN && bytes <= PAGE_BYTES_MAX && (bytes & (bytes - 1)) === 0;
}
