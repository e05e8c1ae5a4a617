import {
  WatchEvent_Kind as Kind,
  type KeyChange,
  type WatchEvent,
} from "../gen/lattice/kvstore/v1/kvstore.ts";

/** Returns the keys of an event. Without `batched`, each event has one key. */
export function changesIn({ kind, batch, key, value, conflicted, file }: WatchEvent): readonly KeyChange[] {
  if (kind === Kind.PUT) return [{ key, value, conflicted, ...(file && { file }) }];
  return kind === Kind.DELETE ? [{ key, conflicted }] : (batch?.changes ?? []);
}
