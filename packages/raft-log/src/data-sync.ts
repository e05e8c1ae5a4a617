/**
 * Syncs a file's data to disk, on this thread or in the thread pool.
 *
 * The thread pool keeps the event loop free, but switching threads costs about as much as a sync on a fast
 * disk (measured: 0.14 to 0.2 ms on this thread, 0.25 to 0.43 ms in the pool). So this thread does the sync
 * if there is only one small write and recent syncs were fast. Otherwise it stays free for further writes.
 */
import { fdatasync, fdatasyncSync } from "node:fs";
import { promisify } from "node:util";

/** Syncs may block the event loop if they take less on average. */
const FAST_MS_MAX = 1;
/** The weight of the last sync in the average. */
const LAST_PART = 1 / 8;
/** A single slow sync may be due to a busy CPU. Below this time, it counts as if it had barely missed. */
const STALL_MS = 25;

const syncElsewhere = promisify(fdatasync);

export class DataSync {
  /** The first syncs use the pool. */
  #meanMs = 2 * FAST_MS_MAX;

  get isFast(): boolean {
    return this.#meanMs <= FAST_MS_MAX;
  }

  /** Resolves with the time that the sync took. */
  async run(fd: number, { mayBlock }: { readonly mayBlock: boolean }): Promise<number> {
    const start = performance.now();
    if (mayBlock && this.isFast) fdatasyncSync(fd);
    else await syncElsewhere(fd);
    const tookMs = performance.now() - start;
    this.note(tookMs);
    return tookMs;
  }

  note(tookMs: number): void {
    const countedMs = tookMs < STALL_MS ? Math.min(tookMs, 2 * FAST_MS_MAX) : tookMs;
    this.#meanMs += (countedMs - this.#meanMs) * LAST_PART;
  }
}
