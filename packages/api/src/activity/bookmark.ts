/** The positions and cursors of `Activity`. They name a place in each store, because one list can cover many stores. */
import { LatticeError } from "@lattice/model";

/** What a bookmark is for. A position of one store says nothing about the others. */
export const Use = { oneStore: 1, allStores: 2, cursor: 3 } as const;

export interface Bookmark {
  readonly use: number;
  readonly places: readonly Place[];
}

export interface Place {
  readonly storeId: Uint8Array;
  /** See `LocalHistory.position`. */
  readonly position: Uint8Array;
  /** Where a page continues in this store; undefined if nothing is left. */
  readonly cursor?: Uint8Array | undefined;
}

/** Each part follows its length. This length marks a part that is absent. */
const ABSENT = 0xff;
/** Far more stores than a node can keep open. */
const PLACE_COUNT_MAX = 50_000;

export function encodeBookmark({ use, places }: Bookmark): Uint8Array {
  const parts = places.flatMap(({ storeId, position, cursor }) => [storeId, position, cursor]);
  return Uint8Array.from([use, ...parts.flatMap((part) => (part ? [part.length, ...part] : [ABSENT]))]);
}

export function decodeBookmark(bytes: Uint8Array, what: "position" | "cursor"): Bookmark {
  const advice = what === "cursor" ? "`next` of the previous page" : "`position` of an earlier reply";
  const invalid = (): never => {
    throw new LatticeError("invalid-argument", `invalid ${what}; pass ${advice}`);
  };
  const use = bytes[0]!;
  if (what === "cursor" ? use !== Use.cursor : use !== Use.oneStore && use !== Use.allStores) invalid();
  let at = 1;
  const part = (): Uint8Array | undefined => {
    const length = bytes[at++] ?? invalid();
    if (length === ABSENT) return undefined;
    at += length;
    return at > bytes.length ? invalid() : bytes.slice(at - length, at);
  };
  const places: Place[] = [];
  while (at < bytes.length) {
    if (places.length === PLACE_COUNT_MAX) invalid();
    places.push({ storeId: part() ?? invalid(), position: part() ?? invalid(), cursor: part() });
  }
  return { use, places };
}
