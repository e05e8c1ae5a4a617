/** How many stores a keeper can have open within the process's limit of file descriptors. */

/** For connections, the chunks of files, and the process itself. It is half of a low limit. */
const RESERVE_COUNT = 5_500;
/** A log that is in use holds its journal and its lock. */
const PER_STORE_COUNT = 2;
/** LMDB takes three more for each of a store's two files, but has at most 256 files open. */
const PER_MAPPED_STORE_COUNT = 8;
const MAPPED_COUNT_MAX = 3 * 256;

export function openStoresMax(limit: number): number {
  const budget = limit - Math.min(RESERVE_COUNT, limit / 2);
  return Math.floor(Math.max(budget / PER_MAPPED_STORE_COUNT, (budget - MAPPED_COUNT_MAX) / PER_STORE_COUNT));
}
