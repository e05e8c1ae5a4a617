/**
 * Writes that are not durable yet. If entries are replaced during a write, its end does not prove that the
 * new ones are durable. The time that writes wait shows whether the disk is slow.
 */
import { minIndex, NO_INDEX, type LogIndex } from "./ids.ts";
import type { HardState } from "./storage.ts";

interface PendingWrite {
  readonly id: number;
  /** When the write has finished, the log is durable up to here. */
  last: LogIndex;
  readonly hardState: HardState | undefined;
  sinceMs: number;
}

export class PendingWrites {
  #pending: PendingWrite[] = [];
  #lastId = 0;

  get lastId(): number {
    return this.#lastId;
  }

  get isEmpty(): boolean {
    return this.#pending.length === 0;
  }

  /** When the oldest write began to wait; Infinity if there is none. */
  get sinceMs(): number {
    return this.#pending[0]?.sinceMs ?? Infinity;
  }

  /** The same for writes with entries after `index`. */
  sinceMsAfter(index: LogIndex): number {
    return this.#pending.find(({ last }) => last > index)?.sinceMs ?? Infinity;
  }

  add(last: LogIndex, hardState: HardState | undefined, nowMs = 0): void {
    this.#lastId += 1;
    this.#pending.push({ id: this.#lastId, last, hardState, sinceMs: nowMs });
  }

  /** The process was paused for this long, which says nothing about the disk. */
  discountPause(pausedMs: number): void {
    for (const write of this.#pending) write.sinceMs += pausedMs;
  }

  /** The entries after `index` were removed. */
  cutOff(index: LogIndex): void {
    for (const write of this.#pending) write.last = minIndex(write.last, index);
  }

  finish(id: number): { stable: LogIndex; hardState: HardState | undefined } {
    let stable = NO_INDEX;
    let hardState: HardState | undefined;
    while (this.#pending.length > 0 && this.#pending[0]!.id <= id) {
      const write = this.#pending.shift()!;
      // A later write may have replaced entries of earlier ones.
      stable = write.last;
      hardState = write.hardState ?? hardState;
    }
    return { stable, hardState };
  }

  /** Omits the ids, because the order implies them. */
  describe(): unknown {
    return this.#pending.map(({ last, hardState }) => ({ last, hardState }));
  }

  clone(): PendingWrites {
    const copy = new PendingWrites();
    copy.#pending = this.#pending.map((write) => ({ ...write }));
    copy.#lastId = this.#lastId;
    return copy;
  }
}
