import type { Timers } from "./timers.ts";

/** Waits for `work`, but no longer than `ms`. The work then goes on. Rejects only if the work fails in time. */
export async function waitAtMost(timers: Timers, ms: number, work: Promise<unknown>): Promise<void> {
  let cancel = (): void => {};
  const timeout = new Promise<void>((resolve) => {
    cancel = timers.after(ms, resolve);
  });
  try {
    await Promise.race([work, timeout]);
  } finally {
    cancel();
  }
}
