import { existsSync } from "node:fs";
import { dirname } from "node:path";
import { LatticeError } from "@lattice/model";
import { directoryPlace, storePaths } from "./directory-place.ts";

/**
 * Call this before taking a directory for empty. A state is made only after its log is on disk, so a state without a
 * log belongs to a damaged store. A new store would hide the loss, and delete what may be the only copy of the data.
 */
export function assertLogIsNotLost(directory: string): void {
  const { log, state } = storePaths(directory);
  if (directoryPlace(directory).exists() || !existsSync(state)) return;
  throw new LatticeError(
    "corrupt",
    `${log} is gone or empty, but the directory has had a store: restore ${dirname(log)} from a backup, or an export with restoreStore, or move ${directory} away and then copy the store from another member or start a new one`,
  );
}
