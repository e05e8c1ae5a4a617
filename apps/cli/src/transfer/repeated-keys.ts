/**
 * Finds the keys that occur twice in an imported file, so that the import can warn or stop.
 *
 * A file may have more keys than fit into memory, so the first pass keeps only an 8-byte hash of each. If two
 * hashes are equal, a second pass compares the keys that have them in full, and finds their lines.
 */
import { bytesKey, crc32 } from "@lattice/model";
import type { EntryRow, Row } from "./entry-fields.ts";

interface Repeats {
  /** The numbers of the first two lines with the same key. */
  readonly example: readonly [number, number] | undefined;
  /** The lines whose key a later line has too. */
  readonly overriddenLines: ReadonlySet<number>;
}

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

  /** Reads `rows` only if some hashes are equal. */
  async find(
    rows: AsyncIterable<readonly Row[]>,
    validOf: (rows: readonly Row[]) => EntryRow[],
  ): Promise<Repeats> {
    // A typed array sorts by number, and in place, so equal hashes become neighbours without a copy.
    const repeated = this.#hashes
      .subarray(0, this.#count)
      .sort()
      .filter((hash, at, all) => hash === all[at - 1]);
    const suspects = new Set(repeated);
    const overriddenLines = new Set<number>();
    let example: Repeats["example"];
    if (suspects.size === 0) return { example, overriddenLines };

    const lineByKey = new Map<string, number>();
    for await (const part of rows) {
      for (const { line, entry } of validOf(part)) {
        if (!suspects.has(hashOf(entry.key))) continue;
        const earlier = lineByKey.get(bytesKey(entry.key));
        lineByKey.set(bytesKey(entry.key), line);
        if (earlier === undefined) continue;
        overriddenLines.add(earlier);
        example ??= [earlier, line];
      }
    }
    return { example, overriddenLines };
  }
}

/**
 * Joins a CRC of 32 bits and a second hash of 20 bits, since 32 bits alone would often collide in a large file. A
 * double holds these 52 bits exactly.
 */
function hashOf(key: Uint8Array): number {
  return crc32(key) * 2 ** 20 + key.reduce((hash, byte) => (hash * 31 + byte) & 0xfffff, 0);
}
