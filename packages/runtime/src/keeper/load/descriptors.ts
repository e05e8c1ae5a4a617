/**
 * Calculates how many stores a keeper can have open within its process's limit of file descriptors. This is one of the
 * limits from which the keeper decides whether it has room to open another team.
 *
 * Each open store needs a few descriptors all the time. It needs more while LMDB has its two database files mapped, but
 * only a limited number of files are mapped at once.
 */

/**
 * These are set aside for up to 5,000 connections, the chunks of files, and the process itself. They never take more
 * than half of the limit, so that a low limit still leaves room for stores.
 */
const RESERVE_COUNT = 5_500;
/** A log that is in use holds its journal and its lock. */
const PER_STORE_COUNT = 2;
/** LMDB holds this many for each database file that it has mapped. */
const PER_MAPPED_FILE_COUNT = 3;
/** A store has two database files: its log and its state. */
const PER_MAPPED_STORE_COUNT = PER_STORE_COUNT + 2 * PER_MAPPED_FILE_COUNT;
/** The storage closes idle files beyond this number, which it calls `OPEN_FILES_COUNT_MAX`. */
const MAPPED_FILES_MAX = 256;

export function openStoresMax(descriptorLimit: number): number {
  const budget = descriptorLimit - Math.min(RESERVE_COUNT, descriptorLimit / 2);
  // No more files are mapped than the stores have, and no more than `MAPPED_FILES_MAX`. Each of these bounds gives a
  // number that is safe by itself, so the larger one holds.
  const ifAllAreMapped = budget / PER_MAPPED_STORE_COUNT;
  const ifMappingIsAtItsLimit = (budget - MAPPED_FILES_MAX * PER_MAPPED_FILE_COUNT) / PER_STORE_COUNT;
  return Math.floor(Math.max(ifAllAreMapped, ifMappingIsAtItsLimit));
}
