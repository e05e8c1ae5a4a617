import type { CommandContext } from "./context.ts";
import type { StateReader, StateTx } from "./state.ts";

/** One row of a table of the store type. */
export interface StateRow {
  readonly table: string;
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

/** The hooks for a store with a window, where a snapshot of the tables replaces old operations. */
export interface PruningHooks<Payload> {
  /**
   * Yields every id in the rows that `hasSeen` may be asked about, in any order, with repeats. Other old ids count as not seen.
   * A type with `tracksSeen` cannot have a window without it.
   */
  readonly idsInState?: ((read: StateReader) => Iterable<Uint8Array>) | undefined;
  /**
   * Whether `apply` or `applyCut` may call `hasSeen` for this operation. Such an operation lists the latest write of each
   * author, in 80 bytes each. Default: always, if the type has `tracksSeen`.
   */
  readonly asksSeen?: ((payload: Payload) => boolean) | undefined;
  /**
   * Whether a snapshot may leave this row out, such as a tombstone. Operations that were written before the row can still
   * arrive, and the data must be the same without it. `read` has all rows, and is one unchanging object for a whole snapshot.
   * Default: every row stays.
   */
  readonly isObsolete?: ((row: StateRow, read: StateReader) => boolean) | undefined;
  /**
   * Runs on an admin's node right before an erasure. It submits the operations that remove what the rows still hold of deleted
   * data. An erasure keeps all rows that are left.
   */
  readonly beforeErasure?: ((context: CommandContext<Payload>) => Promise<void>) | undefined;
  /**
   * Writes a row of a snapshot with an older `layout` in the present one. The operations behind it are gone, so a type that
   * raises its layout cannot open stores with a window without this.
   */
  readonly convertRow?: ((tx: StateTx, row: StateRow, layout: number) => void) | undefined;
}
