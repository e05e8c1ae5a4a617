/**
 * The store type in the genesis of a store with a window: `pruned:`, the window in milliseconds, `:` and the type. Software
 * that cannot prune takes it for an unknown type, and so neither reads nor writes the store.
 */
import { LatticeError } from "@lattice/model";
import { DAY_MS } from "@lattice/model/internal/time-units";
import type { StoreType } from "@lattice/store";
import { genesisName } from "./cipher.ts";

const PREFIXED = /^(?:pruned:([1-9]\d{0,14}):)?(encrypted:)?(.+)$/;

const WINDOW_MS_MIN = 1_000;
const WINDOW_MS_MAX = 100 * 365 * DAY_MS;

export interface TypeName {
  readonly type: string;
  /** Undefined if the store keeps its whole history. */
  readonly windowMs: number | undefined;
  readonly isEncrypted: boolean;
}

export function splitTypeName(storeType: string): TypeName {
  const [, window, encrypted, type = storeType] = PREFIXED.exec(storeType) ?? [];
  return { type, windowMs: window === undefined ? undefined : Number(window), isEncrypted: !!encrypted };
}

/** For the type of a store with a window. A checkpoint covers writes by their arrival, so a late one could not be put before them. */
export function assertUnordered({ type, ordering }: StoreType): void {
  if (ordering !== undefined)
    throw new LatticeError(
      "failed-precondition",
      `${type} is ordered, so its store cannot have a window: use a store without one`,
    );
}

/** Throws as `assertWindow` does. */
export function joinTypeName(type: StoreType, windowMs: number | undefined): string {
  if (windowMs === undefined) return genesisName(type);
  assertWindow(type, windowMs);
  return `pruned:${windowMs}:${genesisName(type)}`;
}

/** Throws `invalid-argument` for an invalid window, and `failed-precondition` if the type cannot be pruned. */
export function assertWindow(type: StoreType, windowMs: number): void {
  if (!Number.isInteger(windowMs) || windowMs < WINDOW_MS_MIN || windowMs > WINDOW_MS_MAX)
    throw new LatticeError("invalid-argument", "a window must be between one second and 100 years");
  assertUnordered(type);
  if (!canHaveWindow(type))
    throw new LatticeError(
      "failed-precondition",
      `${type.type} cannot have a window, because it has tracksSeen but not the hook idsInState`,
    );
}

export function canHaveWindow({ ordering, tracksSeen, idsInState }: StoreType): boolean {
  return ordering === undefined && (tracksSeen !== true || idsInState !== undefined);
}
