/**
 * Chooses the other members and keepers that an invite or a link names, and their addresses. The holder of the token
 * can then join while the token's maker is offline or unreachable. A token has room for only a few of each, so the most
 * useful come first.
 *
 * A *link* is a token that admits nobody, and only leads a member back. `root` is the store that holds the members.
 */
import type { Store } from "@lattice/kernel";
import type { PubKey } from "@lattice/model";
import { isForBrowsers, parseBrowserEndpoint, scopeOf, SCOPES } from "@lattice/net";
import type { InviteToken, Role } from "@lattice/systemstore";
import type { Named } from "../../../reach/dialler.ts";
import {
  INVITE_ADDRESSES_MAX,
  INVITE_BROWSER_ADDRESSES_MAX,
  INVITE_RELAYS_MAX,
} from "../../../reach/limits.ts";
import type { Reach } from "../../../reach/reach.ts";
import type { LastSeen } from "../../../sessions/last-seen.ts";
import type { Membership } from "../../../stores/membership.ts";

interface ContactPorts {
  readonly membership: Membership;
  readonly reach: Reach;
  readonly lastSeen: LastSeen;
}

/**
 * The contacts of an invite for this role: the keepers and the members that can write, which can all let a newcomer in.
 * The first few peers are kept even if they only read, because they can *relay*: pass a connection on to another
 * member. `admits` marks the keepers and the admins that can give this role, which the token's holder asks first.
 */
export function helpersOfInvite(
  root: Store,
  role: Role,
  ports: ContactPorts,
): NonNullable<InviteToken["helpers"]> {
  const { roster } = root;
  // Nobody can dial a member that runs in a web page, so it would waste a place in the token.
  const nodes = contactsOf(root, ports).filter(({ peer }) => !ports.reach.book.isPage(peer));
  return nodes
    .map((contact) => ({
      ...contact,
      admits: contact.isKeeper === true || roster.canGrant(contact.peer, role),
    }))
    .filter(({ admits, peer }, at) => admits || at < INVITE_RELAYS_MAX || roster.can(peer, "write"));
}

/**
 * All peers of a store, the most likely to answer first: the keepers, which are servers, then those with a public
 * address that has worked, then those that were seen most recently.
 */
export function contactsOf(root: Store, { membership, reach: { book }, lastSeen }: ContactPorts): Named[] {
  const peers = membership.peersOf(root).map((peer) => ({
    peer,
    isKeeper: membership.isKeeper(root, peer),
    isPublic: book.contact(peer).proven.some((address) => scopeOf(address) === "public"),
    seenMs: lastSeen.heardMs(peer),
  }));
  peers.sort(
    (a, b) =>
      Number(b.isKeeper) - Number(a.isKeeper) ||
      Number(b.isPublic) - Number(a.isPublic) ||
      b.seenMs - a.seenMs,
  );
  return peers.map(({ peer, isKeeper }) => ({
    peer,
    ...(isKeeper && { isKeeper }),
    addresses: bestAddresses(peer, book),
  }));
}

/**
 * A few addresses for nodes, and a few for web pages. The first is a `proven` one, at which this node has reached the
 * peer. Then come public ones before private ones, because the token's holder may be in any network.
 */
function bestAddresses(peer: PubKey, book: Reach["book"]): string[] {
  const scopeRank = (address: string): number => SCOPES.indexOf(scopeOf(address));
  // `candidates` are those that this node would dial, best first. `addresses` adds the rest, which the token's holder
  // may be able to use. The sort is stable, and the set drops repetitions.
  const known = [...book.candidates(peer), ...book.addresses(peer)].sort(
    (a, b) => scopeRank(a) - scopeRank(b),
  );
  const best = [...new Set([...book.contact(peer).proven.slice(0, 1), ...known])];

  const forNodes = best.filter((address) => !isForBrowsers(address)).slice(0, INVITE_ADDRESSES_MAX);
  const forPages = best.filter(isLastingForPages).slice(0, INVITE_BROWSER_ADDRESSES_MAX);
  return [...forNodes, ...forPages];
}

/** This leaves out WebTransport, whose addresses are long, and expire with their certificate. */
function isLastingForPages(address: string): boolean {
  const carrier = parseBrowserEndpoint(address)?.carrier;
  return carrier === "webrtc" || carrier === "websocket";
}
