/**
 * Maintains a session with every member of every open store (weaver.md §6). Service.
 *
 * It keeps a *peering* for each pair of a store and a member, which goes round this cycle:
 *
 *  waiting ──pause is over──▶ dialling ──answered──▶ in session ──ended──▶ waiting, longer after each failure
 *
 * It is level-triggered: after any event, `evaluate` compares the actual sessions with the wanted ones and dials the
 * missing ones. So no event has to say what changed. Both nodes dial, and `prevails` decides which of two sessions stays.
 */
import { type Clock, type PubKey, type Random, type Reason, reasonOf } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { type Channel, type Transport, UnreachableError } from "@lattice/net";
import {
  SyncSession,
  makeAppeal,
  type Frame,
  OUTDATED,
  REMOVED,
  type SessionEnd,
  SYNC_PROTOCOL,
} from "@lattice/sync";
import { Acceptor, type AcceptPolicy } from "./acceptor.ts";
import { jitteredBackOffMs } from "./jittered-back-off.ts";
import { DialTimer } from "./dial-timer.ts";
import {
  DIAL_RESTARTS_MAX,
  DIAL_WAIT_MS,
  DIALS_AT_ONCE_MAX,
  FAULT_PAUSE_MS,
  REDIAL_MS_MAX,
  REDIAL_MS_MIN,
  SIMULTANEOUS_MS,
  STEADY_MS,
} from "../limits.ts";
import {
  errorOf,
  failureOf,
  isRelayed,
  disconnect,
  type Peering,
  type PeeringFailure,
  type PeeringStatus,
  stopDialing,
  wakeWaiters,
} from "./peering.ts";
import { Peerings, type PeeringsOptions } from "./peerings.ts";
import { prevails } from "./prevails.ts";
import type { Logged } from "../error-log.ts";
import type { Features } from "../feature.ts";

export interface SyncPolicy extends PeeringsOptions, AcceptPolicy {
  /** See `SessionOptions.mayRead`. */
  readonly mayRead?: (store: Store, peer: PubKey) => boolean;
  /** See `SessionOptions.withNames`. */
  readonly withNames?: (store: Store, text: string) => string;
}

export interface ConnectorOptions extends SyncPolicy {
  readonly transport: Transport;
  readonly clock: Clock;
  readonly random: Random;
  readonly features: Features;
  readonly logged: Logged;
  /** When this node last had a session with a peer; 0 if never. */
  readonly seenMs?: (peer: PubKey) => number;
  /** Opens a channel for a session. */
  readonly dial: (peer: PubKey, options: { signal: AbortSignal; isDirect: boolean }) => Promise<Channel>;
}

export class Connector {
  readonly #options: ConnectorOptions;
  readonly #peerings: Peerings;
  readonly #acceptor: Acceptor;
  readonly #timer: DialTimer;
  readonly #running = new Set<Promise<unknown>>();
  #isClosed = false;

  constructor(options: ConnectorOptions) {
    this.#options = options;
    this.#peerings = new Peerings(options);
    this.#acceptor = new Acceptor(options);
    this.#timer = new DialTimer(options.clock, this.#peerings, () => this.evaluate());
    options.transport.handle(SYNC_PROTOCOL, (channel) => this.#track(this.#accept(channel)));
  }

  sessions(store?: Store): SyncSession[] {
    return store === undefined ? this.#peerings.sessions() : [...this.#peerings.sessionsAbout(store)];
  }

  sessionsWith(peer: PubKey): readonly SyncSession[] {
    return this.#peerings.sessionsWith(peer);
  }

  /** The code of the peer's last answer, if that was a refusal. */
  refusalCode(store: Store, peer: PubKey): string | undefined {
    const { session, failure } = this.peeringWith(store, peer);
    return session?.isLive !== true && failure?.kind === "refused" ? failure.code : undefined;
  }

  /** The peers whose last answer was a refusal with this code. `grantCount` is how many grants this node had then. */
  refusals(store: Store, code: string): { peer: PubKey; message: string; grantCount: number }[] {
    const refusals = [];
    for (const { store: about, peer, session, failure, grantCount } of this.#peerings.all()) {
      if (about !== store || session?.isLive === true || failure?.kind !== "refused") continue;
      // A refusal is out of date if this node has been admitted again since.
      if (failure.code === code && grantCountOf(store) <= grantCount)
        refusals.push({ peer, message: failure.message, grantCount });
    }
    return refusals;
  }

  session(store: Store, peer: PubKey): SyncSession | undefined {
    const session = this.#peerings.get(store, peer)?.session;
    return session?.isClosed === true ? undefined : session;
  }

  /** Returns why the last attempt to reach a peer failed; undefined if none did. */
  lastError(store: Store, peer: PubKey): Reason | undefined {
    return errorOf(this.#peerings.latest(store, peer));
  }

  peeringWith(store: Store, peer: PubKey): PeeringStatus {
    const peering = this.#peerings.latest(store, peer);
    const session = this.session(store, peer);
    const nextTryInMs =
      peering === undefined || peering.dialing !== undefined ? 0 : Math.max(0, this.#timer.waitMs(peering));
    return {
      session,
      route: peering?.route,
      failure: peering && failureOf(peering),
      nextTryInMs,
    };
  }

  /** How long the present dial has been running; 0 if there is none. */
  dialAgeMs(store: Store, peer: PubKey): number {
    const peering = this.#peerings.get(store, peer);
    return peering?.dialing === undefined ? 0 : Math.max(0, this.#options.clock.now() - peering.dialedMs);
  }

  /** Whether any session with the peer runs through a relay. */
  isRelayed(peer: PubKey): boolean {
    return this.#peerings.to(peer).some(isRelayed);
  }

  /** Moves all relayed sessions with a peer to the connection of this new, direct channel. */
  moveTo(channel: Channel): void {
    const [first, ...others] = this.#peerings.to(channel.peer).filter(isRelayed);
    if (first === undefined) return channel.abort();
    this.#start(first, channel, channel.frames[Symbol.asyncIterator]());
    for (const peering of others) if (peering.dialing === undefined) this.#track(this.#dial(peering));
  }

  /**
   * Ends the back-off for a peer, or for all. `hasNewRoute` says that this node has just learned another address or
   * relay. A dial in progress is then cancelled and repeated, because it tries only the old routes and may be waiting for
   * a dead one.
   */
  redial(peer: PubKey | undefined, { hasNewRoute }: { hasNewRoute: boolean }): void {
    const peerings = peer === undefined ? this.#peerings.all() : this.#peerings.to(peer);
    for (const peering of peerings) {
      peering.failures = 0;
      peering.notBeforeMs = Math.min(
        peering.notBeforeMs,
        Math.max(peering.bannedUntilMs, peering.dialedMs + REDIAL_MS_MIN),
      );
      if (peer === undefined) peering.restartCount = 0;
      if (!hasNewRoute || peering.dialing === undefined) continue;
      peering.restartCount++;
      if (peering.restartCount <= DIAL_RESTARTS_MAX) stopDialing(peering);
    }
    if (peerings.some(({ session }) => session === undefined)) this.#timer.reset();
  }

  /** Dials all missing peers of a store now, without the usual delay. */
  retryNow(store: Store): void {
    this.#retry(store, this.#options.peersOf(store));
  }

  /** Like `retryNow`, for a caller that needs only some peers. In a large team, those seen last come first and the others in turns. */
  retrySoon(store: Store): void {
    const peers = this.#options.peersOf(store).toSorted((a, b) => this.#seenMs(b) - this.#seenMs(a));
    for (const peer of peers.slice(DIALS_AT_ONCE_MAX)) this.#peerings.hurry(store, peer);
    this.#retry(store, peers.slice(0, DIALS_AT_ONCE_MAX));
  }

  #retry(store: Store, peers: readonly PubKey[]): void {
    if (this.#isClosed || !this.#options.stores().includes(store)) return;
    for (const peer of peers) {
      const peering = this.#peerings.ensure(store, peer);
      peering.notBeforeMs = 0;
      this.#maybeDial(peering);
    }
    // A wait retries each child of a family. An evaluation looks at all stores, and a child needs it only for further peers.
    if (store.parent === undefined || peers.length >= DIALS_AT_ONCE_MAX) this.evaluate();
  }

  /** Waits for a session with a peer. Returns undefined if the next attempt fails or the signal aborts. */
  attempt(store: Store, peer: PubKey, signal: AbortSignal): Promise<SyncSession | undefined> {
    return new Promise((resolve) => {
      const peering = this.#peerings.demand(store, peer);
      if (peering === undefined || signal.aborted || this.#isClosed) return resolve(undefined);
      if (peering.session?.isClosed === false) return resolve(peering.session);
      const done = () => {
        signal.removeEventListener("abort", done);
        resolve(peering.session);
      };
      signal.addEventListener("abort", done, { once: true });
      // The end of a session that is already closing must not count as the failure of the next attempt.
      const isEnding = peering.session !== undefined;
      peering.awaited.push(() => {
        if (isEnding && this.#retriesSoon(peering)) peering.awaited.push(done);
        else done();
      });
      // A caller waits, so this peering is dialled even if its root has no session.
      this.#timer.include(peering);
    });
  }

  /**
   * Whether a retry is due soon and may succeed. After this node has restarted, a peer may close the new session without
   * a reason because it still prefers the dead one, but only for `SIMULTANEOUS_MS`.
   */
  #retriesSoon(peering: Peering): boolean {
    return (
      peering.session === undefined &&
      peering.failure !== undefined &&
      peering.failure.message === undefined &&
      this.#timer.waitMs(peering) <= 2 * SIMULTANEOUS_MS
    );
  }

  /** Dials missing peers and closes unwanted sessions. */
  evaluate(): void {
    if (this.#isClosed) return;
    this.#peerings.update();
    this.#acceptor.evaluate();
    const due = this.#peerings
      .all()
      .filter((peering) => this.#peerings.needsDial(peering) && this.#timer.waitMs(peering) <= 0);
    due.sort((a, b) => a.dialedMs - b.dialedMs || this.#seenMs(b.peer) - this.#seenMs(a.peer));
    for (const peering of due.slice(0, DIALS_AT_ONCE_MAX)) this.#maybeDial(peering);
    this.#timer.reset();
  }

  #seenMs(peer: PubKey): number {
    return this.#options.seenMs?.(peer) ?? 0;
  }

  /** Closes the sessions of a store and waits until they have ended. */
  async drop(store: Store): Promise<void> {
    const peerings = this.#peerings.remove((peering) => peering.store === store);
    // `#track` logs their errors.
    await Promise.allSettled([...peerings.map(({ run }) => run), this.#acceptor.drop(store)]);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#timer.close();
    for (const peering of this.#peerings.all()) disconnect(peering);
    // `#track` logs their errors.
    await Promise.allSettled([...this.#running, this.#acceptor.close()]);
  }

  #maybeDial(peering: Peering): void {
    if (peering.session !== undefined || peering.dialing !== undefined) return;
    if (this.#timer.waitMs(peering) > 0) return;
    this.#track(this.#dial(peering));
  }

  /** Dials a peer and starts a session. If the peering has one, looks for a direct one to replace it. */
  async #dial(peering: Peering): Promise<void> {
    const { clock, dial } = this.#options;
    const dialing = new AbortController();
    peering.dialing = dialing;
    peering.dialedMs = clock.now();
    const cancel = clock.after(DIAL_WAIT_MS, () => dialing.abort());
    try {
      const channel = await dial(peering.peer, {
        signal: dialing.signal,
        isDirect: peering.session !== undefined,
      });
      // `stopDialing` has given up this dial meanwhile.
      if (peering.dialing !== dialing) return channel.abort();
      peering.dialing = undefined;
      this.#start(peering, channel, channel.frames[Symbol.asyncIterator]());
    } catch (error) {
      if (peering.dialing !== dialing) return;
      peering.dialing = undefined;
      const attempts = error instanceof UnreachableError ? error.attempts : undefined;
      this.#noteFailure(peering, { kind: "dial", message: reasonOf(error), attempts });
    } finally {
      cancel();
    }
  }

  #accept(channel: Channel): Promise<void> {
    return this.#acceptor.accept(channel, (store, { frames, first }) =>
      this.#start(this.#peerings.ensure(store, channel.peer), channel, frames, first),
    );
  }

  #start(peering: Peering, channel: Channel, frames: AsyncIterator<Uint8Array>, first?: Frame): void {
    const { clock, features, transport } = this.#options;
    // The store may have been reopened, which creates a new peering.
    const isWanted = this.#peerings.get(peering.store, peering.peer) === peering;
    if (
      this.#isClosed ||
      !isWanted ||
      !prevails(channel, peering, { self: transport.self, nowMs: clock.now() })
    ) {
      channel.abort();
      return;
    }
    stopDialing(peering);
    peering.session?.close();
    const session: SyncSession = new SyncSession({
      store: peering.store,
      channel,
      clock,
      level: peering.store.system.levelNow(),
      mayRead: () => this.#options.mayRead?.(peering.store, peering.peer) ?? true,
      withNames: (text) => this.#options.withNames?.(peering.store, text) ?? text,
      appeal: this.#appeals(peering) ? makeAppeal(peering.store) : undefined,
      extend: (port) => features.extend(port, channel.route),
      onHello: () => void features.emit("onHello", session),
      onSame: () => void features.emit("onSessionSame", session),
      onClock: (aheadMs) => void features.emit("onPeerClock", session, aheadMs),
    });
    this.#peerings.setSession(peering, session);
    peering.route = channel.route;
    peering.startedMs = clock.now();
    void features.emit("onSessionStarted", session);
    wakeWaiters(peering);
    const run = session.run(frames, first).then((end) => this.#ended(peering, session, end));
    peering.run = Promise.allSettled([peering.run, run]);
    this.#track(run);
    if (peering.store.parent === undefined) this.#dialChildren(peering);
  }

  /**
   * Whether the next hello carries an appeal, which proves that this node belongs. It follows a refusal as removed. In a store
   * with people it follows any refusal, because a keeper that was restored from a backup may have forgotten this node's enrolment.
   */
  #appeals(peering: Peering): boolean {
    const { store, failure } = peering;
    if (store.parent !== undefined || failure?.kind !== "refused") return false;
    return failure.code === REMOVED || store.system.hasPeople();
  }

  /** Child stores dial a peer only while their root has a session with it, which has just begun. */
  #dialChildren(inRoot: Peering): void {
    for (const peering of this.#peerings.below(inRoot)) {
      // The peer is reachable again.
      if (peering.failure?.kind === "dial") {
        peering.failures = 0;
        peering.notBeforeMs = 0;
      }
      this.#maybeDial(peering);
      this.#timer.include(peering);
    }
  }

  #ended(peering: Peering, session: SyncSession, end: SessionEnd): void {
    if (peering.session === session) this.#noteEnd(peering, session, end);
    void this.#options.features.emit("onSessionEnded", session);
    // An evaluation looks at all stores. No other peering depends on that of a child, and its own next dial has the timer.
    if (peering.store.parent === undefined) this.evaluate();
  }

  #noteEnd(peering: Peering, session: SyncSession, end: SessionEnd): void {
    const failure = failureOf(peering) ?? end;
    this.#peerings.setSession(peering, undefined);
    // A session that breaks at once counts as a failure, or two nodes would retry without a pause.
    if (session.isLive && this.#options.clock.now() - peering.startedMs >= STEADY_MS) peering.failures = 0;
    if (end.kind === "refused") peering.grantCount = grantCountOf(peering.store);
    if (end.kind === "refused" && end.code !== REMOVED && end.code !== OUTDATED)
      void this.#options.features.emit("onRefused", session);
    this.#noteFailure(peering, failure);
    if (end.kind !== "fault") return;
    peering.notBeforeMs = this.#options.clock.now() + FAULT_PAUSE_MS;
    peering.bannedUntilMs = peering.notBeforeMs;
  }

  #noteFailure(peering: Peering, failure: PeeringFailure): void {
    const { clock, random } = this.#options;
    peering.failure = failure;
    peering.restartCount = 0;
    peering.notBeforeMs =
      clock.now() +
      jitteredBackOffMs(peering.failures, { minMs: REDIAL_MS_MIN, maxMs: REDIAL_MS_MAX, random });
    peering.failures += 1;
    wakeWaiters(peering);
    this.#timer.include(peering);
  }

  #track(work: Promise<unknown>): void {
    this.#running.add(work);
    void work.catch(this.#options.logged("run a session")).finally(() => this.#running.delete(work));
  }
}

/** How often this node has been given a role in the store. A higher count than before shows a new admission. */
function grantCountOf(store: Store): number {
  return store.isOpen ? (store.system.standingOf(store.author)?.terms.length ?? 0) : 0;
}
