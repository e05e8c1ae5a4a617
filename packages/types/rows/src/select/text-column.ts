/**
 * The texts that the rows of a table have in one field, in memory, and folded as a search compares them. Core; no I/O.
 *
 * It only grows: a row that changes is added again, and its old text stays. So it finds all rows that match, and some that
 * once did. Several searches can fill and read it across their pauses.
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

/** The texts of some rows as one, because one long search is much faster than many short ones. */
interface Chunk {
  readonly text: string;
  readonly ids: readonly string[];
  readonly ends: readonly number[];
}

const REREAD_STEP_COUNT = 16;
/** After so many changes, and one more for every four rows, a new scan is cheaper. */
const CHANGED_COUNT_MIN = 1024;
/** The memory of a usual id and an offset. */
const ENTRY_BYTES = 64;
/** Engines keep a text without these letters in one byte for each. */
const BEYOND_LATIN_1 = /[^\0-\xff]/;

export class TextColumn {
  readonly #source: TextSource;
  readonly #chunks: Chunk[] = [];
  readonly #touched = new Set<string>();
  #unread: StateRange | undefined;
  #scannedCount = 0;
  #rereadCount = 0;
  #bytes = 0;

  constructor(source: TextSource) {
    this.#source = source;
    this.#unread = rangeUnder(source.table);
  }

  get bytes(): number {
    return this.#isTooLarge ? 0 : this.#bytes;
  }

  get isWasteful(): boolean {
    if (this.#isTooLarge && this.#rereadCount > 0) return true;
    return this.#rereadCount + this.#touched.size > CHANGED_COUNT_MIN + this.#scannedCount / 4;
  }

  /** It then keeps no texts, and only saves later searches from trying again. */
  get #isTooLarge(): boolean {
    return this.#bytes > TEXT_COLUMNS_BYTES_MAX;
  }

  touch(table: string, id: string): void {
    if (table === this.#source.table) this.#touched.add(id);
  }

  /** Takes a folded part that is not empty. Returns undefined if it finds too many rows, or cannot hold all texts. */
  *find(part: string, countMax: number, turn: Turn): Steps<never, Set<string> | undefined> {
    const found = new Set<string>();
    for (let next = 0; found.size <= countMax && !this.#isTooLarge;) {
      const chunk = this.#chunks[next];
      if (chunk !== undefined) next += 1;
      const cost = chunk === undefined ? this.#fillSome() : findIn(chunk, part, found);
      if (cost === 0) return found;
      if (turn.isOverAfter(cost)) yield;
    }
    return undefined;
  }

  /** Returns the cost, which is 0 if the column is up to date. */
  #fillSome(): number {
    const { read, table } = this.#source;
    if (this.#unread !== undefined) {
      const batch = scanBatch(read, this.#unread);
      this.#append(batch.rows);
      this.#unread = batch.rest;
      this.#scannedCount += batch.rows.length;
      return 1 + batch.cost;
    }
    const ids = this.#touched.values().take(REREAD_STEP_COUNT).toArray();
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
      const value = row.exists && row.value(field);
      if (typeof value !== "string") continue;
      const folded = fold(value);
      texts.push(folded);
      ids.push(row.id);
      ends.push((ends.at(-1) ?? 0) + folded.length);
    }
    if (ids.length === 0) return;
    const text = texts.join("");
    this.#chunks.push({ text, ids, ends });
    this.#bytes += text.length * (BEYOND_LATIN_1.test(text) ? 2 : 1) + ids.length * ENTRY_BYTES;
    if (this.#isTooLarge) this.#chunks.length = 0;
  }
}

/** Returns the cost. */
function findIn({ text, ids, ends }: Chunk, part: string, found: Set<string>): number {
  for (let row = 0, at = text.indexOf(part); at >= 0; at = text.indexOf(part, ends[row])) {
    while (ends[row]! <= at) row += 1;
    if (at + part.length <= ends[row]!) found.add(ids[row]!);
  }
  return 1 + (text.length >> 11);
}
