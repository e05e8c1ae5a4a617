/** Notices when one kind of write becomes slow, also if it never ends, and when it is fast again. */
import { DISK_RECOVERY_TIMES } from "../limits.ts";

export interface DiskWatchOptions {
  readonly nowMs: () => number;
  /** A write that takes this long is slow. */
  readonly slowMs: number;
  readonly changed: (isSlow: boolean) => void;
}

export class DiskWatch {
  readonly #options: DiskWatchOptions;
  #openCount = 0;
  /** When the last write ended, or the first one began after a time without any. */
  #sinceMs = 0;
  /** Undefined while the disk counts as fast. */
  #slowAtMs: number | undefined;

  constructor(options: DiskWatchOptions) {
    this.#options = options;
  }

  /** Returns `write`. */
  watch<T>(write: Promise<T>): Promise<T> {
    if (this.#openCount++ === 0) this.#sinceMs = this.#options.nowMs();
    write.then(this.#ended, this.#ended);
    return write;
  }

  tick(): void {
    const { nowMs, slowMs, changed } = this.#options;
    if (this.#openCount === 0 || nowMs() - this.#sinceMs < slowMs) return;
    if (this.#slowAtMs === undefined) changed(true);
    this.#slowAtMs = nowMs();
  }

  readonly #ended = (): void => {
    const { nowMs, slowMs, changed } = this.#options;
    this.tick();
    this.#openCount -= 1;
    this.#sinceMs = nowMs();
    if (this.#sinceMs < (this.#slowAtMs ?? Infinity) + DISK_RECOVERY_TIMES * slowMs) return;
    this.#slowAtMs = undefined;
    changed(false);
  };
}
