/**
 * The signed writes of one store, as code outside the kernel sees them. Driver.
 *
 *   history           what peers may see, and a `Feed` for each of them. Sync gets only this part.
 *   history.local     everything that this node holds, for its user
 *   history.unsent    the difference: this node's latest writes, which can still be redated
 *   history.floating  writes that have arrived, but wait for a parent, a member or their time
 *
 * Callers name writes by id, or by author and sequence number. Positions in the log stay inside, and no method opens a
 * payload. So a history can begin at a snapshot, or hold writes that it cannot read, without its callers knowing.
 */
import { equalBytes, type Intention, type IntentionId, type PubKey } from "@lattice/model";
import { LOOKUP_STEP_COUNT } from "../base/limits.ts";
import type { Tip } from "../base/tips.ts";
import { durableTips } from "../log/durable-tips.ts";
import type { FingerprintTree } from "../log/fingerprint-tree.ts";
import type { Snapshot } from "../log/snapshot.ts";
import { Feed } from "./feed.ts";
import { LocalHistory } from "./local-history.ts";
import { offeredBatches, type Batches } from "./missing.ts";
import type { HistoryPorts } from "./ports.ts";
import { Unsent } from "./unsent.ts";

/** A history without the means to read unsent writes. */
export interface SharedHistory extends Omit<History, "local" | "unsent" | "floating"> {
  readonly local: Pick<LocalHistory, "summary">;
}

declare const MARK: unique symbol;
/** How far a history had grown at some moment. Marks can be compared with `===`. */
export interface Mark {
  readonly [MARK]: true;
}

export interface FloatingWrites {
  /** Of all authors, or of one. */
  count(author?: PubKey): number;
  /** In the order of their ids. */
  all(): Iterable<Intention>;
  /** Why the write waits, as text for people. */
  reason(intention: Intention): string;
}

export class History {
  readonly #ports: HistoryPorts;
  #isIndexing = false;
  readonly local: LocalHistory;
  readonly unsent: Unsent;
  readonly floating: FloatingWrites;

  constructor(ports: HistoryPorts) {
    const { replica } = ports;
    this.#ports = ports;
    this.unsent = new Unsent(ports);
    this.local = new LocalHistory(ports, this.unsent);
    this.floating = {
      count: (author) => (author ? replica.floating.countOf(author) : replica.floating.count),
      all: () => Iterator.from(replica.floating.all()).map(({ intention }) => intention),
      reason: (intention) => replica.holdReason(intention),
    };
  }

  /** The first write, which defines the store. */
  get genesis(): { readonly intention: Intention; readonly signature: Uint8Array } {
    const { intention, signature } = this.#ports.replica.log.at(1);
    return { intention, signature: signature! };
  }

  /** Whether this node has no need to fetch the write. That is true of its unsent writes too. */
  has(id: IntentionId): boolean {
    return this.#ports.replica.log.has(id);
  }

  /** Like `has`, but also true if the snapshot covers the write. */
  holds(write: Tip): boolean {
    return this.#ports.replica.log.holds(write);
  }

  /** How long the store keeps its writes before a checkpoint may replace them; undefined if it never prunes. */
  get windowMs(): number | undefined {
    return this.#ports.replica.log.windowMs;
  }

  /** What the history begins at; undefined if that is the genesis. */
  get snapshot(): Snapshot | undefined {
    return this.#ports.replica.log.snapshot;
  }

  /** Equal on two nodes that are on one checkpoint and show each other the same writes. */
  fingerprint(): Uint8Array {
    return this.#ports.replica.offered.setSum.encode();
  }

  /** The latest write of each author, or of one. An author that forked has several. */
  tips(author?: PubKey): Tip[] {
    const { log, offered, self } = this.#ports.replica;
    if (author === undefined) return offered.tips();
    if (!equalBytes(author, self)) return log.tipsOf(author);
    return offered.tips().filter((tip) => equalBytes(tip.author, self));
  }

  /** Like `tips`, for the writes that are on disk. */
  durableTips(): readonly Tip[] {
    const { replica, commits, guard } = this.#ports;
    return guard(() => durableTips(replica.log, replica.offered.tips(), commits.durableWseq));
  }

  /** Moves with every write. */
  get end(): Mark {
    return toMark(this.#ports.replica.log.head.wseq);
  }

  /** Follows `end` as writes reach the disk. */
  get durableEnd(): Mark {
    return toMark(this.#ports.commits.durableWseq);
  }

  /** Whether every write up to the mark is on disk, or was taken back because the disk refused it. */
  isDurable(mark: Mark): boolean {
    const { replica, commits } = this.#ports;
    return commits.durableWseq >= Math.min(mark as unknown as number, replica.log.head.wseq);
  }

  /** Begins to track what one peer lacks. `wake` is called when the feed may have something to send. */
  feed(wake: () => void): Feed {
    return new Feed(this.#ports, { unsent: this.unsent, wake });
  }

  /** Yields these writes with their proofs. Skips those that are unknown, unsent or not on disk yet. */
  batchesOf(ids: readonly IntentionId[]): Batches {
    return offeredBatches(this.#ports.replica, this.#durablePositions(ids));
  }

  /**
   * Another node or an export file has these writes. If one of them counts as unsent here, this store is an older copy of one
   * that has sent it, and everything is released. Returns a promise only then.
   */
  noteHeldElsewhere(writes: readonly { readonly id: IntentionId }[]): Promise<void> | undefined {
    const { log, offered } = this.#ports.replica;
    const isOlderCopy = offered.hidden && writes.some(({ id }) => log.has(id) && !offered.has(id));
    return isOlderCopy ? this.unsent.releaseAll() : undefined;
  }

  /** Calls `read` with all ids, to compare them with a peer's. Updates their index first, with pauses for other work. */
  async readIds<T>(read: (ids: FingerprintTree) => T): Promise<T> {
    const { replica, commits, guard, store } = this.#ports;
    for (;;) {
      const ids = guard(() => replica.offeredIds.advance());
      if (ids !== undefined) return read(ids);
      // This keeps the unwritten part of a long index small.
      await commits.commit();
      await store.turn();
    }
  }

  /** Updates the index of ids in advance, so that the next `readIds` need not wait long. */
  indexInBackground(): void {
    const { replica, guard } = this.#ports;
    if (this.#isIndexing || !guard(() => replica.offeredIds.isFarBehind)) return;
    this.#isIndexing = true;
    this.readIds(() => undefined)
      // The next comparison meets the same error and reports it.
      .catch(() => undefined)
      .finally(() => (this.#isIndexing = false));
  }

  /** Looks the ids up in steps, as they are sent. */
  *#durablePositions(ids: readonly IntentionId[]): Iterable<number> {
    const { replica, commits } = this.#ports;
    for (let at = 0; at < ids.length; at += LOOKUP_STEP_COUNT) {
      const found = ids.slice(at, at + LOOKUP_STEP_COUNT).flatMap((id) => replica.log.wseqOf(id) ?? []);
      yield* [...new Set(found.filter((wseq) => wseq <= commits.durableWseq))].sort((a, b) => a - b);
    }
  }
}

/** A mark is a position in the log. Its type keeps callers from computing with it. */
function toMark(wseq: number): Mark {
  return wseq as unknown as Mark;
}
