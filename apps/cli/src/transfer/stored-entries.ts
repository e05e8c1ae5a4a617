/**
 * Finds the line up to which a key-value store already holds the *rows* of a file, which are its parsed lines. An
 * interrupted import uses it before it resumes, because somebody may have changed the imported keys since.
 *
 * It keeps only an 8-byte hash of each entry, in a sorted array, so that a large store fits into memory. A collision
 * would make a missing entry count as stored, but is very unlikely.
 */
import { createHash } from "node:crypto";
import { partitionPoint } from "@lattice/model/internal/partition-point";
import type { Row } from "./entry-fields.ts";
import type { Entry } from "./key-value-store.ts";

export class StoredEntries {
  readonly #sortedHashes: BigUint64Array;

  private constructor(sortedHashes: BigUint64Array) {
    this.#sortedHashes = sortedHashes;
  }

  /** Leaves out keys with conflicting versions, so that the import writes them again and resolves the conflict. */
  static async read(pages: AsyncIterable<readonly Entry[]>): Promise<StoredEntries> {
    let hashes = new BigUint64Array(0);
    let count = 0;
    for await (const entries of pages) {
      if (count + entries.length > hashes.length) {
        const grown = new BigUint64Array(2 * count + entries.length);
        grown.set(hashes);
        hashes = grown;
      }
      for (const entry of entries) {
        if (entry.conflicted === true) continue;
        hashes[count] = hashOf(entry);
        count++;
      }
    }
    return new StoredEntries(hashes.subarray(0, count).toSorted());
  }

  /**
   * Returns the last line, at most `lineMax`, up to which the store holds every valid row. Returns 0 if there is none.
   * `lineMax` is the progress that the interrupted import has saved. The import writes all later rows again, even those
   * that the store has.
   */
  async lastMatchingLine(rows: AsyncIterable<readonly Row[]>, lineMax: number): Promise<number> {
    let line = 0;
    for await (const part of rows) {
      for (const row of part) {
        if ("problem" in row) continue;
        if (row.line > lineMax || !this.#has(row.entry)) return line;
        line = row.line;
      }
    }
    return line;
  }

  #has(entry: Entry): boolean {
    const hash = hashOf(entry);
    const hashes = this.#sortedHashes;
    const found = partitionPoint(0, hashes.length, (at) => hashes[at]! < hash);
    return hashes[found] === hash;
  }
}

/** The length of the key goes first, so that the entries `ab`=`c` and `a`=`bc` get different hashes. */
function hashOf({ key, value }: Entry): bigint {
  return createHash("sha256").update(`${key.length}:`).update(key).update(value).digest().readBigUInt64BE();
}
