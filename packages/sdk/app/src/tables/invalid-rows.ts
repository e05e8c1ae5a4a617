/**
 * The rows of one table that a query has met, and that still fail the app's schema. The team's status reports
 * them as a problem.
 *
 * The query that met such a row may end before the row is repaired or deleted, and the problem would then stay for
 * good. The team's `Follower` gets the changes of a table only while it has a *slice* of it, which is the loaded rows
 * of one query. So this class gives it a slice of its own, for the ids of those rows. `LiveQueries` then updates
 * `problems` for each row that arrives.
 */
import { CHOICE_COUNT_MAX } from "@lattice/rows/client";
import type { Follower } from "../reading/follower.ts";
import { RowSlice } from "../reading/row-slice.ts";
import type { TableSchema } from "../schema/table-schema.ts";

export class InvalidRows {
  /** Why each row fails, by its id. */
  readonly problems = new Map<string, string>();
  readonly #schema: TableSchema;
  /** The ids that `#slice` asks for: the first of `problems`, as many as one condition may list. */
  #followedIds: string[] = [];
  #slice: RowSlice | undefined;

  constructor(schema: TableSchema) {
    this.#schema = schema;
  }

  /**
   * Brings the slice in line with `problems`. It is called after each *step*, in which the follower applies some
   * changes. It is also called when a row that comes from no query, such as an orphan, was added to `problems`.
   */
  noteStep(follower: Follower): void {
    this.#forgetDeleted();
    const ids = [...this.problems.keys()].slice(0, CHOICE_COUNT_MAX);
    const isSame =
      ids.length === this.#followedIds.length && ids.every((id, at) => id === this.#followedIds[at]);
    if (!isSame) this.#follow(ids, follower);
  }

  /**
   * If too much has changed, the node does not report what was deleted, and all slices load again. A deleted row is
   * then only missing from the slice. That says nothing while the slice still needs its load.
   */
  #forgetDeleted(): void {
    const slice = this.#slice;
    if (slice === undefined || slice.needsLoad) return;
    for (const id of this.#followedIds) if (!slice.get(id)) this.problems.delete(id);
  }

  #follow(ids: string[], follower: Follower): void {
    const old = this.#slice;
    const selection = { where: { id: { in: ids } }, orderBy: [], limit: undefined };
    this.#followedIds = ids;
    this.#slice = ids.length > 0 ? new RowSlice(this.#schema, selection) : undefined;
    // The new slice comes before the old one goes, so that the follower never drops the table in between.
    if (this.#slice) follower.add(this.#slice);
    if (old) follower.remove(old);
  }
}
