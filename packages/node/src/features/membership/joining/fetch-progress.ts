/** Estimates how far this node has come with fetching stores. The totals are claims of peers, so they are only for display. */
import type { SessionPorts } from "../../../sessions/session-ports.ts";
import type { Entry } from "../../../stores/store-catalog.ts";
import type { Pruning } from "../../history/pruning/pruning.ts";

export interface Fetched {
  readonly writeCount: number;
  readonly step?: { readonly kind: "snapshot" | "writes"; readonly fraction: number };
}

type Ports = SessionPorts & { readonly pruning: Pruning };

export class FetchProgress {
  readonly #ports: Ports;

  constructor(ports: Ports) {
    this.#ports = ports;
  }

  /** Covers a store and those below it. Default: all stores. */
  of(top?: Entry): Fetched {
    const { catalog, connector, pruning } = this.#ports;
    const snapshot = { done: 0, total: 0 };
    const writes = { done: 0, total: 0 };
    let writeCount = 0;
    for (const { row, store } of top ? catalog.subtree(top) : catalog.entries()) {
      const parts = pruning.progress(row.id);
      snapshot.done += parts?.done ?? 0;
      snapshot.total += parts?.total ?? 0;
      if (store?.isOpen !== true) continue;
      const { count } = store.history.local.summary();
      const coveredCount = store.history.snapshot?.coverage.count ?? 0;
      const announced = connector.sessions(store).map(({ announcedCount }) => announcedCount);
      writeCount += count;
      writes.done += store.gate.find("rebuilding")?.projectedCount ?? count - coveredCount;
      writes.total += Math.max(count, ...announced) - coveredCount;
    }
    if (snapshot.total > 0)
      return { writeCount, step: { kind: "snapshot", fraction: snapshot.done / snapshot.total } };
    if (writes.done >= writes.total) return { writeCount };
    return { writeCount, step: { kind: "writes", fraction: writes.done / writes.total } };
  }
}
