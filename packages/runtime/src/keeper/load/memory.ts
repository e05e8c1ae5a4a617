/** How many stores a keeper can have open within its memory. A team counts as one store more. Pure. */

export interface Cost {
  /** For the process without an open team. */
  readonly baseBytes: number;
  /** For a small store, with its share of a connection. */
  readonly storeBytes: number;
}

/** What was in use after a full garbage collection. */
export interface Use {
  readonly bytes: number;
  readonly openCount: number;
}

/** Both are from `pnpm bench online`. */
export const MEMORY_COST: Cost = { baseBytes: 150e6, storeBytes: 260e3 };
export const HEAP_COST: Cost = { baseBytes: 40e6, storeBytes: 130e3 };
/** A keeper with too little memory still tries to serve a few teams. */
const STORE_COUNT_MIN = 65;

/** Stores count as small, unless `use` shows that the open ones take more. */
export function storesWithin(limitBytes: number, { baseBytes, storeBytes }: Cost, use: Use): number {
  const expected = (limitBytes - baseBytes) / storeBytes;
  const measured = use.openCount + Math.max(0, limitBytes - use.bytes) / storeBytes;
  return Math.floor(Math.max(STORE_COUNT_MIN, Math.min(expected, measured)));
}
