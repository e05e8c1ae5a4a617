interface RaceOptions<T> {
  readonly signal: AbortSignal | undefined;
  /** Makes the error from the signal's reason. Default: the reason itself. */
  readonly errorOf?: (reason: unknown) => Error;
  /** Releases a result that comes too late. */
  readonly discard?: (late: T) => void;
}

/** Waits for a promise that cannot be cancelled, but rejects as soon as the signal aborts. The work goes on. */
export function raceSignal<T>(promise: Promise<T>, { signal, errorOf, discard }: RaceOptions<T>): Promise<T> {
  if (signal === undefined) return promise;
  return new Promise<T>((resolve, reject) => {
    const onAbort = (): void => reject(errorOf?.(signal.reason) ?? (signal.reason as Error));
    if (signal.aborted) onAbort();
    else signal.addEventListener("abort", onAbort);
    promise.then(
      (value) => {
        if (signal.aborted) return discard?.(value);
        signal.removeEventListener("abort", onAbort);
        return resolve(value);
      },
      (error: Error) => {
        signal.removeEventListener("abort", onAbort);
        reject(error);
      },
    );
  });
}
