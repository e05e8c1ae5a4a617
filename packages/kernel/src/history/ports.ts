import type { Outcome, Replica } from "../core/replica.ts";
import type { Offered } from "../ingest/ingest-context.ts";
import type { IngestReport } from "../ingest/ingest-report.ts";

/** What the parts of a `History` need from their store. */
export interface HistoryPorts {
  readonly replica: Replica;
  readonly commits: { readonly durableWseq: number; commit(): Promise<void> };
  /** Throws if the store is closed, and closes it if `body` finds damage. */
  readonly guard: <T>(body: () => T) => T;
  /** Tells others of this outcome once it is on disk. */
  readonly note: (outcome: Outcome) => Outcome;
  readonly store: {
    beginIngest(offered: readonly Offered[]): Ingesting;
    listen(listener: { witnessed(): void; released(fromSeq: number): void }): () => void;
    turn(): Promise<void>;
    pacer(signal?: AbortSignal): { pause(): Promise<void> };
  };
}

/** Nothing in the report counts if `durable` rejects. */
export interface Ingesting {
  readonly report: IngestReport;
  readonly durable: Promise<void>;
}
