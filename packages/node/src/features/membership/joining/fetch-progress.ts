/**
 * Estimates how far this node has come with fetching stores, so that an app can show progress during a join or a
 * recovery.
 *
 * A *pruned* store has replaced its old writes with a *snapshot* of the state, which *covers* them. It arrives in two
 * steps: the parts of its snapshot, then the writes that follow it. Other stores have only the second step. The totals
 * are claims of peers, so they are only for display.
 */
import type { SessionPorts } from "../../../sessions/session-ports.ts";
import type { Entry } from "../../../stores/store-catalog.ts";
import type { Pruning } from "../../history/pruning/pruning.ts";

export interface Fetched {
  /** The writes that this node has so far. */
  readonly writeCount: number;
  /** Undefined if nothing is known to be missing. `fraction` is the part of that step that is done. */
  readonly step?: { readonly kind: "snapshot" | "writes"; readonly fraction: number };
}

type Ports = SessionPorts & { readonly pruning: Pruning };

export class FetchProgress {
  readonly #ports: Ports;

  constructor(ports: Ports) {
    this.#ports = ports;
  }

  /**
   * Adds up a store and those below it. Default: all stores. While any snapshot is arriving, only that step is
   * reported.
   */
  of(top?: Entry): Fetched {
    const { catalog, connector, pruning } = this.#ports;
    const snapshot = { done: 0, total: 0 };
    const writes = { done: 0, total: 0 };
    let writeCount = 0;
    const entries = top ? catalog.subtree(top) : catalog.entries();
    for (const { row, store } of entries) {
      const parts = pruning.progress(row.id);
      snapshot.done += parts?.done ?? 0;
      snapshot.total += parts?.total ?? 0;
      if (store?.isOpen !== true) continue;

      const { count } = store.history.local.summary();
      // The writes that a snapshot covers are never fetched, so they are not part of the second step.
      const coveredCount = store.history.snapshot?.coverage.count ?? 0;
      // Each peer says how many writes it has, including covered ones. The number is 0 once its session has caught up.
      const announced = connector.sessions(store).map(({ announcedCount }) => announcedCount);
      writeCount += count;
      // While the state is computed from the log, a write is done only when it is applied. `projectedCount` is a
      // position in the log, so unlike `count`, it leaves out the covered writes already.
      writes.done += store.gate.find("rebuilding")?.projectedCount ?? count - coveredCount;
      writes.total += Math.max(count, ...announced) - coveredCount;
    }

    if (snapshot.total > 0)
      return { writeCount, step: { kind: "snapshot", fraction: snapshot.done / snapshot.total } };
    if (writes.done >= writes.total) return { writeCount };
    return { writeCount, step: { kind: "writes", fraction: writes.done / writes.total } };
  }
}
