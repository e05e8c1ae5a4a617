/** Runs the session that nodes use, with no extension except the check of states, over a link whose peer has proved its key. Driver. */
import { clockError, noteSynced, type Store } from "@lattice/kernel";
import { LatticeError, systemClock, type PubKey } from "@lattice/model";
import { SyncSession, type SessionEnd, type SyncResult } from "@lattice/sync";
import { framesFor, handOn } from "./hand-on.ts";
import { SILENCE_MS_MAX } from "./limits.ts";
import type { Link } from "./link.ts";
import { judgePeer, refusalError, unfitError } from "./refusals.ts";
import { StateCheck } from "./state-check.ts";

export interface SessionOptions {
  readonly peer: PubKey;
  /**
   * `once` ends after one sync, and `live` goes on after it. `serve` leaves the end to the peer. `copy` is like
   * `once`, but judges the peer only at the end, because a new copy learns the members from it.
   */
  readonly mode: "once" | "live" | "serve" | "copy";
}

export interface SessionResult extends SyncResult {
  /** Set if both copies have the same writes but different states. All writes have been exchanged even then. */
  readonly difference?: LatticeError;
}

/** Resolves when the stream is closed. */
export async function runSession(store: Store, link: Link, options: SessionOptions): Promise<SessionResult> {
  const { peer, mode } = options;
  const objection = (isFinal: boolean): LatticeError | undefined => {
    const unfit = unfitError(store);
    if (unfit !== undefined || (mode === "copy" && !isFinal)) return unfit;
    const refusal = judgePeer(store, peer);
    return refusal && refusalError(refusal, "this copy", peer);
  };
  // Without a node, nothing else takes the writes whose time has come.
  if (store.isOpen && store.history.floating.count() > 0) await store.reconsider();
  let error = objection(false);
  if (error !== undefined) throw error;
  const stop = (why?: LatticeError): void => {
    error ??= why;
    if (why !== undefined) session.close();
  };
  const states = new StateCheck(store);
  let difference: LatticeError | undefined;
  /** Resolves with whether the peer has answered. If it has not, the end of the session says why. */
  const compareStates = async (): Promise<boolean> => {
    try {
      difference ??= await states.run();
    } catch {
      // The session has ended.
      return false;
    }
    // A server leaves the end to its client, which must get its own answer first.
    if (difference !== undefined && mode === "live") session.close();
    return true;
  };
  /** A client closes once it has its answer, so a server must ask before it gives that. */
  const onAsked = (): void => {
    if (mode === "serve") void compareStates();
  };

  const session: SyncSession = new SyncSession({
    store,
    extend: (port) => [states.extend(port, onAsked)],
    onSame: () => {
      noteSynced(store, peer);
      void compareStates();
    },
    clock: systemClock,
    channel: {
      peer,
      outbound: link.side === "client",
      frames: link.frames,
      send: (frame) => link.send(frame),
      abort: () => link.end(),
      close: () => link.close(),
    },
    mayRead: () => store.roster.can(peer, "read"),
    // Without a node, a session between two checkpoints would wait for ever.
    onHello: () => stop(session.apart && refusalError("not-plain", "the peer")),
  });
  const running = session.run(mode === "live" ? framesFor(session, link.frames) : link.frames);
  const undo = [
    limitStranger(store, link, session),
    store.listen({ systemChanged: () => stop(store.isOpen ? objection(false) : undefined), failed: stop }),
    store.beforeClose(async () => {
      if (mode === "live" && !session.isSame) await handOn(session);
      session.close();
      await running;
    }),
  ];

  // If the session ends first, `end` says why.
  const synced = mode === "serve" ? undefined : await session.syncNow().catch(() => undefined);
  const first = synced?.same === true && mode !== "live" && !(await compareStates()) ? undefined : synced;
  // The clock comes first, because a write that waits for its time may be the one that admits a member.
  if (first !== undefined && store.isOpen) stop(clockError(store, () => !first.same) ?? objection(true));
  if (mode === "live") undo.push(store.listen({ witnessed: () => stop(clockError(store, () => false)) }));
  else if (first !== undefined) session.close();
  const end = await running;
  for (const each of undo) each();
  // This copy's code may have changed unnoticed. The check may pause the copy, which would have hidden the difference
  // from the peer during the session. If the replay fails, the difference is still reported.
  if (difference !== undefined) await store.checkCode().catch(() => undefined);

  const counts = { sent: session.sent, received: session.received };
  if (error === undefined && difference !== undefined) return { same: false, ...counts, difference };
  // A store that closes ends its sessions one by one, and the later ones may stumble over that.
  if (store.isOpen) error ??= errorOf(end);
  if (link.hasFailed) error ??= link.error;
  const isComplete = first !== undefined || mode === "live" || (mode === "serve" && session.isLive);
  if (!isComplete) error ??= unfitError(store) ?? link.error;
  if (mode === "serve") error ??= clockError(store, () => false);
  // The peer does not say why it ends, and it may have failed to save what it was sent.
  if (mode === "live" && store.isOpen) error ??= link.error;
  if (error !== undefined) throw error;
  const same = (mode === "live" ? session.isSame : first?.same === true) && store.history.unsent.isEmpty;
  return { same, ...counts };
}

/** A peer that is not known as a member has to keep bringing new writes. Returns a function that ends the check. */
function limitStranger(store: Store, link: Link, session: SyncSession): () => void {
  let received = 0;
  const timer = setInterval(() => {
    if (session.received === received && !session.mayRead())
      link.end(
        new LatticeError("timeout", "the peer has not shown in time that it is a member: check its address"),
      );
    received = session.received;
  }, SILENCE_MS_MAX);
  return () => clearInterval(timer);
}

function errorOf(end: SessionEnd): LatticeError | undefined {
  if (end.kind === "refused") return new LatticeError("permission-denied", "the peer refused the session");
  if (end.kind === "fault") return new LatticeError("invalid-argument", end.message);
  if (end.message === undefined) return undefined;
  return new LatticeError(end.isDiskFull ? "disk-full" : "unavailable", end.message);
}
