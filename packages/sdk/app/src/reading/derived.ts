import type { LiveSource, Snapshot } from "@lattice/store/live";

/**
 * Returns a source whose value is worked out from others. It is ready and fails with the first of them. Values count as unchanged
 * if their JSON is equal.
 */
export function derived<Value>(
  [first, ...others]: readonly [LiveSource<Snapshot<unknown>>, ...Pick<LiveSource<unknown>, "watch">[]],
  compute: () => Value,
): LiveSource<Snapshot<Value>> {
  let last: { readonly json: string; readonly snapshot: Snapshot<Value> } | undefined;
  return {
    read() {
      const { isReady, error } = first.read();
      const value = compute();
      const json = JSON.stringify([value, isReady, error?.message]);
      if (last?.json !== json) last = { json, snapshot: { value, isReady, error } };
      return last.snapshot;
    },
    watch(onChange) {
      const stops = [first, ...others].map((source) => source.watch(onChange));
      return () => stops.forEach((stop) => stop());
    },
  };
}
