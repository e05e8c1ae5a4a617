/**
 * The timer for background work in the clients of a store, such as the retry or the delayed release of a live
 * value. Unlike a node, those clients get no `Clock` port. A program whose own work is done must be able to
 * exit while such a timer is pending.
 */

/** Like `setTimeout`, but does not keep a program in Node alive. Returns a function that cancels the call. */
export function later(delayMs: number, callback: () => void): () => void {
  // oxlint-disable-next-line no-restricted-globals -- The callers are clients of a store, and not cores.
  const timer = setTimeout(callback, delayMs);
  // In a browser the timer is a number, which has no `unref`.
  (timer as Partial<typeof timer>).unref?.();
  return () => clearTimeout(timer);
}
