/** Tells the peer once where the members are, in an unsigned form. */
import type { sync } from "@lattice/proto";
import type { SessionExtension, SharedPort } from "../extension.ts";

export interface AddressExchange {
  /** The addresses of all members, including this node. */
  list(): sync.PeerAddresses[];
  learn(peers: readonly sync.PeerAddresses[]): void;
}

export function addresses(session: SharedPort, book: AddressExchange): SessionExtension {
  return {
    open: () => session.send({ oneofKind: "addresses", addresses: { peers: book.list() } }),
    receive: { addresses: ({ peers }) => book.learn(peers) },
  };
}
