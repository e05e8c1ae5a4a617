/**
 * Corrects the timestamps of writes that were made while this machine's clock was ahead and were never sent.
 * Service.
 *
 * This happens automatically: when a member connects and confirms that the clock is right now, the withheld
 * writes are redated and sent. A root store and all stores below it are redated together. The plan is stored
 * in the inventory first, so after a crash the next start completes it.
 */
import { hlcFromMs } from "@lattice/model";
import { latestAccepted, type Redating, type Store, type Tail } from "@lattice/kernel";
import { waitAtMost } from "@lattice/model/internal/waiting";
import type { SyncSession } from "@lattice/sync";
import type { Inventory } from "../../../stores/inventory.ts";
import { CLOCK_ANSWER_MS, CLOCK_SET_MS } from "../../../limits.ts";
import type { RootClock, RootClocks } from "../../../stores/clocks/root-clocks.ts";
import type { NodeFeature } from "../../../feature.ts";
import type { SessionPorts } from "../../../sessions/session-ports.ts";

export interface ClockRepairOptions extends SessionPorts {
  readonly clocks: RootClocks;
  readonly inventory: Inventory;
  /** A plan needs all stores of a root. */
  readonly startup: { readonly isDone: boolean; whenDone(): Promise<void> | undefined };
}

export class ClockRepair implements NodeFeature {
  readonly #options: ClockRepairOptions;
  readonly #running = new Map<Store, Promise<void>>();
  /** The last known difference between this machine's clock and its steady clock. */
  #offsetMs: number;
  /** The last update after the clock was set. Requests wait for it. */
  #looking = Promise.resolve();

  constructor(options: ClockRepairOptions) {
    this.#options = options;
    this.#offsetMs = this.#offset();
  }

  onPeerClock({ store, peer }: SyncSession, aheadMs: number): Promise<void> {
    this.#options.clocks.checkOf(store)?.note(peer, aheadMs);
    return this.settle(store);
  }

  /** Acts on the times that peers reported during the start. A repair needs all child stores, which were not open yet. */
  async onStarted(): Promise<void> {
    if (this.#options.connector.sessions().length > 0) await this.#lookAgain();
  }

  onTick(): Promise<void> {
    return this.#lookAgain();
  }

  /** Completes a redating that a crash interrupted. Must be called before the stores are used. */
  async resume(): Promise<void> {
    for (const root of this.#roots()) {
      const redating = this.#options.inventory.redating(root.genesisHash);
      if (redating !== undefined) await this.#redate(root, redating);
    }
  }

  /** Must be called before a request is answered. If the clock was set, first updates what depends on it. */
  notice(): Promise<void> {
    const offsetMs = this.#offset();
    if (Math.abs(offsetMs - this.#offsetMs) >= CLOCK_SET_MS) {
      this.#offsetMs = offsetMs;
      this.#looking = this.#lookAgain();
    }
    return this.#looking;
  }

  /** Releases writes and accepts floating intentions whose time has come. Never rejects. */
  async #lookAgain(): Promise<void> {
    const looking = this.#options.catalog.open().flatMap((store) => {
      const count = store.history.floating.count();
      return [this.settle(store), ...(count > 0 ? [store.reconsider()] : [])];
    });
    // A store that cannot be written now gets its turn at the next tick.
    await Promise.allSettled(looking);
  }

  /** Sends the withheld writes whose time has come, or redates them if this machine's clock is right again. */
  async settle(store: Store): Promise<void> {
    await store.history.unsent.release();
    await this.repair(store);
  }

  /** Redates writes in a root store and all stores below it, as far as that is possible now. */
  repair(store: Store): Promise<void> {
    const root = this.#options.catalog.rootOf(store)?.store;
    if (root === undefined) return Promise.resolve();
    const running = this.#running.get(root) ?? this.#repair(root).finally(() => this.#running.delete(root));
    this.#running.set(root, running);
    return running;
  }

  /** Whether withheld writes can be redated as soon as a member connects. */
  isRepairable(store: Store): boolean {
    const root = this.#options.catalog.rootOf(store)?.store;
    return root !== undefined && this.#plan(root) !== undefined;
  }

  async #repair(root: Store): Promise<void> {
    const { check, hlc } = this.#clockOf(root);
    const { startup } = this.#options;
    if (!startup.isDone && hlc.last > latestAccepted(this.#options.clock.now())) await startup.whenDone();
    if (!startup.isDone) return;
    if (check.isRight === undefined) await this.#ask(root);
    if (check.isRight !== true) return;
    // The clock has seen every timestamp of the family. Each session calls this, so it must not look at every store.
    if (hlc.last <= latestAccepted(this.#options.clock.now())) return;
    this.#setBack(root);
    // Without a connected member, the writes cannot be sent anyway.
    if (this.#liveSessions(root).length === 0) return;
    const redating = this.#plan(root);
    if (redating === undefined) return;
    await this.#options.inventory.putRedating(root.genesisHash, redating);
    await this.#redate(root, redating);
  }

  /** New writes need not be later than timestamps that another copy of the stores has already corrected. */
  #setBack(root: Store): void {
    const { hlc } = this.#clockOf(root);
    const after = latestAccepted(this.#options.clock.now());
    const newest = greatest(this.#family(root).map(newestOf));
    if (newest <= after) hlc.reset(newest);
  }

  /** Returns undefined if there is nothing to redate, or if redating would not help. */
  #plan(root: Store): Redating | undefined {
    const nowMs = this.#options.clock.now();
    const after = latestAccepted(nowMs);
    const family = this.#family(root);
    const tails = family.map((store) => store.history.unsent.tailAfter(after));
    const found = tails.filter((tail): tail is Tail => tail !== undefined);
    if (found.length === 0) return undefined;
    // Sent writes keep their timestamps, and all later ones must come after them.
    const others = family.map((store, at) => tails[at]?.newestElse ?? newestOf(store));
    if (greatest(others) > after || family.some(({ gate }) => gate.find("missing-own-writes")))
      return undefined;
    return { after, shift: greatest(found.map(({ newest }) => newest)) - hlcFromMs(nowMs) };
  }

  /** Asks the members for the time after this clock was set. Does not wait for peers that are busy sending. */
  async #ask(root: Store): Promise<void> {
    const { check } = this.#clockOf(root);
    const askPeer = async (session: SyncSession): Promise<void> => {
      await session.syncNow();
      // A comparison from before the clock was set can end this one, without a current time.
      if (check.isRight === undefined) await session.syncNow();
    };
    const answers = Promise.allSettled(this.#liveSessions(root).map(askPeer));
    await waitAtMost(this.#options.clock, CLOCK_ANSWER_MS, answers);
    if (check.isRight === undefined) check.noteUnanswered();
  }

  #liveSessions(root: Store): SyncSession[] {
    const sessions = this.#family(root).flatMap((store) => this.#options.connector.sessions(store));
    return sessions.filter(({ isLive }) => isLive);
  }

  async #redate(root: Store, redating: Redating): Promise<void> {
    const { inventory } = this.#options;
    const family = this.#family(root);
    // This is synchronous, so nobody can see one store before and another one after the change.
    const done = family.map((store) => store.history.unsent.redate(redating));
    this.#clockOf(root).hlc.reset(greatest(family.map(newestOf)));
    await Promise.all(done);
    await inventory.removeRedating(root.genesisHash);
    await Promise.all(family.map((store) => store.history.unsent.release()));
  }

  #offset(): number {
    const { clock } = this.#options;
    return clock.steadyMs === undefined ? 0 : clock.now() - clock.steadyMs();
  }

  #clockOf({ genesisHash }: Store): RootClock {
    return this.#options.clocks.of({ genesisHash, parentHash: undefined });
  }

  #roots(): Store[] {
    return this.#options.catalog.open().filter(({ parent }) => parent === undefined);
  }

  #family(root: Store): Store[] {
    return [root, ...this.#options.catalog.below(root)];
  }
}

function newestOf({ history }: Store): bigint {
  return history.local.summary().maxTimestamp;
}

function greatest(times: readonly bigint[]): bigint {
  return times.reduce((most, time) => (time > most ? time : most), 0n);
}
