/** The data that every library gets. */
import { createHash } from "node:crypto";

export interface Entry {
  readonly key: string;
  readonly value: Uint8Array;
}

export const KEY_BYTES = 12;
export const VALUE_BYTES = 256;

/** The values are random ASCII, so that they have the same size in a library that stores only JSON. */
export function makeEntries(count: number): Entry[] {
  return Array.from({ length: count }, (_, index) => {
    const key = `key/${String(index).padStart(KEY_BYTES - 4, "0")}`;
    const hash = createHash("shake128", { outputLength: (VALUE_BYTES / 4) * 3 }).update(key);
    return { key, value: new TextEncoder().encode(hash.digest("base64")) };
  });
}

/** Throws unless `found` has exactly the first `count` entries, in any order. */
export async function assertEntries(found: AsyncIterable<Entry>, count: number): Promise<void> {
  const missing = new Map(makeEntries(count).map(({ key, value }) => [key, value]));
  for await (const { key, value } of found) {
    const written = missing.get(key);
    if (written === undefined) throw new Error(`the receiver has an extra entry ${key}`);
    if (Buffer.compare(written, value) !== 0) throw new Error(`the receiver has a wrong value for ${key}`);
    missing.delete(key);
  }
  if (missing.size > 0) throw new Error(`the receiver lacks ${missing.size} of ${count} entries`);
}
