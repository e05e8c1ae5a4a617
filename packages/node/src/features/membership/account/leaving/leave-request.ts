/** What a user gives to leave a team or delete an account, and which phrase that call then uses. */
import { advice, coded, LatticeError, reason } from "@lattice/model";
import type { OwnAccount } from "../own-account.ts";
import type { LeaveChoices } from "./leaving-rules.ts";

export interface LeaveRequest extends LeaveChoices {
  /**
   * The recovery phrase. A key can remove only younger keys of its person, so only the phrase can take all devices out
   * of a team.
   */
  readonly phrase?: string | undefined;
  readonly signal: AbortSignal;
}

/**
 * Returns the account's phrase: the given one, or else the one that is still on this device. Without either, it throws
 * an error that names the `action`, unless the user says that the phrase is lost. It returns undefined then.
 */
export function phraseFor(own: OwnAccount, request: LeaveRequest, action: string): string | undefined {
  const phrase = request.phrase ?? own.phrase.unsaved;
  if (phrase !== undefined) {
    own.phrase.assert(phrase);
    return phrase;
  }
  if (request.withoutPhrase === true) return undefined;
  const text = reason`${action} needs the recovery phrase: ${advice("give-phrase", "give the phrase")}, or ${advice("without-phrase", "go on without it")} if it is lost`;
  throw new LatticeError("permission-denied", coded("phrase-needed", {}, text));
}
