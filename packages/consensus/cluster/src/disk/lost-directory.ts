/** A data directory that is unmounted, removed or replaced while its member runs. */
import { LatticeError } from "@lattice/model";
import type { MonotonicClock } from "@lattice/raft-node";
import { makeDirectory, type ClaimedDirectory } from "@lattice/storage";
import { DIRECTORY_WATCH_MS } from "../limits.ts";
import { readMemberFile } from "../member/start/member-file.ts";
import { barStarts } from "../recovery/recovery-file.ts";

/** Calls `lost` at most once. Only a write would notice the loss otherwise, and an idle member makes none. */
export function watchDirectory(
  lock: ClaimedDirectory,
  clock: Pick<MonotonicClock, "after">,
  lost: () => void,
): Disposable {
  const look = (): void => {
    if (isInPlace(lock)) cancel = clock.after(DIRECTORY_WATCH_MS, look);
    else lost();
  };
  let cancel = clock.after(DIRECTORY_WATCH_MS, look);
  return { [Symbol.dispose]: () => cancel() };
}

export function isInPlace(lock: ClaimedDirectory): boolean {
  try {
    return lock.isInPlace();
  } catch {
    // A disk that fails, or a file in the directory's place, is a loss too.
    return false;
  }
}

/**
 * Leaves a mark at the empty path, because a supervisor would restart the member there, and a cluster of one would
 * begin again. A disk that is mounted again hides the mark.
 */
export function markAsLost(directory: string): void {
  try {
    if (readMemberFile(directory) !== undefined) return;
    makeDirectory(directory);
    barStarts(directory, "lost");
  } catch {
    // No member can start at a path that cannot be read or written.
  }
}

export function lostDirectoryError(directory: string): LatticeError {
  return new LatticeError(
    "failed-precondition",
    `${directory} was unmounted, removed or replaced while its member ran: mount its disk, or put the directory back; ` +
      `if the data is lost, delete ${directory}, then restore a snapshot or add the member again`,
  );
}
