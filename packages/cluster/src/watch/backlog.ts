/**
 * Published events that the current watches have not been offered yet. They stay in memory, so that a compaction does not
 * end watches whose clients keep up.
 */
import { WATCH_BACKLOG_BYTES_MAX } from "../limits.ts";
import type { KeyEvent } from "./key-event.ts";

/** The memory of an event beside its key and value. */
const EVENT_OVERHEAD_BYTES = 512;

interface Batch {
  readonly events: readonly KeyEvent[];
  readonly bytes: number;
}

export class Backlog {
  readonly #batches: Batch[] = [];
  /** The next event of the first batch. */
  #at = 0;
  #bytes = 0;

  get isOverflowing(): boolean {
    return this.#bytes > WATCH_BACKLOG_BYTES_MAX;
  }

  /** A batch that has nothing before it does not count, so it can have any size. */
  push(events: readonly KeyEvent[]): void {
    let bytes = 0;
    if (this.#batches.length > 0)
      for (const { sizeBytes } of events) bytes += EVENT_OVERHEAD_BYTES + sizeBytes;
    this.#batches.push({ events, bytes });
    this.#bytes += bytes;
  }

  /** An event is removed when the reader asks for the next one. */
  *events(): Generator<KeyEvent> {
    while (this.#batches.length > 0) {
      const { events, bytes } = this.#batches[0]!;
      for (; this.#at < events.length; this.#at++) yield events[this.#at]!;
      this.#batches.shift();
      this.#at = 0;
      this.#bytes -= bytes;
    }
  }

  clear(): void {
    this.#batches.length = this.#at = this.#bytes = 0;
  }
}
