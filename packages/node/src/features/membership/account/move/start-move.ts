/**
 * Decides when a device that already has an account may enter another one, by a link or a phrase (accounts.md).
 *
 * The device then *moves*: it takes all its teams along. Through a stranger's link, that would give the teams to the
 * stranger. So the user must show the phrase of the link's account. The exception is a device whose account is
 * *implicit*: the node has created it unasked, and the user has never used it as one. Such an account must not block
 * the one that the user chooses.
 */
import { codeIn, equalBytes, reasonOf, type Hash, type Reason } from "@lattice/model";
import { decodeInviteToken } from "@lattice/systemstore";
import { inviteOfAccountLink } from "../../joining/account-link.ts";
import type { Move } from "./move.ts";
import type { OwnAccount } from "../own-account.ts";
import { needsPhrase, wrongPhrase } from "../phrase-errors.ts";

export interface EntryRequest {
  readonly link?: string;
  readonly phrase?: string;
  readonly signal: AbortSignal;
}

/** Runs `enter`, which joins or recovers an account. If only an implicit account is in its way, moves out of that. */
export async function enterOrMove<Result>(
  { own, move }: { readonly own: OwnAccount; readonly move: Move },
  { link, ...request }: EntryRequest,
  enter: () => Promise<Result>,
): Promise<{ result: Result; warnings: Reason[] }> {
  try {
    return { result: await enter(), warnings: [] };
  } catch (error) {
    const hasOtherAccount = codeIn(reasonOf(error))?.code === "account-exists";
    if (!hasOtherAccount || !own.isImplicit) throw error;
    const linked = link === undefined ? {} : { linked: accountOfLink(link) };
    return await move.run({ ...request, ...linked }, enter);
  }
}

/** Returns the phrase. Throws unless the link leads to that phrase's account. */
export function provenPhraseOfLink(own: OwnAccount, link: string, phrase: string | undefined): string {
  const linkedAccount = accountOfLink(link);
  if (phrase === undefined) throw needsPhrase("the phrase of the link's account must show that it is yours");
  if (equalBytes(own.genesisOf(phrase).hash, linkedAccount)) return phrase;
  throw wrongPhrase(
    "this is not the phrase of the account that has made the link: give that of the other device",
  );
}

function accountOfLink(link: string): Hash {
  return decodeInviteToken(inviteOfAccountLink(link)).genesisHash;
}
