/**
 * Special tabs for services that the page knows. They depend on the service, not on the name of the store
 * type. All stores have the general tabs.
 */
import type { StoreTab } from "../routing/route.ts";

const VIEW_OF_SERVICE: ReadonlyMap<string, StoreTab> = new Map([
  ["lattice.kvstore.v1.KvStore", "keys"],
  ["lattice.logstore.v1.LogStore", "log"],
]);

const GENERAL_TABS: readonly StoreTab[] = [
  "methods",
  "history",
  "convergence",
  "members",
  "state",
  "settings",
];

/** Returns the tabs of a store. The first one is the default. */
export function tabsOf(service: string | undefined): readonly StoreTab[] {
  const own = service === undefined ? undefined : VIEW_OF_SERVICE.get(service);
  return own === undefined ? GENERAL_TABS : [own, ...GENERAL_TABS];
}
