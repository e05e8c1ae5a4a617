/** Errors of requests to a member. The detail `reason` is for programs. */
import { LatticeError, type ErrorCode } from "@lattice/model";
import { NOBODY, type Refusal } from "@lattice/raft";
import { idText } from "@lattice/raft-net";

export type Reason =
  /** This member knows no leader. The request was not executed. */
  | "no-leader"
  /**
   * Only the leader can do this; its id is in the detail `leader`, in hexadecimal. The request was not
   * executed.
   */
  | "not-leader"
  /** The leader was lost after it had received the request, which may still succeed. */
  | "leader-lost"
  /** The leader did not finish in time. The request may still succeed. */
  | "timeout"
  /** Too many requests are pending. The request was not executed. */
  | "too-many-requests"
  /** This member's disk is full. The request was not executed. */
  | "no-space"
  /** This member is stopping or has stopped. The request may have succeeded. */
  | "stopped"
  | Exclude<Refusal["reason"], "not-leader" | "too-much-uncommitted">;

const CODES: Readonly<Record<Reason, ErrorCode>> = {
  "no-leader": "unavailable",
  "not-leader": "failed-precondition",
  "leader-lost": "unavailable",
  timeout: "timeout",
  "too-many-requests": "resource-exhausted",
  "no-space": "disk-full",
  stopped: "closed",
  transferring: "unavailable",
  leaving: "unavailable",
  "change-under-way": "failed-precondition",
  "too-far-behind": "failed-precondition",
  invalid: "invalid-argument",
};

const TEXTS: Readonly<Record<Reason, string>> = {
  "no-leader": "this member does not know of a leader; try again",
  "not-leader": "another member is the leader",
  "leader-lost": "the leader was lost, so the request may or may not have succeeded",
  timeout: "the cluster did not answer in time, so the request may or may not have succeeded",
  "too-many-requests": "the cluster is overloaded; try again later",
  "no-space": "the disk of this member is full",
  stopped: "this member has stopped",
  transferring: "the leader is handing over to another member; try again",
  leaving: "the leader is leaving the cluster; try again",
  "change-under-way": "another membership change is in progress; try again",
  "too-far-behind": "the learner is not up to date yet; try again later",
  invalid: "this change is not possible",
};

export function failure(reason: Reason, text: string = TEXTS[reason]): LatticeError {
  return new LatticeError(CODES[reason], text, { details: { reason } });
}

export function reasonOf(error: unknown): Reason | undefined {
  const reason = error instanceof LatticeError ? error.details["reason"] : undefined;
  return reason !== undefined && reason in CODES ? (reason as Reason) : undefined;
}

export function refused(refusal: Refusal): LatticeError {
  switch (refusal.reason) {
    case "not-leader": {
      if (refusal.leader === NOBODY) return failure("no-leader");
      const leader = idText(refusal.leader);
      const details = { reason: "not-leader", leader };
      return new LatticeError(CODES["not-leader"], `member ${leader} is the leader`, { details });
    }
    case "too-much-uncommitted":
      return failure("too-many-requests");
    case "invalid":
      return failure("invalid", refusal.message);
    default:
      return failure(refusal.reason);
  }
}
