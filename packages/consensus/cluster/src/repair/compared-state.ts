/** The bytes of a state that must be equal on all members: all of it, except the indexes of stores. */
import { prefixEnd } from "@lattice/model";
import type { TableReader } from "@lattice/storage";
import { encodeState } from "../machine/state-stream.ts";
import type { StoreTypes } from "../store/apply-store-request.ts";
import { rowPrefix, ROWS_TABLE } from "../store/store-rows.ts";
import { storesOf, type Tables } from "../store/store-state.ts";

export function comparedState(
  names: readonly string[],
  table: Tables,
  types: StoreTypes,
): Iterable<Uint8Array> {
  return encodeState(names, (name) => (name === ROWS_TABLE ? withoutIndexes(table, types) : table(name)));
}

/** Each member builds its own indexes, and may keep rows of those that its module no longer has. */
function withoutIndexes(table: Tables, types: StoreTypes): TableReader {
  const rows = table(ROWS_TABLE);
  return {
    get: (key) => rows.get(key),
    has: (key) => rows.has(key),
    count: () => rows.count(),
    *range() {
      for (const { number, type } of storesOf(table)) {
        for (const name of types.get(type)?.tables.toSorted() ?? []) {
          const prefix = rowPrefix(number, name);
          yield* rows.range({ gte: prefix, lt: prefixEnd(prefix)! });
        }
      }
    },
  };
}
