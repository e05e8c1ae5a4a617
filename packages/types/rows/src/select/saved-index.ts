/**
 * What the disk has of a table's index. Core; no I/O.
 *
 * It has the rows of some earlier moment: their ids, and for some columns the key of each. Those parts never change.
 * Instead, it lists the rows that were written since, and whoever loads a part reads these again. So a save after a few
 * writes is small, and a further column can be added without rewriting the others.
 */
import type { SavedParts } from "@lattice/store";
import { INDEX_COUNT_MAX } from "../limits.ts";
import { compareValues } from "../query.ts";
import { decodeColumn, encodeColumn } from "./column-part.ts";
import type { Column } from "./column.ts";
import { encodeIds, IdList } from "./id-list.ts";
import { rankKeys, type RankedKeys } from "./ranked-keys.ts";
import type { Slots } from "./slots.ts";
import { ITEMS_PER_STEP, pick, sortedPlaces, type Work } from "./sorted-places.ts";

/** The form of a `SavedIndex` in JSON. */
export interface IndexSummary {
  readonly rowCount: number;
  /** The name of a part, as are the values of `columns`. */
  readonly ids: string;
  readonly columns: readonly (readonly [name: string, part: string])[];
  readonly changed: readonly string[];
}

// Each start reads the changed rows again. Beyond `CHANGED_COUNT_BASE` of them plus `CHANGED_PART_MAX` of all rows, an
// index that is in memory is saved again. One that is not is dropped at `DROP_FACTOR` times as many.
const CHANGED_COUNT_BASE = 128;
const CHANGED_PART_MAX = 1 / 256;
const DROP_FACTOR = 8;

export class SavedIndex {
  readonly #parts: SavedParts;
  readonly #rowCount: number;
  readonly #idsPart: string;
  readonly #partByColumn: Map<string, string>;
  /** The ids of the rows whose saved keys may be wrong, that are missing, or that no longer exist. */
  readonly changed: Set<string>;
  /** The slot in memory of each saved row. Undefined if the ids were loaded, so that each row's number is its slot. */
  #slots: Int32Array | undefined;

  constructor({ rowCount, ids, columns, changed }: IndexSummary, parts: SavedParts) {
    this.#parts = parts;
    this.#rowCount = rowCount;
    this.#idsPart = ids;
    this.#partByColumn = new Map(columns);
    this.changed = new Set(changed);
  }

  /** Saves the ids of the slots that are current at the call. The caller must add the rows that change from then on. */
  static *of(slots: Slots, parts: SavedParts): Work<SavedIndex | undefined> {
    const current = slots.current();
    if (current.length === 0) return undefined;
    const currentIds = current.map((slot) => slots.ids.at(slot));
    const places = yield* sortedPlaces(currentIds, compareValues);
    const sorted = places.map((place) => current[place]!);
    const ids = parts.put(encodeIds(pick(currentIds, places)));
    const saved = new SavedIndex({ rowCount: sorted.length, ids, columns: [], changed: [] }, parts);
    saved.#slots = sorted;
    return saved;
  }

  get summary(): IndexSummary {
    const columns = [...this.#partByColumn];
    return { rowCount: this.#rowCount, ids: this.#idsPart, columns, changed: [...this.changed] };
  }

  /** Saving it again also drops the columns that are not in use. */
  get needsRenewal(): boolean {
    return this.changed.size > this.#changedCountMax || this.#partByColumn.size > INDEX_COUNT_MAX;
  }

  get isUseless(): boolean {
    return this.changed.size > DROP_FACTOR * this.#changedCountMax;
  }

  /** Whether the number of each saved row is its slot. */
  get #hasFirstSlots(): boolean {
    return this.#slots?.every((slot, row) => slot === row) ?? true;
  }

  get #changedCountMax(): number {
    return CHANGED_COUNT_BASE + this.#rowCount * CHANGED_PART_MAX;
  }

  /** Undefined if they are damaged. */
  loadIds(): IdList | undefined {
    const part = this.#parts.get(this.#idsPart);
    return part && IdList.decode(part, this.#rowCount);
  }

  /** Returns the keys of the first slots. Undefined if the disk lacks them, or has them in another order. */
  loadColumn(name: string): RankedKeys | undefined {
    const partName = this.#partByColumn.get(name);
    if (partName === undefined || this.#slots !== undefined) return undefined;
    const part = this.#parts.get(partName);
    // The next save then replaces the damaged part.
    if (part === undefined) this.#partByColumn.delete(name);
    return part && decodeColumn(part, this.#rowCount);
  }

  /** Like `loadColumn`. The column of the ids needs no part. */
  idColumn({ ids }: Slots): RankedKeys | undefined {
    if (this.#slots !== undefined) return undefined;
    const codes = new Uint32Array(this.#rowCount).map((_, row) => row);
    return { values: Array.from(codes, (row) => ids.at(row)), codes };
  }

  /** The order that it saves is the plain one, never that of a language. */
  *saveColumn(name: string, column: Column): Work<void> {
    if (this.#partByColumn.has(name)) return;
    const { keys } = column;
    const own = this.#slots === undefined ? keys.slice(0, this.#rowCount) : pick(keys, this.#slots);
    // A column ends early if its last rows were deleted before it was filled.
    while (own.length < this.#rowCount) own.push(null);
    const ranked = yield* rankKeys(own, compareValues);
    // The keys are sorted now, so no later search needs to wait for that.
    if (column.isSortPostponed && this.#hasFirstSlots) column.takeOrder(ranked);
    const steps = this.#parts.putCompressed(encodeColumn(ranked));
    let step = steps.next();
    for (; step.done !== true; step = steps.next()) yield ITEMS_PER_STEP;
    this.#partByColumn.set(name, step.value);
    yield own.length;
  }
}
