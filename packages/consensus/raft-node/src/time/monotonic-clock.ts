/** A clock for measuring durations. */
export interface MonotonicClock {
  /** Counts from an arbitrary moment, and never goes back, even if the system time changes. */
  nowMs(): number;
  /**
   * Calls `callback` once; with 0, after everything else that is ready. Returns a function that cancels it.
   */
  after(ms: number, callback: () => void): () => void;
}

/** Its timers do not keep the process alive. */
export const systemMonotonicClock: MonotonicClock = {
  nowMs: () => performance.now(),
  after(ms, callback) {
    if (ms === 0) {
      const turn = setImmediate(callback);
      return () => clearImmediate(turn);
    }
    const timer = setTimeout(callback, ms);
    timer.unref();
    return () => clearTimeout(timer);
  },
};
