/**
 * What one process asks of another. A link begins with one request and its answer, as JSON. It may then carry the frames of a client.
 *
 * Processes of two releases run together during an update, so fields may only be added.
 */
import type { CallName, CallRequest } from "@lattice/keeper/internal";
import { LatticeError, type Clock, type ErrorCode } from "@lattice/model";
import { continueChannel, type Channel, type Route } from "@lattice/net";
import { hangUp } from "@lattice/node/internal/keeper";
import { LINGER_MS } from "../limits.ts";
import type { Entrance } from "../owners/owned-team.ts";

/** The sender vouches for the key, which is in hex. */
export interface Client {
  readonly peer: string;
  readonly protocol: string;
  readonly route?: Route | undefined;
}

export type Request =
  /** Serve this channel, as the owner of the team or after taking it. */
  | { readonly kind: "serve"; readonly team: string; readonly client: Client }
  /** Name your open team that relays for this first frame, which is in hex. */
  | { readonly kind: "relay"; readonly peer: string; readonly first: string }
  /** Open a channel to this client, which is connected to you. The result is its route. */
  | { readonly kind: "open"; readonly client: Client }
  | { readonly kind: "call"; readonly name: CallName; readonly request: CallRequest<CallName> }
  /** The operator has changed the terms of these accounts. The result is your outside addresses. */
  | { readonly kind: "hello"; readonly accounts: readonly string[] };

export type Envelope = Request & { readonly from: Entrance; readonly to: string };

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

export function sendJson(link: Channel, value: Answer | Envelope): Promise<void> {
  return link.send(Buffer.from(JSON.stringify(value)));
}

/** Undefined if the link has ended. */
export async function readJson<Value>(link: Channel): Promise<{ value: Value; rest: Channel } | undefined> {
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

/** Passes the frames of each to the other, until both have ended. Never rejects. */
export async function splice(a: Channel, b: Channel, clock: Clock): Promise<void> {
  const pass = async (from: Channel, to: Channel): Promise<void> => {
    try {
      for await (const frame of from.frames) await to.send(frame);
    } catch {
      // `to` has broken. Its last frames may still be on their way to `from`.
      return void clock.after(LINGER_MS, () => from.abort());
    }
    await to.close();
    if (from.closed) await hangUp(to, clock);
  };
  await Promise.all([pass(a, b), pass(b, a)]);
}
