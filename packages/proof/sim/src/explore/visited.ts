/**
 * The set of visited states: 64-bit hashes in an open-addressing table.
 *
 * The probability that two states are confused is at most n² · r / 2^65 for n states and r renamings of the
 * members: 10^-4 for 20 million states and 6 renamings.
 */
const FIRST_SLOTS = 1 << 16;
const LOAD_MAX = 0.7;

export class Visited {
  #high = new Int32Array(FIRST_SLOTS);
  #low = new Int32Array(FIRST_SLOTS);
  #count = 0;

  get count(): number {
    return this.#count;
  }

  get bytes(): number {
    return this.#high.byteLength + this.#low.byteLength;
  }

  /** Returns whether the state is new. */
  add(high: number, low: number): boolean {
    // Two zeros mark a free slot.
    const lowSet = high === 0 && low === 0 ? 1 : low;
    const slot = this.#find(high, lowSet);
    if (this.#high[slot] === high && this.#low[slot] === lowSet) return false;
    this.#high[slot] = high;
    this.#low[slot] = lowSet;
    this.#count += 1;
    if (this.#count > this.#high.length * LOAD_MAX) this.#grow();
    return true;
  }

  /** Returns the slot that contains the hash, or the free slot for it. */
  #find(high: number, low: number): number {
    const highs = this.#high;
    const lows = this.#low;
    const mask = highs.length - 1;
    // The high word is less evenly distributed, because the smallest one of all renamings is chosen.
    let slot = (low ^ (high >>> 15)) & mask;
    while ((highs[slot] !== 0 || lows[slot] !== 0) && (highs[slot] !== high || lows[slot] !== low)) {
      slot = (slot + 1) & mask;
    }
    return slot;
  }

  #grow(): void {
    const highs = this.#high;
    const lows = this.#low;
    this.#high = new Int32Array(highs.length * 2);
    this.#low = new Int32Array(lows.length * 2);
    for (let at = 0; at < highs.length; at++) {
      if (highs[at] === 0 && lows[at] === 0) continue;
      const slot = this.#find(highs[at]!, lows[at]!);
      this.#high[slot] = highs[at]!;
      this.#low[slot] = lows[at]!;
    }
  }
}
