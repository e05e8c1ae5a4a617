/** The state that `Connector` keeps for one peer and one store. */
import { bytesKey, type PubKey } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import type { DialAttempt, Route } from "@lattice/net";
import type { SessionEnd, SyncSession } from "@lattice/sync";

export const CLOSED = "the connection was closed";

/** Why there is no session: how the last one ended, or why the last dial failed. */
export type LinkFailure =
  | SessionEnd
  | {
      readonly kind: "dial";
      readonly message: string;
      readonly attempts: readonly DialAttempt[] | undefined;
    };

/** The state of the link to one peer about one store. */
export interface LinkStatus {
  readonly session: SyncSession | undefined;
  /** Of the present or the last session. */
  readonly route: Route | undefined;
  readonly failure: LinkFailure | undefined;
  /** 0 during a dial. */
  readonly nextTryInMs: number;
}

export interface Link {
  readonly store: Store;
  readonly peer: PubKey;
  session: SyncSession | undefined;
  route: Route | undefined;
  startedMs: number;
  dialing: AbortController | undefined;
  dialedMs: number;
  restartCount: number;
  failures: number;
  notBeforeMs: number;
  /** Until then, sessions from this peer are rejected because it broke the protocol. */
  shunnedUntilMs: number;
  failure: LinkFailure | undefined;
  /** Settles when this session, and earlier ones that are still closing, have ended. */
  run: Promise<unknown>;
  /** Called when an attempt has succeeded or failed. */
  awaited: (() => void)[];
}

export function newLink(store: Store, peer: PubKey): Link {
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
    shunnedUntilMs: 0,
    failure: undefined,
    run: Promise.resolve(),
    awaited: [],
  };
}

export function isRelayed({ session, route }: Link): boolean {
  return session?.isClosed === false && route?.kind === "relayed";
}

export function isRefused({ failure }: Link, code: string): boolean {
  return failure?.kind === "refused" && failure.code === code;
}

export function errorOf(link: Link | undefined): string {
  return link?.failure === undefined ? "" : (link.failure.message ?? CLOSED);
}

export function stopDialing(link: Link): void {
  link.dialing?.abort();
  link.dialing = undefined;
}

export function letGo(link: Link): void {
  stopDialing(link);
  link.session?.close();
  tellAwaited(link);
}

export function tellAwaited(link: Link): void {
  for (const tell of link.awaited.splice(0)) tell();
}

export function linkKey(store: Store, peer: PubKey): string {
  return bytesKey(store.id) + bytesKey(peer);
}
