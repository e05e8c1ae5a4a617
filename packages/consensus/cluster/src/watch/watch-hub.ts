/**
 * Distributes events to watches, in short steps.
 *
 * Watches at the same position form a scan. The *live* scan gets events as they are applied. A watch *lags* if it starts
 * in the past, if its client was too slow, or after the state was replaced. Its scan then reads the history until it
 * merges with the live one. So slow clients need no queue beside the history.
 *
 * Invariants, for each watch
 *  1. It receives every event of its range from its first revision on, once and in order.
 *  2. All events of a revision are in one response. If the watch accepts fragments, no other response of the
 *     stream comes between them.
 *  3. While it is current, it has received everything up to the revision of the hub.
 *  4. A progress report names a revision only after everything up to it was sent, and none before the
 *     first revision that the client asked for.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { CLOSED_STATE_POLL_MS } from "../limits.ts";
import { StepTurns } from "../services/step-turns.ts";
import { Backlog } from "./backlog.ts";
import { isBefore, startOf, type KeyEvent } from "./key-event.ts";
import type { WatchHistory } from "./key-history.ts";
import { LaggingScans } from "./lagging-scans.ts";
import { LongRevisions } from "./long-revisions.ts";
import { Scan, type Span } from "./scan.ts";
import type { Watcher, WatcherStream } from "./watcher.ts";
import { MOVE_WORK, STEP_WORK, workOfReading } from "./work.ts";

/** Scans must outrun the writes. So a step grows by the work of reading what was published, up to this much. */
const EXTRA_WORK_MAX = 2 * STEP_WORK;

export interface WatchHubLimits {
  readonly watchersMax?: number;
  /** Called when a watch is refused because of that limit. */
  readonly onFull?: () => void;
}

export class WatchHub {
  readonly watchersMax: number;
  readonly longRevisions: LongRevisions;
  readonly #history: WatchHistory;
  readonly #backlog = new Backlog();
  readonly #lagging: LaggingScans;
  /** Streams that wait until their watches are current. */
  readonly #waiting = new Set<WatcherStream>();
  readonly #onFull: (() => void) | undefined;
  #live: Scan;
  #revision: number;
  #isServing = false;
  #extraWork = 0;
  #watcherCount = 0;

  constructor(
    history: WatchHistory,
    revision: number,
    { watchersMax = Infinity, onFull }: WatchHubLimits = {},
  ) {
    this.watchersMax = watchersMax;
    this.#onFull = onFull;
    this.#history = history;
    this.#revision = revision;
    this.#live = new Scan(history, startOf(revision + 1));
    this.#lagging = new LaggingScans(history);
    const turns = new StepTurns();
    this.longRevisions = new LongRevisions(history, () => this.#turn(turns));
  }

  /** Everything up to this revision has been published. */
  get revision(): number {
    return this.#revision;
  }

  get watcherCount(): number {
    return this.#watcherCount;
  }

  get laggingCount(): number {
    return this.#watcherCount - this.#live.watchers.size;
  }

  isCurrent(watcher: Watcher): boolean {
    return watcher.scan === this.#live && !this.#isLiveBehind;
  }

  /**
   * Publishes events in the order in which they were applied, without gaps. `revision` is that of the keys
   * afterwards.
   */
  publish(events: Iterable<KeyEvent> & { readonly length: number }, revision: number): void {
    const wasBehind = this.#isLiveBehind;
    this.#revision = revision;
    if (events.length > 0) this.#backlog.push(events);
    for (const event of events) {
      if (!this.#isServing || this.#extraWork >= EXTRA_WORK_MAX) break;
      this.#extraWork += workOfReading(event);
    }
    if (this.#backlog.isOverflowing) this.#fallBehind();
    else if (!wasBehind) this.#stepLive(STEP_WORK);
    this.#serve();
  }

  /** A snapshot has replaced the state with a later one. Watches read what they missed from the history. */
  replaced(revision: number): void {
    this.#revision = revision;
    this.#fallBehind();
    this.#serve();
  }

  /** Whether another watch may begin. */
  admits(): boolean {
    if (this.#watcherCount < this.watchersMax) return true;
    this.#onFull?.();
    return false;
  }

  begin(watcher: Watcher): void {
    this.#watcherCount += 1;
    this.resume(watcher);
  }

  /** Continues a watch that has no scan, from its next revision. */
  resume(watcher: Watcher): void {
    if (isBefore(startOf(watcher.next), this.#live.position)) this.#lagging.join(watcher);
    else this.#live.add(watcher);
    if (watcher.scan === this.#live && this.#waiting.has(watcher.stream)) this.#start();
    else this.#serve();
  }

  end(watcher: Watcher): void {
    this.#watcherCount -= 1;
    watcher.scan?.delete(watcher);
  }

  /** While a stream waits, it is asked to `reportIfCurrent` after each step. */
  setWaiting(stream: WatcherStream, isWaiting: boolean): void {
    if (isWaiting) this.#waiting.add(stream);
    else this.#waiting.delete(stream);
  }

  get #isLiveBehind(): boolean {
    return this.#live.position.revision <= this.#revision || this.#live.hasPending;
  }

  get #hasWork(): boolean {
    return this.#isLiveBehind || !this.#lagging.isEmpty;
  }

  #fallBehind(): void {
    this.#backlog.clear();
    this.#lagging.push(this.#live);
    this.#live = new Scan(this.#history, startOf(this.#revision + 1));
  }

  #serve(): void {
    if (this.#hasWork) this.#start();
  }

  #start(): void {
    if (!this.#isServing) void this.#serveAll();
  }

  async #serveAll(): Promise<void> {
    this.#isServing = true;
    const turns = new StepTurns();
    do {
      await this.#turn(turns);
      const work = STEP_WORK + this.#extraWork;
      this.#extraWork = 0;
      if (this.#isLiveBehind) this.#stepLive(work);
      for (const lane of ["last", "first", "oldest"] as const) {
        for (let left = work; left > 0 && !this.#lagging.isEmpty;)
          left -= MOVE_WORK + this.#stepLagging(this.#lagging[lane]!, left);
      }
      for (const stream of this.#waiting) stream.reportIfCurrent();
    } while (this.#hasWork);
    this.#isServing = false;
  }

  /** Resolves in a later turn of the event loop in which the history can be read, or nobody needs it. */
  async #turn(turns: StepTurns): Promise<void> {
    await turns.next();
    while (this.#watcherCount > 0 && !this.#history.isOpen) await sleep(CLOSED_STATE_POLL_MS);
  }

  #stepLive(work: number): void {
    const end = startOf(this.#revision + 1);
    this.#step(this.#live, { events: () => this.#backlog.events(), end, kind: "live" }, work);
    if (!isBefore(this.#live.position, end)) this.#backlog.clear();
  }

  /** Returns the work that it did. */
  #stepLagging(scan: Scan, work: number): number {
    const next = this.#lagging.after(scan);
    const end = (next ?? this.#live).position;
    const kind = next === undefined ? "to-live" : "to-lagging";
    const done = this.#step(scan, { events: (from) => this.#history.events(from), end, kind }, work);
    if (scan.watchers.size === 0) this.#lagging.delete(scan);
    else if (isBefore(scan.position, end)) return done;
    else if (next !== undefined) this.#lagging.merge(scan, next);
    else {
      this.#lagging.delete(scan);
      this.#live = this.#live.merge(scan);
    }
    return done;
  }

  #step(scan: Scan, span: Span, work: number): number {
    try {
      const isRead = scan !== this.#live && scan.watchers.size > 0;
      const isCompacted = isRead && scan.position.revision < this.#history.firstRevision;
      return isCompacted ? this.#cancelCompacted(scan, work) : scan.step(span, work);
    } catch (error) {
      for (const { stream } of scan.watchers) stream.fail(error);
      return work;
    }
  }

  /** Ends the watches of a scan whose history is gone, except those that start later. */
  #cancelCompacted(scan: Scan, workMax: number): number {
    const { firstRevision } = this.#history;
    let work = 0;
    for (const watcher of scan.watchers) {
      scan.delete(watcher);
      if (watcher.next < firstRevision) watcher.stream.compacted(watcher, firstRevision);
      else this.resume(watcher);
      work += 4 * MOVE_WORK;
      if (work >= workMax) break;
    }
    return work;
  }
}
