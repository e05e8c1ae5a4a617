/** Measures the room on the disk where a process of a fleet caches its teams. */
import { mkdir, statfs } from "node:fs/promises";
import { LatticeError, sizeText } from "@lattice/model";
import type { Head } from "../frames/load-team.ts";
import { CACHE_FACTOR, PART_BYTES } from "../limits.ts";

/** Throws unless all these fit, because one large team must not fill the disk, which would drive out all others. */
export async function assertRoomFor(directory: string, heads: readonly Head[]): Promise<void> {
  const neededBytes =
    CACHE_FACTOR * heads.reduce((sum, head) => sum + head.snapshotBytes + head.frameBytes, 0);
  // A small team is not worth the check. A dead disk counts as a full one.
  if (neededBytes > PART_BYTES && neededBytes > (await cacheRoomBytes(directory).catch(() => 0)))
    throw new LatticeError(
      "disk-full",
      `its cache needs ${sizeText(neededBytes)}: give the process a larger disk`,
    );
}

/** Returns the bytes that are free for this user, and creates the directory if it is missing. */
export async function cacheRoomBytes(directory: string): Promise<number> {
  await mkdir(directory, { recursive: true, mode: 0o700 });
  const { bavail: freeBlocks, bsize: blockBytes, blocks: totalBlocks } = await statfs(directory);
  // Some file systems do not report their size.
  return totalBlocks === 0 ? Infinity : freeBlocks * blockBytes;
}
