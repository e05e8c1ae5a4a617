/** Turns the node's stream `Changes` into the pages of `table.changes`. */
import { fromClockText, toClockText, type rowsV1 } from "@lattice/rows/client";
import { storeClosed } from "../reading/store-closed.ts";
import { invalid } from "../schema/table-schema.ts";
import type { NewsSource } from "./news-source.ts";
import type { Changes, ChangesOptions } from "./news-types.ts";

type Row = Changes["added"][number];

export async function* readChanges(
  { schema, group, parts }: NewsSource,
  { since = "", follow = false, signal }: ChangesOptions,
): AsyncIterable<Changes> {
  const fromNow = since === "now";
  const resume = fromClockText(fromNow ? "" : since);
  if (resume === undefined)
    throw invalid('invalid cursor: since takes the cursor of earlier changes, or "now"');
  const request = {
    table: schema.storedName,
    resume,
    fromNow,
    follow,
    // The schema has checked the name.
    new: true,
    relations: schema.relations.length > 0 ? group.relations : [],
  };
  const queries = group.queries.get(schema.storedName)!;
  /** Of the unfinished step. It starts again by itself if the store is switched, or another tab takes over the node. */
  const addedIds = new Set<string>();

  const pageOf = (event: rowsV1.ChangesEvent): Changes => {
    const added: Row[] = [];
    const changed: Row[] = [];
    const deleted = [...event.deleted];
    const put = (row: rowsV1.Row, list: Row[]): void => {
      const object = queries.objectOf(row);
      // A copy of the table may have the row from a time when it fitted the schema.
      if (object === undefined) deleted.push(row.id);
      else list.push(object);
    };
    for (const row of event.added) put(row, addedIds.has(row.id) ? changed : added);
    for (const row of event.changed) put(row, changed);
    const { isReset, more } = event;
    if (more) for (const { id } of added) addedIds.add(id);
    else addedIds.clear();
    return { added, changed, deleted, isReset, more, cursor: toClockText(event.resume) };
  };

  // Like `list`, the first page includes the app's earlier writes.
  await (follow ? parts.writer.flush() : parts.whenReadable());
  parts.closed.throwIfAborted();
  for await (const event of group.options.client.changes(request, signal && { signal })) {
    yield pageOf(event);
    if (signal?.aborted || !(follow || event.more)) return;
  }
  if (signal?.aborted) return;
  // A loop that just ended would pass for having all changes.
  parts.closed.throwIfAborted();
  throw storeClosed();
}
