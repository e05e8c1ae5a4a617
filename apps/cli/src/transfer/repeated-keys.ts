/**
 * Finds a key that occurs twice in an imported file, so that the import can warn or stop.
 *
 * A file may have more keys than fit into memory, so the first pass keeps only an 8-byte hash of each. If two
 * hashes are equal, a second pass compares the keys that have them in full, and finds their lines.
 */
import { bytesKey, crc32 } from "@lattice/model";
import type { Row } from "./entry-fields.ts";

/** Bounds the repeated hashes whose keys the second pass keeps. One example is enough. */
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
    this.#hashes[this.#count] = hashOf(key);
    this.#count++;
  }

  /** Returns the numbers of two lines with the same key. Reads `rows` only if some hashes are equal. */
  async example(rows: AsyncIterable<readonly Row[]>): Promise<readonly [number, number] | undefined> {
    // A typed array sorts by number, and in place, so equal hashes become neighbours without a copy.
    const repeated = this.#hashes
      .subarray(0, this.#count)
      .sort()
      .filter((hash, at, all) => hash === all[at - 1]);
    const suspects = new Set(repeated.subarray(0, SUSPECT_COUNT_MAX));
    if (suspects.size === 0) return undefined;

    const lineByKey = new Map<string, number>();
    for await (const part of rows) {
      for (const row of part) {
        if ("problem" in row || !suspects.has(hashOf(row.entry.key))) continue;
        const first = lineByKey.get(bytesKey(row.entry.key));
        if (first !== undefined) return [first, row.line];
        lineByKey.set(bytesKey(row.entry.key), row.line);
      }
    }
    return undefined;
  }
}

/**
 * Joins a CRC of 32 bits and a second hash of 20 bits, since 32 bits alone would often collide in a large file. A
 * double holds these 52 bits exactly.
 */
function hashOf(key: Uint8Array): number {
  return crc32(key) * 2 ** 20 + key.reduce((hash, byte) => (hash * 31 + byte) & 0xfffff, 0);
}
