import { CHUNK_BYTES } from "@lattice/model";
import { BATCH_FILE_COUNT_MAX } from "../limits.ts";
import type { Reference } from "../store-host.ts";

/**
 * Groups files that are fetched together, so that small ones share their round trips and their flush. The files of a
 * batch check for room at the same time. So together they have at most one chunk, and a larger file goes alone.
 */
export function* batchesOf(references: Iterable<Reference>): Iterable<Reference[]> {
  let batch: Reference[] = [];
  let bytes = 0;
  for (const reference of references) {
    const size = Number(reference.file.size);
    if (batch.length === BATCH_FILE_COUNT_MAX || (batch.length > 0 && bytes + size > CHUNK_BYTES)) {
      yield batch;
      batch = [];
      bytes = 0;
    }
    batch.push(reference);
    bytes += size;
  }
  if (batch.length > 0) yield batch;
}
