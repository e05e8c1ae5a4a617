/**
 * Editions of one ordered type, for tests of members that run different code.
 *
 *     const store = await openStore({ directory, type: seatsWith({ limit: 3 }) });
 *     await book(store, 3); // `seatsWith({ limit: 2 })` refuses this write
 */
import type { Store } from "../../../packages/kernel/src/index.ts";
import { defineOrderedStore, Refusal } from "../../../packages/store/src/index.ts";

export const SEATS = "test:seats";

export interface Edition {
  /** The most seats in one booking. */
  readonly limit?: number;
  /** Each layout keeps the same total under another key. */
  readonly layout?: number;
  /** Changes the total, and refuses nothing. */
  readonly factor?: number;
  /** Changes only what `read` shows. */
  readonly shownFactor?: number;
  readonly hasQuery?: boolean;
  /** Adds a query, and changes only what that shows. */
  readonly askedFactor?: number;
}

const anyObject = { "~standard": { validate: (value: unknown) => ({ value: value as { count: number } }) } };

export function seatsWith(edition: Edition = {}) {
  const { limit = 9, layout = 1, factor = 1, shownFactor = 1, hasQuery = false, askedFactor } = edition;
  const key = `total-${layout}`;
  return defineOrderedStore({
    type: SEATS,
    layout,
    op: anyObject,
    apply(state, { count }: { count: number }) {
      if (count > limit) throw new Refusal("too many seats");
      state.set(key, (state.get(key) ?? 0) + count * factor);
    },
    read: (state): number => (state.get(key) ?? 0) * shownFactor,
    ...((hasQuery || askedFactor !== undefined) && {
      queries: { total: { args: anyObject, read: (state) => (state.get(key) ?? 0) * (askedFactor ?? 1) } },
    }),
  });
}

export async function book(store: Store, count: number): Promise<void> {
  await store.submit({ op: JSON.stringify({ count }) });
}
