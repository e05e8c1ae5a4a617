import type { Timers } from "./timers.ts";

/**
 * Resolves after `ms`, or as soon as the signal is aborted. It never rejects, so a caller with a signal checks that
 * afterwards. On a `Clock`, a pause of 0 lets all other work run that is ready.
 */
export function pause(timers: Timers, ms: number, signal?: AbortSignal): Promise<void> {
  if (signal === undefined) return new Promise((resolve) => timers.after(ms, resolve));
  if (signal.aborted) return Promise.resolve();
  return new Promise((resolve) => {
    const end = (): void => {
      cancel();
      signal.removeEventListener("abort", end);
      resolve();
    };
    const cancel = timers.after(ms, end);
    signal.addEventListener("abort", end);
  });
}
