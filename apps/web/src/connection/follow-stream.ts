/**
 * Follows a stream and reopens it when the node is unreachable, with growing pauses. Other errors end it.
 */
import { backOffMs, foregroundTimers, pause } from "@lattice/model/internal/waiting";
import { isAway, isCancelled } from "./call-problem.ts";

const RETRY_FIRST_MS = 500;
const RETRY_MS_MAX = 10_000;

export type StreamState =
  | { readonly kind: "open" }
  | { readonly kind: "away"; readonly error: unknown }
  | { readonly kind: "ended" }
  | { readonly kind: "failed"; readonly error: unknown };

export interface FollowStreamOptions<Item> {
  /** Called for each attempt. Should resume after the last item if the stream supports this. */
  readonly open: (signal: AbortSignal) => AsyncIterable<Item>;
  readonly onItem: (item: Item) => void;
  readonly onState: (state: StreamState) => void;
  readonly signal: AbortSignal;
  /** The stream ends only if the node stops, so it is reopened after its end. */
  readonly isEndless?: boolean;
}

/** Resolves when the stream has ended or failed permanently, or when the signal aborts. Never rejects. */
export async function followStream<Item>(options: FollowStreamOptions<Item>): Promise<void> {
  const { open, onItem, onState, signal, isEndless = false } = options;
  let retryCount = 0;
  while (!signal.aborted) {
    onState({ kind: "open" });
    try {
      for await (const item of open(signal)) {
        retryCount = 0;
        onItem(item);
      }
      if (signal.aborted) return;
      if (!isEndless) {
        onState({ kind: "ended" });
        return;
      }
      onState({ kind: "away", error: undefined });
    } catch (error) {
      if (signal.aborted || isCancelled(error)) return;
      if (!isAway(error)) {
        onState({ kind: "failed", error });
        return;
      }
      onState({ kind: "away", error });
    }
    await pause(
      foregroundTimers,
      backOffMs(retryCount, { minMs: RETRY_FIRST_MS, maxMs: RETRY_MS_MAX }),
      signal,
    );
    retryCount++;
  }
}
