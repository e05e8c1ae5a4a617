/** Replaces the rows of a table from a key on. Most stay the same in a replay, and putting those costs little. Core. */
import { compareBytes, copyBytes, equalBytes } from "@lattice/model";
import type { ReplayBudget } from "../../ordering.ts";
import type { StateTable } from "../../state.ts";

type Row = readonly [key: Uint8Array, value: Uint8Array];
type Table = Pick<StateTable, "range" | "put" | "delete">;

/** Rows are read in pages, because an iteration must not continue after a write. */
const PAGE_COUNT = 64;

export class Rewrite {
  readonly #table: Table;
  readonly #oldRows: Iterator<Row, undefined>;
  /** The first row that is neither replaced nor dropped yet. */
  #old: Row | undefined;

  constructor(table: Table, from: Uint8Array) {
    this.#table = table;
    this.#oldRows = rowsFrom(table, from);
    this.#pass();
  }

  /** Keys must rise, and no old row may be left below this one. */
  put(key: Uint8Array, value: Uint8Array): void {
    const old = this.#old;
    if (old !== undefined && equalBytes(old[0], key)) {
      this.#pass();
      if (equalBytes(old[1], value)) return;
    }
    this.#table.put(key, value);
  }

  /** Deletes the old rows below a key, or all. Returns false if the budget has not sufficed. */
  dropBelow(key: Uint8Array | undefined, budget: ReplayBudget): boolean {
    while (this.#old !== undefined && (key === undefined || compareBytes(this.#old[0], key) < 0)) {
      if (budget.isSpent) return false;
      budget.spendOnRow(this.#old[1].length);
      this.#table.delete(this.#old[0]);
      this.#pass();
    }
    return true;
  }

  #pass(): void {
    this.#old = this.#oldRows.next().value;
  }
}

/** The table may change between two rows. */
export function* rowsFrom(table: Pick<StateTable, "range">, from: Uint8Array): Generator<Row, undefined> {
  let start: { gte: Uint8Array } | { gt: Uint8Array } = { gte: from };
  for (;;) {
    const page: Row[] = Array.from(table.range({ ...start, limit: PAGE_COUNT }), ([key, value]) => [
      copyBytes(key),
      copyBytes(value),
    ]);
    yield* page;
    if (page.length < PAGE_COUNT) return;
    start = { gt: page.at(-1)![0] };
  }
}
