/** Checks all pages of a closed storage, its checksums if it has any, and its journal. */
import { closeSync, openSync } from "node:fs";
import { setImmediate } from "node:timers/promises";
import { LatticeError } from "@lattice/model";
import { verifyInSteps } from "../checksums/verify-file.ts";
import { journalPath } from "../journal/journal.ts";
import { RawStorage } from "./raw-storage.ts";

/** Rejects with `corrupt`. */
export async function verifyClosed(path: string): Promise<void> {
  for (const _ of verifyInSteps(path)) await setImmediate();
  const fd = openSync(path, "r");
  try {
    const raw = new RawStorage(path, fd);
    if (!raw.isInOrder) throw new LatticeError("corrupt", `${path} is damaged: its first two pages disagree`);
    if (!raw.journal().isWhole) throw new LatticeError("corrupt", `${journalPath(path)} is damaged`);
  } finally {
    closeSync(fd);
  }
}
