/**
 * Bounds how many LMDB files of this process are open, because each takes memory, address space and three descriptors. The one
 * that was unused for the longest time is closed first.
 */
import { system } from "@lattice/system";
import { FEW_FILES_COUNT_MAX, OPEN_FILES_COUNT_MAX } from "../limits.ts";

/**
 * The smallest of the blocks that LMDB and its binding allocate for each file. They take 3.6 MiB together, of which only a few
 * pages are used.
 */
const BLOCK_BYTES_MIN = 64 << 10;
/**
 * Blocks up to this size come from the heap, because mapping each network buffer would be slow. Larger ones would leave
 * gaps in the heap, which LMDB's blocks would fill.
 */
const HEAP_BLOCK_BYTES_MAX = 512 << 10;

/** A file that opens again when it is needed. */
export interface IdleFile {
  /** The result of `nextUse` at its last use. */
  readonly lastUse: number;
  /** Does nothing if the file is in use. */
  closeIfIdle(): void;
}

const files = new Set<IdleFile>();
let useCount = 0;

export function nextUse(): number {
  return ++useCount;
}

/** Closes another file if necessary, and calls `open`. If all are in use, the bound is exceeded until the next call. */
export function openWithinBounds<T>(open: () => T): T {
  if (files.size < FEW_FILES_COUNT_MAX) return open();
  makeRoom();
  system.mapLargeBlocks(BLOCK_BYTES_MIN);
  try {
    return open();
  } finally {
    system.mapLargeBlocks(HEAP_BLOCK_BYTES_MAX);
  }
}

function makeRoom(): void {
  if (files.size < OPEN_FILES_COUNT_MAX) return;
  for (const file of [...files].sort((a, b) => a.lastUse - b.lastUse)) {
    if (files.has(file)) file.closeIfIdle();
    if (files.size < OPEN_FILES_COUNT_MAX) return;
  }
}

export function noteOpened(file: IdleFile): void {
  files.add(file);
}

export function noteClosed(file: IdleFile): void {
  files.delete(file);
}
