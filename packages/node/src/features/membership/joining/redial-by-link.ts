/**
 * Looks for the members of a store at the addresses in a link, and reconnects to those that answer. That helps a node
 * that has the store already, if the members have moved and their known addresses no longer work. An app calls it
 * through `Node.findByLink` when it is asked to join such a store, and no member is connected.
 */
import { SYNC_PROTOCOL } from "@lattice/sync";
import type { StoreLink } from "@lattice/systemstore";
import type { Dialler, Named } from "../../../reach/dialler.ts";
import type { Connector } from "../../../sessions/connector.ts";

/** Resolves when every member has answered or failed. Never rejects. */
export async function redialByLink(
  { members }: StoreLink,
  dialler: Dialler,
  connector: Connector,
): Promise<void> {
  // This signal never aborts. The transport itself ends a dial when it takes too long, and when it closes.
  const { signal } = new AbortController();
  const find = async (member: Named): Promise<void> => {
    // A dial that succeeds saves its address as one that works. The aim is such an address, so no relays are tried. No
    // invite is involved: `openInvited` is the dial that takes its addresses from the caller.
    //
    // A host name that a peer has sent must not lead to this machine, or that peer could make this node probe it. The
    // user has given this link, so the scope "machine" lifts that limit, for all its members.
    const channel = await dialler.openInvited({ ...member, nameScope: "machine" }, SYNC_PROTOCOL, {
      relays: [],
      signal,
    });
    // The channel only shows that the member is reachable. A session on it would replace one that works, so the
    // connector is told to start only the missing sessions. With `hasNewRoute`, it also repeats a dial that is still
    // waiting for an old address.
    channel.abort();
    connector.redial(member.peer, { hasNewRoute: true });
  };
  // Errors are ignored, because the addresses in a link may be old too. The connector's own dials go on, and report
  // theirs.
  await Promise.allSettled(members.map(find));
}
