/** The calls that only the guests of a folder make. */
import type { NodeInFolder } from "./in-place.ts";
import { assertSaved, type SavedWrites } from "./saved-writes.ts";

export interface GuestCalls {
  /** Throws `failed-precondition` unless the folder has these writes. */
  assertSaved(all: readonly SavedWrites[]): Promise<void>;
}

export function guestCalls(running: NodeInFolder): GuestCalls {
  return { assertSaved: async (all) => assertSaved(running, all) };
}
