import type { LiveSource, Snapshot } from "@lattice/store/live";

/** For a source that loads again at times. Its watchers keep the last complete value meanwhile, as `isReady` promises. */
export function stayingReady<Value>(source: LiveSource<Snapshot<Value>>): LiveSource<Snapshot<Value>> {
  const watchers = new Set<object>();
  let shown: Snapshot<Value> | undefined;

  const read = (): Snapshot<Value> => {
    const now = source.read();
    if (now.isReady || watchers.size === 0 || !shown?.isReady) shown = now;
    else if (now.error !== shown.error) shown = { ...shown, error: now.error };
    return shown;
  };
  return {
    read,
    watch(onChange) {
      // The first watcher must not keep a value from an earlier time.
      read();
      const stop = source.watch(onChange);
      watchers.add(stop);
      return () => {
        watchers.delete(stop);
        stop();
      };
    },
  };
}
