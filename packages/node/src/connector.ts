/**
 * Maintains a session with every member of every open store (weaver.md §6). It is level-triggered: after any
 * event, `evaluate` compares the actual sessions with the wanted ones and dials the missing ones.
 *
 * If two nodes have two sessions about one store, one is closed. If both are new, the one dialed by the node
 * with the smaller key stays, so both nodes decide alike. If one is old, it is presumed dead, and the newer
 * one stays. A direct session always replaces a relayed one.
 */
import {
  type Clock,
  compareBytes,
  equalBytes,
  LatticeError,
  type Hash,
  type PubKey,
  type Random,
  steadyNow,
} from "@lattice/model";
import type { sync } from "@lattice/proto";
import type { Store } from "@lattice/kernel";
import { type Channel, type Route, type Transport, UnreachableError } from "@lattice/net";
import {
  acceptSession,
  type Frame,
  makeAppeal,
  type PeerSoftware,
  PushTree,
  type ReceiptExchange,
  REMOVED,
  type SessionEnd,
  SYNC_PROTOCOL,
  SyncSession,
} from "@lattice/sync";
import { backOffMs } from "./back-off.ts";
import { Hearings } from "./hearings.ts";
import {
  DIAL_RESTARTS_MAX,
  DIAL_WAIT_MS,
  DIALS_AT_ONCE_MAX,
  FAULT_PAUSE_MS,
  LINKS_PER_MS,
  REDIAL_MS_MAX,
  REDIAL_MS_MIN,
  SIMULTANEOUS_MS,
  STEADY_MS,
} from "./limits.ts";
import {
  CLOSED,
  errorOf,
  isRefused,
  isRelayed,
  letGo,
  type Link,
  type LinkFailure,
  type LinkStatus,
  stopDialing,
  tellAwaited,
} from "./link.ts";
import { Links, type LinksOptions } from "./links.ts";

export interface ConnectorOptions extends LinksOptions {
  readonly transport: Transport;
  readonly clock: Clock;
  readonly random: Random;
  readonly version?: string | undefined;
  /** See `SessionOptions.mayRead`. */
  readonly mayRead?: (store: Store, peer: PubKey) => boolean;
  /** See `AcceptOptions.whyRemoved`. */
  readonly whyRemoved?: (store: Store, peer: PubKey) => string;
  /** Returns a promise if the peer's session should wait for a store that is opening. */
  readonly whenOpen?: (genesisHash: Hash, peer: PubKey) => Promise<void> | undefined;
  /** When this node last had a session with a peer; 0 if never. */
  readonly seenMs?: (peer: PubKey) => number;
  readonly onLeave?: (store: Store, peer: PubKey, notice: sync.Leave) => void;
  /** Opens a channel for a session. */
  readonly dial: (peer: PubKey, options: { signal: AbortSignal; isDirect: boolean }) => Promise<Channel>;
  readonly addressBook: (store: Store) => sync.PeerAddresses[];
  readonly onAddresses: (store: Store, peers: readonly sync.PeerAddresses[], from: Channel) => void;
  /** See `SessionOptions.onReach`. Only for root stores, since their children have the same members. */
  readonly onReach?: (
    session: SyncSession,
    route: Route | undefined,
    send: (reach: sync.Reach) => void,
  ) => (reach: sync.Reach) => void;
  readonly onSession: (session: SyncSession, change: "started" | "ended" | "same") => void;
  /** Called when a peer tells how far its clock is ahead of this node's. */
  readonly onClock: (store: Store, peer: PubKey, aheadMs: number) => void;
  /** Called when a peer says that it does not have a store, or does not know this node. */
  readonly onRefused?: (store: Store, peer: PubKey) => void;
  readonly onSoftware: (store: Store, peer: PubKey, software: PeerSoftware) => void;
  readonly receiptsOf?: (store: Store) => ReceiptExchange;
}

export class Connector {
  readonly #options: ConnectorOptions;
  readonly #links: Links;
  readonly #hearings: Hearings;
  readonly #trees = new WeakMap<Store, PushTree>();
  readonly #running = new Set<Promise<unknown>>();
  /** Incoming channels without a first frame. */
  readonly #silent = new Set<Channel>();
  #timer: { readonly atMs: number; readonly cancel: () => void } | undefined;
  #isClosed = false;

  constructor(options: ConnectorOptions) {
    this.#options = options;
    this.#links = new Links(options);
    this.#hearings = new Hearings(options.clock);
    options.transport.handle(SYNC_PROTOCOL, (channel) => this.#track(this.#accept(channel)));
  }

  sessions(store?: Store): SyncSession[] {
    const sessions = this.#links.sessions();
    return store === undefined ? sessions : sessions.filter((session) => session.store === store);
  }

  sessionsWith(peer: PubKey): readonly SyncSession[] {
    return this.#links.sessionsWith(peer);
  }

  /** A peer whose last answer was a refusal with this code. */
  refusal(store: Store, code: string): { peer: PubKey; message: string } | undefined {
    for (const { store: about, peer, session, failure } of this.#links.all()) {
      if (about === store && session?.isLive !== true && failure?.kind === "refused" && failure.code === code)
        return { peer, message: failure.message };
    }
    return undefined;
  }

  session(store: Store, peer: PubKey): SyncSession | undefined {
    const session = this.#links.get(store, peer)?.session;
    return session?.isClosed === true ? undefined : session;
  }

  /** Returns why the last attempt to reach a peer failed; empty if none did. */
  lastError(store: Store, peer: PubKey): string {
    return errorOf(this.#links.latest(store, peer));
  }

  linkTo(store: Store, peer: PubKey): LinkStatus {
    const link = this.#links.latest(store, peer);
    const session = this.session(store, peer);
    const nextTryInMs =
      link === undefined || link.dialing !== undefined ? 0 : Math.max(0, this.#waitMs(link));
    return {
      session,
      route: link?.route,
      failure: link?.session?.end ?? link?.failure,
      nextTryInMs,
    };
  }

  /** Whether any session with the peer runs through a relay. */
  isRelayed(peer: PubKey): boolean {
    return this.#links.to(peer).some(isRelayed);
  }

  /** Moves all relayed sessions with a peer to the connection of this new, direct channel. */
  moveTo(channel: Channel): void {
    const [first, ...others] = this.#links.to(channel.peer).filter(isRelayed);
    if (first === undefined) return channel.abort();
    this.#start(first, channel, channel.frames[Symbol.asyncIterator]());
    for (const link of others) if (link.dialing === undefined) this.#track(this.#dial(link));
  }

  /** Ends the back-off for a peer, or for all. With a new way, a running dial starts over, since it may wait on a dead address. */
  redial(peer: PubKey | undefined, { hasNewWay }: { hasNewWay: boolean }): void {
    const links = peer === undefined ? this.#links.all() : this.#links.to(peer);
    for (const link of links) {
      link.failures = 0;
      link.notBeforeMs = Math.min(
        link.notBeforeMs,
        Math.max(link.shunnedUntilMs, link.dialedMs + REDIAL_MS_MIN),
      );
      if (peer === undefined) link.restartCount = 0;
      if (hasNewWay && link.dialing !== undefined && link.restartCount++ < DIAL_RESTARTS_MAX)
        stopDialing(link);
    }
    if (links.some(({ session }) => session === undefined)) this.#schedule();
  }

  /** Dials all missing peers of a store now, without the usual delay. */
  retryNow(store: Store): void {
    this.#retry(store, this.#options.peersOf(store));
  }

  /** Like `retryNow`, for a caller that needs only some peers. In a large team, those seen last come first and the others in turns. */
  retrySoon(store: Store): void {
    const peers = this.#options.peersOf(store).toSorted((a, b) => this.#seenMs(b) - this.#seenMs(a));
    for (const peer of peers.slice(DIALS_AT_ONCE_MAX)) this.#links.hurry(store, peer);
    this.#retry(store, peers.slice(0, DIALS_AT_ONCE_MAX));
  }

  #retry(store: Store, peers: readonly PubKey[]): void {
    if (this.#isClosed || !this.#options.stores().includes(store)) return;
    for (const peer of peers) {
      const link = this.#links.ensure(store, peer);
      link.notBeforeMs = 0;
      this.#maybeDial(link);
    }
    this.evaluate();
  }

  /** Waits for a session with a peer. Returns undefined if the next attempt fails or the signal aborts. */
  attempt(store: Store, peer: PubKey, signal: AbortSignal): Promise<SyncSession | undefined> {
    return new Promise((resolve) => {
      const link = this.#links.demand(store, peer);
      if (link === undefined || signal.aborted || this.#isClosed) return resolve(undefined);
      if (link.session?.isClosed === false) return resolve(link.session);
      const done = () => {
        signal.removeEventListener("abort", done);
        resolve(link.session);
      };
      signal.addEventListener("abort", done, { once: true });
      // A session that is closed already is not the next attempt.
      const isEnding = link.session !== undefined;
      link.awaited.push(() => (isEnding && this.#retriesSoon(link) ? link.awaited.push(done) : done()));
      // Others wait, so the link counts now even if its root has no session.
      this.#dialLater(link);
    });
  }

  /** A peer that closes a session without a reason may prefer a dead one from before this node's restart, but not for long. */
  #retriesSoon(link: Link): boolean {
    return (
      link.session === undefined && errorOf(link) === CLOSED && this.#waitMs(link) <= 2 * SIMULTANEOUS_MS
    );
  }

  /** Dials missing peers and closes unwanted sessions. */
  evaluate(): void {
    if (this.#isClosed) return;
    this.#links.update();
    void this.#hearings.end((store, peer) => this.#isPeer(store, peer));
    const due = this.#links.all().filter((link) => this.#links.needsDial(link) && this.#waitMs(link) <= 0);
    due.sort((a, b) => a.dialedMs - b.dialedMs || this.#seenMs(b.peer) - this.#seenMs(a.peer));
    for (const link of due.slice(0, DIALS_AT_ONCE_MAX)) this.#maybeDial(link);
    this.#schedule();
  }

  #seenMs(peer: PubKey): number {
    return this.#options.seenMs?.(peer) ?? 0;
  }

  /** Closes the sessions of a store and waits until they have ended. */
  async drop(store: Store): Promise<void> {
    const links = this.#links.remove((link) => link.store === store);
    await Promise.allSettled([...links.map(({ run }) => run), this.#hearings.end((each) => each === store)]);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#timer?.cancel();
    for (const channel of this.#silent) channel.abort();
    for (const link of this.#links.all()) letGo(link);
    await Promise.allSettled([...this.#running, this.#hearings.end(() => true)]);
  }

  #maybeDial(link: Link): void {
    if (link.session !== undefined || link.dialing !== undefined) return;
    if (this.#waitMs(link) > 0) return;
    this.#track(this.#dial(link));
  }

  /** If the link has a session, looks for a direct one to replace it. */
  async #dial(link: Link): Promise<void> {
    const { clock, dial } = this.#options;
    const dialing = new AbortController();
    link.dialing = dialing;
    link.dialedMs = clock.now();
    const cancel = clock.after(DIAL_WAIT_MS, () => dialing.abort());
    try {
      const channel = await dial(link.peer, { signal: dialing.signal, isDirect: link.session !== undefined });
      if (link.dialing !== dialing) return channel.abort();
      link.dialing = undefined;
      this.#start(link, channel, channel.frames[Symbol.asyncIterator]());
    } catch (error) {
      if (link.dialing !== dialing) return;
      link.dialing = undefined;
      const attempts = error instanceof UnreachableError ? error.attempts : undefined;
      this.#noteFailure(link, { kind: "dial", message: LatticeError.from(error).message, attempts });
    } finally {
      cancel();
    }
  }

  #accept(channel: Channel): Promise<void> {
    this.#silent.add(channel);
    if (this.#isClosed) channel.abort();
    const storeOf = (hello: sync.Hello): Store | undefined =>
      this.#options.stores().find(({ genesisHash }) => equalBytes(genesisHash, hello.genesisHash));
    return acceptSession(channel, {
      clock: this.#options.clock,
      whenReady: (hello) => this.#options.whenOpen?.(hello.genesisHash as Hash, channel.peer),
      whyRemoved: (hello) => {
        const store = storeOf(hello);
        return (store && this.#options.whyRemoved?.(store, channel.peer)) ?? "";
      },
      admit: (hello, { frames, first }) => {
        this.#silent.delete(channel);
        const store = storeOf(hello);
        if (store === undefined || this.#isClosed) return false;
        if (!this.#isPeer(store, channel.peer))
          return this.#hearings.begin(store, { channel, hello, frames, first });
        this.#start(this.#links.ensure(store, channel.peer), channel, frames, first);
        return true;
      },
    }).finally(() => this.#silent.delete(channel));
  }

  #isPeer(store: Store, peer: PubKey): boolean {
    return this.#options.peersOf(store).some((each) => equalBytes(each, peer));
  }

  #start(link: Link, channel: Channel, frames: AsyncIterator<Uint8Array>, first?: Frame): void {
    // The store may have been reopened, which creates a new link.
    const isWanted = this.#links.get(link.store, link.peer) === link;
    if (this.#isClosed || !isWanted || !this.#prevails(link, channel)) {
      channel.abort();
      return;
    }
    stopDialing(link);
    link.session?.close();
    const { clock, addressBook, onAddresses, onReach, onSession, onClock, onSoftware } = this.#options;
    if (!this.#trees.has(link.store)) this.#trees.set(link.store, new PushTree({ store: link.store, clock }));
    const session: SyncSession = new SyncSession({
      store: link.store,
      channel,
      clock,
      version: this.#options.version,
      mayRead: () => this.#options.mayRead?.(link.store, link.peer) ?? true,
      appeal:
        link.store.parent === undefined && isRefused(link, REMOVED) ? makeAppeal(link.store) : undefined,
      addressBook: () => addressBook(link.store),
      receipts: this.#options.receiptsOf?.(link.store),
      onAddresses: (peers) => onAddresses(link.store, peers, channel),
      tree: this.#trees.get(link.store),
      onReach:
        link.store.parent === undefined
          ? onReach && ((send) => onReach(session, channel.route, send))
          : undefined,
      onHello: (software) => onSoftware(link.store, link.peer, software),
      onLeave: (notice) => this.#options.onLeave?.(link.store, link.peer, notice),
      onSame: () => onSession(session, "same"),
      onClock: (aheadMs) => onClock(link.store, link.peer, aheadMs),
    });
    this.#links.setSession(link, session);
    link.route = channel.route;
    link.startedMs = clock.now();
    onSession(session, "started");
    tellAwaited(link);
    const run = session.run(frames, first).then((end) => this.#ended(link, session, end));
    link.run = Promise.allSettled([link.run, run]);
    this.#track(run);
    if (link.store.parent === undefined) this.#dialChildren(link);
  }

  #dialChildren(inRoot: Link): void {
    for (const link of this.#links.below(inRoot)) {
      // The peer is reachable again.
      if (link.failure?.kind === "dial") link.notBeforeMs = link.failures = 0;
      this.#maybeDial(link);
      this.#dialLater(link);
    }
  }

  /** Whether a new channel replaces the current session. */
  #prevails(link: Link, channel: Channel): boolean {
    const { session } = link;
    const shunnedMs = link.shunnedUntilMs - this.#options.clock.now();
    // A longer wait means that the clock was set back.
    if (!channel.outbound && shunnedMs > 0 && shunnedMs <= FAULT_PAUSE_MS) return false;
    if (session === undefined) return true;
    if (Math.abs(this.#options.clock.now() - link.startedMs) > SIMULTANEOUS_MS) return true;
    if (link.route?.kind !== channel.route?.kind) return channel.route?.kind === "direct";
    // Nodes do not dial while they have a session, so a peer that dials again has lost its own.
    if (session.outbound === channel.outbound) return true;
    const weAreSmaller = compareBytes(this.#options.transport.self, link.peer) < 0;
    return channel.outbound === weAreSmaller;
  }

  #ended(link: Link, session: SyncSession, end: SessionEnd): void {
    if (link.session === session) this.#noteEnd(link, session, end);
    this.#options.onSession(session, "ended");
    this.evaluate();
  }

  #noteEnd(link: Link, session: SyncSession, end: SessionEnd): void {
    this.#links.setSession(link, undefined);
    // A session that breaks at once counts as a failure, or two nodes would retry without a pause.
    if (session.isLive && this.#options.clock.now() - link.startedMs >= STEADY_MS) link.failures = 0;
    if (end.kind === "refused" && end.code !== REMOVED) this.#options.onRefused?.(link.store, link.peer);
    this.#noteFailure(link, end);
    if (end.kind !== "fault") return;
    link.notBeforeMs = this.#options.clock.now() + FAULT_PAUSE_MS;
    link.shunnedUntilMs = link.notBeforeMs;
  }

  #noteFailure(link: Link, failure: LinkFailure): void {
    const { clock, random } = this.#options;
    link.failure = failure;
    link.restartCount = 0;
    link.notBeforeMs =
      clock.now() + backOffMs(link.failures, { minMs: REDIAL_MS_MIN, maxMs: REDIAL_MS_MAX, random });
    link.failures += 1;
    tellAwaited(link);
    this.#dialLater(link);
  }

  /** Returns zero or less if the peer may be dialed, also after the clock was set back. */
  #waitMs({ notBeforeMs }: Link): number {
    const waitMs = notBeforeMs - this.#options.clock.now();
    return waitMs <= Math.max(REDIAL_MS_MAX, FAULT_PAUSE_MS) ? waitMs : 0;
  }

  /** Sets the single timer, for the link that may be dialed next. */
  #schedule(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    let inMs = Infinity;
    for (const link of this.#links.all())
      if (this.#links.needsDial(link)) inMs = Math.min(inMs, this.#waitMs(link));
    if (inMs < Infinity) this.#evaluateWithin(inMs);
  }

  #dialLater(link: Link): void {
    if (this.#links.needsDial(link)) this.#evaluateWithin(this.#waitMs(link));
  }

  /** An evaluation looks at all links, so with many of them, several dials share one. */
  #evaluateWithin(waitMs: number): void {
    const { clock } = this.#options;
    const inMs = Math.min(REDIAL_MS_MAX, Math.max(1, waitMs, Math.floor(this.#links.size / LINKS_PER_MS)));
    const atMs = steadyNow(clock) + inMs;
    if (this.#isClosed || (this.#timer !== undefined && this.#timer.atMs <= atMs)) return;
    this.#timer?.cancel();
    this.#timer = { atMs, cancel: clock.after(inMs, () => this.evaluate()) };
  }

  #track(work: Promise<unknown>): void {
    this.#running.add(work);
    void work.catch(() => undefined).finally(() => this.#running.delete(work));
  }
}
