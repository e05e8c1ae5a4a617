/** Loads Yjs on first use. Most pages and nodes never need it, and `apply` does not. */
import type * as Editing from "./editing.ts";

export type { Editing };

let loaded: typeof Editing | undefined;

export async function loadEditing(): Promise<typeof Editing> {
  return (loaded ??= await import("./editing.ts"));
}

/** Undefined before `loadEditing` has resolved. */
export function loadedEditing(): typeof Editing | undefined {
  return loaded;
}
