/**
 * The log as other nodes may see it: without this node's latest intentions that were never sent. Core.
 *
 * Here, *offered* means that a peer may have seen a write, and *unoffered* is what `History` calls unsent. Without a
 * session, everything that this node writes is unoffered. When a session begins, it is released, except for intentions
 * dated too far ahead of the others' clocks. The others would hold them back, and this node could no longer redate them.
 * They are withheld until their time has come or they are redated.
 *
 * Invariants
 *  1. The unoffered part is the end of this node's chain, so no other author cites any of it.
 *  2. Released intentions count as offered before they are sent: first on disk, then in `isOffered`.
 *  3. If there is any sign that another node has part of it, all of it counts as offered. A missing row is
 *     such a sign, as in a log of release 0.1.
 *
 * It is a row of `meta`: wseq u64 ‖ seq u64 ‖ set sum [40]. They are the position of the first unoffered
 * intention and the sum of the log before it.
 */
import {
  concatBytes,
  equalBytes,
  readSeqBe,
  SET_SUM_BYTES,
  SetSum,
  u64be,
  utf8,
  type Hash,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import type { Storage, Table, TableReader } from "@lattice/storage";
import type { WitnessLog } from "./log.ts";
import type { Witnessed } from "./records.ts";
import { noteOpening } from "./opening-note.ts";
import { compareTips, frontierDigestOf, type Tip } from "../base/tips.ts";

const KEY = utf8("unoffered");

/** The start of the unoffered part. */
export interface Unoffered {
  readonly wseq: number;
  readonly seq: number;
  /** The sum of everything before it in the log. */
  readonly sumBefore: SetSum;
}

/** Has the same queries as `WitnessLog`, but hides the unoffered part. */
export class OfferedLog {
  readonly #storage: Storage;
  readonly #log: WitnessLog;
  readonly #self: PubKey;
  /** The row in the log, durable or not. */
  #stored: Unoffered | undefined;
  /** The part that is hidden from other nodes. */
  #shown: Unoffered | undefined;
  /** The sum of the offered intentions up to `wseq`. */
  #counted = { wseq: 0, sum: new SetSum() };

  constructor(options: { storage: Storage; log: WitnessLog; self: PubKey }) {
    this.#storage = options.storage;
    this.#log = options.log;
    this.#self = options.self;
    this.reload();
  }

  /** Must be called after the storage was rolled back. */
  reload(): void {
    this.#stored = this.#read();
    this.#show(this.#stored);
  }

  /** Must be called after unoffered intentions were replaced. */
  recount(): void {
    this.#show(this.#shown);
  }

  /** Must be called after the row was changed. Released intentions stay hidden until they are durable. */
  refresh(): void {
    this.#stored = this.#read();
    const isMore = this.#stored !== undefined && this.#stored.wseq < (this.#shown?.wseq ?? Infinity);
    if (isMore) this.#show(this.#stored);
  }

  /** Undefined if everything was offered. */
  get unoffered(): Unoffered | undefined {
    return this.#stored;
  }

  /** The start of what other nodes may not see yet. It lags behind `unoffered` until a release is durable. */
  get hidden(): Unoffered | undefined {
    return this.#shown;
  }

  /**
   * Must be called after a flush, with the value that `unoffered` had when it began. Returns the sequence
   * number from which this node's chain may now be sent; undefined if nothing was released.
   */
  settle(durable: Unoffered | undefined): { fromSeq: number } | undefined {
    const before = this.#shown;
    if (durable !== this.#stored || durable === before) return undefined;
    this.#show(durable);
    return before && { fromSeq: before.seq };
  }

  /** Returns the first unoffered intention with a timestamp greater than `latest`. */
  firstAfter(latest: bigint): Witnessed | undefined {
    const from = this.#stored;
    if (from === undefined) return undefined;
    // Timestamps rise along a chain, so the first one by id is also the first one in the log.
    for (const id of this.#log.ids(u64be(latest + 1n) as IntentionId)) {
      const witnessed = this.#log.get(id)!;
      if (this.#isOwnFrom(from, witnessed)) return witnessed;
    }
    return undefined;
  }

  /** Marks everything before `first` as offered, or everything if it is undefined. */
  release(table: (name: string) => Table, first: Witnessed | undefined): void {
    const from = this.#stored;
    if (first === undefined || from === undefined) return putUnoffered(table("meta"), undefined);
    const { wseq, intention } = first;
    putUnoffered(table("meta"), { wseq, seq: intention.seq, sumBefore: this.#sumBefore(wseq, from) });
  }

  isOffered(witnessed: Witnessed): boolean {
    return this.#shown === undefined || !this.#isOwnFrom(this.#shown, witnessed);
  }

  has(id: IntentionId): boolean {
    const wseq = this.#log.wseqOf(id);
    return wseq !== undefined && this.isOfferedAt(wseq);
  }

  isOfferedAt(wseq: number): boolean {
    return this.#shown === undefined || wseq < this.#shown.wseq || this.isOffered(this.#log.at(wseq));
  }

  /** The sum of all offered intentions. */
  get setSum(): SetSum {
    const { head } = this.#log;
    if (this.#shown === undefined) return head.setSum;
    const { wseq, seq, sumBefore } = this.#shown;
    const ownSeq = this.#log.tipsOf(this.#self).reduce((greatest, tip) => Math.max(greatest, tip.seq), 0);
    // Usually only own intentions follow. This avoids reading them, because they may be most of a long log.
    if (head.wseq - wseq === ownSeq - seq) return sumBefore;
    // A few withheld writes can also precede a long log of others. During a release, older own ones may have arrived.
    const isFew = ownSeq - seq + 1 < head.wseq - this.#counted.wseq;
    if (isFew && this.#shown === this.#stored) this.#countFromEnd(this.#shown);
    for (const witnessed of this.#log.records({ from: this.#counted.wseq + 1 })) {
      if (this.isOffered(witnessed)) this.#counted.sum.add(witnessed.intention.hash);
      this.#counted.wseq = witnessed.wseq;
    }
    return this.#counted.sum;
  }

  tips(): Tip[] {
    const tips = this.#log.tips();
    if (this.#shown === undefined) return tips;
    const first = this.#log.at(this.#shown.wseq).intention;
    const isOwn = first.seq > 1 || equalBytes(this.#log.at(1).intention.author, this.#self);
    const last = isOwn ? [{ author: this.#self, seq: first.seq - 1, id: first.storePrev }] : [];
    return [...tips.filter((tip) => this.holds(tip)), ...last].sort(compareTips);
  }

  /** Like `has`, but true for covered writes too. */
  holds(write: Tip): boolean {
    return this.#log.coverage?.covers(write) === true || this.has(write.id);
  }

  /** Equal on two nodes if and only if their tips are equal. */
  frontierDigest(): Hash {
    return frontierDigestOf(this.tips());
  }

  /** Yields offered ids in ascending order, from `from` (inclusive) to `to` (exclusive). */
  *ids(from?: IntentionId, to?: IntentionId): Iterable<IntentionId> {
    for (const id of this.#log.ids(from, to)) if (this.#shown === undefined || this.has(id)) yield id;
  }

  #countFromEnd(hidden: Unoffered): void {
    const { head } = this.#log;
    const sum = head.setSum.clone();
    for (const { wseq } of this.#log.chain(this.#self, hidden.seq))
      if (wseq >= hidden.wseq) sum.remove(this.#log.at(wseq).intention.hash);
    this.#counted = { wseq: head.wseq, sum };
  }

  #isOwnFrom({ wseq }: Unoffered, witnessed: Witnessed): boolean {
    return witnessed.wseq >= wseq && equalBytes(witnessed.intention.author, this.#self);
  }

  #read(): Unoffered | undefined {
    const row = this.#storage.table("meta").get(KEY);
    return row && decodeUnoffered(row);
  }

  #show(unoffered: Unoffered | undefined): void {
    this.#shown = unoffered;
    if (unoffered !== undefined)
      this.#counted = { wseq: unoffered.wseq - 1, sum: unoffered.sumBefore.clone() };
  }

  /** Counts from the nearer end. */
  #sumBefore(wseq: number, from: Unoffered): SetSum {
    const { head } = this.#log;
    const isForward = wseq - from.wseq < head.wseq - wseq;
    const sum = (isForward ? from.sumBefore : head.setSum).clone();
    const [start, limit] = isForward ? [from.wseq, wseq - from.wseq] : [wseq, head.wseq - wseq + 1];
    for (const { intention } of this.#log.records({ from: start, limit })) {
      if (isForward) sum.add(intention.hash);
      else sum.remove(intention.hash);
    }
    return sum;
  }
}

export function hasUnoffered(meta: TableReader): boolean {
  return meta.has(KEY);
}

/** Must be called in the transaction that writes the first unoffered intention, or that releases them. */
export function putUnoffered(meta: Table, unoffered: Unoffered | undefined): void {
  if (unoffered === undefined) meta.delete(KEY);
  else {
    const { wseq, seq, sumBefore } = unoffered;
    meta.put(KEY, concatBytes(u64be(wseq), u64be(seq), sumBefore.encode()));
  }
  noteOpening(meta, { isMarked: unoffered !== undefined });
}

/** Returns undefined if the row is damaged, so that everything counts as offered. */
function decodeUnoffered(row: Uint8Array): Unoffered | undefined {
  const sumBefore = SetSum.decode(row.subarray(16));
  const wseq = readSeqBe(row, 0);
  const seq = readSeqBe(row, 8);
  const isSound =
    row.length === 16 + SET_SUM_BYTES && Number.isSafeInteger(wseq) && Number.isSafeInteger(seq);
  return isSound && sumBefore !== undefined ? { wseq, seq, sumBefore } : undefined;
}
