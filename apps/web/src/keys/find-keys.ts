/** Finds a few keys for the palette. */
import { lattice } from "../connection/lattice.ts";
import { keys } from "../data/queries.ts";
import { queryClient } from "../data/query-client.ts";
import { describeMethods, type StoreMethods } from "../data/store-methods.ts";
import { keyLabel } from "./key-label.ts";
import type { Found, SearchReply } from "./key-source.ts";

const FOUND_COUNT_MAX = 5;
/** The palette searches at every keystroke, so it looks only at the start of a large store. */
const CALL_COUNT_MAX = 8;

/** Returns the first keys that have the text in their name or value. Other types of stores have none. */
export async function findKeys(
  storeId: string,
  text: string,
  signal: AbortSignal,
): Promise<{ key: Uint8Array; label: string }[]> {
  const methods =
    queryClient.getQueryData<StoreMethods>(keys.methods(storeId)) ??
    (await describeMethods(lattice, storeId, signal));
  if (methods.service !== "lattice.kvstore.v1.KvStore") return [];
  const found: Found[] = [];
  let cursor: Uint8Array = new Uint8Array(0);
  for (let count = 0; count < CALL_COUNT_MAX && found.length < FOUND_COUNT_MAX; count++) {
    const request = { text, limit: FOUND_COUNT_MAX - found.length, cursor };
    const reply: SearchReply = await methods.call("Search", request, { signal });
    found.push(...reply.found);
    cursor = reply.next;
    if (cursor.length === 0) break;
  }
  return found.map(({ key }) => ({ key, label: keyLabel(key, text) }));
}
