/** Tries one member after another until one answers, unless a retry could apply a write twice. */
import { EtcdError } from "@lattice/etcd-proto";
import { LatticeError, withOutcome } from "@lattice/model";
import { backOffMs, foregroundTimers, pause } from "@lattice/model/internal/waiting";
import { CallFailure, nobodyAnswers } from "./call-failure.ts";
import type { Connection } from "./connection.ts";
import type { Endpoints } from "./endpoints.ts";
import { ATTEMPT_TIMEOUT_MS, ROUND_PAUSE_MS_MAX, ROUND_PAUSE_MS_MIN } from "./limits.ts";

export interface FailoverOptions {
  readonly timeoutMs: number;
  readonly signal: AbortSignal | undefined;
  /** Whether the call can be sent again although it may have been applied. */
  readonly isRepeatable: boolean;
  /** If so, its error says when it may have been applied. */
  readonly isWrite?: boolean;
}

/** One attempt. `isFirst` means that no earlier attempt can have been applied. */
export type Attempt<T> = (
  connection: Connection,
  attempt: { readonly timeoutMs: number; readonly isFirst: boolean },
) => Promise<T>;

/** Rejects with the error of the last attempt. */
export async function withFailover<T>(
  endpoints: Endpoints,
  options: FailoverOptions,
  attempt: Attempt<T>,
): Promise<T> {
  const { timeoutMs, signal, isRepeatable } = options;
  const endsAt = performance.now() + timeoutMs;
  const isShared = isRepeatable && endpoints.count > 1;
  const unreached = new Set<string>();
  /** What a member that does answer has said, such as that it has no leader. */
  let refusal: CallFailure | undefined;
  let isFirst = true;
  const final = (error: unknown): unknown =>
    options.isWrite === true && !isFirst && error instanceof LatticeError && error.retry
      ? withOutcome(error, "unknown")
      : error;
  for (let tries = 1; ; tries++) {
    const connection = endpoints.current;
    const leftMs = endsAt - performance.now();
    try {
      return await attempt(connection, {
        timeoutMs: isShared ? shareOf(leftMs) : Math.max(leftMs, 1),
        isFirst,
      });
    } catch (error) {
      if (!(error instanceof CallFailure) || error.kind === "answered") throw final(callerError(error));
      isFirst &&= error.kind === "not-done";
      if (error.kind === "unknown" && !isRepeatable) throw final(error.error);
      if (error.kind === "not-done" && error.error instanceof EtcdError) refusal = error;
      unreached.add(connection.where);
      endpoints.leave(connection);
      const pauseMs = pauseAfter(tries, endpoints.count);
      if (performance.now() + pauseMs >= endsAt)
        throw final(
          outOfTime(error.kind === "not-done" ? (refusal ?? error) : error, unreached, endpoints.count),
        );
      if (pauseMs > 0) {
        await pause(foregroundTimers, pauseMs, signal);
        signal?.throwIfAborted();
      }
    }
  }
}

/**
 * Gives an attempt half of the remaining time, but at least `ATTEMPT_TIMEOUT_MS`. So an unresponsive member
 * does not use up the whole timeout.
 */
function shareOf(leftMs: number): number {
  return Math.max(1, Math.min(leftMs, Math.max(leftMs / 2, ATTEMPT_TIMEOUT_MS)));
}

/** Pauses only after each round through all members. */
function pauseAfter(tries: number, endpointCount: number): number {
  if (tries % endpointCount !== 0) return 0;
  const rounds = tries / endpointCount;
  return backOffMs(rounds - 1, { minMs: ROUND_PAUSE_MS_MIN, maxMs: ROUND_PAUSE_MS_MAX });
}

function outOfTime(failure: CallFailure, unreached: ReadonlySet<string>, endpointCount: number): Error {
  const { error } = failure;
  if (!(error instanceof LatticeError) || error.code !== "unavailable") return error;
  if (failure.kind !== "not-done" || unreached.size < endpointCount) return error;
  return nobodyAnswers([...unreached].join(", "), error);
}

/** The error for the caller. */
function callerError(error: unknown): unknown {
  return error instanceof CallFailure ? error.error : error;
}
