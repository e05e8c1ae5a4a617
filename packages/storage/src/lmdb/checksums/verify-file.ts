/** Checks all pages of a file, and all rows against their checksums. It does not use LMDB, so no damage can crash it. */
import { closeSync, openSync } from "node:fs";
import { isMatch, SUMS_PREFIX } from "./checked-rows.ts";
import { damage, mismatch, toLatticeError } from "../fault.ts";
import { isCheckedMark, NOTES } from "../notes.ts";
import { decodeTree, readMetas, readU64, TREE_BYTES, type Meta, type Tree } from "../pages/meta-pages.ts";
import { PageReader, type PageRow } from "../pages/page-reader.ts";

/** A step takes about a millisecond. */
const STEP_BYTES = 128 << 10;
const ID_BYTES = 8;

export function verifyFile(path: string): void {
  for (const steps = verifyInSteps(path); steps.next().done !== true;);
}

/**
 * Throws `corrupt`. Nothing may be written during the first step. Later, a read transaction from before it must keep the pages
 * from being reused.
 */
export function* verifyInSteps(path: string): Generator<void, void> {
  const fd = openSync(path, "r");
  let where: string | undefined;
  try {
    const meta = newestMeta(fd);
    const isChecked = hasChecksums(new PageReader(fd, meta), meta);
    const pages = new PageReader(fd, meta);
    const trees = treesOf(pages, meta);
    const rowsOf = (name: string): Generator<PageRow, void> => pages.rows(trees.get(name) ?? NO_TREE);
    let stepEnd = STEP_BYTES;
    for (const name of new Set(trees.keys().map((each) => each.replace(SUMS_PREFIX, "")))) {
      where = `table ${name}`;
      if (!trees.has(name)) throw damage("only its checksums are there");
      const rows = rowsOf(name);
      const sums = rowsOf(SUMS_PREFIX + name);
      for (;;) {
        const row = rows.next().value ?? undefined;
        const sum = sums.next().value ?? undefined;
        if (row === undefined && sum === undefined) break;
        if (isChecked && (row === undefined || !isMatch(row, sum))) throw mismatch();
        if (pages.bytesRead < stepEnd) continue;
        stepEnd = pages.bytesRead + STEP_BYTES;
        yield;
      }
    }
    where = "free pages";
    checkFreePages(pages, meta);
  } catch (error) {
    throw toLatticeError(error, { file: path, ...(where && { where }) });
  } finally {
    closeSync(fd);
  }
}

/** LMDB reads the list of tables when it opens a file, so a wrong page there would crash every start. */
export function verifyTableList(path: string): void {
  const fd = openSync(path, "r");
  try {
    const [meta] = readMetas(fd)!;
    treesOf(new PageReader(fd, meta), meta);
  } finally {
    closeSync(fd);
  }
}

export function databaseNames(path: string): string[] {
  const fd = openSync(path, "r");
  try {
    const meta = newestMeta(fd);
    return [...treesOf(new PageReader(fd, meta), meta).keys()];
  } finally {
    closeSync(fd);
  }
}

const NO_TREE: Tree = { flags: 0, depth: 0, pageCount: 0, rowCount: 0, root: undefined };

function newestMeta(fd: number): Meta {
  const [newer, older] = readMetas(fd) ?? [];
  const isSound =
    newer !== undefined &&
    newer.transaction === Math.min(older!.transaction + 1, newer.transaction) &&
    newer.pageBytes === older!.pageBytes &&
    newer.free.flags === older!.free.flags &&
    newer.databases.flags === older!.databases.flags;
  if (!isSound) throw damage("its first two pages disagree");
  return newer;
}

export function treesOf(pages: PageReader, meta: Meta): Map<string, Tree> {
  const trees = new Map<string, Tree>();
  for (const { key, value } of pages.rows(meta.databases, { hasTrees: true })) {
    const tree = value.length === TREE_BYTES ? decodeTree(value) : undefined;
    if (tree?.flags !== 0 || key.at(-1) !== 0) throw damage("the list of tables is wrong");
    trees.set(key.toString("utf8", 0, key.length - 1), tree);
  }
  return trees;
}

/** Agrees with `Databases.isChecked`. */
function hasChecksums(pages: PageReader, meta: Meta): boolean {
  const trees = treesOf(pages, meta);
  const notes = trees.get(NOTES) ?? NO_TREE;
  const sums = trees.get(SUMS_PREFIX + NOTES) ?? NO_TREE;
  return sums.rowCount > 0 && pages.rows(notes).some(isCheckedMark);
}

/**
 * LMDB would overwrite a page that is in use and listed as free. A list has its length, then page numbers, all i64. A negative
 * one is the length of the run of pages that comes next, and 0 is a gap.
 */
function checkFreePages(pages: PageReader, meta: Meta): void {
  const idOf = (key: Buffer): number => (key.length === ID_BYTES ? readU64(key, 0) : Infinity);
  const lists = [...pages.rows(meta.free, { compare: (a, b) => idOf(a) - idOf(b) })];
  for (const { key, value } of lists) {
    const entry = (index: number): number =>
      (index + 1) * ID_BYTES > value.length ? NaN : Number(value.readBigInt64LE(index * ID_BYTES));
    let isSound = idOf(key) <= meta.transaction && entry(0) >= 0;
    for (let index = 1; isSound && index <= entry(0); index++) {
      if (entry(index) === 0) continue;
      const count = entry(index) < 0 ? -entry(index++) : 1;
      isSound = entry(index) > 0 && pages.areUnused(entry(index), count);
    }
    if (!isSound) throw damage("a list is wrong");
  }
}
