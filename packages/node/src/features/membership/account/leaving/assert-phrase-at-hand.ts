/** A sign-out's check that the user can come back. A passkey may have been deleted since this device last read it. */
import { advice, coded, LatticeError, reason, type Reason } from "@lattice/model";
import type { OwnAccount } from "../own-account.ts";

/** Throws if a passkey may be all that holds the phrase, and the user has not just given the phrase. */
export function assertPhraseAtHand(own: OwnAccount, phrase: string | undefined): void {
  if (phrase !== undefined || own.phrase.evidence !== "synced-passkey") return;
  const text = reason`the phrase may be only in a passkey, which may have been deleted: ${advice("give-phrase", "give the phrase")} from that passkey or from your copy, ${advice("check-phrase", "confirm your copy")}, or ${advice("force", "force it")}`;
  throw new LatticeError("permission-denied", coded("phrase-needed", {}, text));
}

/**
 * Returns the doubt about the phrase that giving it settles, if any. A phrase that may have come from a passkey without
 * a backup settles nothing. Throws unless the phrase is the account's.
 */
export function doubtSettledBy(own: OwnAccount, phrase: string | undefined): Reason | undefined {
  if (phrase === undefined) return undefined;
  own.phrase.assert(phrase);
  return own.phrase.mayBeFromBoundPasskey ? undefined : own.phrase.whyUnsaved;
}
