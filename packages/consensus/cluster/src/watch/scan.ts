/**
 * Watches at the same position. They share one reading of the events, and collect those that they want.
 *
 * A scan alternates between reading and sending, and can pause anywhere, also within a revision. It reads for long enough
 * that the responses are worth their cost.
 */
import { HELD_EVENT_BYTES_MAX, WATCH_FRAGMENT_BYTES, WATCH_RESPONSE_BYTES } from "../limits.ts";
import { isBefore, type KeyEvent, type Position } from "./key-event.ts";
import type { WatchHistory } from "./key-history.ts";
import { RangeIndex } from "./range-index.ts";
import type { Watcher } from "./watcher.ts";
import { MOVE_WORK, RESPONSE_WORK, workOfCopying, workOfReading } from "./work.ts";

export interface Span {
  /** From the position of the scan on. */
  readonly events: (from: Position) => Iterable<KeyEvent>;
  /** The scan stops here. If the events end before it, there are none in between. */
  readonly end: Position;
  /** `live` has new events. The others have past ones, up to the live scan or to another lagging one. */
  readonly kind: "live" | "to-live" | "to-lagging";
}

/** A scan sends when reading has cost this many times as much as sending will. */
const READING_RATIO = 4;
/** The memory of an encoded event beside its bytes, and of a reference to it. */
const EVENT_OVERHEAD_BYTES = 128;
const REFERENCE_BYTES = 8;

export class Scan {
  readonly #history: Pick<WatchHistory, "firstRevision">;
  readonly #watchers = new Set<Watcher>();
  readonly #index = new RangeIndex<Watcher>();
  #position: Position;
  /** Watches with pending events: those that wait for the next round of sending, and those of the current one. */
  #collecting = new Set<Watcher>();
  #due = new Set<Watcher>();
  /** The memory of pending events: of whole revisions, and of `#openRevision`. */
  #wholeBytes = 0;
  #openBytes = 0;
  #openRevision = 0;
  /** All work so far, and its amount when the last round of sending ended. */
  #work = 0;
  #sentAtWork = 0;
  #isLive = false;

  constructor(history: Pick<WatchHistory, "firstRevision">, position: Position) {
    this.#history = history;
    this.#position = position;
  }

  /** The next event to read. */
  get position(): Position {
    return this.#position;
  }

  get watchers(): ReadonlySet<Watcher> {
    return this.#watchers;
  }

  get hasPending(): boolean {
    return this.#collecting.size > 0 || this.#due.size > 0;
  }

  /** The watch must need nothing before the position. */
  add(watcher: Watcher): void {
    watcher.scan = this;
    this.#watchers.add(watcher);
    this.#index.add(watcher.options.range, watcher);
    if (watcher.hasPending) this.#collecting.add(watcher);
  }

  delete(watcher: Watcher): void {
    watcher.scan = undefined;
    this.#watchers.delete(watcher);
    this.#index.delete(watcher.options.range, watcher);
    this.#collecting.delete(watcher);
    this.#due.delete(watcher);
  }

  /** Returns the scan that has the watches of both. They must be at the same position. */
  merge(other: Scan): Scan {
    if (other.#watchers.size > this.#watchers.size) return other.merge(this);
    for (const watcher of other.#watchers) this.add(watcher);
    this.#wholeBytes += other.#wholeBytes;
    return this;
  }

  /** Moves toward the end of the stretch, and stops when it has done `workMax`. Returns the work that it did. */
  step(span: Span, workMax: number): number {
    const start = this.#work;
    this.#isLive = span.kind === "live";
    if (this.#due.size === 0) {
      if (this.#index.isEmpty) this.#position = span.end;
      else if (isBefore(this.#position, span.end)) this.#read(span, start + workMax);
      if (this.#shouldSend(span)) {
        [this.#due, this.#collecting] = [this.#collecting, this.#due];
        this.#wholeBytes = 0;
      }
    }
    // Reading may have used up the step. Sending has its own share, so that few watches get their events at once.
    if (this.#due.size > 0) this.#sendDue(this.#work + workMax);
    return this.#work - start;
  }

  #read({ events, end }: Span, until: number): void {
    this.#work += MOVE_WORK;
    let isFirst = true;
    for (const event of events(this.#position)) {
      if (!isBefore(event, end)) break;
      const { revision, sub } = event;
      if (!isFirst && this.#work >= until) {
        this.#position = { revision, sub };
        return;
      }
      isFirst = false;
      this.#reach(revision);
      this.#work += workOfReading(event);
      this.#offer(event);
    }
    this.#position = end;
  }

  #reach(revision: number): void {
    if (revision === this.#openRevision) return;
    this.#openRevision = revision;
    this.#wholeBytes += this.#openBytes;
    this.#openBytes = 0;
  }

  #offer(event: KeyEvent): void {
    const { revision } = event;
    let largestBytes = 0;
    let heldBytes = 0;
    this.#index.forEachAt(event.key, (watcher) => {
      this.#work += 1;
      if (revision < watcher.next || !watcher.wants(event) || !this.#makeRoom(watcher, revision)) return;
      const encoded = event.encoded(watcher.options.wantsPrevious);
      largestBytes = Math.max(largestBytes, encoded.length);
      if (!watcher.hasPending) this.#collecting.add(watcher);
      watcher.add(event, encoded);
      if (watcher.long !== undefined) return;
      this.#openBytes += REFERENCE_BYTES;
      heldBytes = EVENT_OVERHEAD_BYTES + largestBytes;
      if (watcher.openBytes <= WATCH_FRAGMENT_BYTES && this.#openBytes <= HELD_EVENT_BYTES_MAX) return;
      if (this.#send(watcher, revision)) watcher.measure(event, this.#history.firstRevision);
    });
    // The watches share the bytes of an event.
    this.#openBytes += heldBytes;
    this.#work += workOfCopying(largestBytes);
  }

  /** Prepares a watch for an event of this revision. Returns false if the watch has left the scan instead. */
  #makeRoom(watcher: Watcher, revision: number): boolean {
    if (watcher.long !== undefined) return this.#send(watcher, revision);
    if (watcher.stream.isFull) return this.#park(watcher, revision);
    watcher.reach(revision);
    return watcher.wholeBytes <= WATCH_RESPONSE_BYTES || this.#send(watcher, revision);
  }

  #shouldSend({ end, kind }: Span): boolean {
    this.#reach(this.#position.revision);
    if (this.#wholeBytes > HELD_EVENT_BYTES_MAX) return true;
    if (!isBefore(this.#position, end)) return kind !== "to-lagging";
    return this.#work - this.#sentAtWork >= READING_RATIO * RESPONSE_WORK * this.#collecting.size;
  }

  #sendDue(until: number): void {
    for (const watcher of this.#due) {
      this.#due.delete(watcher);
      this.#work += 1;
      if (this.#send(watcher, this.#position.revision) && watcher.hasPending) this.#collecting.add(watcher);
      if (this.#work >= until) break;
    }
    this.#sentAtWork = this.#work;
  }

  /** Sends the revisions before this one. Returns false if the watch has left the scan. */
  #send(watcher: Watcher, revision: number): boolean {
    const { long, stream } = watcher;
    if (long !== undefined) {
      if (long.revision >= revision) return true;
      this.#leave(watcher, long.revision);
      stream.tellLong(watcher, long);
      return false;
    }
    watcher.reach(revision);
    if (watcher.wholeBytes === 0) return true;
    if (stream.isFull) return this.#park(watcher, revision);
    const whole = watcher.takeWhole();
    this.#work += RESPONSE_WORK + whole.events.length + workOfCopying(whole.bytes);
    // As in etcd, a response with past events names the revision up to which the history was read.
    stream.tell(watcher, this.#isLive ? whole : { ...whole, revision: revision - 1 });
    return watcher.scan === this;
  }

  /** A slow client must not hold up the others. */
  #park(watcher: Watcher, revision: number): false {
    this.#leave(watcher, revision);
    watcher.stream.park(watcher);
    return false;
  }

  #leave(watcher: Watcher, revision: number): void {
    this.#work += MOVE_WORK;
    this.delete(watcher);
    watcher.rewind(revision);
  }
}
