/**
 * Saves and reads the *preview*: what a page keeps in `localStorage`, so that after a reload it can show its last rows
 * before its node has started. It has the *slice* of each loaded query, which is its first rows, and their *position*
 * in the log. The node then reports only what has changed since that position.
 *
 * Each change removes the preview at once, and a new one is saved a moment later. So even if the page crashes in
 * between, a reload does not show a row that was deleted or erased. For a crash of the whole browser, see
 * `preview-key.ts` in `@lattice/browser`.
 *
 * A program has the same text in its folder, but saves it only once: see `closing-preview.ts`.
 */
import { HANDLE_VERSION, type Holding, type MemberInfo, type StoreHandle } from "@lattice/handle";
import { fromHex, toHex } from "@lattice/model";
import { later } from "@lattice/model/internal/later";
import { rowsV1 } from "@lattice/rows/client";
import { PREVIEW_LENGTH_MAX, PREVIEW_ROW_COUNT_MAX, PREVIEW_SAVE_MS, SPARE_ROW_COUNT } from "../limits.ts";
import type { RowSlice, SavedSlice } from "../reading/row-slice.ts";
import { sortsByLanguage } from "../reading/selection.ts";
import { StoredRow } from "../reading/stored-row.ts";
import { fingerprint } from "./fingerprint.ts";

export type SavedStore = Pick<StoreHandle<unknown>, "id" | "name" | "isEncrypted">;

/** The stored JSON. Only the version that has saved it reads it. */
export interface SavedPreview {
  /** The team's root store. */
  readonly store: SavedStore;
  /** The store with the tables, which is the root or a child. */
  readonly tablesStore: SavedStore;
  readonly members: MemberInfo[];
  /** Which writes each member and keeper has confirmed. */
  readonly holdings: Holding[];
  /** The rows of each query, encoded and in hex. `keyOf` makes the keys. */
  readonly queries: Readonly<Record<string, readonly string[]>>;
  /** The position of the rows, in hex. */
  readonly position: string;
  /** The extent of each query that can continue from `position`. */
  readonly extents: Readonly<Record<string, Extent>>;
  /** Whether no live query would show these rows. `list` waits for the node anyway, so the start does too. */
  readonly isForListsOnly?: boolean;
}

/** What a slice needs, besides its rows, to continue without loading them again. */
interface Extent {
  /** Whether further rows match after the last saved one. */
  readonly hasMore: boolean;
  /**
   * The defaults of the fields that the query compares. They are the only part of a schema that decides which rows a
   * slice has.
   */
  readonly defaults: string;
}

/** The entry of a storage that has the preview. It never throws, because an app works without a preview. */
export interface PreviewPlace {
  /**
   * Returns the preview if it is of the team with this name or id. Without `store`, it returns that of the last team.
   */
  read(store: string | undefined): Promise<SavedPreview | undefined>;
  /** Without a text, it removes the entry. */
  write(text?: string): void;
  /** The node has just brought the rows up to date. A place may refuse rows that are older than an erasure. */
  noteRows?(): void;
}

/** The state of an open team from which a preview is made. */
interface TeamState extends Omit<SavedPreview, "queries" | "extents"> {
  /** Undefined if the team cannot be read now. It then gets no preview. */
  readonly slices: readonly RowSlice[] | undefined;
}

/**
 * A missing preview, or one that is not JSON of this version, gives undefined. So a tab that cannot reach the node because
 * of its version shows no rows, and takes no edits. The fields are not checked.
 */
export function parsePreview(text: string | null | undefined): SavedPreview | undefined {
  try {
    const saved = JSON.parse(text ?? "") as SavedPreview & { format: unknown };
    return saved.format === HANDLE_VERSION ? saved : undefined;
  } catch {
    return undefined;
  }
}

/** Returns the saved rows for the query of a new slice. Missing or damaged rows give undefined. */
export function savedSlice(
  { queries, position, extents }: SavedPreview,
  slice: RowSlice,
): SavedSlice | undefined {
  try {
    const key = keyOf(slice);
    const rows = queries[key]?.map(
      (hex) => new StoredRow(slice.schema, rowsV1.Row.fromBinary(fromHex(hex)!)),
    );

    // The slice continues only if the query has an extent, and the app's defaults have not changed since. Otherwise it
    // gets no position. It then shows the saved rows, but loads all of them again.
    const { hasMore = false, defaults } = extents[key] ?? {};
    const canContinue = defaults === slice.query.defaults && isPosition(position);
    return rows && { rows, hasMore, position: canContinue ? position : undefined };
  } catch {
    return undefined;
  }
}

/**
 * Keeps the preview of an open team up to date, until `closed` aborts. Returns the function to call after each change.
 */
export function keepPreview(place: PreviewPlace, current: () => TeamState, closed: AbortSignal): () => void {
  /** Set while a change waits to be saved. */
  let cancelTimer: (() => void) | undefined;
  const saveIfChanged = (): void => {
    if (cancelTimer === undefined) return;
    cancelTimer();
    cancelTimer = undefined;
    place.write(encodePreview(current()));
  };

  // A page that ends cannot wait for the timer.
  addEventListener("pagehide", saveIfChanged, { signal: closed });
  // A closed team saves nothing, because the app may just have left it and removed its preview.
  closed.addEventListener("abort", () => cancelTimer?.());
  return () => {
    if (closed.aborted) return;
    // This removes the outdated preview. A timer that is running is not restarted, or steady changes would prevent a
    // save.
    place.write();
    cancelTimer ??= later(PREVIEW_SAVE_MS, saveIfChanged);
  };
}

export function encodePreview(team: TeamState): string | undefined {
  const { store, tablesStore, members, holdings, position, slices, isForListsOnly } = team;
  if (slices === undefined) return undefined;

  const { queries, extents } = encodeSlices(slices);
  return JSON.stringify({
    format: HANDLE_VERSION,
    store: savedStoreOf(store),
    tablesStore: savedStoreOf(tablesStore),
    members,
    holdings,
    queries,
    position,
    extents,
    isForListsOnly,
  });
}

/** A query is saved with all rows that it shows, or not at all, because a part of a list would pass for all of it. */
function encodeSlices(slices: readonly RowSlice[]): {
  queries: SavedPreview["queries"];
  extents: Record<string, Extent>;
} {
  const queries: Record<string, string[]> = {};
  const extents: Record<string, Extent> = {};
  let freeLength = PREVIEW_LENGTH_MAX;

  for (const slice of slices) {
    // A slice has some spare rows beyond the query's limit. They are saved too, but do not count as shown.
    const rows = slice.rows.slice(0, PREVIEW_ROW_COUNT_MAX + SPARE_ROW_COUNT);
    const shownCount = Math.min(rows.length, slice.selection.limit ?? Infinity);
    // A slice that needs a load is not at the saved position, or lacks some of its rows.
    if (slice.needsLoad || shownCount > PREVIEW_ROW_COUNT_MAX) continue;
    // A feed starts at its newest rows again.
    if (slice.selection.after) continue;

    // Hex at least doubles the JSON of the fields, so rows that cannot fit need not be encoded.
    const lengthMin = rows.reduce((sum, { message }) => sum + 2 * message.fields.length, 0);
    if (lengthMin > freeLength) continue;

    const key = keyOf(slice);
    const encoded = rows.map(({ message }) => toHex(rowsV1.Row.toBinary(message)));
    const length = encoded.reduce((sum, hex) => sum + hex.length, key.length);
    if (length > freeLength) continue;
    freeLength -= length;
    queries[key] = encoded;

    // An update of the browser can change the rules of a language, so such a query gets no extent and loads again.
    if (sortsByLanguage(slice.selection)) continue;
    // If rows are left out, the last saved row marks how far the slice is complete. Without any row there is no such
    // mark, so the query gets no extent and loads again.
    const hasMore = slice.hasMore || rows.length < slice.rows.length;
    if (rows.length > 0 || !hasMore) extents[key] = { hasMore, defaults: slice.query.defaults };
  }
  return { queries, extents };
}

/** The argument is a whole handle, of which only these fields may be saved. */
function savedStoreOf({ id, name, isEncrypted }: SavedStore): SavedStore {
  return { id, name, isEncrypted };
}

/** A team that has loaded no rows has an empty position. */
function isPosition(hex: string): boolean {
  return Boolean(fromHex(hex)?.length);
}

/** A hash, because the conditions may have a value that was erased. */
export function keyOf({ schema, selection }: RowSlice): string {
  return fingerprint(JSON.stringify([schema.storedName, selection]));
}
