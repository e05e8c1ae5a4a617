/**
 * Sums the stored rows of a table in steps while the table is written. Core.
 *
 * Invariant: the sum of an audit is that of the present rows up to its last key. Writes below that key correct
 * the sum, and a rollback starts the audit again.
 */
import { compareBytes, SetSum } from "@lattice/model";
import type { Storage, Table, TableReader } from "@lattice/storage";
import { rowHash } from "./digest-table.ts";
import { StepBudget } from "../base/step-budget.ts";

export interface RowAudit extends Disposable {
  /** Reads some more rows. Returns their sum so far, and whether these are all. */
  step(): { readonly sum: SetSum; readonly isDone: boolean };
}

interface Tally {
  readonly table: string;
  sum: SetSum;
  last: Uint8Array | undefined;
}

export class AuditedStorage implements Pick<Storage, "table" | "transaction"> {
  readonly #storage: Pick<Storage, "table" | "transaction">;
  readonly #tallies = new Set<Tally>();

  constructor(storage: Pick<Storage, "table" | "transaction">) {
    this.#storage = storage;
  }

  table(name: string): TableReader {
    return this.#storage.table(name);
  }

  transaction<T>(body: (table: (name: string) => Table) => T): T {
    if (this.#tallies.size === 0) return this.#storage.transaction(body);
    try {
      return this.#storage.transaction((table) =>
        body((name) =>
          [...this.#tallies].filter((tally) => tally.table === name).reduce(tallied, table(name)),
        ),
      );
    } catch (error) {
      this.restartAudits();
      throw error;
    }
  }

  audit(table: string): RowAudit {
    const tally: Tally = { table, sum: new SetSum(), last: undefined };
    this.#tallies.add(tally);
    return { step: () => this.#step(tally), [Symbol.dispose]: () => void this.#tallies.delete(tally) };
  }

  /** Must be called after the storage was rolled back, or rows came or went without a write. */
  restartAudits(): void {
    for (const tally of this.#tallies) {
      tally.sum = new SetSum();
      tally.last = undefined;
    }
  }

  #step(tally: Tally): { sum: SetSum; isDone: boolean } {
    const budget = new StepBudget();
    for (const [key, value] of this.table(tally.table).range(tally.last && { gt: tally.last })) {
      tally.sum.add(rowHash(key, value));
      tally.last = key;
      budget.spendOnRow(value.length);
      if (budget.isSpent) break;
    }
    return { sum: tally.sum, isDone: !budget.isSpent };
  }
}

function tallied(table: Table, tally: Tally): Table {
  const change = <T>(key: Uint8Array, value: Uint8Array | undefined, write: () => T): T => {
    if (tally.last === undefined || compareBytes(key, tally.last) > 0) return write();
    const before = table.get(key);
    const result = write();
    if (before !== undefined) tally.sum.remove(rowHash(key, before));
    if (value !== undefined) tally.sum.add(rowHash(key, value));
    return result;
  };
  return {
    get: (key) => table.get(key),
    has: (key) => table.has(key),
    range: (range) => table.range(range),
    count: () => table.count(),
    put: (key, value) => change(key, value, () => table.put(key, value)),
    delete: (key) => change(key, undefined, () => table.delete(key)),
  };
}
