import type { Opened } from "./calls.ts";

/** Shows the node's warnings about a store on the console. Returns the store. */
export function showAdvice(store: Opened): Opened {
  // oxlint-disable-next-line no-console
  for (const line of [store.warning, ...(store.advice ?? [])]) if (line) console.warn(`Lattice: ${line}`);
  return store;
}
