/** For release 0.1, which treats an address of over 256 characters as a protocol violation. */
import type { sync } from "@lattice/proto";

const ADDRESS_CHARS_MAX = 256;

/** Removes the addresses that a peer of this level cannot read. Release 0.1 sends no level, which reads as 0. */
export function readableAddresses(peers: readonly sync.PeerAddresses[], level: number): sync.PeerAddresses[] {
  if (level > 0) return [...peers];
  return peers
    .map(({ peer, addresses }) => ({ peer, addresses: shortAddresses(addresses) }))
    .filter(({ addresses }) => addresses.length > 0);
}

export function shortAddresses(addresses: readonly string[]): string[] {
  return addresses.filter(({ length }) => length <= ADDRESS_CHARS_MAX);
}
