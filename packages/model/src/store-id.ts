import type { Hash } from "./hash.ts";
import { idText, STORE_ID_BYTES } from "./text/id-text.ts";

export { STORE_ID_BYTES };

/** 16 bytes: a UUID of version 8 made from the hash of the genesis (weaver.md §2). */
export type StoreId = Uint8Array & { readonly "~store id": true };

export const ZERO_STORE_ID = new Uint8Array(STORE_ID_BYTES) as StoreId;

/** Returns the id of the store with this genesis. */
export function storeIdOf(genesisHash: Hash): StoreId {
  const id = new Uint8Array(STORE_ID_BYTES);
  // `subarray` would move the hash out of the heap, which takes far longer.
  for (let at = 0; at < STORE_ID_BYTES; at++) id[at] = genesisHash[at]!;
  id[6] = (id[6]! & 0x0f) | 0x80;
  id[8] = (id[8]! & 0x3f) | 0x80;
  return id as StoreId;
}

/** Formats an id as usual: 8-4-4-4-12 hex digits. */
export function formatStoreId(id: StoreId): string {
  return idText(id);
}
