/**
 * Collects the node's latest events since the page was opened, and reloads the data that they concern.
 */
import { useSyncExternalStore } from "react";
import type { daemon } from "@lattice/proto";
import { toHex } from "@lattice/model/internal/bytes";
import { lattice } from "../connection/lattice.ts";
import type { StreamState } from "../connection/follow-stream.ts";
import { useStream } from "../connection/use-stream.ts";
import { keys } from "../data/queries.ts";
import { queryClient } from "../data/query-client.ts";
import { Listeners } from "../data/listeners.ts";

const EVENT_COUNT_MAX = 1_000;

export interface FeedEvent {
  /** Unique and increasing. */
  readonly number: number;
  readonly event: daemon.NodeEvent;
}

let events: readonly FeedEvent[] = [];
let count = 0;
let resume: Uint8Array = new Uint8Array(0);
const listeners = new Listeners();

function add(event: daemon.NodeEvent): void {
  if (event.resume.length > 0) resume = event.resume;
  events = [{ number: count++, event }, ...events].slice(0, EVENT_COUNT_MAX);
  listeners.notify();
  void queryClient.invalidateQueries({ queryKey: keys.stores });
  if (event.storeId.length > 0)
    void queryClient.invalidateQueries({ queryKey: keys.store(toHex(event.storeId)) });
}

/** Call this once, in a component that is always mounted. */
export function useEventStream(isSignedIn: boolean): StreamState {
  return useStream({
    key: isSignedIn ? "events" : undefined,
    open: (signal) => lattice.node.events({ resume }, { signal }),
    onItem: add,
    isEndless: true,
  });
}

/** Returns the latest event first. */
export function useEvents(): readonly FeedEvent[] {
  return useSyncExternalStore(listeners.subscribe, () => events);
}
