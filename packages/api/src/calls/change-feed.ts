/** Ends a change feed that waits for writes which cannot come: a removed node can read its copy, but gets no more. */
import type { Store } from "@lattice/kernel";
import type { NodeCore } from "@lattice/node";
import type { StoreMethod } from "@lattice/store";
import { FEED_CHECK_MS } from "../limits.ts";

const FEED_REQUESTS: ReadonlySet<string> = new Set([
  "lattice.rows.v1.ChangesRequest",
  "lattice.logstore.v1.ChangesRequest",
]);

interface Feed {
  readonly signal: AbortSignal;
  readonly run: (signal: AbortSignal) => AsyncIterable<object>;
}

export function isFollowingFeed({ I }: StoreMethod["info"], request: { readonly follow?: boolean }): boolean {
  return FEED_REQUESTS.has(I.typeName) && request.follow === true;
}

/** Runs the feed, and throws once this node is no longer a member of the store. */
export async function* whileMember(
  node: NodeCore,
  store: Store,
  { signal, run }: Feed,
): AsyncIterable<object> {
  const removed = new AbortController();
  let cancel: (() => void) | undefined;
  // A removal is often known only from a peer's refusal, which comes without an event.
  const check = (): void => {
    try {
      if (store.isOpen) node.departures.assertInside(store);
      cancel = node.after(FEED_CHECK_MS, check);
    } catch (error) {
      removed.abort(error);
    }
  };
  check();
  try {
    removed.signal.throwIfAborted();
    yield* run(AbortSignal.any([signal, removed.signal]));
  } finally {
    cancel?.();
  }
  removed.signal.throwIfAborted();
}
