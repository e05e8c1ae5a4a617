/**
 * The network between members. It carries Raft messages, which may be lost, and calls, which are answered or
 * fail. There are implementations over TCP and TLS (tcp-peers.ts), and in memory for tests and simulations
 * (memory-peers.ts).
 *
 * Rules
 *  1. A connection starts with the cluster, the sender and the receiver. If one of them is wrong, or the sender is no longer
 *     a member, it is refused with a reason.
 *  2. Messages to a member are dropped if it is unreachable or its queue is full. Calls then fail at once.
 *  3. Chunks of snapshots have their own connection, so that they never delay heartbeats.
 *  4. Everything sent in one turn of the event loop leaves together, at the end of the turn or at `flush`.
 */
import type { LogIndex, MemberId, Message, RaftTransport, RaftTransportEvents } from "@lattice/raft";

/** A 48-bit number, never 0. */
export type ClusterId = number;

export interface PeerAddress {
  readonly host: string;
  readonly port: number;
  readonly tls: boolean;
}

/** If it throws, the caller gets a `LatticeError` with the same code, message and details. */
export type CallHandler = (
  request: Uint8Array,
  caller: {
    /** `NOBODY` if a non-member calls an open method. */
    readonly member: MemberId;
  },
) => Uint8Array | Promise<Uint8Array>;

export interface HandleOptions {
  /** Whether non-members may call the method. Default: false. */
  readonly isOpen?: boolean;
}

export interface CallOptions {
  readonly signal: AbortSignal;
}

/** A member's answer to a non-member. */
export interface Introduction {
  readonly cluster: ClusterId;
  readonly member: MemberId;
  readonly answer: Uint8Array;
}

export type RefusedBecause =
  /** This member was removed from the cluster, or dismissed. */
  | "removed"
  /** The other member has left this one behind, and refuses it for good. */
  | "banned"
  /** The address belongs to another cluster. */
  | "wrong-cluster"
  /** The address belongs to another member. */
  | "wrong-member"
  /** The other member uses another version of the protocol. */
  | "wrong-version";

export interface PeerEvents extends RaftTransportEvents {
  /** Another member refused a connection, and the cause is not temporary. */
  readonly refused: (by: MemberId, because: RefusedBecause, text: string) => void;
  /** Either member connected to the other, which may have restarted since the last time. */
  readonly connected?: ((member: MemberId) => void) | undefined;
  /** A long message or call is arriving from a member, and its heartbeats or replies wait behind it. */
  readonly arriving?: ((member: MemberId) => void) | undefined;
  /** A packet was dropped, a call was refused, or a non-member's connection was. */
  readonly limitMet?: ((limit: PeerLimit) => void) | undefined;
}

export type PeerLimit = "peer-queue" | "peer-calls" | "peer-strangers";

export interface PeerNetwork extends RaftTransport {
  readonly cluster: ClusterId;
  /**
   * Replaces the known members, and closes connections to all others. `asOf` is the log index of this
   * membership. A refused node is told this index, so it knows whether it was removed or is not known yet.
   */
  setPeers(peers: ReadonlyMap<MemberId, readonly PeerAddress[]>, asOf: LogIndex): void;
  /** Registers a method for others to call. Do it before the first message can arrive. */
  handle(method: string, handler: CallHandler, options?: HandleOptions): void;
  /**
   * Rejects with `unavailable` if the member is unreachable or the connection is lost. The detail `outcome`
   * is then `not-sent`, or `unknown` if the call may have succeeded. Rejects with `cancelled` if the signal
   * is aborted; the call may still succeed.
   */
  call(to: MemberId, method: string, request: Uint8Array, options: CallOptions): Promise<Uint8Array>;
  /** Calls an open method of any member as a non-member. */
  introduce(
    address: PeerAddress,
    method: string,
    request: Uint8Array,
    options: CallOptions,
  ): Promise<Introduction>;
  send(message: Message): void;
  /**
   * Closes the connections that a member has opened, and tells it why, as if it had been removed. So it
   * stops, but it can reconnect later. Returns false if it had none open.
   */
  dismiss(member: MemberId, why: string): boolean;
  /** Sends everything now. */
  flush(): void;
}
