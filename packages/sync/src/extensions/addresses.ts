/** Tells the peer once where the members are, in the unsigned form that all releases understand. */
import type { sync } from "@lattice/proto";
import type { SessionExtension, SharedPort } from "../extension.ts";
import { readableAddresses } from "../compat/short-addresses.ts";

export interface AddressExchange {
  /** The addresses of all members, including this node. */
  list(): sync.PeerAddresses[];
  learn(peers: readonly sync.PeerAddresses[]): void;
}

export function addresses(session: SharedPort, book: AddressExchange): SessionExtension {
  return {
    open: () => {
      const peers = readableAddresses(book.list(), session.software!.level);
      session.send({ oneofKind: "addresses", addresses: { peers } });
    },
    receive: { addresses: ({ peers }) => book.learn(peers) },
  };
}
