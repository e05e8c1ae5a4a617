/** The part of a clock that waiting needs. A `Clock` fits, and so does the monotonic clock of a cluster. */
export interface Timers {
  /** Calls `callback` once after `ms`. Returns a function that cancels the call. */
  after(ms: number, callback: () => void): () => void;
}

/** Plain `setTimeout`. Unlike those of `systemClock`, these timers keep a process running while they wait. */
export const foregroundTimers: Timers = {
  after(ms, callback) {
    // oxlint-disable-next-line no-restricted-globals -- This is a port for the edges. A core passes its `Clock`.
    const timer = setTimeout(callback, ms);
    return () => clearTimeout(timer);
  },
};
