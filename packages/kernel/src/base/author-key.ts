import { bytesKey, equalBytes, type PubKey } from "@lattice/model";

let last = { author: new Uint8Array(0), key: "" };

/** Like `bytesKey`, but cheaper, because intentions come in runs by one author. */
export function authorKey(author: PubKey): string {
  if (!equalBytes(last.author, author)) last = { author: new Uint8Array(author), key: bytesKey(author) };
  return last.key;
}
