/** What an import would do. `planImport` makes a plan without writing, and `applyPlan` carries it out. */
import type { Fault } from "../options.ts";
import type { Json } from "../row.ts";
import type { Change, Revivals } from "../targets/target.ts";

export interface Plan extends Revivals {
  /** In the order of the file, with the deletions last. Empty if there is a `refusal`. */
  readonly changes: readonly Change[];
  readonly counts: Counts;
  /** The edits that are left out. A front end names them, and then fails, so that a script notices. */
  readonly conflicts: readonly Conflict[];
  /** The invalid lines, in the order of the file, with one fault each. */
  readonly faults: readonly Fault[];
  /** Why the faults stop the import. A front end shows the faults, and then this. `applyPlan` throws it. */
  readonly refusal: string | undefined;
  readonly notes: readonly string[];
  /** Signs that the import may do harm, after which a front end shows the way back. */
  readonly warnings: readonly string[];
  /** Whether a line without an id adds a row, which another device may have imported too. */
  readonly addsLinesWithoutId: boolean;
  /** The fields of a CSV file of a table, in its order. */
  readonly columns: readonly string[] | undefined;
}

/** Each valid line is in one of the first four counts. A *conflicting* line writes nothing. */
export interface Counts {
  readonly added: number;
  readonly changed: number;
  readonly unchanged: number;
  readonly conflicting: number;
  readonly deleted: number;
}

/** Somebody has changed the same data since the export, or has *overtaken* the import while it was running. */
export type Conflict = CellConflict | { readonly kind: "row-overtaken"; readonly id: string };

export interface CellConflict {
  readonly kind: "cell-changed" | "row-deleted";
  readonly id: string;
  readonly line: number;
  readonly field: string;
  /** Undefined stands for no value. */
  readonly file: Json | undefined;
  readonly table: Json | undefined;
}

/** What an import has done. */
export interface Outcome {
  readonly done: readonly Change[];
  readonly counts: Counts;
  /** Those of the plan, and then the overtaken rows. */
  readonly conflicts: readonly Conflict[];
}
