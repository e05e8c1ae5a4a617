/**
 * The problems with a recovery phrase that several operations of an account report. `coded` gives each a code, so that
 * apps can react to it without reading its text.
 *
 * Two kinds of advice ask the user to type the phrase. `confirm-phrase` is for a phrase that is still on this device,
 * which can show it first. `check-phrase` is for one that the device no longer has, so the user needs their own copy.
 */
import { advice, coded, LatticeError, reason, type Reason } from "@lattice/model";

export const OTHER_PHRASE = "this is another recovery phrase than that of this device";

/**
 * A device keeps a new phrase until the user has typed it back. Until then, the phrase is lost or stolen with the
 * device. So the status warns with this text, and steps that rely on the phrase, such as a sign-out, refuse with it.
 */
export const PHRASE_UNSAVED: Reason = coded(
  "phrase-unsaved",
  {},
  reason`the recovery phrase is only on this device: ${advice("confirm-phrase", "write it down, and type it back")}`,
);

/**
 * A passkey can hold the phrase. A *bound* one, such as a security key, has no backup. So a sign-in or a sign-out with
 * it does not show that the user will still have the phrase after losing their devices.
 */
export const PHRASE_IN_BOUND_PASSKEY: Reason = coded(
  "phrase-unconfirmed",
  {},
  reason`the passkey that you have used is not backed up, and is lost with its device: let it show its words, write them down, and ${advice("check-phrase", "type them back")}`,
);

/** The user has removed a device or left a team with the option `withoutPhrase`, which says that the phrase is lost. */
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
 * A person can make a phrase for single stores without having an account. A new account must then use that phrase. With
 * a second one, the user would have two to keep, and the new one could not remove older devices from those stores. The
 * failed call may not take a phrase, so the advice names the call that does: saving the account.
 */
export function needsExistingPhrase(): LatticeError {
  const text = reason`this device's person has a recovery phrase already: ${advice("save-account", "save the account")} with it first`;
  return new LatticeError("failed-precondition", coded("phrase-needed", {}, text));
}

export function wrongPhrase(text: Reason): LatticeError {
  return new LatticeError("permission-denied", coded("phrase-wrong", {}, text));
}
