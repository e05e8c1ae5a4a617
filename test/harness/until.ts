/** The one way in which tests wait for something that sends no signal of its own. */
import { setImmediate as nextTurn, setTimeout as delay } from "node:timers/promises";

/** A guard against hangs, not a limit of speed. It is shorter than that of a test, whose error would not name the check. */
export const DEADLINE_MS = 120_000;
const PAUSE_MS_MAX = 250;

type Check<Result> = () => Result | Promise<Result>;

/**
 * Repeats the check while it throws or returns `false`, and then returns its result. So a check is an assertion, a
 * condition, or `find() ?? false`. The types refuse a result that might be missing, which would end the wait at once.
 */
export function until(check: Check<void>): Promise<void>;
export function until<Found extends object | string | boolean>(
  check: Check<Found>,
): Promise<Exclude<Found, false>>;
export async function until(check: Check<unknown>): Promise<unknown> {
  const failure = new Error(`this never happened: ${String(check)}`);
  const startMs = performance.now();
  for (let waitedMs = 0; waitedMs < DEADLINE_MS; waitedMs = performance.now() - startMs) {
    try {
      const result = await check();
      if (result !== false) return result;
      delete failure.cause;
    } catch (error) {
      failure.cause = error;
    }
    // Pauses grow with the wait, so that short waits end soon and long ones leave the processor to others.
    await (waitedMs < 10 ? nextTurn() : delay(Math.min(waitedMs / 5, PAUSE_MS_MAX)));
  }
  // The summary of a run shows only the message, so that names the last failure too.
  if (failure.cause instanceof Error) failure.message += ` (${failure.cause.message})`;
  throw failure;
}
