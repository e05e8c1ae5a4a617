/** Who has changed what, by the signed log. */
import { checkOptions, didYouMean } from "@lattice/model";
import { checkRowId } from "@lattice/rows/client";
import type { Live } from "@lattice/store/live";
import { ACTIVITY_COUNT_DEFAULT } from "../limits.ts";
import type { LiveReads } from "../reading/live-reads.ts";
import { invalid } from "../schema/table-schema.ts";
import type { Activity, ActivityQuery, ActivitySource } from "./load-activity.ts";

export function liveActivity(
  { reads, ...source }: ActivitySource & { readonly reads: LiveReads },
  query: ActivityQuery = {},
): Live<Activity> {
  checkOptions("activity", query, { table: "string?", id: "string?" });
  const { table, id, limit = ACTIVITY_COUNT_DEFAULT } = query;
  const names = source.schemas.map(({ name }) => name);
  if (table !== undefined && !names.includes(table))
    throw invalid(`the app has no table "${table}"${didYouMean(table, names)}`);
  if (id !== undefined && table === undefined)
    throw invalid("the activity of a row needs its table: pass table too");
  if (id !== undefined) checkRowId(id);
  if (!Number.isInteger(limit) || limit < 1 || limit >= 2 ** 32)
    throw invalid("the limit of activity must be a whole number from 1");
  const tables = source.schemas
    .filter(({ name }) => name === (table ?? name))
    .map(({ storedName }) => storedName);
  const request = { tables, id: id ?? "", limit };
  return reads.refreshed<Activity>({
    key: JSON.stringify(["activity", request]),
    empty: { entries: [], end: "start" },
    tables,
    load: async (options) =>
      await (await import("./load-activity.ts")).loadActivity(source, request, options),
  });
}
