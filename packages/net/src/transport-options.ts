/** Where and how the transport of a node listens. */
import type { Clock, Reason } from "@lattice/model";
import type { BrowserCarrier } from "./browser-address.ts";
import type { DiscoveryOutcome } from "./lan/discovery.ts";
import type { PortMappingOutcome } from "./port-mapping/outcome.ts";

export interface ListenAddress {
  /** An IP address of this machine or a name that resolves to one. `0.0.0.0` and `::` mean all addresses. */
  readonly host: string;
  /** For UDP and TCP. Default: a free port. If it is taken, a free one is used; see `addresses()`. */
  readonly port?: number;
  /** Whether to go on without this address if the machine lacks it. */
  readonly isOptional?: boolean;
}

/** How a node listens for pages, on the same hosts as for nodes. */
export interface BrowserListening {
  /** Default: all. */
  readonly carriers?: readonly BrowserCarrier[] | undefined;
  /** TCP for WebSocket, UDP for the others. Default, and if one is taken: a free port. */
  readonly ports?: Readonly<Partial<Record<BrowserCarrier, number>>>;
  /** Decides which certificates are current. Default: the system's. */
  readonly clock?: Clock;
  /** Called during the start, if a carrier or its port is not available. */
  readonly onWarning?: (warning: Reason) => void;
}

export interface ConnectionRefusal {
  /** Whether the limit is for one host, or for all together. */
  readonly limit: "host" | "total";
  /** Empty if it is unknown. */
  readonly host: string;
}

export interface Libp2pTransportOptions {
  /** The Ed25519 seed of this node's identity, 32 bytes. */
  readonly seed: Uint8Array;
  /** Empty for a node that only dials. */
  readonly listen: readonly ListenAddress[];
  /** Outside addresses that lead to this node, as `HOST[:PORT]`, multiaddrs or `wss://` URLs. The default port is its own. */
  readonly announce?: readonly string[];
  /** If all of `announce` are `wss://` URLs, `addresses()` has no others. Default: false. */
  readonly hidesBehindProxy?: boolean;
  /** IP addresses or subnets of reverse proxies. The limits for one host then apply to the clients in `X-Forwarded-For`. */
  readonly trustProxy?: readonly string[] | undefined;
  /** Called when a limit refuses a connection. */
  readonly onRefusal?: (refusal: ConnectionRefusal) => void;
  /** Default: pages cannot connect. */
  readonly browsers?: BrowserListening | undefined;
  /** Allows multicast in the networks where it listens. Default: false. */
  readonly discovery?: boolean;
  /** Called when multicast fails in a network, and when it works again. */
  readonly onDiscovery?: (outcome: DiscoveryOutcome) => void;
  /** Allows asking the router to forward its port. Default: false. */
  readonly portMapping?: boolean;
  /** Called after the first attempt, and whenever the outcome changes. */
  readonly onPortMapping?: (outcome: PortMappingOutcome) => void;
  /**
   * QUIC dials from sockets that are bound on all addresses. Without it, the node dials the same port by TCP, and still accepts both.
   * Default: true, unless the node listens only on the loopback.
   */
  readonly dialsQuic?: boolean;
  /** Called during the start if QUIC's native library does not load or start. The node then uses only TCP. */
  readonly onWithoutQuic?: () => void;
  /** Default: 300. */
  readonly connectionCountMax?: number;
  /** Timeout for dialling a peer over all its addresses. */
  readonly dialTimeoutMs?: number;
}
