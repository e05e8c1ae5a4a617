/** Gives a request that is under way some time to finish after a signal. */
export interface LateSignal extends Disposable {
  readonly signal: AbortSignal;
}

/** The result aborts `graceMs` after `signal` does. */
export function lateSignal(signal: AbortSignal, graceMs: number): LateSignal {
  const late = new AbortController();
  let timer: NodeJS.Timeout | undefined;
  const onAbort = (): void => void (timer = setTimeout(() => late.abort(), graceMs));
  signal.addEventListener("abort", onAbort, { once: true });
  return {
    signal: late.signal,
    [Symbol.dispose]() {
      signal.removeEventListener("abort", onAbort);
      clearTimeout(timer);
    },
  };
}
