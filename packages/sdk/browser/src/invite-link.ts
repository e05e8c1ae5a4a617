/** Invites in links: `https://example.org/notes#lattice1…`. Browsers do not send what follows `#` to any server. */
import { inviteIn } from "@lattice/handle";
import { tokenInLink } from "@lattice/model/internal/pasted";

/**
 * Returns the invite in the address of this page, and removes it from the address bar and from this entry of the
 * history. Undefined if there is none, and outside a page, such as in a worker or on a server that renders the page.
 */
export function takeInvite(): string | undefined {
  if (!("history" in globalThis)) return undefined;
  const invite = inviteIn(location.href);
  if (invite !== undefined) history.replaceState(history.state, "", location.href.split("#", 1)[0]);
  return invite;
}

/**
 * Like `takeInvite`, for a link from `account.link()`. Ask the user before you join with it, because its maker gets all teams that
 * this browser creates or joins.
 */
export function takeAccountLink(): string | undefined {
  const link = "history" in globalThis ? tokenInLink(location.href, ["account"]) : undefined;
  if (link !== undefined) history.replaceState(history.state, "", location.href.split("#", 1)[0]);
  return link;
}
