/** The live lists of a team's deleted rows, and of the orphans below them. */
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

export interface DeletedParts {
  readonly relations: rowsV1.Relation[];
  readonly reads: LiveReads;
  readonly people: People;
  readonly queries: ReadonlyMap<string, LiveQueries>;
}

type Client = Pick<Methods<RowsClient>, "trash" | "followOrphans">;

const NONE = { value: [], isReady: true, error: undefined };

export class DeletedRows {
  readonly #client: Client;
  readonly #parts: DeletedParts;
  /** The list may have fewer. */
  #orphanCount = 0;
  /** It loads nothing before it is used. */
  readonly orphans: Live<readonly Orphan[]> = liveOf({
    read: () => this.#orphans()?.getSnapshot() ?? NONE,
    watch: (onChange) => this.#orphans()?.subscribe(onChange) ?? (() => undefined),
  });

  constructor(client: Client, parts: DeletedParts) {
    this.#client = client;
    this.#parts = parts;
  }

  get problems(): Reason[] {
    const count = this.orphans.getSnapshot().isReady ? this.#orphanCount : 0;
    const text = `${counted(count, "row has", "rows have")} a deleted parent: move or delete each one, or restore its parent`;
    return count === 0 ? [] : [coded("orphans", { count }, text)];
  }

  trash(
    table: string,
    { limit = 1000 }: { readonly limit?: number | undefined } = {},
  ): Live<readonly DeletedRow[]> {
    if (limit !== limit >>> 0 || limit === 0) throw invalid("limit must be a whole number above 0");
    const { reads, queries, people } = this.#parts;
    return reads.refreshed<readonly DeletedRow[]>({
      key: `trash ${limit} ${table}`,
      empty: [],
      tables: [table],
      load: async ({ signal }) =>
        (await this.#client.trash({ table, limit }, { signal })).rows.flatMap((each) => {
          const row = queries.get(table)!.objectOf(each.row);
          return row ? { row, by: people.get(each.author), at: row.$updated } : [];
        }),
    });
  }

  #orphans(): Live<readonly Orphan[]> | undefined {
    const { relations, reads } = this.#parts;
    if (relations.length === 0) return undefined;
    return reads.streamed<readonly Orphan[]>({
      key: "orphans",
      empty: NONE.value,
      run: async (show, signal) => {
        for await (const { orphans, count } of this.#client.followOrphans({ relations }, { signal })) {
          if (!signal.aborted) this.#orphanCount = count;
          show(count === 0 ? NONE.value : orphans.flatMap((each) => this.#orphanOf(each)));
        }
        throw storeClosed();
      },
    });
  }

  #orphanOf(orphan: rowsV1.Orphan): Orphan | [] {
    const { queries } = this.#parts;
    const own = queries.get(orphan.table)!;
    const above = queries.get(orphan.parentTable)!;
    const row = own.objectOf(orphan.row);
    const parent = { table: above.name, id: orphan.parentId, row: above.objectOf(orphan.parent) };
    return row ? { table: own.name, row, parent } : [];
  }
}
