/** The outcomes of intentions that were offered to a store. */
import type { HoldReason, Intention, IntentionId, PubKey, RejectReason } from "@lattice/model";

/** The outcome of one `ingest`. */
export interface IngestReport {
  witnessed: Intention[];
  duplicateCount: number;
  /** Valid intentions that were dropped because the floating buffer is full. */
  droppedCount: number;
  heldByReason: Map<HoldReason, number>;
  rejectedByReason: Map<RejectReason | "batch-rule", number>;
  /** Parents that this node lacks and must fetch. */
  missing: IntentionId[];
  /** Authors whose chain turned out to be forked. */
  forkers: PubKey[];
}

export function emptyReport(): IngestReport {
  return {
    witnessed: [],
    duplicateCount: 0,
    droppedCount: 0,
    heldByReason: new Map(),
    rejectedByReason: new Map(),
    missing: [],
    forkers: [],
  };
}

export function mergeReports(a: IngestReport, b: IngestReport): IngestReport {
  return {
    witnessed: [...a.witnessed, ...b.witnessed],
    duplicateCount: a.duplicateCount + b.duplicateCount,
    droppedCount: a.droppedCount + b.droppedCount,
    heldByReason: sumCounts(a.heldByReason, b.heldByReason),
    rejectedByReason: sumCounts(a.rejectedByReason, b.rejectedByReason),
    missing: [...a.missing, ...b.missing],
    forkers: [...a.forkers, ...b.forkers],
  };
}

function sumCounts<K>(a: ReadonlyMap<K, number>, b: ReadonlyMap<K, number>): Map<K, number> {
  const sum = new Map(a);
  for (const [key, count] of b) sum.set(key, (sum.get(key) ?? 0) + count);
  return sum;
}

export function count<K>(counts: Map<K, number>, key: K): void {
  counts.set(key, (counts.get(key) ?? 0) + 1);
}
