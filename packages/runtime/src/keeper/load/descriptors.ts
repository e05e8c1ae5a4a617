/**
 * Calculates how many stores a keeper can have open within its process's limit of file descriptors. This is one of the limits
 * from which the keeper decides whether it has room to open another team.
 *
 * Each open store needs a few descriptors all the time. It needs more while LMDB has its two database files mapped, but only
 * a limited number of files are mapped at once.
 */

/** These are set aside for connections, the chunks of files, and the process itself, but never more than half of the limit. */
const RESERVE_COUNT = 5_500;
/** A log that is in use holds its journal and its lock. */
const PER_STORE_COUNT = 2;
const PER_MAPPED_FILE_COUNT = 3;
/** A store has two database files: its log and its state. */
const PER_MAPPED_STORE_COUNT = PER_STORE_COUNT + 2 * PER_MAPPED_FILE_COUNT;
const MAPPED_FILES_MAX = 256;

export function openStoresMax(descriptorLimit: number): number {
  const budget = descriptorLimit - Math.min(RESERVE_COUNT, descriptorLimit / 2);
  // Each of these numbers is safe by itself, so the larger one holds.
  const ifAllAreMapped = budget / PER_MAPPED_STORE_COUNT;
  const ifMappingIsAtItsLimit = (budget - MAPPED_FILES_MAX * PER_MAPPED_FILE_COUNT) / PER_STORE_COUNT;
  return Math.floor(Math.max(ifAllAreMapped, ifMappingIsAtItsLimit));
}
