import {
  WatchEvent_Kind as Kind,
  type KeyChange,
  type WatchEvent,
} from "../gen/lattice/kvstore/v1/kvstore.ts";

/** Returns the keys of an event. An older node ignores `batched`, and sends one event for each key. */
export function changesIn({ kind, batch, key, value, conflicted, file }: WatchEvent): readonly KeyChange[] {
  if (kind === Kind.PUT) return [{ key, value, conflicted, ...(file && { file }) }];
  return kind === Kind.DELETE ? [{ key, conflicted }] : (batch?.changes ?? []);
}
