/** Two histories are not damage: each may have writes that were acknowledged. Only the administrator can choose one. */
import { etcdserverpb } from "@lattice/etcd-proto";
import { LatticeError } from "@lattice/model";
import type { MemberId } from "@lattice/raft";
import { pause } from "@lattice/raft-node";
import { RequestKind } from "../machine/request.ts";
import type { MemberParts } from "../member/member-parts.ts";
import { idText } from "../member/start/identity.ts";

const { AlarmRequest, AlarmRequest_AlarmAction: Action, AlarmType } = etcdserverpb;

const CAUSE = "as after members have run with empty or restored directories";

/** Stops writes on this side, as soon as it has a leader. Removing that member ends the alarm. */
export async function alarmOfOtherHistory(other: MemberId, parts: MemberParts): Promise<void> {
  const { log, clock, electionTimeoutMs, signal } = parts;
  log(
    "error",
    `member ${idText(other)} has another history than this one, ${CAUSE}, so writes are refused: ${choices(other)}`,
  );
  while (!signal.aborted && !(await raiseCorrupt(other, parts))) await pause(clock, electionTimeoutMs);
}

/** The error with which a member stops. `found` says how it differs from the others. */
export function otherHistoryError(self: MemberId, found: string): LatticeError {
  return new LatticeError("failed-precondition", `${found}, ${CAUSE}; nothing was deleted: ${choices(self)}`);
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
    `to keep the data of ${id}, stop all other members and start it with --force-new-cluster; ` +
    `to give it up, run "lattice cluster member remove ${id}"`
  );
}
