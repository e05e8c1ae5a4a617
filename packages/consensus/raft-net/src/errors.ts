/** Errors of calls between members. */
import { LatticeError } from "@lattice/model";
import type { MemberId } from "@lattice/raft";

/** The call was never sent. */
export function notSent(to: MemberId, why: string): LatticeError {
  return new LatticeError("unavailable", `member ${idText(to)} is unreachable: ${why}`, {
    details: { outcome: "not-sent" },
  });
}

/** The call may have succeeded. */
export function outcomeUnknown(to: MemberId, why: string): LatticeError {
  return new LatticeError("unavailable", `a call to member ${idText(to)} was interrupted: ${why}`, {
    details: { outcome: "unknown" },
  });
}

export function noSuchMethod(method: string): LatticeError {
  return new LatticeError("unimplemented", `the member has no method "${method}"`);
}

/** Hexadecimal, like in etcd's tools. */
export function idText(id: number): string {
  return id.toString(16);
}
