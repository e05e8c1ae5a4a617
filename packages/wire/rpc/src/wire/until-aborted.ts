/**
 * Cancels work that may ignore its signal. The caller continues immediately, and any later result or error is
 * dropped.
 */
import { raceSignal } from "@lattice/model/internal/waiting";
import type { MethodInfo } from "@protobuf-ts/runtime-rpc";
import { abortError, callError, unanswered } from "./call-error.ts";

/** Rejects only with a `LatticeError`. `method` is the one that the work calls, if any. */
export function untilAborted<T>(
  signal: AbortSignal,
  start: () => T | PromiseLike<T>,
  method?: MethodInfo,
): Promise<T> {
  if (signal.aborted) return Promise.reject(abortError(signal));
  const run = async (): Promise<T> => {
    try {
      return await start();
    } catch (error) {
      throw callError(error);
    }
  };
  const errorOf = (): Error => (method ? unanswered(abortError(signal), method) : abortError(signal));
  return raceSignal(run(), { signal, errorOf });
}
