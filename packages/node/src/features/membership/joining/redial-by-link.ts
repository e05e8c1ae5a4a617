/**
 * Reconnects a node that has a store already to its members, at the addresses in a link. That helps if the members have
 * moved, and the addresses that the node knows no longer work. `Node.findByLink` calls it.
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
    // A dial that succeeds saves its address as one that works. The aim is such an address, so no relays are tried. The
    // scope "machine" lets a host name resolve to any address, even a local one.
    const channel = await dialler.openInvited({ ...member, nameScope: "machine" }, SYNC_PROTOCOL, {
      relays: [],
      signal,
    });
    // The channel only shows that the member is reachable. Starting a session on it would replace one that works, so
    // the connector starts those that are missing. With `hasNewRoute`, it also repeats a dial that is still waiting for
    // an old address.
    channel.abort();
    connector.redial(member.peer, { hasNewRoute: true });
  };
  // Errors are ignored, because the addresses in a link may be old too. The connector's own dials go on, and report
  // theirs.
  await Promise.allSettled(members.map(find));
}
