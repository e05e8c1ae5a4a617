/** Repeats a join for as long as it lacks only a connection. */
import { problemOf, type Problem } from "@lattice/handle";
import { LatticeError } from "@lattice/model";
import { JOIN_RETRY_MS_MAX, RETRY_MS } from "./limits.ts";

export interface RetryOptions {
  /** With this, a call that lacks a connection does not throw. It reports each failure here and tries again, until `signal` aborts. */
  readonly onRetry?: ((error: LatticeError) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
}

const PASSING: readonly Problem["code"][] = [
  "nobody-reachable",
  "keeper-unreachable",
  "join-unfinished",
  "unavailable",
];

export async function withRetries<T>({ onRetry, signal }: RetryOptions, work: () => Promise<T>): Promise<T> {
  for (let pauseMs = RETRY_MS; ; pauseMs = Math.min(2 * pauseMs, JOIN_RETRY_MS_MAX)) {
    try {
      return await work();
    } catch (error) {
      if (onRetry === undefined || signal?.aborted || !PASSING.includes(problemOf(error).code)) throw error;
      onRetry(LatticeError.from(error));
    }
    // After an abort, `work` throws the usual error.
    if (!signal?.aborted) await pause(pauseMs, signal);
  }
}

/** Ends early when the browser is online again. */
function pause(ms: number, signal: AbortSignal | undefined): Promise<void> {
  const page = globalThis as Partial<EventTarget>;
  return new Promise((resolve) => {
    const end = (): void => {
      clearTimeout(timer);
      page.removeEventListener?.("online", end);
      signal?.removeEventListener("abort", end);
      resolve();
    };
    const timer = setTimeout(end, ms);
    page.addEventListener?.("online", end);
    signal?.addEventListener("abort", end);
  });
}
