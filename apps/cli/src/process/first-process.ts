/** The first process of a container ignores signals that it does not handle. Any other process would end. */
import { constants } from "node:os";
import process from "node:process";

/** Call this before other listeners are added, because they may remove themselves. */
export function endOnUnhandledSignals(): void {
  if (process.pid !== 1) return;
  for (const name of ["SIGTERM", "SIGINT", "SIGHUP"] as const) {
    process.on(name, () => {
      if (process.listenerCount(name) === 1) process.exit(128 + constants.signals[name]);
    });
  }
}
