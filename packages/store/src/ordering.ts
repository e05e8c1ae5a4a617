import type { IntentionId } from "@lattice/model";
import type { StateReader, StateTx } from "./state.ts";

/**
 * The hooks of a type from `defineOrderedStore`. Its `apply` and `undo` only record what has changed, so that many late
 * operations share one replay. Its store cannot have a window, because a late operation needs all that follow it.
 */
export interface Ordering {
  /**
   * Must run between an `apply` or `undo` and the next read, unless the operation `isFinal`. An exception of the reducer
   * refuses only its own operation. `onFault` gets those that are not a `Refusal`. Returns true if the budget has run out
   * first. The state then must not be read until a later call returns false, but `apply` and `undo` may run.
   */
  readonly settle: (tx: StateTx, onFault?: (error: unknown) => void, budget?: ReplayBudget) => boolean;
  /** Whether the reducer refuses this operation at present. It is not poison, because the verdict can change. */
  readonly isRefused: (read: StateReader, id: IntentionId) => boolean;
  readonly refusedCount: (read: StateReader) => number;
}

/** Limits the work of one `settle`. */
export interface ReplayBudget {
  readonly isSpent: boolean;
  spendOnRow(bytes: number): void;
}

/** Is added to the layout of an ordered type, so that nodes rebuild the state of a type that becomes ordered. */
export const ORDERED_LAYOUT_BASE = 1000;
