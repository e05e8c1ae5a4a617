/** Invites in links: `https://example.org/notes#lattice1…`. Browsers do not send what follows `#` to any server. */
import { inviteIn, problemOf, type Problem } from "@lattice/handle";
import { LatticeError } from "@lattice/model";
import { tokenInLink } from "@lattice/model/internal/pasted";

/** After these, neither time nor the user can make the link work in this browser. */
const FINAL: readonly Problem["code"][] = [
  "invite-invalid",
  "invite-expired",
  "invite-used",
  "invite-needed",
  "invalid-argument",
  "already-member",
  "join-refused",
  "removed",
];

const inUse = new Set<string>();

/**
 * Returns the invite in the address of this page. It stays there until a join with it succeeds or can never succeed, so a reload
 * loses nothing. Undefined if there is none, and outside a page, such as in a worker or on a server that renders the page.
 */
export function peekInvite(): string | undefined {
  return "history" in globalThis ? inviteIn(location.href) : undefined;
}

/**
 * Like `peekInvite`, for a link from `account.link()`. Ask the user before you join with it, because its maker gets all teams that
 * this browser creates or joins.
 */
export function peekAccountLink(): string | undefined {
  return "history" in globalThis ? tokenInLink(location.href, ["account"]) : undefined;
}

/** Like `peekInvite`, but removes the invite from the address bar and from this entry of the history. */
export function takeInvite(): string | undefined {
  return take(peekInvite());
}

/** Like `peekAccountLink`, but removes the link. */
export function takeAccountLink(): string | undefined {
  return take(peekAccountLink());
}

/** Removes a link from the address when `use` has a result, or has failed for good. If calls are nested, the outer one decides. */
export async function usingLink<T>(link: string, use: () => Promise<T>): Promise<T> {
  if (typeof link !== "string" || inUse.has(link)) return await use();
  const token = tokenInLink(link, ["invite", "link", "account"]) ?? link;
  let isOver = false;
  inUse.add(link);
  try {
    const result = await use();
    isOver = result !== undefined;
    return result;
  } catch (error) {
    const isOfOtherType = "storeType" in LatticeError.from(error).details;
    isOver = isOfOtherType || FINAL.includes(problemOf(error).code);
    throw error;
  } finally {
    inUse.delete(link);
    if (isOver && token === (peekInvite() ?? peekAccountLink())) take(token);
  }
}

function take(token: string | undefined): string | undefined {
  if (token !== undefined) history.replaceState(history.state, "", location.href.split("#", 1)[0]);
  return token;
}
