import type { Table } from "@lattice/storage";
import { StepBudget } from "./step-budget.ts";

/** Empties tables in steps. Nothing else may write to them meanwhile. Core. */
export class RowRemover {
  readonly #names: readonly string[];
  /** A range from the start would pass over all removals that the storage has not merged yet. */
  #position: { readonly at: number; readonly after?: Uint8Array } = { at: 0 };

  constructor(names: readonly string[]) {
    this.#names = names;
  }

  /** Returns false if no rows were left. The next call then starts again with the first table. */
  step(table: (name: string) => Table): boolean {
    const budget = new StepBudget();
    for (let { at, after } = this.#position; at < this.#names.length; at++, after = undefined) {
      const rows = table(this.#names[at]!);
      const keys: Uint8Array[] = [];
      for (const [key, value] of rows.range(after && { gt: after })) {
        keys.push(key);
        budget.spendOnRow(value.length);
        if (budget.isSpent) break;
      }
      for (const key of keys) rows.delete(key);
      if (keys.length === 0) continue;
      this.#position = { at, after: keys.at(-1)! };
      return true;
    }
    this.reset();
    return false;
  }

  /** Must be called after the storage was rolled back. */
  reset(): void {
    this.#position = { at: 0 };
  }
}
