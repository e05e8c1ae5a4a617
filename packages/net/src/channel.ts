/** A channel carries frames between two nodes, in order and with back-pressure. */
import type { PubKey } from "@lattice/model";
import type { Scope } from "./address.ts";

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
