import { toHex } from "@lattice/model/internal/bytes";
import { keys } from "../data/queries.ts";

/** Returns the query key of everything about one key of a store. Invalidating it reloads all of that. */
export function keyQuery(id: string, key: Uint8Array): readonly unknown[] {
  return [...keys.store(id), "key", toHex(key)];
}
