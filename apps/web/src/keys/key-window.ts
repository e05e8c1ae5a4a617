/**
 * The loaded part of a long list of keys. It grows at one end while the user scrolls, and drops rows at the
 * other.
 *
 * Invariants
 *  1. Rows are sorted by key and unique.
 *  2. There are no gaps between the first and the last row.
 */
import { compareBytes } from "../text/compare-bytes.ts";
import type { Entry } from "../value/kv-messages.ts";

/** Maximum number of loaded rows. */
export const WINDOW_ROWS_MAX = 6_000;
const FILE_PREVIEW = new TextEncoder().encode("(file)");
/** How much of a value the list keeps. */
const PREVIEW_BYTES = 256;

export interface KeyRow {
  readonly key: Uint8Array;
  /** The start of the value. */
  readonly preview: Uint8Array;
  readonly valueBytes: number;
  readonly conflicted: boolean;
}

export interface KeyWindow {
  readonly rows: readonly KeyRow[];
  /** Whether the first row is the first key of the store. */
  readonly atStart: boolean;
  /** Whether the last row is the last key of the store. */
  readonly atEnd: boolean;
}

export interface KeyPage {
  /** Sorted by key. */
  readonly rows: readonly KeyRow[];
  /** Whether more keys follow in the direction of reading. */
  readonly hasMore: boolean;
}

export const EMPTY_WINDOW: KeyWindow = { rows: [], atStart: false, atEnd: false };

export function toRow({ key, value, file, conflicted }: Entry): KeyRow {
  if (file !== undefined) return { key, preview: FILE_PREVIEW, valueBytes: Number(file.size), conflicted };
  // `slice` copies, so that the whole value can be freed.
  return { key, preview: value.slice(0, PREVIEW_BYTES), valueBytes: value.length, conflicted };
}

/** `dropped` is the number of rows removed at the start, by which the visible rows move up. */
export interface Grown {
  readonly window: KeyWindow;
  readonly dropped: number;
}

export function withPageBehind(window: KeyWindow, page: KeyPage): Grown {
  const all = mergeRows(window.rows, page.rows);
  const dropped = Math.max(0, all.length - WINDOW_ROWS_MAX);
  return {
    window: { rows: all.slice(dropped), atStart: window.atStart && dropped === 0, atEnd: !page.hasMore },
    dropped,
  };
}

/** `added` is the number of rows added at the start, by which the visible rows move down. */
export function withPageBefore(
  window: KeyWindow,
  page: KeyPage,
): { readonly window: KeyWindow; readonly added: number } {
  const all = mergeRows(page.rows, window.rows);
  const kept = all.slice(0, WINDOW_ROWS_MAX);
  return {
    window: { rows: kept, atStart: !page.hasMore, atEnd: window.atEnd && kept.length === all.length },
    added: all.length - window.rows.length,
  };
}

/** Joins two sorted lists. They overlap only if a change has already added some keys. */
function mergeRows(before: readonly KeyRow[], behind: readonly KeyRow[]): readonly KeyRow[] {
  const last = before.at(-1);
  const first = behind[0];
  if (last === undefined || first === undefined || compareBytes(last.key, first.key) < 0) {
    return [...before, ...behind];
  }
  const sorted = [...before, ...behind].sort((a, b) => compareBytes(a.key, b.key));
  return sorted.filter((row, at) => at === 0 || compareBytes(row.key, sorted[at - 1]!.key) !== 0);
}

/** Adds or replaces a key. Ignores keys outside the loaded part. */
export function withRow(window: KeyWindow, row: KeyRow): KeyWindow {
  const { rows } = window;
  const at = rowIndex(rows, row.key);
  const isThere = at < rows.length && compareBytes(rows[at]!.key, row.key) === 0;
  if (!isThere && at === 0 && !window.atStart) return window;
  if (!isThere && at === rows.length && !window.atEnd) return window;
  return { ...window, rows: [...rows.slice(0, at), row, ...rows.slice(isThere ? at + 1 : at)] };
}

export function withoutKey(window: KeyWindow, key: Uint8Array): KeyWindow {
  const at = rowIndex(window.rows, key);
  const found = window.rows[at];
  if (found === undefined || compareBytes(found.key, key) !== 0) return window;
  return { ...window, rows: window.rows.toSpliced(at, 1) };
}

/** Returns the index of the first row from `key` on. */
export function rowIndex(rows: readonly KeyRow[], key: Uint8Array): number {
  let low = 0;
  let high = rows.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (compareBytes(rows[middle]!.key, key) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}
