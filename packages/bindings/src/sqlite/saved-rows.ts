/** The rows of one table: the changes since the last flush in memory, above those in the database. */
import { assert, bytesFromKey, bytesKey } from "@lattice/model";
import { SortedMap, type KeyBounds, type MemoryRows } from "@lattice/storage";
import type { Database, SqlValue } from "./database.ts";

/** Null is a row that is missing or deleted. */
type Entry = [key: string, value: Uint8Array | null];

const OWN = "FROM entries WHERE file = ? AND name = ?";
/** Most ranges want only their first row. */
const FIRST_READ_COUNT = 2;
const READ_COUNT_MAX = 256;
/** Older versions of SQLite take 999 values in a statement. */
const INSERT_COUNT_MAX = 200;

export class SavedRows implements MemoryRows {
  readonly #database: Database;
  readonly #table: readonly [file: number, name: string];
  #unsaved = new SortedMap<Entry[1]>();
  /** The last result from the database, because a write asks for the same key several times. */
  #found: Entry | undefined;
  /** Counted on demand, because that reads the whole table. */
  #size: number | undefined;
  changeCount = 0;

  constructor(database: Database, file: number, name: string) {
    this.#database = database;
    this.#table = [file, name];
  }

  get size(): number {
    if (this.#size !== undefined) return this.#size;
    let size = Number(this.#database.one(`SELECT count(*) ${OWN}`, ...this.#table));
    for (const [key, value] of this.#unsaved.unordered())
      size += Number(value !== null) - Number(this.#read(key) !== null);
    return (this.#size = size);
  }

  get isSaved(): boolean {
    return this.#unsaved.size === 0;
  }

  get(key: string): Uint8Array | undefined {
    return (this.#unsaved.has(key) ? this.#unsaved.get(key) : this.#read(key)) ?? undefined;
  }

  has(key: string): boolean {
    return this.get(key) !== undefined;
  }

  set(key: string, value: Uint8Array): void {
    this.restore(key, value);
  }

  delete(key: string): boolean {
    const had = this.has(key);
    if (had) this.restore(key, undefined);
    return had;
  }

  restore(key: string, value: Uint8Array | undefined): void {
    if (this.#size !== undefined) this.#size += Number(value !== undefined) - Number(this.has(key));
    this.changeCount += 1;
    this.#unsaved.set(key, value ?? null);
  }

  /** Reads in steps, because a flush may move rows to the database while the caller waits. */
  *range(whole: KeyBounds): Generator<[key: string, value: Uint8Array]> {
    const { changeCount } = this;
    const order = ([a]: Entry, [b]: Entry): number => (a === b ? 0 : a < b !== whole.reverse ? -1 : 1);
    for (let bounds = whole, count = FIRST_READ_COUNT; ; count = Math.min(8 * count, READ_COUNT_MAX)) {
      const saved = this.#select(bounds, count);
      const unsaved = this.isSaved ? [] : this.#unsaved.range(bounds).take(count).toArray();
      // Beyond this entry, one of the two may have more.
      const [end] = [saved[count - 1], unsaved[count - 1]].filter((each) => each !== undefined).sort(order);
      for (const entry of unsaved.length === 0 ? saved : [...new Map([...saved, ...unsaved])].sort(order)) {
        if (end !== undefined && order(entry, end) > 0) break;
        if (entry[1] === null) continue;
        yield [entry[0], entry[1]];
        assert(changeCount === this.changeCount, "a range is not continued after a write to its table");
      }
      if (end === undefined) return;
      bounds = whole.reverse
        ? { ...bounds, upper: end[0], upperIncluded: false }
        : { ...bounds, lower: end[0], lowerIncluded: false };
    }
  }

  /** Must run in a transaction. Call `forget` when that has committed. */
  save(): void {
    const puts: SqlValue[] = [];
    for (const [key, value] of this.#unsaved.unordered()) {
      if (value === null) this.#database.run(`DELETE ${OWN} AND key = ?`, ...this.#table, bytesFromKey(key));
      else puts.push(bytesFromKey(key), value);
    }
    while (puts.length > 0) {
      const values = puts.splice(0, 2 * INSERT_COUNT_MAX);
      const rows = `(?, ?)${", (?, ?)".repeat(values.length / 2 - 1)}`;
      this.#database.run(
        `REPLACE INTO entries SELECT ?, ?, * FROM (VALUES ${rows})`,
        ...this.#table,
        ...values,
      );
    }
  }

  forget(): void {
    this.#unsaved = new SortedMap();
    this.#found = undefined;
  }

  #read(key: string): Entry[1] {
    if (this.#found?.[0] !== key) {
      const value = this.#database.one(`SELECT value ${OWN} AND key = ?`, ...this.#table, bytesFromKey(key));
      this.#found = [key, value === undefined ? null : bytesOf(value)];
    }
    return this.#found[1];
  }

  #select({ lower, lowerIncluded, upper, upperIncluded, reverse }: KeyBounds, count: number): Entry[] {
    if (upper === "") return [];
    const from = lower ? ` AND key ${lowerIncluded ? ">=" : ">"} ?` : "";
    const to = upper ? ` AND key ${upperIncluded ? "<=" : "<"} ?` : "";
    const statement = `SELECT key, value ${OWN}${from}${to} ORDER BY key${reverse ? " DESC" : ""} LIMIT ${count}`;
    return this.#database
      .run(statement, ...this.#table, ...[lower, upper].flatMap((key) => (key ? [bytesFromKey(key)] : [])))
      .map(([key, value]) => [bytesKey(key as Uint8Array), bytesOf(value!)]);
  }
}

/** Some drivers make a null of an empty blob. */
export function bytesOf(value: SqlValue): Uint8Array {
  return (value as Uint8Array | null) ?? new Uint8Array(0);
}
