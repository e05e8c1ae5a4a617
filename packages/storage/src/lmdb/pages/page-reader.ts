/**
 * Reads the trees of a file without LMDB, which trusts every byte and crashes the process on a wrong one. Checks all that
 * LMDB relies on. After its header, a page has
 *
 *   branch, leaf   the offsets of its nodes u16; the header ends with the end of these u16, and the lowest of them u16
 *   overflow       one value, which continues in the next pages; the header ends with their number u32
 *
 *   node of a branch   page u48 | key length u16 | key
 *   node of a leaf     value length u32 | flags u16 | key length u16 | key | value, or page u64 | transaction u64 | pages u64
 *
 * Offsets count from the end of the header, and nodes begin at even ones.
 */
import { fstatSync, readSync } from "node:fs";
import { compareBytes } from "@lattice/model";
import { damage } from "../fault.ts";
import {
  HEADER_BYTES,
  META_COUNT,
  readU64,
  UNWRITTEN_BYTES_MAX,
  type Meta,
  type Tree,
} from "./meta-pages.ts";

export interface PageRow {
  readonly key: Buffer;
  readonly value: Buffer;
}

/** How a tree differs from that of a table. */
export interface TreeKind {
  readonly compare?: (a: Buffer, b: Buffer) => number;
  /** Set if its values describe trees. */
  readonly hasTrees?: boolean;
}

/** The progress through one tree. */
interface Walk extends Required<TreeKind> {
  rowCount: number;
  last: Buffer | undefined;
  /** A branch says that the next key is not below this one. */
  floor: Buffer | undefined;
  readonly skipsDamage: boolean;
}

const BRANCH = 1;
const LEAF = 2;
const OVERFLOW = 4;
const IN_OVERFLOW = 1;
const IS_TREE = 2;
const NODE_BYTES = 8;
const OVERFLOW_LINK_BYTES = 24;
/** LMDB's cursors go no deeper. */
const DEPTH_MAX = 32;

export class PageReader {
  readonly #fd: number;
  readonly #meta: Meta;
  /** One byte for each page: whether a tree has it. */
  readonly #used: Uint8Array;
  bytesRead = 0;

  /** The pages of `meta` must not be reused meanwhile. */
  constructor(fd: number, meta: Meta) {
    this.#fd = fd;
    this.#meta = meta;
    if (meta.lastPage * meta.pageBytes > fstatSync(fd).size + UNWRITTEN_BYTES_MAX)
      throw damage("it is incomplete");
    this.#used = new Uint8Array(meta.lastPage + 1).fill(1, 0, META_COUNT);
  }

  /** Whether these pages exist, and no tree that was read has one of them. */
  areUnused(first: number, count: number): boolean {
    if (first + count > this.#used.length) return false;
    for (let page = first; page < first + count; page++) if (this.#used[page] === 1) return false;
    return true;
  }

  /** Yields the rows in order. Each tree can be read once. */
  *rows(tree: Tree, { compare = compareBytes, hasTrees = false }: TreeKind = {}): Generator<PageRow, void> {
    const { root, depth, pageCount, rowCount } = tree;
    if ((root === undefined) !== (depth === 0) || depth > DEPTH_MAX || pageCount > this.#used.length)
      throw damage("the description of a tree is wrong");
    const walk: Walk = {
      compare,
      hasTrees,
      rowCount: 0,
      last: undefined,
      floor: undefined,
      skipsDamage: false,
    };
    if (root !== undefined) for (const leaf of this.#leaves(root, depth, walk)) yield* leaf;
    if (walk.rowCount !== rowCount) throw damage(`a tree has ${walk.rowCount} of ${rowCount} rows`);
  }

  /** Like `rows`, but leaves out what is on damaged pages, or below them. */
  *soundRows({ root, depth }: Tree): Generator<PageRow, void> {
    const walk: Walk = {
      compare: compareBytes,
      hasTrees: false,
      rowCount: 0,
      last: undefined,
      floor: undefined,
      skipsDamage: true,
    };
    if (root !== undefined && depth <= DEPTH_MAX)
      for (const leaf of this.#below(root, depth, walk)) yield* leaf;
  }

  *#below(number: number, depth: number, walk: Walk): Generator<readonly PageRow[], void> {
    const { last } = walk;
    try {
      yield* this.#leaves(number, depth, walk);
    } catch (error) {
      if (!walk.skipsDamage) throw error;
      walk.last = last;
    }
  }

  *#leaves(number: number, depth: number, walk: Walk): Generator<readonly PageRow[], void> {
    const kind = depth === 1 ? LEAF : BRANCH;
    const page = this.#read(number, kind, 1);
    const nodes = nodesOf(page, kind);
    if (nodes === undefined) throw wrongPage(number);
    if (kind === LEAF) return yield nodes.map((at) => this.#row(page, at, walk, number));
    for (const [index, at] of nodes.entries()) {
      // The first key of a branch means nothing.
      if (index > 0 && !walk.skipsDamage) {
        walk.floor = keyOf(page, at);
        if (walk.compare(walk.last!, walk.floor) >= 0) throw wrongPage(number);
      }
      yield* this.#below(page.readUIntLE(at, 6), depth - 1, walk);
    }
  }

  #row(page: Buffer, at: number, walk: Walk, number: number): PageRow {
    const key = keyOf(page, at);
    const { compare, floor, last } = walk;
    if (floor ? compare(key, floor) < 0 : last && compare(key, last) <= 0) throw wrongPage(number);
    walk.rowCount += 1;
    walk.last = key;
    walk.floor = undefined;
    const length = page.readUInt32LE(at);
    const flags = page.readUInt16LE(at + 4);
    const from = at + NODE_BYTES + key.length;
    if (flags === (walk.hasTrees ? IS_TREE : 0)) return { key, value: page.subarray(from, from + length) };
    if (flags !== IN_OVERFLOW || readU64(page, from + 8) > this.#meta.transaction) throw wrongPage(number);
    const count = readU64(page, from + 16);
    if (HEADER_BYTES + length > count * this.#meta.pageBytes) throw wrongPage(number);
    const pages = this.#read(readU64(page, from), OVERFLOW, count);
    if (pages.readUInt32LE(20) !== count) throw wrongPage(number);
    return { key, value: pages.subarray(HEADER_BYTES, HEADER_BYTES + length) };
  }

  #read(number: number, kind: number, count: number): Buffer {
    const { pageBytes, transaction } = this.#meta;
    if (!this.areUnused(number, count)) throw damage(`page ${number} does not exist, or is used twice`);
    this.#used.fill(1, number, number + count);
    const pages = Buffer.allocUnsafe(count * pageBytes);
    const isWhole = readSync(this.#fd, pages, 0, pages.length, number * pageBytes) === pages.length;
    // LMDB takes a page of a later transaction for its own copy, and writes to it.
    if (!isWhole || readU64(pages, 0) !== number || readU64(pages, 8) > transaction) throw wrongPage(number);
    if (pages.readUInt16LE(18) !== kind) throw wrongPage(number);
    this.bytesRead += pages.length;
    return pages;
  }
}

/** Returns where the nodes of a page begin, if they fill its upper part exactly. */
function nodesOf(page: Buffer, kind: number): number[] | undefined {
  const lower = HEADER_BYTES + page.readUInt16LE(20);
  const upper = HEADER_BYTES + page.readUInt16LE(22);
  if (lower === HEADER_BYTES || lower % 2 === 1 || lower > upper || upper > page.length) return undefined;
  const nodes: number[] = [];
  let left = page.length - upper;
  for (let offset = HEADER_BYTES; offset < lower; offset += 2) {
    const at = HEADER_BYTES + page.readUInt16LE(offset);
    if (at < upper || at % 2 === 1 || at + NODE_BYTES > page.length) return undefined;
    const bytes = NODE_BYTES + page.readUInt16LE(at + 6) + (kind === LEAF ? valueBytesAt(page, at) : 0);
    if (at + bytes > page.length) return undefined;
    left -= bytes + (bytes % 2);
    nodes.push(at);
  }
  return left === 0 ? nodes : undefined;
}

function valueBytesAt(page: Buffer, at: number): number {
  return (page.readUInt16LE(at + 4) & IN_OVERFLOW) === 0 ? page.readUInt32LE(at) : OVERFLOW_LINK_BYTES;
}

function keyOf(page: Buffer, at: number): Buffer {
  return page.subarray(at + NODE_BYTES, at + NODE_BYTES + page.readUInt16LE(at + 6));
}

function wrongPage(number: number): Error {
  return damage(`page ${number} is wrong`);
}
