/** Two histories are not damage: each may have writes that were acknowledged. Only the administrator can choose one. */
import { etcdserverpb } from "@lattice/etcd-proto";
import { LatticeError } from "@lattice/model";
import { pause } from "@lattice/model/internal/waiting";
import type { MemberId } from "@lattice/raft";
import { RequestKind } from "../machine/request.ts";
import type { MemberParts } from "../member/member-parts.ts";
import { idText } from "../member/start/identity.ts";

const { AlarmRequest, AlarmRequest_AlarmAction: Action, AlarmType } = etcdserverpb;

const CAUSE = "as after members have run with empty or restored directories";

/**
 * Stops writes on this side, as soon as it has a leader. Removing that member ends the alarm. Both sides run this, so
 * only the member that exits prints the choices.
 */
export async function alarmOfOtherHistory(other: MemberId, parts: MemberParts): Promise<void> {
  const { log, machine, clock, electionTimeoutMs, signal } = parts;
  log(
    "error",
    `member ${idText(other)} has another history than this one, which is at revision ${machine.revision}, ${CAUSE}; ` +
      "writes are refused: compare the revisions in the members' logs, and follow the advice of the member that exits",
  );
  while (!signal.aborted && !(await raiseCorrupt(other, parts))) await pause(clock, electionTimeoutMs);
}

/** The error with which a member stops. `found` says how it differs from the others. */
export function otherHistoryError(
  { id, machine }: { readonly id: MemberId; readonly machine: { readonly revision: number } },
  found: string,
): LatticeError {
  const text = `${found}, ${CAUSE}; it is at revision ${machine.revision}, and nothing was deleted: ${choices(id)}`;
  return new LatticeError("failed-precondition", text);
}

/** The error of each later start of a member whose rebuilt state was outvoted. */
export function outvotedError(id: MemberId): LatticeError {
  const found = "this member has stopped because its log gives another state than the majority's";
  return new LatticeError("failed-precondition", `${found}: ${choices(id)}`);
}

/** Returns whether the alarm is known to be raised. */
export async function raiseCorrupt(member: MemberId, { port }: MemberParts): Promise<boolean> {
  const alarm = { action: Action.ACTIVATE, memberID: BigInt(member), alarm: AlarmType.CORRUPT };
  try {
    await port.proposeOwn(RequestKind.ALARM, AlarmRequest.toBinary(alarm));
    return true;
  } catch {
    return false;
  }
}

function choices(member: MemberId): string {
  const id = idText(member);
  return (
    `to keep the data of ${id}, stop all other members, start it with --force-new-cluster, and disarm any alarm CORRUPT; ` +
    `to give it up, run "lattice cluster member remove ${id}"`
  );
}
