/** The members that `--force-new-cluster` has left behind. A majority of them must not continue the old cluster. */
import { LatticeError } from "@lattice/model";
import type { TcpPeersOptions } from "@lattice/raft-net";
import { readRecovery, writeRecovery } from "./recovery-file.ts";

const LEFT_BEHIND =
  "another member was started with --force-new-cluster and continues without this one; " +
  'to return, run "cluster member add", then join with an empty directory';

/** The members that the one in this directory has left behind. */
export function bannedBy(directory: string): TcpPeersOptions["banned"] {
  return { members: readRecovery(directory)?.former ?? [], text: LEFT_BEHIND };
}

/** From now on, this member does not start, even while the forced one is unreachable. */
export function rememberLeftBehind(directory: string): void {
  try {
    writeRecovery(directory, { stage: "left-behind", former: readRecovery(directory)?.former ?? [] });
  } catch {
    // The disk is full. The forced member refuses this one again at its next start.
  }
}

export function leftBehindError(): LatticeError {
  return new LatticeError("failed-precondition", `the cluster no longer accepts this member: ${LEFT_BEHIND}`);
}
