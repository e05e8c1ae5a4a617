import type { Clock } from "@lattice/model";

interface IdleLimit {
  readonly clock: Clock;
  readonly timeoutMs: number;
  /** Asked at intervals of `checkMs`. The time starts again when it is true. */
  readonly hasMoved: () => boolean;
  readonly checkMs: number;
  readonly signal?: AbortSignal | undefined;
}

/** Like `withTimeout`, but limits only the time without progress. */
export async function withIdleTimeout<T>(
  { clock, timeoutMs, hasMoved, checkMs, signal }: IdleLimit,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  signal?.throwIfAborted();
  const over = new AbortController();
  let idleMs = 0;
  const check = (): void => {
    idleMs = hasMoved() ? 0 : idleMs + checkMs;
    if (idleMs >= timeoutMs) over.abort();
    else cancel = clock.after(checkMs, check);
  };
  let cancel = clock.after(checkMs, check);
  try {
    return await work(signal === undefined ? over.signal : AbortSignal.any([signal, over.signal]));
  } finally {
    cancel();
    over.abort();
  }
}
