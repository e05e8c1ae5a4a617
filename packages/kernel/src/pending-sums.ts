import { SetSum } from "@lattice/model";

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
      sum = this.#kept.get(name)!.clone();
      this.#pending.set(name, sum);
    }
    return sum;
  }

  reset(name: string): void {
    this.#pending.set(name, new SetSum());
  }

  /** Leaves out the sums of tables that were only read. */
  touched(): Iterable<[string, SetSum]> {
    return [...this.#pending].filter(([name, sum]) => !sum.equals(this.#kept.get(name)!));
  }

  /** Must be called after the transaction. */
  keep(): void {
    for (const [name, sum] of this.#pending) this.#kept.set(name, sum);
  }
}
