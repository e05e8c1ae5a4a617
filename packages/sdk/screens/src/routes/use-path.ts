import { useSyncExternalStore } from "react";
import { withoutBase } from "./base.ts";

/**
 * Returns the path of the page's address without Vite's `base`, and follows each `Link`, Back and Forward.
 *
 * @example
 * ```tsx
 * import { usePath } from "@lattice/screens";
 *
 * const Page = () => (usePath() === "/settings" ? <h1>Settings</h1> : <h1>Tasks</h1>);
 * ```
 */
export function usePath(): string {
  return useSyncExternalStore(
    subscribe,
    () => withoutBase(location.pathname),
    () => "/",
  );
}

/** The event also reaches the team's provider, and any other router of the app. */
export function goTo(address: string, { replaces = false } = {}): void {
  history[replaces ? "replaceState" : "pushState"](null, "", address);
  dispatchEvent(new PopStateEvent("popstate"));
}

function subscribe(listener: () => void): () => void {
  addEventListener("popstate", listener);
  return () => removeEventListener("popstate", listener);
}
