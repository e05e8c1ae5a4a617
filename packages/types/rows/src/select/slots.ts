/**
 * Gives each row of a table a *slot*: its position in the arrays of the table's index in memory. Core; no I/O.
 *
 * Slots are never reused. When a row changes or is deleted, its slot *ends*, and a changed row gets a new one. Each end
 * is numbered, so a search that has paused can still tell which slots were current at its start.
 *
 * For speed, most slots are not in a map from ids to slots. The first scan adds the rows in the order of their ids, so
 * a binary search finds those.
 */
import { IdList } from "./id-list.ts";

/** Ends are numbered from 1. */
const NOT_ENDED = 0;

export class Slots {
  /** The id of the row, by slot. */
  readonly ids: IdList;
  /** By slot: the value of `endedCount` right after it ended, or `NOT_ENDED`. */
  readonly #endedAt: number[] = [];
  #endedCount = 0;
  /** The first slots, as far as their ids rise, are the *sorted* slots. */
  #sortedCount: number;
  /**
   * The latest slot of each row that has one after the sorted slots. If the row also has a sorted slot, that has ended.
   */
  readonly #others = new Map<string, number>();
  /**
   * The slot after the sorted one that was found last. It is only a guess that is tried first, because the scan for a
   * further column asks for the rows in order.
   */
  #next = 0;

  /** Takes over a list of rising ids. */
  constructor(ids: IdList = new IdList()) {
    this.ids = ids;
    this.#sortedCount = ids.length;
    this.#endedAt.length = ids.length;
    this.#endedAt.fill(NOT_ENDED);
  }

  get endedCount(): number {
    return this.#endedCount;
  }

  /** This many of the first slots have rising ids. */
  get sortedCount(): number {
    return this.#sortedCount;
  }

  /** Whether a slot had not yet ended when `endedCount` had this value. The slot must have existed then. */
  wasCurrent(slot: number, endedCount: number): boolean {
    return this.#endedAt[slot] === NOT_ENDED || this.#endedAt[slot]! > endedCount;
  }

  /** Returns the slots that have not ended. */
  current(): number[] {
    const slots: number[] = [];
    for (let slot = 0; slot < this.ids.length; slot++)
      if (this.#endedAt[slot] === NOT_ENDED) slots.push(slot);
    return slots;
  }

  /** Returns the current slot of a row. */
  find(id: string): number | undefined {
    // The test of `size` is only for speed: the first scan asks for every row while the map is still empty.
    const other = this.#others.size > 0 ? this.#others.get(id) : undefined;
    const slot = other ?? this.#findSorted(id);
    return slot !== undefined && this.#endedAt[slot] === NOT_ENDED ? slot : undefined;
  }

  /**
   * Takes the first and last of `count` rows with rising ids. If there are just as many slots from one to the other, and
   * all are current, it returns the first.
   */
  findRun(firstId: string, lastId: string, count: number): number | undefined {
    const from = this.#findSorted(firstId);
    if (from === undefined || from + count > this.#sortedCount) return undefined;
    const hasEnded =
      this.#endedCount > 0 && this.#endedAt.slice(from, from + count).some((at) => at !== NOT_ENDED);
    if (hasEnded || this.ids.at(from + count - 1) !== lastId) return undefined;
    this.#next = from + count;
    return from;
  }

  /** Requires a row without a current slot. */
  add(id: string): number {
    const slot = this.ids.length;
    // The sorted slots must have no gap. So once a slot is in the map, all later ones go there too.
    const continuesSorted = slot === this.#sortedCount && this.#isAfterSorted(id);
    if (continuesSorted) this.#sortedCount += 1;
    else this.#others.set(id, slot);
    this.#endedAt.push(NOT_ENDED);
    this.ids.push(id);
    return slot;
  }

  end(slot: number): void {
    this.#endedCount += 1;
    this.#endedAt[slot] = this.#endedCount;
  }

  #findSorted(id: string): number | undefined {
    if (this.#isAfterSorted(id)) return undefined;
    if (this.#next < this.#sortedCount && this.ids.at(this.#next) === id) return this.#next++;
    // This binary search can run for every row, so it is written out: the callback of the shared `partitionPoint` is
    // slower.
    let low = 0;
    for (let high = this.#sortedCount; low < high;) {
      const middle = (low + high) >>> 1;
      if (this.ids.at(middle) < id) low = middle + 1;
      else high = middle;
    }
    this.#next = low + 1;
    return this.ids.at(low) === id ? low : undefined;
  }

  #isAfterSorted(id: string): boolean {
    return this.#sortedCount === 0 || this.ids.at(this.#sortedCount - 1) < id;
  }
}
