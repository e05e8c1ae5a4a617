/** Apps use the timers of their platform. This gives them simulated ones, and a silent console, until the returned function is called. */
import type { Scheduler } from "../../scheduler.ts";

export function simulateTimers(scheduler: Scheduler, wallMs: () => number): () => void {
  const real = { setTimeout, clearTimeout, console };
  const now = Date.now;
  Date.now = wallMs;
  Object.assign(globalThis, {
    console: { ...console, warn: () => undefined },
    setTimeout: (run: () => void, ms = 0) => scheduler.after(ms, "timer of an app", run),
    clearTimeout: (timer?: (() => void) | number) =>
      typeof timer === "function" ? timer() : real.clearTimeout(timer),
  });
  return () => {
    Object.assign(globalThis, real);
    Date.now = now;
  };
}
