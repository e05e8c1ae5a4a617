/** The rows of a table that a query has met, and that still fail the schema. */
import { CHOICE_COUNT_MAX } from "@lattice/rows/client";
import type { Follower } from "../reading/follower.ts";
import { RowSlice } from "../reading/row-slice.ts";
import type { TableSchema } from "../schema/table-schema.ts";

export class InvalidRows {
  /** By id. */
  readonly problems = new Map<string, string>();
  readonly #schema: TableSchema;
  #ids: string[] = [];
  /** Follows the first of them, because their query may end before they are repaired or deleted. */
  #slice: RowSlice | undefined;

  constructor(schema: TableSchema) {
    this.#schema = schema;
  }

  noteStep(follower: Follower): void {
    const old = this.#slice;
    // After a gap, the node does not report what was deleted.
    if (old?.needsLoad === false) for (const id of this.#ids) if (!old.get(id)) this.problems.delete(id);
    const ids = [...this.problems.keys()].slice(0, CHOICE_COUNT_MAX);
    if (ids.length === this.#ids.length && ids.every((id, at) => id === this.#ids[at])) return;
    const selection = { where: { id: { in: ids } }, orderBy: [], limit: undefined };
    this.#ids = ids;
    this.#slice = ids.length > 0 ? new RowSlice(this.#schema, selection) : undefined;
    if (this.#slice) follower.add(this.#slice);
    if (old) follower.remove(old);
  }
}
