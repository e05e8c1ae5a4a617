/** Splits a list in memory into pages. The cursor is the key of the last item of the previous page. */
import { bytesKey, LatticeError } from "@lattice/model";

export interface PageOptions {
  /** 0 means no limit. */
  readonly limit: number;
  /** Empty for the first page. */
  readonly cursor: Uint8Array;
}

export interface Page<T> {
  readonly items: readonly T[];
  /** Empty on the last page. */
  readonly next: Uint8Array;
}

const NONE = new Uint8Array(0);

/** Throws `invalid-argument` if the item of the cursor no longer exists. */
export function pageOf<T>(
  items: readonly T[],
  keyOf: (item: T) => Uint8Array,
  { limit, cursor }: PageOptions,
): Page<T> {
  const start = cursor.length === 0 ? 0 : placeOf(items, keyOf, cursor) + 1;
  const end = limit === 0 ? items.length : Math.min(items.length, start + limit);
  return { items: items.slice(start, end), next: end < items.length ? keyOf(items[end - 1]!) : NONE };
}

function placeOf<T>(items: readonly T[], keyOf: (item: T) => Uint8Array, cursor: Uint8Array): number {
  const wanted = bytesKey(cursor);
  const at = items.findIndex((item) => bytesKey(keyOf(item)) === wanted);
  if (at >= 0) return at;
  throw new LatticeError("invalid-argument", "invalid cursor: start again without one");
}
