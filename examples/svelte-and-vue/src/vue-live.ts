import type { Live, Snapshot } from "@lattice/app";
import { shallowRef, watchEffect, type ShallowRef } from "vue";

/** Takes a function, so that the query can depend on props and refs. The ref is shallow, because rows must not be wrapped in proxies. */
export function useLive<Shot extends Snapshot<unknown>>(
  liveOf: () => Live<unknown, Shot>,
): Readonly<ShallowRef<Shot>> {
  const snapshot: ShallowRef<Shot> = shallowRef(liveOf().getSnapshot());
  watchEffect((onCleanup) => {
    const live = liveOf();
    onCleanup(live.subscribe((next) => (snapshot.value = next)));
    snapshot.value = live.getSnapshot();
  });
  return snapshot;
}
