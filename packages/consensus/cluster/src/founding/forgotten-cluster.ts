/**
 * A cluster that began with one member may have grown, as kubeadm's do. If that member loses its directory, it has
 * nobody to ask, and founds the cluster again. It learns of that when the members that it has forgotten dial it.
 */
import { LatticeError } from "@lattice/model";
import { NO_INDEX } from "@lattice/raft";
import type { MemberRow } from "../machine/member-rows.ts";
import { readMemberFile } from "../member/start/member-file.ts";

/** Whether no other member was ever added, so that none can be a former one. `rows` are the applied members. */
export function hasAlwaysBeenAlone(directory: string, rows: readonly MemberRow[]): boolean {
  if (rows.length > 1) return false;
  try {
    const file = readMemberFile(directory);
    return file?.isFirst === true && file.known.asOf === NO_INDEX && file.known.rows.length === 1;
  } catch {
    // The next start reports the damage.
    return false;
  }
}

export function forgottenClusterError(directory: string): LatticeError {
  return new LatticeError(
    "failed-precondition",
    `${directory} began empty, but members of an earlier cluster still dial this one: mount its disk, or delete the ` +
      `directory, then remove this member from that cluster and add it again; for a new cluster, stop those ` +
      `members, and delete recovery.json here`,
  );
}
