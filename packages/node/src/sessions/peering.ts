/**
 * A *peering* is the state that `Connector` keeps for one peer and one store: the session or the dial that is
 * running, why the last one failed, and when to try again. It is plain data, with a few functions that read or
 * change it.
 */
import { bytesKey, type PubKey, type Reason } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import type { DialAttempt, Route } from "@lattice/net";
import { OUTDATED, type SessionEnd, type SyncSession } from "@lattice/sync";

/** Why there is no session: how the last one ended, or why the last dial failed. */
export type PeeringFailure =
  | SessionEnd
  | {
      readonly kind: "dial";
      readonly message: Reason;
      readonly attempts: readonly DialAttempt[] | undefined;
    };

/** The state of the peering to one peer about one store. */
export interface PeeringStatus {
  readonly session: SyncSession | undefined;
  /** The route of the present or the last session. */
  readonly route: Route | undefined;
  readonly failure: PeeringFailure | undefined;
  /** 0 during a dial. */
  readonly nextTryInMs: number;
}

export interface Peering {
  readonly store: Store;
  readonly peer: PubKey;
  session: SyncSession | undefined;
  route: Route | undefined;
  /** When the present or the last session began. */
  startedMs: number;
  /** Set during a dial, which it can abort. */
  dialing: AbortController | undefined;
  /** When the last dial began. */
  dialedMs: number;
  /** How often a new route has come during a dial, since the last failure. Only the first few restart the dial. */
  restartCount: number;
  /** The failures in a row. Each makes the next pause longer. */
  failures: number;
  /** The end of the pause before the next dial. */
  notBeforeMs: number;
  /** Until then, sessions from this peer are rejected because it broke the protocol. */
  bannedUntilMs: number;
  failure: PeeringFailure | undefined;
  /** How many grants this node had in the store when the peer last refused it. */
  grantCount: number;
  /** Settles when this session, and earlier ones that are still closing, have ended. */
  run: Promise<unknown>;
  /** Called when an attempt has succeeded or failed. */
  awaited: (() => void)[];
}

export function newPeering(store: Store, peer: PubKey): Peering {
  return {
    store,
    peer,
    session: undefined,
    route: undefined,
    startedMs: 0,
    dialing: undefined,
    dialedMs: 0,
    restartCount: 0,
    failures: 0,
    notBeforeMs: 0,
    bannedUntilMs: 0,
    failure: undefined,
    grantCount: 0,
    run: Promise.resolve(),
    awaited: [],
  };
}

export function isRelayed({ session, route }: Peering): boolean {
  return session?.isClosed === false && route?.kind === "relayed";
}

export function errorOf(peering: Peering | undefined): Reason | undefined {
  const failure = peering && failureOf(peering);
  return failure && (failure.message ?? "the connection was closed");
}

/**
 * Why the latest session or dial has failed. A peer that was told to update closes all channels for a while, without a
 * hello. That must not hide the reason.
 */
export function failureOf({ session, failure }: Peering): PeeringFailure | undefined {
  const isSilent = session?.end?.kind === "closed" && session.software === undefined;
  const wasOutdated = failure?.kind === "refused" && failure.code === OUTDATED;
  return isSilent && wasOutdated ? failure : (session?.end ?? failure);
}

export function stopDialing(peering: Peering): void {
  peering.dialing?.abort();
  peering.dialing = undefined;
}

export function disconnect(peering: Peering): void {
  stopDialing(peering);
  peering.session?.close();
  wakeWaiters(peering);
}

export function wakeWaiters(peering: Peering): void {
  for (const tell of peering.awaited.splice(0)) tell();
}

export function peeringKey(store: Store, peer: PubKey): string {
  return bytesKey(store.id) + bytesKey(peer);
}
