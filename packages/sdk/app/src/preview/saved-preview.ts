/**
 * What a page keeps in `localStorage`, so that it can show its last rows before its node has started.
 * The node then reports only what has changed since their position.
 *
 * It has only the queries that were last loaded, and goes with every change. So it never outlasts a deletion or an erasure.
 */
import type { Holding, MemberInfo, StoreHandle } from "@lattice/handle";
import { fromHex, toHex } from "@lattice/model";
import { later } from "@lattice/model/internal/later";
import { rowsV1 } from "@lattice/rows/client";
import { PREVIEW_LENGTH_MAX, PREVIEW_ROW_COUNT_MAX, PREVIEW_SAVE_MS, SPARE_ROW_COUNT } from "../limits.ts";
import type { RowSlice, SavedSlice } from "../reading/row-slice.ts";
import { StoredRow } from "../reading/stored-row.ts";

export type SavedStore = Pick<StoreHandle<unknown>, "id" | "name" | "isEncrypted">;

export interface SavedPreview {
  readonly store: SavedStore;
  readonly tablesStore: SavedStore;
  readonly members: MemberInfo[];
  readonly holdings: Holding[];
  /** By query: its rows, encoded and in hex. */
  readonly queries: Readonly<Record<string, readonly string[]>>;
  /** In hex. Release 0.4 saves neither this nor `extents`. */
  readonly position?: string;
  /** By query. A release whose queries select or sort differently must rename this field. */
  readonly extents?: Readonly<Record<string, Extent>>;
}

interface Extent {
  readonly hasMore: boolean;
  /** The only part of a schema that decides which rows a slice has. */
  readonly defaults: string;
}

/** One entry of a storage. It never throws, because an app works without a preview. */
export interface PreviewPlace {
  /** Undefined unless there is a preview of the team that `store` means. */
  read(store: string | undefined): Promise<SavedPreview | undefined>;
  /** Without a text, it removes the entry. */
  write(text?: string): void;
}

interface Previewed extends Omit<SavedPreview, "queries" | "extents"> {
  /** Undefined if the team cannot be read now. */
  readonly slices: readonly RowSlice[] | undefined;
}

/** Programs of two releases may share the entry. */
const FORMAT = 1;

/** A damaged one counts as none. */
export function parsePreview(text: string | null | undefined): SavedPreview | undefined {
  try {
    const saved = JSON.parse(text ?? "") as SavedPreview & { format: unknown };
    return saved.format === FORMAT ? saved : undefined;
  } catch {
    return undefined;
  }
}

/** Damaged ones count as none. */
export function savedSlice(
  { queries, position, extents }: SavedPreview,
  slice: RowSlice,
): SavedSlice | undefined {
  try {
    const key = keyOf(slice);
    const rows = queries[key]?.map(
      (hex) => new StoredRow(slice.schema, rowsV1.Row.fromBinary(fromHex(hex)!)),
    );
    const { hasMore = false, defaults } = extents?.[key] ?? {};
    const continues = defaults === slice.query.defaults && fromHex(position ?? "")?.length;
    return rows && { rows, hasMore, position: continues ? position : undefined };
  } catch {
    return undefined;
  }
}

/** Returns the function to call after each change. */
export function keepPreview(place: PreviewPlace, current: () => Previewed, closed: AbortSignal): () => void {
  let cancel: (() => void) | undefined;
  const save = (): void => {
    if (cancel === undefined) return;
    cancel();
    cancel = undefined;
    place.write(textOf(current()));
  };
  addEventListener("pagehide", save, { signal: closed });
  closed.addEventListener("abort", () => cancel?.());
  return () => {
    if (closed.aborted) return;
    place.write();
    cancel ??= later(PREVIEW_SAVE_MS, save);
  };
}

function textOf({ store, tablesStore, members, holdings, position, slices }: Previewed): string | undefined {
  if (slices === undefined) return undefined;
  const named = ({ id, name, isEncrypted }: SavedStore): SavedStore => ({ id, name, isEncrypted });
  const queries: Record<string, string[]> = {};
  const extents: Record<string, Extent> = {};
  let length = 0;
  for (const slice of slices) {
    const rows = slice.rows.slice(0, PREVIEW_ROW_COUNT_MAX + SPARE_ROW_COUNT);
    const shownCount = Math.min(rows.length, slice.selection.limit ?? Infinity);
    // A part of a list would pass for all of it.
    if (slice.needsLoad || shownCount > PREVIEW_ROW_COUNT_MAX) continue;
    if (rows.reduce((sum, { message }) => sum + 2 * message.fields.length, length) > PREVIEW_LENGTH_MAX)
      continue;
    const encoded = rows.map(({ message }) => toHex(rowsV1.Row.toBinary(message)));
    const added = encoded.reduce((sum, hex) => sum + hex.length, keyOf(slice).length);
    if (length + added > PREVIEW_LENGTH_MAX) continue;
    length += added;
    queries[keyOf(slice)] = encoded;
    const hasMore = slice.hasMore || rows.length < slice.rows.length;
    // The last row becomes the edge.
    if (rows.length > 0 || !hasMore) extents[keyOf(slice)] = { hasMore, defaults: slice.query.defaults };
  }
  return JSON.stringify({
    format: FORMAT,
    store: named(store),
    tablesStore: named(tablesStore),
    members,
    holdings,
    queries,
    position,
    extents,
  });
}

function keyOf({ schema, selection }: RowSlice): string {
  return JSON.stringify([schema.storedName, selection]);
}
