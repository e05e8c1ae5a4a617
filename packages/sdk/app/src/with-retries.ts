/**
 * Repeats a join of a team or an account for as long as it lacks only a connection, if the app passes `onRetry`.
 * So a user who opens an invite while offline, or while no member is online, gets in without a reload.
 */
import { problemOf, type Problem } from "@lattice/handle";
import { LatticeError } from "@lattice/model";
import { backOffMs, foregroundTimers, pause } from "@lattice/model/internal/waiting";
import { JOIN_RETRY_MS_MAX, RETRY_MS } from "./limits.ts";

/** The options of a call that can wait for a connection. */
export interface RetryOptions {
  /**
   * With this, a call that lacks a connection does not throw. It reports each failure here and tries again, until
   * `signal` aborts.
   */
  readonly onRetry?: ((error: LatticeError) => void) | undefined;
  /** Cancels the call, including its retries. */
  readonly signal?: AbortSignal | undefined;
}

/** The problems that can pass without any action of the user. */
const TEMPORARY_PROBLEMS: readonly Problem["code"][] = [
  "nobody-reachable",
  "keeper-unreachable",
  "join-unfinished",
  "unavailable",
];

export async function withRetries<T>({ onRetry, signal }: RetryOptions, work: () => Promise<T>): Promise<T> {
  for (let retryCount = 0; ; retryCount++) {
    try {
      return await work();
    } catch (error) {
      if (onRetry === undefined || signal?.aborted) throw error;
      if (!TEMPORARY_PROBLEMS.includes(problemOf(error).code)) throw error;
      onRetry(LatticeError.from(error));
    }
    // An abort skips or ends the pause. `work` then runs once more, and throws the same error as any call that is
    // cancelled.
    const pauseMs = backOffMs(retryCount, { minMs: RETRY_MS, maxMs: JOIN_RETRY_MS_MAX });
    if (!signal?.aborted) await pauseUntilOnline(pauseMs, signal);
  }
}

/** Ends early if the signal aborts, or if the browser is online again. Node has no such event on its global object. */
async function pauseUntilOnline(ms: number, signal: AbortSignal | undefined): Promise<void> {
  const page = globalThis as Partial<EventTarget>;
  const over = new AbortController();
  const end = (): void => over.abort();
  page.addEventListener?.("online", end);
  signal?.addEventListener("abort", end);
  // These timers keep a program in Node running, which may have nothing else to wait for.
  await pause(foregroundTimers, ms, over.signal);
  page.removeEventListener?.("online", end);
  signal?.removeEventListener("abort", end);
}
