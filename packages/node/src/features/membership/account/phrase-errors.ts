/** The problems with a recovery phrase that several operations of an account report. */
import { advice, coded, LatticeError, reason, type Reason } from "@lattice/model";

export const PHRASE_UNSAVED: Reason = coded(
  "phrase-unsaved",
  {},
  reason`the recovery phrase is only on this device: ${advice("confirm-phrase", "write it down, and type it back")}`,
);

/** The user has given no phrase, and the operation cannot go on without one. */
export function needsPhrase(why: string): LatticeError {
  const text = reason`${why}: ${advice("give-phrase", "give the phrase")}`;
  return new LatticeError("permission-denied", coded("phrase-needed", {}, text));
}

/**
 * The person has a phrase from before they had an account. A new account must use that phrase, and not draw a second
 * one.
 */
export function needsExistingPhrase(): LatticeError {
  const text = reason`this device's person has a recovery phrase already: ${advice("save-account", "save the account")} with it first`;
  return new LatticeError("failed-precondition", coded("phrase-needed", {}, text));
}

export function wrongPhrase(text: string): LatticeError {
  return new LatticeError("permission-denied", coded("phrase-wrong", {}, text));
}
