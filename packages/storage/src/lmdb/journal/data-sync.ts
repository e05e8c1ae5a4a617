/**
 * Waits until earlier writes to a file are on disk.
 *
 * A sync in another thread does not block the event loop, but on a fast disk the switch costs more than the
 * sync itself (measured: it reduces durable transactions to a third). So while the disk is fast, this syncs
 * in place. After one slow sync, it uses the other thread for a while.
 */
import { fdatasync, fdatasyncSync } from "node:fs";
import { setImmediate } from "node:timers/promises";
import { promisify } from "node:util";

/** A sync of at most this many milliseconds counts as fast, because such a short block is harmless. */
const FAST_MS_MAX = 1;
/** The number of consecutive fast syncs after which the disk counts as fast. */
const FAST_COUNT = 8;
const BUSY_MS_MAX = 10;

const syncElsewhere = promisify(fdatasync);

export class DataSync {
  readonly #fd: number;
  #fastInARow = 0;
  #yieldedMs = 0;

  constructor(fd: number) {
    this.#fd = fd;
  }

  async run(): Promise<void> {
    // Otherwise a caller that awaits write after write would never let other work run.
    if (this.#fastInARow >= FAST_COUNT && performance.now() - this.#yieldedMs > BUSY_MS_MAX) {
      await setImmediate();
      this.#yieldedMs = performance.now();
    }
    const start = performance.now();
    if (this.#fastInARow >= FAST_COUNT) fdatasyncSync(this.#fd);
    else await syncElsewhere(this.#fd);
    this.#fastInARow = performance.now() - start <= FAST_MS_MAX ? this.#fastInARow + 1 : 0;
  }
}
