/**
 * Carries messages between the members of a cluster.
 *
 * It may lose, duplicate, delay and reorder messages, but never changes them or delivers them to the wrong
 * member. Raft recovers from lost messages, so none are stored for unreachable members.
 */
import type { MemberId } from "./ids.ts";
import type { Message } from "./message.ts";

export interface RaftTransportEvents {
  readonly received: (message: Message) => void;
  /** The connection broke, and the member has probably crashed. See `Raft.peerLost`. */
  readonly lost: (member: MemberId) => void;
}

export interface RaftTransport extends AsyncDisposable {
  /** Never waits and never throws. The message must not be modified afterwards. */
  send(message: Message): void;
  /** May be called twice. */
  close(): Promise<void>;
}
