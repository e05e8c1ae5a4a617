/** The error for the removal of a device that its account has made, but some of its teams have not. */
import { LatticeError, reason, type ErrorCode } from "@lattice/model";
import { reasonIn } from "../problem-of.ts";
import type { Problem } from "../types.ts";

export interface UnfinishedRemoval {
  /** The names of the teams that the device is out of. */
  readonly teams: readonly string[];
  /** The first failure gives the error its code and its advice. */
  readonly failure: Problem;
  readonly errorCode: ErrorCode;
  readonly otherFailures: readonly Problem[];
  readonly warnings: readonly Problem[];
}

/** An error replaces the result of the call, so it says what is done, and carries all that the result would have. */
export function unfinishedRemoval(removal: UnfinishedRemoval): LatticeError {
  const { teams, failure, errorCode, otherFailures, warnings } = removal;
  const places = ["the account", ...new Set(teams.map((team) => `"${team}"`))].join(" and ");
  const rest = [failure, ...otherFailures].every(({ code }) => code === "outranked")
    ? "stays listed in some teams, which is harmless if it is just dead"
    : "some teams still have the device, so repeat this";
  const others = [...otherFailures, ...warnings];
  const also = others.map(({ text }) => `. Also, ${text}`).join("");
  const text = reason`the device is out of ${places}, but ${rest}; ${reasonIn(failure)}${also}`;
  return new LatticeError(errorCode, text, { details: { warnings: JSON.stringify(others) } });
}
