/** Syncs or compares one store with one peer, for a caller that waits for the result. */
import { LatticeError, reasonOf, type Clock, type PubKey, type Reason } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { versionsText } from "@lattice/kernel/internal";
import {
  judgeDigest,
  OUTDATED,
  peerDigest,
  type DigestVerdict,
  type PeerDigest,
  type SyncSession,
} from "@lattice/sync";
import type { Connector } from "./connector.ts";
import { SYNC_ATTEMPTS_MAX, SYNC_WAIT_MS } from "../limits.ts";

/** The result of one sync with a peer. */
export type SyncOutcome =
  | ({ readonly kind: "synced" } & Omit<PeerSync, "error">)
  | { readonly kind: "failed"; readonly peer: PubKey; readonly error: Reason };

/** An outcome as `Node.sync` reports it. `error` is empty after a success. */
export interface PeerSync {
  readonly peer: PubKey;
  readonly received: number;
  readonly sent: number;
  readonly same: boolean;
  readonly error: Reason;
}

/** The result of one comparison with a peer. */
export interface PeerVerdict {
  readonly peer: PubKey;
  readonly verdict: DigestVerdict | "unreachable";
  /** If the states differ: the versions and layouts of the store type on both nodes. */
  readonly versions?: string;
}

/** The reason for aborting a wait that has ended. Without one, each abort would create an error with a stack. */
const OVER = Symbol("over");

const APART = "it is on another checkpoint, and neither node has switched: see the warnings of both";

interface Ports {
  readonly clock: Clock;
  readonly connector: Connector;
}

/**
 * Exchanges what differs. Returns a failure instead of throwing. Retries if the session is lost,
 * because a newer one may have replaced it.
 */
export async function syncWithPeer(
  store: Store,
  peer: PubKey,
  ports: Ports & { signal: AbortSignal | undefined },
): Promise<SyncOutcome> {
  const failed = (error: Reason): SyncOutcome => ({ kind: "failed", peer, error });
  for (let attempt = 1; ; attempt++) {
    try {
      const session = await whenConnected(store, peer, ports);
      if (session === undefined) return failed(ports.connector.lastError(store, peer) || "it is unreachable");
      const before = { received: session.received, sent: session.sent };
      const { same } = await whileMoving(session, syncReleased(session), ports);
      const received = session.received - before.received;
      return { kind: "synced", peer, received, sent: session.sent - before.sent, same };
    } catch (error) {
      if (ports.connector.refusalCode(store, peer) === OUTDATED)
        return failed(ports.connector.lastError(store, peer)!);
      const { code } = LatticeError.from(error);
      if (code !== "unavailable" || attempt === SYNC_ATTEMPTS_MAX) return failed(reasonOf(error));
    }
  }
}

/** The peer's answer tells its time. That can release writes which the first comparison has left out. */
async function syncReleased(session: SyncSession): Promise<{ readonly same: boolean }> {
  const { unsent } = session.store.history;
  const wasWithholding = !unsent.isEmpty;
  const result = await session.syncNow();
  if (!wasWithholding) return result;
  await unsent.release();
  return unsent.isEmpty ? session.syncNow() : result;
}

/** Checks whether a peer has the same set and the same state. Never rejects. */
export async function compareWithPeer(store: Store, peer: PubKey, ports: Ports): Promise<PeerVerdict> {
  const merging = store.state?.whenMerged();
  if (merging !== undefined) await merging;
  const session = ports.connector.session(store, peer);
  if (session === undefined) return { peer, verdict: "unreachable" };
  try {
    const digest = await askDigest(session, ports.clock);
    // A keeper has no state.
    if (digest.sameSet && !store.roster.can(peer, "read")) return { peer, verdict: "same" };
    const verdict = judgeDigest(store, digest);
    if (verdict !== "different") return { peer, verdict };
    // This node's code may have changed unnoticed. If the replay fails, the difference is still reported.
    store.checkCode().catch(() => undefined);
    return { peer, verdict, versions: versionsText(store, digest.summary) };
  } catch {
    // The session has ended, or the peer is silent. The verdict says so.
    return { peer, verdict: "unreachable" };
  }
}

/** Throws if the peer does not answer. */
export function askDigest(session: SyncSession, clock: Clock): Promise<PeerDigest> {
  return whileMoving(session, peerDigest(session), { clock, signal: undefined });
}

/** Waits for a session with a peer. Returns undefined if the next attempt fails. */
async function whenConnected(
  store: Store,
  peer: PubKey,
  { clock, connector, signal }: Ports & { signal: AbortSignal | undefined },
): Promise<SyncSession | undefined> {
  const ended = new AbortController();
  const cancel = clock.after(SYNC_WAIT_MS, () => ended.abort());
  const watched = signal === undefined ? ended.signal : AbortSignal.any([ended.signal, signal]);
  try {
    const attempt = connector.attempt(store, peer, watched);
    return connector.session(store, peer) ?? (await attempt);
  } finally {
    cancel();
    ended.abort(OVER);
  }
}

/** Throws if the session makes no progress for too long. There is no limit for the total time. */
async function whileMoving<T>(
  session: SyncSession,
  work: Promise<T>,
  { clock, signal }: { clock: Clock; signal: AbortSignal | undefined },
): Promise<T> {
  let cancel = () => {};
  const stuck = new Promise<never>((_, reject) => {
    const watch = (moved: number) => {
      cancel = clock.after(SYNC_WAIT_MS, () => {
        const now = session.received + session.sent;
        if (now !== moved) watch(now);
        else reject(new LatticeError("timeout", session.apart ? APART : "the peer did not answer in time"));
      });
    };
    watch(session.received + session.sent);
    const end = () => reject(LatticeError.from(signal?.reason));
    if (signal?.aborted === true) end();
    else signal?.addEventListener("abort", end, { once: true });
  });
  return Promise.race([work, stuck]).finally(() => cancel());
}
