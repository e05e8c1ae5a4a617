/**
 * The index of one table, with which queries filter and sort. It has a *column* for each field that they have lately
 * needed. A column keeps a *key* for each row: its value in that field, shortened if it is large. Core; no I/O.
 *
 * Queries use it in memory. A column comes from the disk if it was saved, and otherwise from a scan. Writes do not
 * update it. The next query learns from the log which rows they have touched, and reads those again.
 *
 * Each row has a *slot*, its position in all columns. If its keys change, that slot *ends* and the row gets a new one.
 * So a search that has paused still sees the keys from its start.
 */
import type { SavedParts, StateReader } from "@lattice/store";
import { INDEX_COUNT_MAX, TURN_COST_MAX } from "../limits.ts";
import type { OrderTerm } from "../order-term.ts";
import type { Json } from "../query.ts";
import { hasWideIds } from "../state/catalog.ts";
import { rangeUnder } from "../state/keys.ts";
import { idsOf, scanBatch, type ScannedRow } from "../state/scan.ts";
import { StoredRow } from "../state/stored-row.ts";
import { Column, type ColumnOptions } from "./column.ts";
import { SavedIndex, type IndexSummary } from "./saved-index.ts";
import { Slots } from "./slots.ts";
import type { Work } from "./sorted-places.ts";

const REREAD_ROWS_PER_STEP = 64;
/**
 * If the outdated slots exceed the current ones by more than this, a new index replaces the old. This margin keeps a
 * small table from being scanned again after a few writes.
 */
const OUTDATED_SURPLUS_MAX = 4096;

export class TableIndex {
  readonly #read: StateReader;
  readonly #table: string;
  #slots = new Slots();
  #saved: SavedIndex | undefined;
  /** While the ids are saved again, the rows that are written meanwhile. */
  #writtenInSave: Set<string> | undefined;
  /** The ids of the rows that were written, and not yet read again. */
  readonly #touched = new Set<string>();
  /** By field, fallback and language. The most recently used one comes last. */
  readonly #columns = new Map<string, Column>();

  constructor(read: StateReader, table: string, saved?: SavedIndex) {
    this.#read = read;
    this.#table = table;
    this.#saved = saved;
  }

  /** The first call of `column` can replace them. */
  get slots(): Slots {
    return this.#slots;
  }

  /** Undefined if nothing is saved. */
  get summary(): IndexSummary | undefined {
    return this.#saved?.summary;
  }

  /** Ended slots are never freed, and each touched row may end another. */
  get isMostlyOutdated(): boolean {
    const { ids, endedCount } = this.slots;
    const currentCount = ids.length - endedCount;
    return endedCount + this.#touched.size > currentCount + OUTDATED_SURPLUS_MAX;
  }

  touch(id: string): void {
    if (this.#columns.size > 0) this.#touched.add(id);
    this.#writtenInSave?.add(id);
    this.#saved?.changed.add(id);
    if (this.#saved?.isUseless === true) this.#saved = undefined;
  }

  /**
   * Returns the column of a field. Only `fillSome` makes it complete and current. `fallback` is the key of the rows that
   * lack the field, so a query with another fallback needs another column. So does a term with another language.
   */
  column(field: string, fallback: Json, { language = "", compareTexts }: Partial<OrderTerm> = {}): Column {
    const name = `${field}\0${JSON.stringify(fallback)}\0${language}`;
    const column = this.#columns.get(name) ?? this.#newColumn(name, { field, fallback, compareTexts });

    // A map keeps the order of insertion. So this moves the column to the end, and drops the one that was used longest
    // ago.
    this.#columns.delete(name);
    this.#columns.set(name, column);
    if (this.#columns.size > INDEX_COUNT_MAX) this.#columns.delete(this.#columns.keys().next().value!);
    return column;
  }

  /**
   * Does some of the work that brings these columns up to date. Returns an estimate of it, which is 0 only if none was
   * left. Touched rows come first, so the scan finds no slot that is outdated.
   */
  fillSome(columns: readonly Column[]): number {
    return this.#touched.size > 0 ? this.#rereadSome() : this.#scanSome(columns);
  }

  /** Saves the complete columns that the disk lacks. The index may be used and touched in each pause. */
  *save(parts: SavedParts): Work<void> {
    const hasAllRows = this.#columns.values().some(({ unread }) => unread === undefined);
    if (!hasAllRows) return;
    if (this.#saved?.needsRenewal !== false) yield* this.#saveIds(parts);
    // A query reorders the map.
    for (const [name, column] of Array.from(this.#columns))
      if (column.unread === undefined && column.field !== "id" && this.#saved)
        yield* this.#saved.saveColumn(name, column);
  }

  *#saveIds(parts: SavedParts): Work<void> {
    // Writes in the pauses must not keep this from ending.
    for (let left = this.#touched.size; left > 0; left -= REREAD_ROWS_PER_STEP) yield this.#rereadSome();
    const written = (this.#writtenInSave = new Set(this.#touched));
    const saved = yield* SavedIndex.of(this.slots, parts);
    for (const id of written) saved?.changed.add(id);
    this.#saved = saved;
    this.#writtenInSave = undefined;
  }

  #newColumn(name: string, options: Pick<ColumnOptions, "field" | "fallback" | "compareTexts">): Column {
    if (this.#columns.size === 0) this.#loadIds();
    const column = new Column({ ...options, ids: this.slots.ids, unread: rangeUnder(this.#table) });
    const keys = options.field === "id" ? this.#saved?.idColumn(this.slots) : this.#saved?.loadColumn(name);
    if (keys === undefined) return column;
    column.load(keys);
    this.#touchChanged();
    return column;
  }

  #loadIds(): void {
    const ids = this.#saved?.loadIds();
    if (ids === undefined) this.#saved = undefined;
    else this.#slots = new Slots(ids);
    this.#touchChanged();
  }

  /** Each loaded part is outdated for these rows, even if they were read again for other columns. */
  #touchChanged(): void {
    for (const id of this.#saved?.changed ?? []) {
      this.#touched.add(id);
      this.#writtenInSave?.add(id);
    }
  }

  #scanSome(columns: readonly Column[]): number {
    const range = columns.find(({ unread }) => unread)?.unread;
    if (range === undefined) return 0;
    // `unread` is the range of the state that a column has yet to scan. Columns that are at the same point share the
    // batch. They have no `gt` yet, or the very same array from their last batch, so `===` is enough.
    const filled = columns.filter(({ unread }) => unread !== undefined && unread.gt === range.gt);

    // Each column adds half the cost of the scan. Opening a range is slow, so a batch may take half of a turn.
    const costFactor = 1 + filled.length / 2;
    const batch = scanBatch(this.#read, range, TURN_COST_MAX / 2 / costFactor);
    const rows = batch.rows.filter((row) => row.exists);
    const slots = this.#slotsOf(rows);
    for (const column of filled) {
      column.keysIn(rows).forEach((key, at) => column.set(slots[at]!, key));
      column.unread = batch.rest;
    }

    // The 1 keeps an empty batch from looking like the end of all work.
    return 1 + batch.cost * costFactor;
  }

  /** A row has a slot already if another column was filled before, or if it was read as a touched row. */
  #slotsOf(rows: readonly ScannedRow[]): number[] {
    if (rows.length === 0) return [];
    // No row is touched, so each current slot is a row that exists. Then two ids are enough to match a whole batch,
    // unless wide ids give it another order than the slots.
    const from = this.slots.findRun(rows[0]!.id, rows.at(-1)!.id, rows.length);
    if (from !== undefined && !hasWideIds(this.#read, this.#table)) return rows.map((_, at) => from + at);
    return idsOf(rows).map((id) => this.slots.find(id) ?? this.slots.add(id));
  }

  /** It updates all columns and not only those of this query, because a touched row is read only once. */
  #rereadSome(): number {
    const columns = [...this.#columns.values()];
    let cost = 0;
    for (const id of this.#touched.values().take(REREAD_ROWS_PER_STEP).toArray()) {
      const row = new StoredRow(this.#read, { table: this.#table, id });
      const keys = row.exists ? columns.map((column) => column.keyIn(row)) : undefined;
      const slot = this.slots.find(id);
      this.#touched.delete(id);
      cost += row.cost;

      if (slot !== undefined) {
        // A write to other fields leaves the slot in place. With `===`, an array or a key that is not yet filled in
        // counts as changed, which only costs a new slot.
        const hasSameKeys = keys?.every((key, at) => key === columns[at]!.keys[slot]) === true;
        if (hasSameKeys) continue;
        this.slots.end(slot);
      }
      if (keys === undefined) continue;
      const newSlot = this.slots.add(id);
      for (const [at, column] of columns.entries()) column.set(newSlot, keys[at]!);
    }
    return cost;
  }
}
