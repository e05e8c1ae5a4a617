/** The damage that a member has met. This outlives the repairs, each of which starts the member's parts again. */
import { counter, gauge, type Metric } from "@lattice/http/metrics";
import { LatticeError } from "@lattice/model";

export class Damages {
  #next = Promise.withResolvers<LatticeError>();
  #found: LatticeError | undefined;
  stateCount = 0;
  repairCount = 0;
  snapshotCount = 0;
  isRepairing = false;
  /** Whether the state was rebuilt from this member's own log, and no majority has agreed with it since. */
  isRebuilt = false;
  readonly verdictCounts = { agreed: 0, outvoted: 0, split: 0, undecided: 0 };

  /** Resolves when the current state is found to be damaged. */
  get next(): Promise<LatticeError> {
    return this.#next.promise;
  }

  readonly report = (error: LatticeError): void => {
    this.#found ??= error;
    this.#next.resolve(error);
  };

  /**
   * Returns what was reported about the current state, which must be closed, and starts collecting reports about the next
   * state.
   */
  take(): LatticeError | undefined {
    const found = this.#found;
    this.#found = undefined;
    this.#next = Promise.withResolvers();
    return found;
  }

  *metrics(): Iterable<Metric> {
    yield gauge("lattice_state_repairing", "1 while this member fetches a state.", Number(this.isRepairing));
    yield counter("lattice_state_damages_total", "Times that the state was found damaged.", this.stateCount);
    yield counter(
      "lattice_state_repairs_total",
      "States fetched from other members, or rebuilt from the log.",
      this.repairCount,
    );
    yield counter(
      "lattice_snapshot_damages_total",
      "Damaged snapshots, sent or received.",
      this.snapshotCount,
    );
    yield counter(
      "lattice_state_comparisons_total",
      "Comparisons with the states of other members, by verdict.",
      Object.entries(this.verdictCounts).map(([verdict, value]) => ({ labels: { verdict }, value })),
    );
  }
}

/** For `catch` in work that nobody awaits. The storage has reported its damage, so the member is stopping. */
export function ignoreDamage(error: unknown): void {
  if (LatticeError.from(error).code !== "corrupt") throw error;
}
