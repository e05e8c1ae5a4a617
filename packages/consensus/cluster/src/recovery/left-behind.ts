/** The members that `--force-new-cluster` has left behind. A majority of them must not continue the old cluster. */
import { LatticeError } from "@lattice/model";
import type { TcpPeersOptions } from "@lattice/raft-net";
import { readRecovery } from "./recovery-file.ts";

const LEFT_BEHIND =
  "another member was started with --force-new-cluster and continues without this one; " +
  'to return, run "cluster member add", then join with an empty directory';

/** The members that the one in this directory has left behind. */
export function bannedBy(directory: string): TcpPeersOptions["banned"] {
  return { members: readRecovery(directory)?.former ?? [], text: LEFT_BEHIND };
}

export function leftBehindError(): LatticeError {
  return new LatticeError("failed-precondition", `the cluster no longer accepts this member: ${LEFT_BEHIND}`);
}
