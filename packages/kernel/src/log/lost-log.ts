import { advice, LatticeError, reason, type Reason } from "@lattice/model";

/** The error for a log that a rebuild cannot repair. */
export function lostLog(what: Reason, cause?: unknown): LatticeError {
  const restore = advice("restore", "join again with a link, or import a backup");
  return new LatticeError("corrupt", reason`${what}; to get the store back, ${restore}`, { cause });
}
