import { defined, SetSum, utf8 } from "@lattice/model";
import type { Table } from "@lattice/storage";

const sumKeys = new Map<string, Uint8Array>();

/** The key in `meta` of a table's sum. */
export function sumKey(table: string): Uint8Array {
  let key = sumKeys.get(table);
  if (key === undefined) sumKeys.set(table, (key = utf8(`sum/${table}`)));
  return key;
}

/** The digests of tables as they will be after the current transaction. */
export class PendingSums {
  readonly #kept: Map<string, SetSum>;
  readonly #pending = new Map<string, SetSum>();

  constructor(kept: Map<string, SetSum>) {
    this.#kept = kept;
  }

  of(name: string): SetSum {
    let sum = this.#pending.get(name);
    if (sum === undefined) {
      sum = defined(this.#kept.get(name), "each declared table has a sum").clone();
      this.#pending.set(name, sum);
    }
    return sum;
  }

  reset(name: string): void {
    this.#pending.set(name, new SetSum());
  }

  /** Stores the sums that have changed. */
  write(meta: Table): void {
    this.#pending.forEach((sum, name) => {
      if (!sum.equals(this.#kept.get(name)!)) meta.put(sumKey(name), sum.encode());
    });
  }

  /** Must be called after the transaction. */
  keep(): void {
    this.#pending.forEach((sum, name) => this.#kept.set(name, sum));
  }
}
