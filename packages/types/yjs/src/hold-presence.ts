import type { Presence } from "@lattice/store";

/** For each store, the number of open streams by the key of their value. */
const streamCounts = new WeakMap<Presence, Map<string, number>>();

/**
 * Counts a stream of a client, and returns a function to call when it ends. The client's value ends with the last one,
 * because a node may notice the end of a stream only after the client's next stream has begun.
 */
export function holdPresence(presence: Presence, key: string): () => void {
  const counts = streamCounts.get(presence) ?? new Map<string, number>();
  streamCounts.set(presence, counts.set(key, (counts.get(key) ?? 0) + 1));
  return () => {
    const count = counts.get(key)! - 1;
    if (count > 0) return void counts.set(key, count);
    counts.delete(key);
    presence.set(key, undefined);
  };
}
