/**
 * The messages between the processes of a *fleet*: a keeper on several machines. One process *owns* each team, but any
 * may have a client's connection.
 *
 * A *link* is a channel between two processes. Its first frame is a request and the first frame back is the answer,
 * both as JSON. After "serve" and "open", the rest of the link carries the frames of a client's channel. After other
 * requests, it is closed. Only the keeper's own processes can open a link, so its messages are not validated.
 *
 * Processes of two releases run together during an update, so fields may only be added.
 */
import type { CallName, CallRequest } from "@lattice/keeper/internal";
import { LatticeError, type ErrorCode } from "@lattice/model";
import { continueChannel, type Channel, type Route } from "@lattice/net";
import type { ProcessAddress } from "../owners/lease.ts";

/** Describes a client's channel. */
export interface Client {
  /** The client's key, in hex. The process that has its connection has authenticated it, and the others trust that. */
  readonly peer: string;
  readonly protocol: string;
  /** How the client is connected, which the owner cannot see itself. Undefined if the transport does not say. */
  readonly route?: Route | undefined;
}

/** In these comments, "you" is the process that gets the request. */
export type Request =
  /** Serve this client's channel, as the owner of the team or after taking it. */
  | { readonly kind: "serve"; readonly team: string; readonly client: Client }
  /**
   * This client wants to be relayed to another member, and `first` is its request in hex, which names no team. The
   * result is the id of a team that is open in your process and would relay for it, if there is one.
   */
  | { readonly kind: "relay"; readonly peer: string; readonly first: string }
  /** Open a channel to this client, which is connected to you. The result is the channel's route. */
  | { readonly kind: "open"; readonly client: Client }
  /**
   * Run one of the keeper's calls on the team `request.id`, such as adding or deleting it, as its owner or after taking
   * it. The result is that of the call.
   */
  | { readonly kind: "call"; readonly name: CallName; readonly request: CallRequest<CallName> }
  /**
   * A greeting goes to all processes, and serves two independent uses. Every few seconds, one without `accounts` checks
   * the setup: you must be reachable, and your result, the addresses that you announce to clients, must match the
   * sender's. After the operator has changed the limits of some customers, one names those in `accounts`, and you read
   * them again. Its sender ignores the result.
   */
  | { readonly kind: "hello"; readonly accounts: readonly string[] };

/**
 * A request as it is sent. `to` is the id of the process that it is meant for, because another process may have that
 * address by now. That one aborts the link. `from` lets an owner reach the client through the sender.
 */
export type Envelope = Request & { readonly from: ProcessAddress; readonly to: string };

/**
 * A process has its id from its *lease*, the row in the database that shows that it lives. While it has no lease, it
 * sends this as `from.id`.
 */
export const NO_PROCESS_ID = "";

/** At most one of the fields is set. */
export interface Answer<Result = unknown> {
  readonly result?: Result;
  readonly error?: {
    readonly code: ErrorCode;
    readonly message: string;
    readonly details: LatticeError["details"];
  };
  /** The process does not own the team, so the sender looks for the owner again. */
  readonly hasMoved?: true;
}

export interface Received<Value> {
  readonly value: Value;
  /** The link, from its second frame on. */
  readonly rest: Channel;
}

export function sendJson(link: Channel, value: Answer | Envelope): Promise<void> {
  return link.send(Buffer.from(JSON.stringify(value)));
}

/** Reads the first frame of a link. Resolves with undefined if the link ends before that. */
export async function readJson<Value>(link: Channel): Promise<Received<Value> | undefined> {
  // Leaving a `for await` would end the reading for good, so this takes one frame and passes the iterator on.
  const frames = link.frames[Symbol.asyncIterator]();
  const first = await frames.next();
  if (first.done === true) return undefined;
  return {
    value: JSON.parse(new TextDecoder().decode(first.value)) as Value,
    rest: continueChannel(link, frames),
  };
}

export function errorAnswer(cause: unknown): Answer {
  const { code, message, details } = LatticeError.from(cause);
  return { error: { code, message, details } };
}
