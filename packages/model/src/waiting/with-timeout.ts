import type { Clock } from "../ports.ts";

/** Runs `work` with a signal that aborts with `signal`, after the timeout, and when the work is done. */
export async function withTimeout<T>(
  { clock, timeoutMs, signal }: { clock: Clock; timeoutMs: number; signal?: AbortSignal | undefined },
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  signal?.throwIfAborted();
  const over = new AbortController();
  const abort = (): void => over.abort();
  const cancel = clock.after(timeoutMs, abort);
  signal?.addEventListener("abort", abort);
  try {
    return await work(over.signal);
  } finally {
    cancel();
    signal?.removeEventListener("abort", abort);
    abort();
  }
}

/** Resolves when the signal aborts from now on. */
export function nextAbort(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => signal.addEventListener("abort", () => resolve(), { once: true }));
}
