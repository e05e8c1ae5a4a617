/**
 * Converts between the link that adds a device to an account and the invite in it (accounts.md).
 *
 * An account is a private store with one member, so a new device joins it with an ordinary invite for a device. But its
 * holder gets into all teams of the account. So users see it with another prefix, as a *link*, and nobody takes it for
 * the invite to one team. The rest of the text is the same:
 *
 *   invite  lattice2…
 *   link    latticeaccount2…
 */
import { advice, coded, LatticeError, reason } from "@lattice/model";
import { tokenBody } from "@lattice/systemstore";

const PREFIX = "latticeaccount2";

/** The "2" in both prefixes is the version of the format, and stays. */
export function accountLinkOf(token: string): string {
  return token.replace(/^lattice/, "latticeaccount");
}

/** Also true of a link that is damaged, so that its user is told of that, and not that it is the wrong kind of text. */
export function isAccountLink(text: string): boolean {
  return tokenBody(PREFIX, text) !== undefined;
}

/** Throws `invalid-argument` if the text is not a link. */
export function inviteOfAccountLink(link: string): string {
  const body = tokenBody(PREFIX, link);
  if (body !== undefined) return `lattice2${body}`;
  const message = reason`this is not the link of an account, which starts with "latticeaccount2"; with an invite, ${advice("join-team", "join the team")}`;
  throw new LatticeError("invalid-argument", coded("link-not-for-account", {}, message));
}

/** For calls that expect the invite or the link of a team. Throws `invalid-argument`. */
export function assertNoAccountLink(text: string): void {
  if (!isAccountLink(text)) return;
  const message = reason`this link adds a device to somebody's account: if that is yours, ${advice("join-account", "join the account")}`;
  throw new LatticeError("invalid-argument", coded("link-for-account", {}, message));
}
