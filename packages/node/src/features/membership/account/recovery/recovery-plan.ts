/**
 * Decides how a device gets into its account with the recovery phrase (accounts.md). Core; `recover` drives it.
 *
 * The phrase determines which store the account is, but not where it is. So the device must know whom to ask: another
 * device or a keeper.
 */
import type { LatticeError } from "@lattice/model";

export interface RecoveryFacts {
  /** This node's copy of the phrase's account. `imported`: the node has it, but does not use it as its account. */
  readonly copy: "none" | "imported" | "own";
  /** The node's own account was deleted or archived, or has removed this device. */
  readonly hasEnded: boolean;
  /** The node lacks keys to read its copy. */
  readonly isLocked: boolean;
  /** The user has given the address of a keeper or a device. */
  readonly hasAddress: boolean;
  /** The device is on its way out of another account. */
  readonly isMoving: boolean;
}

export type RecoveryVerdict =
  /** The device is in the account, and need not join it. */
  | "inside"
  /** The peer at the address that the user has given is asked. */
  | "ask-address"
  /** The keepers that the copy names are asked. If none answers, the copy itself can admit this device. */
  | "ask-keepers"
  /** Like `ask-keepers`, but the account's other devices are asked too. */
  | "ask-keepers-and-devices"
  /** The keepers and devices of this device's teams are asked, one by one. */
  | "ask-teams"
  /** This node knows nobody to ask, so the user must give an address. */
  | "needs-address";

export function planRecovery(facts: RecoveryFacts): RecoveryVerdict {
  // A join also repairs the node's own copy: it admits a removed device again, and brings missing keys.
  if (facts.copy === "own" && !facts.hasEnded && !facts.isLocked) return "inside";
  if (facts.hasAddress) return "ask-address";
  if (facts.copy === "own") return "ask-keepers-and-devices";
  if (facts.copy === "imported") return "ask-keepers";
  return facts.isMoving ? "ask-teams" : "needs-address";
}

/** Whether another peer may help after a join has failed like this. */
export function mayAskNext({ code }: LatticeError): boolean {
  return code === "not-found" || code === "unavailable";
}

/**
 * Prefers `unavailable` to `not-found`. A peer that has not answered may have the account, and `not-found` would make
 * the user doubt their phrase.
 */
export function failureToReport(failures: readonly LatticeError[]): LatticeError | undefined {
  return failures.find(({ code }) => code === "unavailable") ?? failures[0];
}
