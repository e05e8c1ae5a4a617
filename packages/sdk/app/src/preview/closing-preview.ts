/**
 * Makes the *preview* of a program when its team closes. The node writes it into the folder when it stops.
 *
 * A page saves the queries that are on its screen. A program has mostly finished its queries by then, so this remembers
 * the *slice*, or first rows, of each, and brings them up to date at the end. Otherwise the file could have a row that
 * was deleted or erased since.
 */
import type { MemberInfo } from "@lattice/handle";
import type { DraftPreview } from "@lattice/handle/host";
import { fromHex, toHex } from "@lattice/model";
import { later } from "@lattice/model/internal/later";
import {
  CLOSING_PREVIEW_MS,
  PREVIEW_QUERY_COUNT_MAX,
  PREVIEW_ROW_COUNT_MAX,
  SPARE_ROW_COUNT,
} from "../limits.ts";
import { addToStep, emptyStep } from "../reading/follow-step.ts";
import { RowSlice } from "../reading/row-slice.ts";
import { storeClosed } from "../reading/store-closed.ts";
import type { TeamParts } from "../team-parts.ts";
import { encodePreview, keyOf } from "./saved-preview.ts";

interface Remembered {
  /** A copy, which no follower changes. */
  readonly slice: RowSlice;
  /** In hex. The slice has the rows of this position in the log. */
  readonly position: string;
  /** Whether a live query has used it, and not only `list`. */
  readonly isLive: boolean;
}

/** `draft` resolves to undefined if another program runs the node. */
export function keepClosingPreview(
  parts: TeamParts,
  draft: (...stores: Parameters<DraftPreview>) => Promise<ReturnType<DraftPreview> | undefined>,
): void {
  const byKey = new Map<string, Remembered>();
  const remember = (slice: RowSlice, isLive: boolean): void => {
    // A preview holds few queries. A lookup by id is fast without it, and is left out to keep room for the lists.
    if (!isLive && typeof slice.selection.where["id"] === "string") return;
    // A feed always starts with its newest rows, so the next start has no use for its older pages.
    if (slice.selection.after) return;
    const key = keyOf(slice);
    const earlier = byKey.get(key);
    // The next start most likely begins with the first queries of this one.
    if (earlier === undefined && byKey.size === PREVIEW_QUERY_COUNT_MAX) return;
    const copy = copyOf(slice, parts.tables.follower.position);
    if (copy) byKey.set(key, { ...copy, isLive: isLive || earlier?.isLive === true });
  };

  const save = async (): Promise<void> => {
    const { store, tablesStore } = parts;
    // No call may come before `draft`: the node may be that of another program, which is suspended.
    await parts.opened;
    // The node drops the preview after any change from here on, so all reads must come later.
    const finish = await draft({ store: store.id, tablesStore: tablesStore.id });
    if (finish === undefined) return;
    const members = await offlineMembers(parts);
    const patience = new AbortController();
    const cancel = later(CLOSING_PREVIEW_MS, () => patience.abort());
    const { current, position } = await catchUp(parts, [...byKey.values()], patience.signal).finally(cancel);
    if (current.length === 0) return;

    const slices = current.map(({ slice }) => slice);
    const holdings = parts.holdings.read().value;
    const isForListsOnly = !current.some(({ isLive }) => isLive);
    finish(encodePreview({ store, tablesStore, members, holdings, position, slices, isForListsOnly })!);
  };

  parts.sliceEnds.add(remember);
  parts.closingSteps.add(async () => {
    for (const slice of parts.tables.follower.slices) remember(slice, true);
    if (byKey.size === 0) return;
    // The next start works without a preview.
    await save().catch(() => undefined);
  });
}

/** The members as the next start finds them. `store.members()` would make a late network start. */
async function offlineMembers({ store }: TeamParts): Promise<MemberInfo[]> {
  for await (const members of store.watchMembers())
    return members.map((each) => ({ ...each, isConnected: false }));
  throw storeClosed();
}

/** Undefined if the slice is too long, or has no rows of a known position. */
function copyOf(slice: RowSlice, followed: string): Omit<Remembered, "isLive"> | undefined {
  const { rows, hasMore, position } = slice.needsLoad
    ? (slice.saved ?? {})
    : { rows: slice.rows, hasMore: slice.hasMore, position: followed };
  if (!rows || !position || rows.length > PREVIEW_ROW_COUNT_MAX + SPARE_ROW_COUNT) return undefined;
  // The last row marks how far a slice is complete.
  if (hasMore && rows.length === 0) return undefined;

  const copy = new RowSlice(slice.schema, slice.selection);
  copy.load([...rows], hasMore === true);
  return { slice: copy, position };
}

/** Applies the changes since each slice's position. Leaves out the slices that would need a query. */
async function catchUp(
  { tablesStore, tables: { relations } }: TeamParts,
  all: readonly Remembered[],
  signal: AbortSignal,
): Promise<{ current: Remembered[]; position: string }> {
  const current: Remembered[] = [];
  let position = "";
  for (const [since, group] of Map.groupBy(all, (each) => each.position)) {
    const schemas = new Map(group.map(({ slice: { schema } }) => [schema.storedName, schema]));
    const request = { tables: [...schemas.keys()], queries: [], since: fromHex(since)!, relations };
    const step = emptyStep();

    for await (const event of tablesStore.client.follow(request, { signal })) {
      if (event.isGap) break;
      addToStep(step, event, { schemas, loading: [], find: () => undefined });
      if (event.position.length === 0) continue;

      for (const { slice } of group)
        for (const { table, id, row } of step.changes)
          if (table === slice.schema.storedName) slice.change(id, row);
      current.push(...group.filter(({ slice }) => isFull(slice) && !isFailedSearch(slice)));
      position = toHex(event.position);
      break;
    }
  }
  return { current, position };
}

/** A program may have looked for a value only to check that it is erased, and even a hash could confirm a guess. */
function isFailedSearch({ rows, selection }: RowSlice): boolean {
  return rows.length === 0 && Object.keys(selection.where).length > 0;
}

/** After many deletes, a slice may have only a part of its list, which would pass for all of it. */
function isFull({ hasMore, rows, selection }: RowSlice): boolean {
  return !hasMore || rows.length >= (selection.limit ?? Infinity);
}
