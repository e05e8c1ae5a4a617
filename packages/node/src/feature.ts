/**
 * How a feature attaches to a node.
 *
 * The base of a node only opens stores and keeps sessions with their members. It imports no feature, so it knows nothing of
 * receipts, leaving or files. It reports what happens to `Features`, which calls a fixed list of features, always in the
 * order of that list, so that the simulator stays deterministic. The list is in `assembly/list-features.ts`.
 */
import type { Clock, PubKey, Reason } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import type { Route } from "@lattice/net";
import type { SessionExtension, SessionPort, SyncChannel, SyncSession } from "@lattice/sync";
import type { Logged } from "./error-log.ts";
import { RECONSIDER_MS } from "./limits.ts";

type Work = void | Promise<unknown>;

/** All members are optional. An error in one of these, unlike one in a handler, fails the operation that called it. */
export interface NodeFeature extends Partial<Handlers> {
  /** A store has opened, and nobody can use it yet. */
  attach?(store: Store): void;
  /** A store is about to close, while the node runs on. */
  detach?(store: Store): Work;
  /** A session is about to start. */
  extend?(session: SessionPort, route: Route | undefined): SessionExtension | SessionExtension[];
  /** The problems of an open store that need attention. Each says what to do. The node's status, the doctor and the status of a handle show them. */
  findings?(store: Store): readonly Reason[];
  /** Why writes do not reach others, or theirs do not show here. Every reply of the store asks, so this must be fast. */
  warnings?(store: Store): readonly Reason[];
  /** The node begins to close. */
  stop?(): Work;
  /** All sessions have ended. The stores and the inventory are still open. */
  close?(): void;
}

/** The node logs an error of a handler and goes on. Handlers do not wait for each other. */
interface Handlers {
  /** All stores of the inventory have had their turn to open. */
  onStarted(): Work;
  /** A transport that starts later has tried to start. After a failure, this comes again when it runs. */
  onNetworkStarted(): Work;
  /** Comes every `RECONSIDER_MS` after the start, to retry what waits for a time or for space on the disk. */
  onTick(): Work;

  /** Other stores than before may sync. */
  onStoresChanged(): Work;
  /** This node has created a store. The creator waits for the handlers. */
  onCreated(store: Store): Work;
  /** A store is open again after a failure or a rebuild. */
  onReopened(store: Store): Work;
  /** The members or statuses in a store may be different. This must not write, because the disk may be full. */
  onMembersChanged(store: Store): Work;
  /**
   * Comes later, for that store and each one below it, when all of them reflect the change. This may write. If the store has only
   * added children, it comes alone, and only for the store and those.
   */
  onSystemChanged(store: Store): Work;
  /** This node has written an invite. Its token is made after the handlers. */
  onInvited(root: Store): Work;
  /** The user has given the phrase for a removal, which begins after the handlers. */
  onPhraseUsed(root: Store, phrase: string): Work;
  /** This node has admitted a newcomer, which gets its answer after the handlers. */
  onAdmitted(root: Store): Work;
  /** All writes of an export are in the store. The import ends after the handlers. */
  onImported(store: Store): Work;
  /** A member turns out not to have a store. */
  onAbsent(store: Store, member: PubKey): Work;

  onSessionStarted(session: SyncSession): Work;
  /** The peer has accepted the session and named its software. */
  onHello(session: SyncSession): Work;
  /** The peer's clock is this far ahead of this node's; negative if it is behind. */
  onPeerClock(session: SyncSession, aheadMs: number): Work;
  /** A comparison has found that both sides hold the same set. */
  onSessionSame(session: SyncSession): Work;
  /** The peer does not have the store, or does not know this node. */
  onRefused(session: SyncSession): Work;
  onSessionEnded(session: SyncSession): Work;
  /** A former member asks to hand over its last writes. Its hello has been read, and the handler must end the channel. */
  onHandover(root: Store, channel: SyncChannel, frames: AsyncIterator<Uint8Array>): Work;
}

export class Features {
  readonly #list: NodeFeature[] = [];
  /** The features of `#list` that have `warnings`. They are kept apart because every reply of a store asks for them. */
  #withWarnings: readonly NodeFeature[] = [];
  readonly #clock: Clock;
  readonly #logged: Logged;
  #cancelTick: (() => void) | undefined;

  constructor({ clock, logged }: { clock: Clock; logged: Logged }) {
    this.#clock = clock;
    this.#logged = logged;
  }

  add(...features: readonly NodeFeature[]): void {
    this.#list.push(...features);
    this.#withWarnings = this.#list.filter((feature) => "warnings" in feature);
  }

  /** Calls all handlers at once. Resolves when they are done, and never rejects. */
  emit<Name extends keyof Handlers>(name: Name, ...facts: Parameters<Handlers[Name]>): Promise<unknown> {
    const call = async (feature: NodeFeature): Promise<unknown> =>
      Reflect.apply(feature[name]!, feature, facts);
    const listening = this.#list.filter((feature) => name in feature);
    return Promise.all(listening.map((feature) => call(feature).catch(this.#logged(name))));
  }

  attach(store: Store): void {
    for (const feature of this.#list) feature.attach?.(store);
  }

  detach(store: Store): Promise<unknown> {
    return Promise.all(this.#list.flatMap((feature) => feature.detach?.(store) ?? []));
  }

  extend(session: SessionPort, route: Route | undefined): SessionExtension[] {
    return this.#list.flatMap((feature) => feature.extend?.(session, route) ?? []);
  }

  findings(store: Store): Reason[] {
    return this.#list.flatMap((feature) => feature.findings?.(store) ?? []);
  }

  warnings(store: Store): Reason[] {
    return this.#withWarnings.flatMap((feature) => feature.warnings!(store));
  }

  start(): void {
    this.#scheduleTick();
    void this.emit("onStarted");
  }

  stop(): Promise<unknown> {
    this.#cancelTick?.();
    return Promise.all(this.#list.flatMap((feature) => feature.stop?.() ?? []));
  }

  close(): void {
    for (const feature of this.#list) feature.close?.();
  }

  #scheduleTick(): void {
    this.#cancelTick = this.#clock.after(RECONSIDER_MS, () => {
      void this.emit("onTick");
      this.#scheduleTick();
    });
  }
}
