/**
 * Decides which account a device moves into when its user asks for a new recovery phrase. Core of `renewPhrase`.
 *
 * The phrase determines the account. So a device gets a new phrase by *moving*: it takes its teams into that phrase's
 * account, and then ends the old phrase.
 */

export interface RenewalFacts {
  /** What the user has given as the phrase to end. `former`: that of an earlier account. */
  readonly oldPhrase: "nothing" | "present" | "former" | "unknown";
  /** An earlier move of this device has begun, and has not finished. */
  readonly isMoving: boolean;
  /** The present account holds nothing. */
  readonly isUnused: boolean;
  /** The present account's phrase is still on this device, because the user has not confirmed their copy. */
  readonly hasUnsavedPhrase: boolean;
}

/**
 *   refuse                   The given phrase is not one of the person's.
 *   only-end                 The device has moved already, so only the old phrase is left to end.
 *   replace                  The device deletes its empty account, and creates one with a new phrase.
 *   move-to-new-phrase       The device generates a phrase, and moves into its account.
 *   move-to-unsaved-phrase   The device uses the phrase that it still has, and finishes any move into its account.
 */
type Renewal = "refuse" | "only-end" | "replace" | "move-to-new-phrase" | "move-to-unsaved-phrase";

export function planRenewal({ oldPhrase, isMoving, isUnused, hasUnsavedPhrase }: RenewalFacts): Renewal {
  // A move does not leave an unused account, so the old phrase would stay. Such an account is deleted first.
  if (oldPhrase === "present") return isUnused ? "replace" : "move-to-new-phrase";
  // During an unfinished move, the old phrase may still be `unknown` to the new account, so it is not refused.
  if (oldPhrase !== "nothing" && !isMoving) return oldPhrase === "former" ? "only-end" : "refuse";
  // A phrase that is still on this device is not lost, and may be that of an earlier attempt.
  return hasUnsavedPhrase ? "move-to-unsaved-phrase" : "move-to-new-phrase";
}
