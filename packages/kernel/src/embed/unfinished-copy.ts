/**
 * A mark in a directory for as long as its first copy of a store is incomplete. A part of a log is a valid log, so without the mark
 * it would open as if it were the whole store. The mark is durable before the log exists.
 */
import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { LatticeError } from "@lattice/model";
import { writePrivateFile } from "@lattice/storage";
import { system } from "@lattice/system";

export function hasUnfinishedCopy(directory: string): boolean {
  return existsSync(markIn(directory));
}

export function assertNoUnfinishedCopy(directory: string): void {
  if (!hasUnfinishedCopy(directory)) return;
  throw new LatticeError(
    "failed-precondition",
    `${directory} has an unfinished copy of a store: call copyStore again to finish it, or restoreStore if that began it, or choose another directory`,
  );
}

export function markUnfinishedCopy(directory: string): void {
  writePrivateFile(markIn(directory), "");
  system.sync(directory);
}

/** Must be called only when the whole copy is on disk. */
export function finishCopy(directory: string): void {
  rmSync(markIn(directory), { force: true });
  system.sync(directory);
}

function markIn(directory: string): string {
  return join(directory, "unfinished-copy");
}
