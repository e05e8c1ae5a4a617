/**
 * Gathers the values that the caller of a count must check, in lists by field. Those are several times cheaper to write
 * and to parse than an object for each row. Core; no I/O.
 *
 *   ["title", ["a", "b"], ["Roof", " "]]   the ids of some rows, and their values
 *   ["title", ["c"], []]                   the ids of rows that lack the field
 */
import type { Json } from "../query.ts";

type Entry = [field: string, ids: string[], values: Json[]];

/** The lists end at about this many code units, so that one entry stays well below the size of an event. */
const UNIT_COUNT_MAX = 64 * 1024;

export class UncheckedValues {
  readonly #present = new Map<string, Entry>();
  readonly #lacking = new Map<string, Entry>();
  #unitCount = 0;

  get isFull(): boolean {
    return this.#unitCount > UNIT_COUNT_MAX;
  }

  add(id: string, field: string, value: Json | undefined): void {
    const entries = value === undefined ? this.#lacking : this.#present;
    if (!entries.has(field)) entries.set(field, [field, [], []]);
    const [, ids, values] = entries.get(field)!;
    ids.push(id);
    if (value !== undefined) values.push(value);
    this.#unitCount += id.length + (typeof value === "string" ? value : JSON.stringify(value ?? null)).length;
  }

  /** Returns the JSON of each entry, and starts again. */
  take(): string[] {
    const entries = [...this.#present.values(), ...this.#lacking.values()];
    this.#present.clear();
    this.#lacking.clear();
    this.#unitCount = 0;
    return entries.map((entry) => JSON.stringify(entry));
  }
}
