/** Puts the totals and the unchecked rows of one step into events of a bounded size. Core; no I/O. */
import type { Total, TotalsEvent } from "../gen/lattice/rows/v1/rows.ts";
import { ENTRY_WEIGHT, REPLY_BYTES_MAX } from "../limits.ts";

/** A code unit takes at most this many bytes in UTF-8. */
const BYTES_PER_UNIT = 3;

export class TotalsPacker {
  #isFirst: boolean;
  #totals: Total[] = [];
  #unchecked: string[] = [];
  #bytes = 0;

  constructor(isFirst: boolean) {
    this.#isFirst = isFirst;
  }

  /**
   * Takes a total, or the JSON of an entry of `unchecked`. Returns the event before it, if that is full. So `more` is
   * never followed by an empty event.
   */
  add(entry: Total | string): TotalsEvent | undefined {
    const full = this.#bytes > REPLY_BYTES_MAX ? this.#take({ more: true }) : undefined;
    if (typeof entry === "string") this.#unchecked.push(entry);
    else this.#totals.push(entry);
    this.#bytes += ENTRY_WEIGHT + BYTES_PER_UNIT * (typeof entry === "string" ? entry : entry.key).length;
    return full;
  }

  /** The first step has an event even if it is empty. A later one then has none. */
  end(): TotalsEvent[] {
    return this.#isFirst || this.#bytes > 0 ? [this.#take({ more: false })] : [];
  }

  #take({ more }: { readonly more: boolean }): TotalsEvent {
    const event: TotalsEvent = { isFirst: this.#isFirst, totals: this.#totals, more, isGap: false };
    if (this.#unchecked.length > 0) event.unchecked = `[${this.#unchecked.join()}]`;
    this.#isFirst = false;
    this.#totals = [];
    this.#unchecked = [];
    this.#bytes = 0;
    return event;
  }
}
