/**
 * The slots of a table's rows; see table-index.ts. Core; no I/O.
 *
 * A scan adds the rows in the order of their ids. A binary search finds those, so only later ones need a map.
 */
export class Slots {
  /** By slot. */
  readonly ids: string[] = [];
  /** By slot: `endedCount` when it ended, or 0. */
  readonly #endedAt: number[] = [];
  #endedCount = 0;
  /** This many of the first slots have rising ids. */
  #sortedCount = 0;
  readonly #others = new Map<string, number>();
  /** A further scan asks for one slot after the other. */
  #next = 0;

  get endedCount(): number {
    return this.#endedCount;
  }

  /** Whether a slot was that of its row when `endedCount` had this value. */
  wasCurrent(slot: number, endedCount: number): boolean {
    return this.#endedAt[slot] === 0 || this.#endedAt[slot]! > endedCount;
  }

  /** Returns the current slot of a row. */
  find(id: string): number | undefined {
    const slot = (this.#others.size > 0 ? this.#others.get(id) : undefined) ?? this.#findSorted(id);
    return slot !== undefined && this.#endedAt[slot] === 0 ? slot : undefined;
  }

  /** Requires a row without a current slot. */
  add(id: string): number {
    const slot = this.ids.length;
    if (slot === this.#sortedCount && this.#isAfterSorted(id)) this.#sortedCount += 1;
    else this.#others.set(id, slot);
    this.#endedAt.push(0);
    this.ids.push(id);
    return slot;
  }

  end(slot: number): void {
    this.#endedAt[slot] = ++this.#endedCount;
  }

  #findSorted(id: string): number | undefined {
    if (this.#isAfterSorted(id)) return undefined;
    if (this.ids[this.#next] === id) return this.#next++;
    let low = 0;
    for (let high = this.#sortedCount; low < high;) {
      const middle = (low + high) >>> 1;
      if (this.ids[middle]! < id) low = middle + 1;
      else high = middle;
    }
    this.#next = low + 1;
    return this.ids[low] === id ? low : undefined;
  }

  #isAfterSorted(id: string): boolean {
    return this.#sortedCount === 0 || this.ids[this.#sortedCount - 1]! < id;
  }
}
