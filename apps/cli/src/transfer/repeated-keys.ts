/** Finds keys that occur more than once in a file, with 8 bytes of memory per key. */
import { bytesKey, crc32 } from "@lattice/model";
import type { Row } from "./entry-fields.ts";

/** Keys with equal hashes that are compared in full. */
const SUSPECT_COUNT_MAX = 1_000;

export class RepeatedKeys {
  #hashes = new Float64Array(1024);
  #count = 0;

  add(key: Uint8Array): void {
    if (this.#count === this.#hashes.length) {
      const grown = new Float64Array(2 * this.#count);
      grown.set(this.#hashes);
      this.#hashes = grown;
    }
    this.#hashes[this.#count++] = hashOf(key);
  }

  /** Returns two lines with the same key. Reads `rows` only if some hashes are equal. */
  async example(rows: AsyncIterable<readonly Row[]>): Promise<readonly [number, number] | undefined> {
    const repeated = this.#hashes
      .subarray(0, this.#count)
      .sort()
      .filter((hash, at, all) => hash === all[at - 1]);
    const suspects = new Set(repeated.subarray(0, SUSPECT_COUNT_MAX));
    if (suspects.size === 0) return undefined;
    const lineByKey = new Map<string, number>();
    for await (const some of rows) {
      for (const row of some) {
        if ("problem" in row || !suspects.has(hashOf(row.entry.key))) continue;
        const first = lineByKey.get(bytesKey(row.entry.key));
        if (first !== undefined) return [first, row.line];
        lineByKey.set(bytesKey(row.entry.key), row.line);
      }
    }
    return undefined;
  }
}

/** 52 bits, which a double holds exactly. */
function hashOf(key: Uint8Array): number {
  return crc32(key) * 2 ** 20 + key.reduce((hash, byte) => (hash * 31 + byte) & 0xfffff, 0);
}
