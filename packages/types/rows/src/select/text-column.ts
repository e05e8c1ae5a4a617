/**
 * The texts that the rows of a table have in one field, in memory, so that a search for a word need not scan the table.
 * They are *folded* as the search compares them, for example to lower case. Core; no I/O.
 *
 * The first search fills it. From then on it only grows: a row that changes is added again, and its old text stays. So
 * it finds all rows that match, and some that once did, and the caller must check each. Because nothing moves, several
 * searches can fill and read it across their pauses.
 *
 * A *cost* is an estimate of work. A search adds its costs up in a `Turn`, and yields when that says it is time for a
 * pause.
 */
import type { StateRange, StateReader } from "@lattice/store";
import { TEXT_COLUMNS_BYTES_MAX } from "../limits.ts";
import { rangeUnder } from "../state/keys.ts";
import { scanBatch } from "../state/scan.ts";
import { StoredRow } from "../state/stored-row.ts";
import type { Steps, Turn } from "./turn.ts";

export interface TextSource {
  readonly read: StateReader;
  readonly table: string;
  readonly field: string;
  readonly fold: (text: string) => string;
}

/** The texts of some rows, joined without separators, because one long search is much faster than many short ones. */
interface Chunk {
  readonly text: string;
  readonly ids: readonly string[];
  /** For each id, the offset in `text` at which the row's text ends. */
  readonly ends: readonly number[];
}

const REREAD_ROWS_PER_STEP = 16;
// Each changed row must be read on its own, and leaves its old text behind. After `CHANGED_COUNT_BASE` of them plus
// `CHANGED_PART_MAX` of the table's rows, a new scan is cheaper than keeping the column.
const CHANGED_COUNT_BASE = 1024;
const CHANGED_PART_MAX = 1 / 4;
/** The memory of a usual id and an offset. */
const ENTRY_BYTES = 64;
/** Engines store a text in one byte per letter if it has only Latin-1, and otherwise in two. */
const BEYOND_LATIN_1 = /[^\0-\xff]/;

export class TextColumn {
  readonly #source: TextSource;
  readonly #chunks: Chunk[] = [];
  /** The ids of the rows that were written, and not yet read again. */
  readonly #touched = new Set<string>();
  /** The part of the table that the first scan has yet to read. Undefined when that is done. */
  #unscanned: StateRange | undefined;
  #scannedCount = 0;
  #rereadCount = 0;
  /** The memory of all texts that were ever added. */
  #addedBytes = 0;

  constructor(source: TextSource) {
    this.#source = source;
    this.#unscanned = rangeUnder(source.table);
  }

  /** The memory that it uses now. */
  get bytes(): number {
    return this.#isTooLarge ? 0 : this.#addedBytes;
  }

  /** Whether its owner should drop it, so that the next search starts a new one. */
  get needsRebuild(): boolean {
    // The old texts of changed rows may be what has made it too large, so a new column may fit. Without such rows, a
    // new one would be just as large.
    if (this.#isTooLarge && this.#rereadCount > 0) return true;
    const changedCount = this.#rereadCount + this.#touched.size;
    return changedCount > CHANGED_COUNT_BASE + this.#scannedCount * CHANGED_PART_MAX;
  }

  /**
   * Such a column has dropped its texts, and so uses no memory. It stays only to save later searches from trying again.
   */
  get #isTooLarge(): boolean {
    return this.#addedBytes > TEXT_COLUMNS_BYTES_MAX;
  }

  /** Notes that a write has changed a row, of any table. */
  touch(table: string, id: string): void {
    if (table === this.#source.table) this.#touched.add(id);
  }

  /**
   * Returns the ids of the rows whose text has `needle`, which must be folded and not empty. Returns undefined if there
   * are more than `countMax`, or if the column cannot hold all texts.
   */
  *find(needle: string, countMax: number, turn: Turn): Steps<never, Set<string> | undefined> {
    const found = new Set<string>();
    let searchedCount = 0;
    while (found.size <= countMax && !this.#isTooLarge) {
      // It fills the column only when it has searched all chunks. So a search that finds too much ends early.
      const chunk = this.#chunks[searchedCount];
      if (chunk !== undefined) searchedCount += 1;
      const cost = chunk === undefined ? this.#fillSome() : findInChunk(chunk, needle, found);
      // Only `#fillSome` can return 0: all chunks are searched, and there is nothing left to add.
      const isComplete = cost === 0;
      if (isComplete) return found;
      if (turn.isOverAfter(cost)) yield;
    }
    return undefined;
  }

  /**
   * Adds the next rows of the first scan, or else some that were touched. Returns the cost, which is 0 if there are
   * none.
   */
  #fillSome(): number {
    const { read, table } = this.#source;
    if (this.#unscanned !== undefined) {
      const batch = scanBatch(read, this.#unscanned);
      this.#append(batch.rows);
      this.#unscanned = batch.rest;
      this.#scannedCount += batch.rows.length;
      // The 1 keeps an empty batch from looking like the end of all work.
      return 1 + batch.cost;
    }

    const ids = this.#touched.values().take(REREAD_ROWS_PER_STEP).toArray();
    const rows = ids.map((id) => new StoredRow(read, { table, id }));
    this.#append(rows);
    for (const id of ids) this.#touched.delete(id);
    this.#rereadCount += ids.length;
    return rows.reduce((sum, { cost }) => sum + cost, 0);
  }

  #append(rows: readonly Pick<StoredRow, "id" | "exists" | "value">[]): void {
    const { field, fold } = this.#source;
    const texts: string[] = [];
    const ids: string[] = [];
    const ends: number[] = [];
    for (const row of rows) {
      const value = row.exists ? row.value(field) : undefined;
      if (typeof value !== "string") continue;
      const folded = fold(value);
      texts.push(folded);
      ids.push(row.id);
      ends.push((ends.at(-1) ?? 0) + folded.length);
    }
    if (ids.length === 0) return;

    const text = texts.join("");
    this.#chunks.push({ text, ids, ends });
    const bytesPerUnit = BEYOND_LATIN_1.test(text) ? 2 : 1;
    this.#addedBytes += text.length * bytesPerUnit + ids.length * ENTRY_BYTES;
    if (this.#isTooLarge) this.#chunks.length = 0;
  }
}

/**
 * Adds the ids of the rows that have the needle to `found`. Returns the cost: 1, and 1 more for every 2,048 letters.
 */
function findInChunk({ text, ids, ends }: Chunk, needle: string, found: Set<string>): number {
  let row = 0;
  let at = text.indexOf(needle);
  while (at >= 0) {
    while (ends[row]! <= at) row += 1;
    // A match that runs into the next row's text does not count. Either way, the rest of this row needs no search.
    if (at + needle.length <= ends[row]!) found.add(ids[row]!);
    at = text.indexOf(needle, ends[row]);
  }
  return 1 + (text.length >> 11);
}
