import { assertWindow, canHaveWindow } from "@lattice/kernel/internal";
import type { StoreType } from "@lattice/store";
import { TEAM_WINDOW_MS } from "../../limits.ts";

/**
 * Returns the window of a new team's data; undefined if it keeps its whole history. Throws if the type cannot have the
 * window that the user has asked for, so call it before anything is created.
 */
export function teamWindowMs(type: StoreType, wantedMs: number | undefined): number | undefined {
  if (wantedMs === undefined) return canHaveWindow(type) ? TEAM_WINDOW_MS : undefined;
  assertWindow(type, wantedMs);
  return wantedMs;
}
