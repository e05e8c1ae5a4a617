/**
 * Returns a function that runs `work` for many callers at once. Calls that come during a run share the next one, so each
 * caller gets a run that began after its call.
 */
export function sharedRuns<T>(work: () => Promise<T>): () => Promise<T> {
  let running: Promise<T> | undefined;
  let next: Promise<T> | undefined;
  const start = (): Promise<T> => {
    next = undefined;
    running = work().finally(() => (running = undefined));
    return running;
  };
  return () => {
    if (next === undefined && running === undefined) return start();
    return (next ??= running!.then(start, start));
  };
}
