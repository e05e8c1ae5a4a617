/**
 * The problems with a recovery phrase that several operations of an account report. `coded` gives each a code, so that
 * apps can react to it without reading its text.
 */
import { advice, coded, LatticeError, reason, type Reason } from "@lattice/model";

export const OTHER_PHRASE = "this is another recovery phrase than that of this device";

/** A device keeps a new phrase until the user has typed it back. This is both a warning and the reason of refusals. */
export const PHRASE_UNSAVED: Reason = coded(
  "phrase-unsaved",
  {},
  reason`the recovery phrase is only on this device: ${advice("confirm-phrase", "write it down, and type it back")}`,
);

/** A sign-in or a sign-out has got the phrase from a passkey that is not backed up. */
export const PHRASE_IN_BOUND_PASSKEY: Reason = coded(
  "phrase-unconfirmed",
  {},
  reason`the passkey that you have used is not backed up, and is lost with its device: let it show its words, write them down, and ${advice("check-phrase", "type them back")}`,
);

/** The user has said that the phrase is lost, by going ahead with `withoutPhrase`. */
export const PHRASE_LOST: Reason = coded(
  "phrase-lost",
  {},
  reason`you have said that the recovery phrase is lost: ${advice("new-phrase", "make a new one")}, or ${advice("check-phrase", "type it back")} if you have found it`,
);

/** The user has given no phrase, and the operation cannot go on without one. */
export function needsPhrase(why: string): LatticeError {
  const text = reason`${why}: ${advice("give-phrase", "give the phrase")}`;
  return new LatticeError("permission-denied", coded("phrase-needed", {}, text));
}

/**
 * The person has a phrase from before they had an account. A new account must use that phrase, and not generate a
 * second one. The call that has failed may have no argument for a phrase. So the advice is to save the account, which
 * takes one.
 */
export function needsExistingPhrase(): LatticeError {
  const text = reason`this device's person has a recovery phrase already: ${advice("save-account", "save the account")} with it first`;
  return new LatticeError("failed-precondition", coded("phrase-needed", {}, text));
}

export function wrongPhrase(text: Reason): LatticeError {
  return new LatticeError("permission-denied", coded("phrase-wrong", {}, text));
}
