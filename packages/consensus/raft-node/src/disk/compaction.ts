/**
 * Compacts the log. When enough entries have been applied, it checkpoints the state machine and removes the
 * log before that point. It keeps a tail for followers that are slightly behind, and the entries after a
 * snapshot that is being sent.
 */
import { LatticeError } from "@lattice/model";
import {
  logIndex,
  maxIndex,
  minIndex,
  NO_INDEX,
  type EntryId,
  type LogIndex,
  type Raft,
} from "@lattice/raft";
import type { Exclusive } from "../exclusive.ts";
import type { DiskWatch } from "./disk-watch.ts";
import type { Driver } from "../driver.ts";
import { PENDING_BYTES_MAX, SNAPSHOT_BYTES, SNAPSHOT_RETRY_MS, TAIL_BYTES, TAIL_COUNT } from "../limits.ts";
import type { MonotonicClock } from "../time/monotonic-clock.ts";
import type { StateMachine } from "../state-machine.ts";

export interface CompactionOptions {
  readonly machine: Pick<StateMachine<unknown>, "applied" | "checkpoint" | "pendingBytes">;
  /** Serializes checkpoints, views and installed snapshots. */
  readonly machineTurn: Exclusive;
  readonly clock: MonotonicClock;
  readonly watch: DiskWatch;
  readonly snapshotCount: number;
  readonly tailCount?: number | undefined;
  /** Entries after this index are kept. */
  readonly pinned: () => LogIndex | undefined;
  /** Called if a checkpoint fails for good. */
  readonly failed: (error: LatticeError) => void;
}

export class Compaction {
  readonly #options: CompactionOptions;
  #isBusy = false;
  #bytes = 0;
  #notBeforeMs = -Infinity;

  constructor(options: CompactionOptions) {
    this.#options = options;
  }

  applied(bytes: number): void {
    this.#bytes += bytes;
  }

  /** Starts a compaction if it is due. */
  poll(driver: Driver): void {
    if (this.#isBusy) return;
    const { machine, snapshotCount, clock } = this.#options;
    const count = machine.applied.index - (driver.raft.snapshot?.index ?? NO_INDEX);
    const isLarge = this.#bytes >= SNAPSHOT_BYTES || (machine.pendingBytes ?? 0) >= PENDING_BYTES_MAX;
    const isTime = count >= snapshotCount || (isLarge && count > 0);
    if (!isTime || clock.nowMs() < this.#notBeforeMs) return;
    this.#isBusy = true;
    this.#bytes = 0;
    void this.#run(driver);
  }

  async #run(driver: Driver): Promise<void> {
    const { machine, machineTurn, clock, watch, failed } = this.#options;
    try {
      const id = await machineTurn.run(() => watch.watch(machine.checkpoint()));
      driver.addTask(async (log) => {
        const { raft } = driver;
        // The leader may have sent a newer snapshot.
        if (id.index <= (raft.snapshot?.index ?? NO_INDEX)) return;
        const snapshot = {
          ...id,
          membership: raft.membershipAt(id.index),
          sizeBytes: 0,
          checksum: 0,
        };
        const base = this.#baseFor(raft, id);
        await log.write({ snapshot, compactTo: base });
        raft.snapshotTaken(snapshot, base);
      });
    } catch (error) {
      const known = LatticeError.from(error);
      // While the disk is full, the log only grows.
      if (known.code !== "disk-full") failed(known);
      this.#notBeforeMs = clock.nowMs() + SNAPSHOT_RETRY_MS;
    } finally {
      this.#isBusy = false;
    }
  }

  #baseFor(raft: Raft, { index }: EntryId): EntryId {
    const { log } = raft;
    const { tailCount = TAIL_COUNT } = this.#options;
    const pinned = this.#options.pinned() ?? index;
    const first = maxIndex(log.base.index, logIndex(Math.max(0, minIndex(index, pinned) - tailCount)));
    let at = minIndex(index, pinned);
    let bytes = 0;
    while (at > first && bytes <= TAIL_BYTES) {
      bytes += log.at(at)?.data.length ?? 0;
      at = logIndex(at - 1);
    }
    return { index: at, term: log.termAt(at)! };
  }
}
