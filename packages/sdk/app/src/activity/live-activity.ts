/**
 * `team.activity`: a live list of who has changed what, which the node reads from the team's signed writes.
 *
 * This file checks the query, and has the list loaded again after each change of its tables. The code that
 * loads it is imported on first use, so that a page without such a list does not download it.
 */
import { didYouMean } from "@lattice/model";
import { checkRowId, type rowsV1 } from "@lattice/rows/client";
import type { Live } from "@lattice/store/live";
import { ACTIVITY_COUNT_DEFAULT } from "../limits.ts";
import type { LiveReads } from "../reading/live-reads.ts";
import { invalid } from "../schema/table-schema.ts";
import type { Activity, ActivityQuery, ActivitySource } from "./load-activity.ts";

/** The largest limit that a request can carry. The smallest is 1, because a node takes 0 for its own default. */
const REQUEST_LIMIT_MAX = 2 ** 32 - 1;
/** How a request asks for all rows of its tables. */
const ALL_ROWS = "";

export function liveActivity(
  { reads, ...source }: ActivitySource & { readonly reads: LiveReads },
  query: ActivityQuery = {},
): Live<Activity> {
  const request = requestOf(query, source.schemas);
  // Calls with the same `key` share one live value. `empty` is its value until the first load. An `end` of "start"
  // means that there are no earlier entries.
  return reads.refreshed<Activity>({
    key: JSON.stringify(["activity", request]),
    empty: { entries: [], end: "start" },
    tables: request.tables,
    async load(options) {
      const { loadActivity } = await import("./load-activity.ts");
      return await loadActivity(source, request, options);
    },
  });
}

/** Throws `invalid-argument` if the query is invalid. */
function requestOf(query: ActivityQuery, schemas: ActivitySource["schemas"]): rowsV1.ActivityRequest {
  const { table, id, limit = ACTIVITY_COUNT_DEFAULT } = query;
  const names = schemas.map(({ name }) => name);
  if (table !== undefined && !names.includes(table))
    throw invalid(`the app has no table "${table}"${didYouMean(table, names)}`);
  if (id !== undefined && table === undefined)
    throw invalid("the activity of a row needs its table: pass table too");
  if (id !== undefined) checkRowId(id);
  if (!Number.isInteger(limit) || limit < 1 || limit > REQUEST_LIMIT_MAX)
    throw invalid("the limit of activity must be a whole number from 1");

  // The node knows each table by its *stored* name, which may differ from the app's name for it.
  const selected = schemas.filter(({ name }) => table === undefined || name === table);
  return { tables: selected.map(({ storedName }) => storedName), id: id ?? ALL_ROWS, limit };
}
