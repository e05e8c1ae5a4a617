/**
 * Proves that a leader is still the leader, so that it can answer reads without writing to the log.
 *
 * A leader that is cut off may not know that it was replaced, and its state may be stale. So it numbers its rounds of
 * messages, and a round is *confirmed* when a majority has replied to it or to a later one. A read waits for a round that
 * began after it (ReadIndex, thesis §6.4). With leases it need not wait: a lease starts when the last confirmed round
 * began (thesis §6.4.1).
 */
import type { LogIndex, MemberId } from "../ids.ts";
import type { ReadId } from "../message.ts";

export interface WaitingRead {
  readonly from: MemberId;
  readonly read: ReadId;
  /** The first round that can confirm the read. */
  readonly round: number;
  /**
   * The commit index when the read arrived; undefined until the leader has committed an entry of its term.
   */
  index: LogIndex | undefined;
}

export class Rounds {
  #current = 0;
  #isWanted = false;
  #waiting: WaitingRead[] = [];
  /** When the last confirmed round and each later one began. */
  #began: { readonly round: number; readonly atMs: number }[] = [];

  get current(): number {
    return this.#current;
  }

  /** Whether a read needs a new round. */
  get isWanted(): boolean {
    return this.#isWanted;
  }

  get waitingCount(): number {
    return this.#waiting.length;
  }

  begin(nowMs: number): void {
    this.#current += 1;
    this.#isWanted = false;
    this.#began.push({ round: this.#current, atMs: nowMs });
  }

  ask(from: MemberId, read: ReadId, index: LogIndex | undefined): void {
    this.#isWanted = true;
    this.#waiting.push({ from, read, round: this.#current + 1, index });
  }

  /** Sets the index of reads that arrived before it was known. */
  nameIndex(index: LogIndex): void {
    for (const read of this.#waiting) read.index ??= index;
  }

  /** Removes and returns the reads that this round settles. */
  take(confirmed: number): WaitingRead[] {
    if (this.#waiting.length === 0) return [];
    const settled = this.#waiting.filter(({ round, index }) => round <= confirmed && index !== undefined);
    if (settled.length > 0) {
      this.#waiting = this.#waiting.filter(({ round, index }) => round > confirmed || index === undefined);
    }
    return settled;
  }

  forget(confirmed: number): void {
    while (this.#began.length > 1 && this.#began[1]!.round <= confirmed) this.#began.shift();
  }

  confirmedBeganAt(confirmed: number): number {
    this.forget(confirmed);
    const first = this.#began[0];
    return first !== undefined && first.round <= confirmed ? first.atMs : -Infinity;
  }

  takeAll(): WaitingRead[] {
    const all = this.#waiting;
    this.#waiting = [];
    return all;
  }

  describe(): unknown {
    const current = this.#current;
    return { current, isWanted: this.#isWanted, waiting: this.#waiting, began: this.#began };
  }

  clone(): Rounds {
    const copy = new Rounds();
    copy.#current = this.#current;
    copy.#isWanted = this.#isWanted;
    copy.#waiting = this.#waiting.map((read) => ({ ...read }));
    copy.#began = [...this.#began];
    return copy;
  }
}
