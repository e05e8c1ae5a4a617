/** The events of a node, for people and programs that watch it. */
import { Broadcast, type PubKey, type Reason, type StoreId } from "@lattice/model";
import { EVENTS_KEPT_MAX, EVENTS_PENDING_MAX } from "./limits.ts";

export type NodeEventKind =
  | "store-opened"
  | "store-failed"
  | "peer-connected"
  | "peer-disconnected"
  | "synced"
  | "fork"
  | "member-joined"
  | "disk-full"
  | "disk-recovered"
  | "projection-paused"
  | "gap";

/** An event of a node. */
export interface NodeEvent {
  readonly kind: NodeEventKind;
  readonly timeMs: number;
  readonly storeId?: StoreId | undefined;
  readonly peer?: PubKey | undefined;
  /** One line for people. */
  readonly text: Reason;
  /** Counts the events since the node started, from 1. */
  readonly seq: number;
}

/**
 * Sends events to all listeners. Keeps the latest ones, so that a listener can resume after a short
 * interruption. If it lags or resumes too late, it gets a `gap`.
 */
export class NodeEvents {
  readonly #now: () => number;
  readonly #live = new Broadcast<NodeEvent>({
    pendingMax: EVENTS_PENDING_MAX,
    gap: ({ timeMs, seq }) => gapAt(timeMs, seq),
  });
  #kept: NodeEvent[] = [];
  #seq = 0;

  constructor(now: () => number) {
    this.#now = now;
  }

  publish(event: Omit<NodeEvent, "seq" | "timeMs">): void {
    this.#seq++;
    const numbered = { ...event, timeMs: this.#now(), seq: this.#seq };
    this.#kept.push(numbered);
    // Removing half of them now and then costs less than removing one at a time.
    if (this.#kept.length > EVENTS_KEPT_MAX) this.#kept = this.#kept.slice(EVENTS_KEPT_MAX / 2);
    this.#live.publish(numbered);
  }

  /**
   * Yields events from now on, or all events after number `after`. If that event never existed, as with -1,
   * the first event is a gap.
   */
  subscribe(signal: AbortSignal, after?: number): AsyncIterable<NodeEvent> {
    const live = this.#live.subscribe(signal);
    return after === undefined ? live : concat(this.#since(after), live);
  }

  /** Ends all listeners. */
  close(): void {
    this.#live.close();
  }

  #since(after: number): readonly NodeEvent[] {
    if (after === this.#seq) return [];
    const first = this.#kept[0]?.seq ?? this.#seq + 1;
    const isKept = after >= first - 1 && after < this.#seq;
    return isKept ? this.#kept.slice(after + 1 - first) : [gapAt(this.#now(), this.#seq)];
  }
}

function gapAt(timeMs: number, seq: number): NodeEvent {
  return { kind: "gap", timeMs, seq, text: "some events were skipped because there were too many" };
}

async function* concat<T>(first: readonly T[], rest: AsyncIterable<T>): AsyncIterable<T> {
  yield* first;
  yield* rest;
}
