/**
 * Counts the watchers of a value that many components share, and releases the value some time after the last
 * one has gone.
 *
 * A user interface often unsubscribes and subscribes again a moment later, for example when it replaces a
 * component. So the value *lingers*: it stays loaded for a while without watchers, and a new watcher cancels
 * the release.
 *
 *     watched ── the last watcher stops ──► lingering ── after lingerMs ──► released
 *        ▲                                      │                              │
 *        └──────────────── add ─────────────────┴──────────────────────────────┘
 *
 * The owner loads the value, and keeps its listeners.
 */
import { later } from "./later.ts";

export interface WatchersOptions {
  readonly lingerMs: number;
  /** Frees the value. It runs again if the value gets new watchers later, and loses them too. */
  readonly release: () => void;
  /** Starts the timer of the release. Default: `later`, which does not keep a program in Node alive. */
  readonly startTimer?: typeof later;
}

export class Watchers {
  readonly #options: WatchersOptions;
  #count = 0;
  #cancelRelease: (() => void) | undefined;

  constructor(options: WatchersOptions) {
    this.#options = options;
  }

  get count(): number {
    return this.#count;
  }

  /**
   * Counts a watcher until the returned function is called. That function first calls `onStop`, with which
   * the owner removes the watcher's listener. Calling it again does nothing.
   */
  add(onStop?: () => void): () => void {
    let isWatching = true;
    this.#count += 1;
    this.#cancelRelease?.();
    return () => {
      if (!isWatching) return;
      isWatching = false;
      onStop?.();
      this.#count -= 1;
      if (this.#count === 0) this.linger();
    };
  }

  /**
   * Starts the time to the release. An owner calls this once if it creates a value that may never get a
   * watcher.
   */
  linger(): void {
    const { lingerMs, release, startTimer = later } = this.#options;
    this.#cancelRelease = startTimer(lingerMs, release);
  }
}
