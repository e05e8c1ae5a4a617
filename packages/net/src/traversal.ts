/** NAT traversal: what a transport can do to get through routers. The node decides when to do it, and for whom. */
import type { PubKey } from "@lattice/model";
import type { Channel } from "./channel.ts";

export interface Traversal {
  /** The transport's addresses without announced and mapped ones. */
  readonly listening: readonly string[];
  /** Calls `listener` when `addresses()` has changed, and when the machine has changed networks or woken up. */
  watch(listener: (change: "addresses" | "network") => void): void;
  /** Takes the far end of a `Tunnel`. Channels inside it go to the transport's handlers. */
  acceptTunnel(carrier: Channel): void;
  /** Asks a peer beyond the router where this node's QUIC dials come from. */
  outsideAddress(observer: PeerAddress): Promise<string>;
  /** Lets one dial through this node's router. Returns the address to dial. */
  openHole(hole: Hole): Promise<string>;
  /** Asks the router to forward this node's port from now on. Resolves after the first attempt; never rejects. */
  mapPort(): Promise<void>;
  /** Multicasts this node's beacon and asks other nodes for theirs. Answers them from now on. */
  searchNearby(beacons: Beacons): void;
  /** Whether `searchNearby` does anything. */
  readonly hasDiscovery: boolean;
}

export interface PeerAddress {
  readonly peer: PubKey;
  readonly address: string;
}

export interface Hole {
  /** Reports the outside address of the hole. */
  readonly observer: PeerAddress;
  /** The `outsideAddress` of the node that will dial. */
  readonly from: string;
  /** The TTL of the packets that open the hole. */
  readonly hopCount: number;
}

/** A beacon lets members recognize each other on a local network. `addresses` are those of its sender there. */
export interface Beacons {
  make(addresses: readonly string[]): Uint8Array;
  receive(addresses: readonly string[], beacon: Uint8Array): void;
}
