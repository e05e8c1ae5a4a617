/** A link is a ticket to the account with a head of its own, so that nobody takes it for an invite (accounts.md). */
import { advice, coded, LatticeError, reason } from "@lattice/model";
import { tokenBody } from "@lattice/systemstore";

const HEAD = "latticeaccount2";

export function linkOfTicket(token: string): string {
  return token.replace(/^lattice/, "latticeaccount");
}

export function isAccountLink(text: string): boolean {
  return tokenBody(HEAD, text) !== undefined;
}

/** Throws `invalid-argument` if the text is not a link. */
export function ticketOfLink(link: string): string {
  const body = tokenBody(HEAD, link);
  if (body !== undefined) return `lattice2${body}`;
  const said = reason`this is not the link of an account, which starts with "latticeaccount2"; with an invite, ${advice("join-team", "join the team")}`;
  throw new LatticeError("invalid-argument", coded("link-not-for-account", {}, said));
}

export function assertNoAccountLink(text: string): void {
  if (!isAccountLink(text)) return;
  const said = reason`this link adds a device to somebody's account: if that is yours, ${advice("join-account", "join the account")}`;
  throw new LatticeError("invalid-argument", coded("link-for-account", {}, said));
}
