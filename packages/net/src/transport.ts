/**
 * The transport port: authenticated, bidirectional channels for frames between two identities. The transport
 * proves the peer's public key.
 */
import type { PubKey } from "@lattice/model";
import type { Scope } from "./address.ts";
import type { Traversal } from "./traversal.ts";

/** How a channel gets to its peer. */
export type Route =
  /** `address` is the one that this node dialled, or the one that the peer dialled from. */
  | { readonly kind: "direct"; readonly address: string; readonly scope: Scope }
  | { readonly kind: "relayed"; readonly relay: PubKey };

export interface Channel extends AsyncDisposable {
  readonly peer: PubKey;
  readonly protocol: string;
  /** Whether this side opened the channel. */
  readonly outbound: boolean;
  /** Undefined within one process. */
  readonly route?: Route | undefined;
  /**
   * Queues a copy of a frame of 1 to `FRAME_BYTES_MAX` bytes. Resolves when there is room for the next one,
   * so a sender that awaits it has a bounded queue. Rejects with `closed` if this side closed or the channel
   * broke, `too-large`, or `invalid-argument` for an empty frame.
   */
  send(frame: Uint8Array): Promise<void>;
  /**
   * The frames from the peer, in order. Ends, and never throws, when the peer closed its side or the channel
   * broke; an incomplete frame is discarded. A slow reader slows down the sender. An empty frame or one above
   * the limit aborts the channel. Can be iterated only once.
   */
  readonly frames: AsyncIterable<Uint8Array>;
  /**
   * Sends what is queued, then closes this side. What the peer still sends can be read until it closes, too.
   * Close or abort every channel: it is released only when both sides have closed. Can be called twice; never
   * rejects.
   */
  close(): Promise<void>;
  /** Closes both sides immediately. Queued and unread frames may be lost. */
  abort(): void;
  /** True if this side closed or the channel broke. */
  readonly closed: boolean;
}

export interface OpenOptions {
  /** Addresses of the peer, best first. Used if there is no connection or it is dead. */
  readonly addresses?: readonly string[];
  /** The nearest scope that names among the addresses may resolve to. Default: any. */
  readonly nameScope?: Scope;
  /** Tried after the addresses, best first. */
  readonly tunnels?: readonly Tunnel[];
  /** The head start of the addresses over the tunnels. */
  readonly headStartMs?: number;
  /** Ignores existing connections through tunnels. */
  readonly isDirect?: boolean;
  readonly signal?: AbortSignal;
}

/** A way to a peer through a relay. The transport authenticates the peer and encrypts end to end. */
export interface Tunnel {
  readonly relay: PubKey;
  /** Returns a channel to the relay, which passes its frames to the peer and back. */
  open(signal: AbortSignal): Promise<Channel>;
}

export interface Transport extends AsyncDisposable {
  readonly self: PubKey;
  /** Undefined if the transport has no routers to get through. */
  readonly traversal?: Traversal | undefined;
  /** Nodes and pages dial different kinds of addresses. Default: all. */
  canDial?(address: string): boolean;
  /** Returns the addresses at which others can reach this node, as multiaddrs without the /p2p part. */
  addresses(): readonly string[];
  /**
   * Passes channels that peers open for `protocol` to `accept`, instead of an earlier handler. If it throws
   * or rejects, only that channel is aborted.
   */
  handle(protocol: string, accept: (channel: Channel) => void): void;
  /**
   * Opens a channel. Rejects with `unavailable` if the peer is unreachable or does not speak `protocol`,
   * `cancelled` if the signal aborts, and `closed` if this transport is closed.
   */
  open(peer: PubKey, protocol: string, options?: OpenOptions): Promise<Channel>;
  /** Aborts all connections to a peer. */
  disconnect(peer: PubKey): Promise<void>;
  /** Closes all channels, gives them a moment to end normally, and stops listening. Can be called twice. */
  close(): Promise<void>;
}
