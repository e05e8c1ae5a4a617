/** An action can outlast its form. Until it ends, the page must not warn that it is only half done. */
import { useSyncExternalStore } from "react";

const listeners = new Set<() => void>();
let count = 0;

export function track<Result>(action: Promise<Result>): Promise<Result> {
  add(1);
  return action.finally(() => add(-1));
}

export function useIsActionRunning(): boolean {
  return useSyncExternalStore(subscribe, () => count > 0);
}

function add(change: number): void {
  count += change;
  for (const listener of listeners) listener();
}

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}
