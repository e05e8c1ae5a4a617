/**
 * The live values behind `table.trash()` and `team.orphans`, and the problem that orphans add to a team's
 * status.
 *
 * The trash lists the deleted rows of a table. Deleting a row also hides the rows below it, which refer to it
 * with a ref that cascades (a *relation*). It hides only those that its author had seen. The others stay
 * visible as *orphans*, for a user to move or delete. Rows in a cycle of parents are orphans too. The node computes
 * both lists, and this file turns their rows into row objects. It leaves out the rows that fail the schema.
 */
import { coded, counted, type Reason } from "@lattice/model";
import type { RowsClient, rowsV1 } from "@lattice/rows/client";
import type { Methods } from "@lattice/store";
import { liveOf, type Live } from "@lattice/store/live";
import type { People } from "../people/people.ts";
import type { LiveReads } from "../reading/live-reads.ts";
import { storeClosed } from "../reading/store-closed.ts";
import { invalid } from "../schema/table-schema.ts";
import type { LiveQueries } from "../tables/live-queries.ts";
import type { DeletedRow, Orphan } from "./deleted-types.ts";

/** A group of tables passes itself while it is still being built, so the constructor must not read these fields. */
export interface DeletedParts {
  readonly relations: rowsV1.Relation[];
  readonly reads: LiveReads;
  readonly people: People;
  /** By the stored name of each table. */
  readonly queries: ReadonlyMap<string, LiveQueries>;
}

type Client = Pick<Methods<RowsClient>, "trash" | "followOrphans">;

const TRASH_COUNT_DEFAULT = 1000;
/**
 * The snapshot for an app that can have no orphans. Other apps get its `value` whenever the node reports none. That is
 * always the same array, so watchers see no change.
 */
const NO_ORPHANS = { value: [], isReady: true, error: undefined };

export class DeletedRows {
  readonly #client: Client;
  readonly #parts: DeletedParts;
  /**
   * The number of all orphans. The list may have fewer: the node limits it, and it lacks the rows that fail
   * the schema.
   */
  #orphanCount = 0;
  /**
   * This is one object for the life of the team. It looks up the shared stream at each use, so the stream starts only
   * when it is needed, and starts again if it has ended for lack of watchers.
   */
  readonly orphans: Live<readonly Orphan[]> = liveOf({
    read: () => this.#streamedOrphans()?.getSnapshot() ?? NO_ORPHANS,
    watch: (onChange) => this.#streamedOrphans()?.subscribe(onChange) ?? (() => undefined),
  });

  constructor(client: Client, parts: DeletedParts) {
    this.#client = client;
    this.#parts = parts;
  }

  /** Has one entry for the team's status while there are orphans. `origin` goes into its data. */
  problems(origin: { readonly circleId: string } | undefined): Reason[] {
    // Until the list is ready, the count may be that of an earlier stream.
    const count = this.orphans.getSnapshot().isReady ? this.#orphanCount : 0;
    if (count === 0) return [];
    const text = `${counted(count, "row has", "rows have")} a deleted parent or a cycle of parents: move or delete each one, or restore its parent`;
    return [coded("orphans", { count, ...origin }, text)];
  }

  /** `table` is the stored name, by which the node knows the table. */
  trash(
    table: string,
    { limit = TRASH_COUNT_DEFAULT }: { readonly limit?: number | undefined } = {},
  ): Live<readonly DeletedRow[]> {
    // The request has 32 bits for the limit, and the node takes 0 for its own default.
    const isUint32 = limit === limit >>> 0;
    if (!isUint32 || limit === 0) throw invalid("limit must be a whole number above 0");
    return this.#parts.reads.refreshed<readonly DeletedRow[]>({
      key: `trash ${limit} ${table}`,
      empty: [],
      tables: [table],
      load: async ({ signal }) => {
        const { rows } = await this.#client.trash({ table, limit }, { signal });
        return rows.flatMap((each) => this.#deletedRowOf(table, each) ?? []);
      },
    });
  }

  #deletedRowOf(table: string, deleted: rowsV1.DeletedRow): DeletedRow | undefined {
    const { queries, people } = this.#parts;
    const row = queries.get(table)!.objectOf(deleted.row);
    // The latest write to a deleted row is its deletion.
    return row && { row, by: people.get(deleted.author), at: row.$updated };
  }

  /** Undefined if the app has no relations, and so can have no orphans. */
  #streamedOrphans(): Live<readonly Orphan[]> | undefined {
    const { relations, reads } = this.#parts;
    if (relations.length === 0) return undefined;
    return reads.streamed<readonly Orphan[]>({
      key: "orphans",
      empty: NO_ORPHANS.value,
      run: async (show, signal) => {
        for await (const { orphans, count } of this.#client.followOrphans({ relations }, { signal })) {
          // A stream that was replaced may still deliver a list. `show` ignores that by itself, and the count must too.
          if (!signal.aborted) this.#orphanCount = count;
          show(count === 0 ? NO_ORPHANS.value : orphans.flatMap((each) => this.#orphanOf(each) ?? []));
        }
        // The node never ends this stream while the store is open. After an abort, the error is ignored.
        throw storeClosed();
      },
    });
  }

  #orphanOf(orphan: rowsV1.Orphan): Orphan | undefined {
    const { queries } = this.#parts;
    const ownTable = queries.get(orphan.table)!;
    const parentTable = queries.get(orphan.parentTable)!;
    const row = ownTable.objectOf(orphan.row);
    const parent = { table: parentTable.name, id: orphan.parentId, row: parentTable.objectOf(orphan.parent) };
    return row && { table: ownTable.name, row, parent, isInCycle: orphan.isInCycle };
  }
}
