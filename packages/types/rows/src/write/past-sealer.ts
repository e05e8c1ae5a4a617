/** What a restore or a revert asks of the code for circles, before it writes old values again. */
import type { RestoredItem } from "@lattice/store";
import type { RowWrite } from "../gen/lattice/rows/v1/rows.ts";
import type { RowName } from "../state/keys.ts";

export interface Outcome {
  /** What the user is told. Undefined for a row that exists in neither state. */
  readonly item: RestoredItem | undefined;
  /** Undefined if the row stays as it is. */
  readonly write: RowWrite | undefined;
}

export interface PastSealer {
  /** Undefined if the plans of these rows can be sealed now. Otherwise it gets keys, and the caller must ask again. */
  whenReady<Name extends RowName>(
    names: readonly Name[],
    plan: (name: Name) => Outcome,
  ): Promise<void> | undefined;
  /** Seals the values of a circle's row, or leaves the row out if it cannot. */
  seal(outcome: Outcome): Outcome;
}
