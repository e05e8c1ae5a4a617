/** Decides when to compact the history automatically, and up to which revision. The rules are etcd's. Pure. */
import { HOUR_MS, MINUTE_MS } from "@lattice/model/internal/time-units";

export type AutoCompaction =
  /** Keeps the history of this period. */
  | { readonly mode: "periodic"; readonly retentionMs: number }
  /** Keeps this many revisions. */
  | { readonly mode: "revision"; readonly revisions: number };

export interface Observation {
  readonly nowMs: number;
  readonly revision: number;
}

export interface CompactionSchedule {
  /** How often to call `observe`. Followers call it too, so that a new leader knows the past. */
  readonly everyMs: number;
  /** Returns the revision to compact to, if a compaction is due. It stays due until `compacted` is called. */
  observe(observation: Observation): number | undefined;
  compacted(nowMs: number): void;
}

const REVISION_INTERVAL_MS = 5 * MINUTE_MS;
const PERIODIC_INTERVAL_MS_MAX = HOUR_MS;
const SAMPLES_PER_INTERVAL = 10;
const SAMPLE_MS_MIN = 10;

export function compactionSchedule(policy: AutoCompaction): CompactionSchedule {
  if (policy.mode === "periodic") return new PeriodicSchedule(policy.retentionMs);
  return {
    everyMs: REVISION_INTERVAL_MS,
    observe: ({ revision }) => (revision > policy.revisions ? revision - policy.revisions : undefined),
    compacted: () => {},
  };
}

class PeriodicSchedule implements CompactionSchedule {
  readonly everyMs: number;
  readonly #retentionMs: number;
  readonly #intervalMs: number;
  /** Oldest first. Only the first can be older than the retention. */
  readonly #samples: Observation[] = [];
  #compactedMs = -Infinity;

  constructor(retentionMs: number) {
    this.#retentionMs = retentionMs;
    this.#intervalMs = Math.min(retentionMs, PERIODIC_INTERVAL_MS_MAX);
    this.everyMs = Math.max(this.#intervalMs / SAMPLES_PER_INTERVAL, SAMPLE_MS_MIN);
  }

  observe(observation: Observation): number | undefined {
    const { nowMs } = observation;
    const isOld = (sample: Observation | undefined): boolean =>
      sample !== undefined && nowMs - sample.nowMs >= this.#retentionMs;
    this.#samples.push(observation);
    while (isOld(this.#samples[1])) this.#samples.shift();
    const [oldest] = this.#samples;
    return isOld(oldest) && nowMs - this.#compactedMs >= this.#intervalMs ? oldest!.revision : undefined;
  }

  compacted(nowMs: number): void {
    this.#compactedMs = nowMs;
  }
}
