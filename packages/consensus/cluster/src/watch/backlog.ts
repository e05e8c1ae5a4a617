/**
 * Published events that the current watches have not been offered yet. They stay in memory, so that a compaction does not
 * end watches whose clients keep up.
 */
import { WATCH_BACKLOG_BYTES_MAX } from "../limits.ts";
import type { KeyEvent } from "./key-event.ts";

/** The memory of an event beside its key and value. */
const EVENT_OVERHEAD_BYTES = 512;

interface Batch {
  readonly events: Iterator<KeyEvent>;
  next: IteratorResult<KeyEvent>;
  readonly bytes: number;
}

export class Backlog {
  readonly #batches: Batch[] = [];
  #bytes = 0;

  get isOverflowing(): boolean {
    return this.#bytes > WATCH_BACKLOG_BYTES_MAX;
  }

  /** A batch that has nothing before it does not count, so it can have any size. */
  push(events: Iterable<KeyEvent>): void {
    let bytes = 0;
    if (this.#batches.length > 0) {
      for (const { sizeBytes } of events)
        if ((bytes += EVENT_OVERHEAD_BYTES + sizeBytes) > WATCH_BACKLOG_BYTES_MAX) break;
    }
    const each = events[Symbol.iterator]();
    this.#batches.push({ events: each, next: each.next(), bytes });
    this.#bytes += bytes;
  }

  /** An event is removed when the reader asks for the next one. */
  *events(): Generator<KeyEvent> {
    while (this.#batches.length > 0) {
      const batch = this.#batches[0]!;
      for (; batch.next.done !== true; batch.next = batch.events.next()) yield batch.next.value;
      this.#batches.shift();
      this.#bytes -= batch.bytes;
    }
  }

  clear(): void {
    this.#batches.length = this.#bytes = 0;
  }
}
