/**
 * A member's pending work. The driver does it in this order, and waits only where stated:
 *
 *  1. Send `messages`.
 *  2. Carry out `write`, in the order of `writeId`: store its data and chunks, and replace the state machine's state with
 *     `install`. Then call `persisted(writeId)`. If a write fails, stop this instance: only a new one, started from disk,
 *     knows the true state.
 *  3. When everything up to `writeId` is durable, send `afterPersist`.
 *  4. Apply `committed` in order, then call `applied`.
 *  5. Answer each of `reads` once the state machine has applied its index.
 *
 * The driver may take another `Ready` and send its `messages` while writes are in progress.
 */
import type { Entry } from "./entry.ts";
import type { LogIndex } from "./ids.ts";
import type { Message, ReadId } from "./message.ts";
import type { HardState, SnapshotMeta } from "./storage.ts";

/** A chunk of a snapshot, to be stored at `offset`. Offset 0 starts a new snapshot. */
export interface ReceivedChunk {
  readonly snapshot: SnapshotMeta;
  readonly offset: number;
  readonly data: Uint8Array;
}

export interface ReadResult {
  readonly read: ReadId;
  /**
   * Answer the read when this index is applied. If it is undefined, no leader confirmed the read, which can
   * be tried again.
   */
  readonly index: LogIndex | undefined;
}

export interface PersistentChange {
  readonly hardState: HardState | undefined;
  readonly entries: readonly Entry[];
  readonly chunks: readonly ReceivedChunk[];
  /** A snapshot whose chunks are complete. It replaces the log, and `entries` follow it. */
  readonly install: SnapshotMeta | undefined;
}

export interface Ready {
  readonly messages: readonly Message[];
  /** The last write so far, in this `Ready` or an earlier one; 0 before the first. */
  readonly writeId: number;
  readonly write: PersistentChange | undefined;
  readonly afterPersist: readonly Message[];
  readonly committed: readonly Entry[];
  readonly reads: readonly ReadResult[];
}
