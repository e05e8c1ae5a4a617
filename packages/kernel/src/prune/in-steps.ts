/** Reads tables so that no range scan is open while the caller pauses. Core. */
import type { StateRange, StateReader, StateTableReader } from "@lattice/store";
import { StepBudget } from "../base/step-budget.ts";

type Row = readonly [key: Uint8Array, value: Uint8Array];

/** For a hook of a store type that yields from within its own scans. */
export function readInSteps(read: StateReader): StateReader {
  return {
    table(name) {
      const table = read.table(name);
      return {
        get: (key) => table.get(key),
        has: (key) => table.has(key),
        count: () => table.count(),
        range: (range) => inSteps(table, range).filter((row) => row !== undefined),
      };
    },
  };
}

/** Yields undefined after each step. */
export function* inSteps(table: StateTableReader, range: StateRange = {}): Generator<Row | undefined, void> {
  for (let rest = range; ; yield) {
    const budget = new StepBudget();
    const rows: Row[] = [];
    for (const row of table.range(rest)) {
      rows.push(row);
      budget.spendOnRow(row[1].length);
      if (budget.isSpent) break;
    }
    if (rows.length === 0) return;
    rest = rangeAfter(rest, rows);
    yield* rows;
  }
}

function rangeAfter(range: StateRange, rows: readonly Row[]): StateRange {
  const last = rows.at(-1)![0].slice();
  const rest = { ...range, ...(range.limit !== undefined && { limit: range.limit - rows.length }) };
  delete rest[range.reverse === true ? "lte" : "gte"];
  return range.reverse === true ? { ...rest, lt: last } : { ...rest, gt: last };
}
