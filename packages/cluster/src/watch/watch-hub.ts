/**
 * Distributes events to watches.
 *
 * A watch is either *synced* and receives events as they are applied, or it *lags* and reads the history
 * until it has caught up. It lags if it starts in the past, if its client is too slow, or after the state was
 * replaced. So slow clients need no queue beside the history.
 *
 * Invariants, for each watch
 *  1. It receives every event of its range from its first revision on, once and in order.
 *  2. All events of a revision are in one response. If the watch accepts fragments, no other response of the
 *     watch comes between them.
 *  3. While it is synced, it has received everything up to the revision of the hub.
 *  4. A progress report names a revision only after everything up to it was sent, and none before the
 *     first revision that the client asked for.
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import { LAGGING_REVISIONS_MAX, WATCH_RESPONSE_BYTES } from "../limits.ts";
import { ignoreDamage } from "../repair/damages.ts";
import type { KeyEvent, RevisionEvents } from "./key-event.ts";
import { RangeIndex, type KeyRange } from "./range-index.ts";
import type { WatchStream } from "./watch-stream.ts";
import type { Watcher } from "./watcher.ts";

/** Access to past events. */
export interface WatchHistory {
  /** The first revision at which a watch can start. Earlier history is compacted. */
  readonly firstRevision: number;
  /** Events of `range` from revision `from` on, grouped by revision. Must be read synchronously. */
  events(range: KeyRange, from: number): Iterable<RevisionEvents>;
}

export class WatchHub {
  readonly #history: WatchHistory;
  readonly #synced = new RangeIndex<Watcher>();
  #revision: number;
  readonly #served = new Set<WatchStream>();
  #isServing = false;
  #revisionsLeft = 0;
  #watcherCount = 0;

  constructor(history: WatchHistory, revision: number) {
    this.#history = history;
    this.#revision = revision;
  }

  /** Everything up to this revision has been published. */
  get revision(): number {
    return this.#revision;
  }

  get watcherCount(): number {
    return this.#watcherCount;
  }

  get laggingCount(): number {
    return this.#watcherCount - [...this.#synced].length;
  }

  get firstRevision(): number {
    return this.#history.firstRevision;
  }

  /**
   * Publishes events in the order in which they were applied, without gaps. `revision` is that of the keys
   * afterwards.
   */
  publish(events: readonly KeyEvent[], revision: number): void {
    this.#revision = revision;
    if (events.length === 0 || this.#synced.isEmpty) return;
    const touched: Watcher[] = [];
    for (const event of events) this.#offer(event, touched);
    for (const watcher of touched) {
      if (!watcher.hasPending) continue;
      if (watcher.stream.isFull) this.#fallBehind(watcher, watcher.next);
      else watcher.stream.tell(watcher);
    }
  }

  /**
   * A snapshot has replaced the state with a later one. Synced watches read what they missed from the
   * history.
   */
  replaced(revision: number): void {
    const next = this.#revision + 1;
    this.#revision = revision;
    for (const watcher of [...this.#synced]) this.#fallBehind(watcher, Math.max(next, watcher.next));
  }

  begin(watcher: Watcher): void {
    this.#watcherCount += 1;
    if (watcher.next > this.#revision) this.#synced.add(watcher.options.range, watcher);
    else watcher.stream.lags(watcher);
  }

  end(watcher: Watcher): void {
    this.#watcherCount -= 1;
    this.#synced.delete(watcher.options.range, watcher);
  }

  /** Serves the lagging watches of a stream that has buffer space. Streams take turns. */
  serve(stream: WatchStream): void {
    this.#served.add(stream);
    if (!this.#isServing) this.#serveAll().catch(ignoreDamage);
  }

  /**
   * Collects the next events for a lagging watch. Returns true if it has caught up; it is synced from then
   * on. Reads at most as many revisions as are left in this turn.
   */
  catchUp(watcher: Watcher): boolean {
    for (const { revision, events } of this.#history.events(watcher.options.range, watcher.next)) {
      if (this.#revisionsLeft-- <= 0 || watcher.pendingBytes > WATCH_RESPONSE_BYTES) return false;
      for (const event of events) if (watcher.wants(event)) watcher.add(event, revision);
      watcher.pendingTo = revision;
      if (!watcher.hasPending) watcher.next = revision + 1;
    }
    watcher.pendingTo = this.#revision;
    // The watch may start at a revision that this member has not reached yet.
    if (!watcher.hasPending) watcher.next = Math.max(watcher.next, this.#revision + 1);
    this.#synced.add(watcher.options.range, watcher);
    return true;
  }

  /** Reads the history in turns, so that lagging watches do not block other work. */
  async #serveAll(): Promise<void> {
    this.#isServing = true;
    while (this.#served.size > 0) {
      await nextTurn();
      this.#revisionsLeft = LAGGING_REVISIONS_MAX;
      for (const stream of this.#served) {
        this.#served.delete(stream);
        // If there is more to do, the stream queues up again behind the others.
        if (stream.advance()) this.#served.add(stream);
        // A search counts as a revision even if it finds nothing.
        if (--this.#revisionsLeft <= 0) break;
      }
    }
    this.#isServing = false;
  }

  #offer(event: KeyEvent, touched: Watcher[]): void {
    const { revision } = event;
    this.#synced.forEachAt(event.key, (watcher) => {
      if (revision < watcher.next || !watcher.wants(event)) return;
      if (watcher.stream.isFull) {
        this.#fallBehind(watcher, revision);
        return;
      }
      if (watcher.pendingBytes > WATCH_RESPONSE_BYTES && watcher.pendingTo < revision)
        watcher.stream.tell(watcher);
      if (!watcher.hasPending) touched.push(watcher);
      watcher.add(event, revision);
    });
  }

  #fallBehind(watcher: Watcher, from: number): void {
    this.#synced.delete(watcher.options.range, watcher);
    watcher.next = from;
    watcher.dropPending();
    watcher.stream.lags(watcher);
  }
}
