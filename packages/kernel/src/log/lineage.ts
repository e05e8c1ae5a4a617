/**
 * Tells whether an intention lies within a cut: whether it is one of the cut's tips, or precedes one in its author's
 * chain (weaver.md §7). Core.
 *
 * Without a fork, comparing sequence numbers is enough. But a revoked member can fork its chain, to give a new write an
 * old number. So if two intentions have the same number, this follows `store_prev` down from the tip to see which of them
 * the cut means. In a pruned log, it does so for every number that a covered write may have.
 */
import { bytesKey, compareBytes, equalBytes, parentsOf, type IntentionId, type PubKey } from "@lattice/model";
import { partitionPoint } from "@lattice/model/internal/partition-point";
import { damagedState } from "@lattice/store";
import { CUT_TIPS_MAX, type Ancestry, type ChainPosition } from "@lattice/systemstore";
import type { Tip } from "../base/tips.ts";
import { prevOf } from "./citations.ts";
import type { WitnessLog } from "./log.ts";
import type { Witnessed } from "./records.ts";

/** A tip of a cut, and the positions of those of its predecessors that have a rival with the same sequence number. */
interface Branch {
  readonly author: PubKey;
  readonly seq: number;
  readonly wseqBySeq: Map<number, number>;
}

export class Lineage implements Ancestry {
  readonly #log: WitnessLog;
  readonly #branches = new Map<string, Branch>();

  constructor(log: WitnessLog) {
    this.#log = log;
  }

  /** Must be called after the log was rolled back or redated. */
  reload(): void {
    this.#branches.clear();
  }

  cites(id: IntentionId, cited: readonly Uint8Array[]): boolean {
    const parents = parentsOf(this.#get(id).intention);
    return cited.every((each) => parents.some((parent) => equalBytes(parent, each)));
  }

  isCovered(id: IntentionId): boolean {
    return this.#log.snapshot?.hasSystemOp(id) === true;
  }

  uncovered(id: IntentionId, parents: readonly Uint8Array[]): readonly Uint8Array[] {
    const needed = this.#log.coverage?.neededBy(this.#get(id).intention);
    return needed ? parents.filter((parent) => needed.some((tip) => equalBytes(tip.id, parent))) : parents;
  }

  /** Whether `earlier` is `tip` or precedes it. Both must have the same author, and be covered or in the log. */
  precedes(earlier: Tip, tip: Tip): boolean {
    if (earlier.seq > tip.seq) return false;
    if (!this.#covers(earlier)) return !this.#covers(tip) && this.#isWithin(this.#get(earlier.id), [tip.id]);
    const last = this.lastCovered(tip);
    return last !== undefined && this.#log.coverage!.precedes(earlier, last);
  }

  /** The latest covered write among the tip and its predecessors. */
  lastCovered(tip: Tip): Tip | undefined {
    if (this.#covers(tip)) return tip;
    const topSeq = this.#topSeq(tip.author);
    if (topSeq === 0) return undefined;
    let record = this.#log.at(this.#predecessor(this.#branchOf(tip.id), Math.min(tip.seq, topSeq + 1))!);
    for (; record.intention.seq > 1; record = this.#get(record.intention.storePrev))
      if (this.#covers(prevOf(record.intention))) return prevOf(record.intention);
    return undefined;
  }

  positionOf(id: IntentionId): ChainPosition {
    return { id, isWithin: (tips) => this.#isWithin(this.#get(id), tips) };
  }

  positionOfRecord(record: Witnessed): ChainPosition {
    return { id: record.intention.id, isWithin: (tips) => this.#isWithin(record, tips) };
  }

  /** The author's latest intentions with ids below `before`, one for each branch. The longest branches come first. None is covered. */
  tipsBefore(author: PubKey, before: IntentionId | undefined): Witnessed[] {
    const tips = this.#log
      .tipsOf(author)
      .filter((tip) => !this.#covers(tip))
      .sort((a, b) => b.seq - a.seq);
    const found = new Map<string, Witnessed>();
    for (const tip of tips.slice(0, CUT_TIPS_MAX)) {
      const last = before === undefined ? this.#get(tip.id) : this.#lastBefore(this.#get(tip.id), before);
      if (last !== undefined) found.set(bytesKey(last.intention.id), last);
    }
    return [...found.values()];
  }

  /** The greatest sequence number whose first intention passes the test; 0 if none does. Those that pass must come first, and none of the author's writes may be covered. */
  lastSeqWhere(author: PubKey, test: (wseq: number) => boolean): number {
    const lastSeq = this.#log.tipsOf(author).reduce((top, { seq }) => Math.max(top, seq), 0);
    return partitionPoint(1, lastSeq + 1, (seq) => test(this.positionsAt(author, seq)[0]!)) - 1;
  }

  /** The log positions of the author's first two intentions with this sequence number. */
  positionsAt(author: PubKey, seq: number): number[] {
    const found: number[] = [];
    for (const row of this.#log.chain(author, seq)) if (row.seq !== seq || found.push(row.wseq) === 2) break;
    return found;
  }

  /** The least sequence number that the author has used twice. */
  firstForkOf(author: PubKey): number | undefined {
    let first: number | undefined;
    for (const parent of this.#log.forkedParents(author))
      first = Math.min(first ?? Infinity, this.#get(parent).intention.seq + 1);
    return first;
  }

  #lastBefore(tip: Witnessed, before: IntentionId): Witnessed | undefined {
    const top = tip.intention.seq;
    const at = (seq: number): Witnessed =>
      this.#log.at(this.#predecessor(this.#branchOf(tip.intention.id), seq)!);
    const bottom = this.lastCovered(tip.intention)?.seq ?? 0;
    const isEarlier = (seq: number): boolean => compareBytes(at(seq).intention.id, before) < 0;
    const lastSeq = partitionPoint(bottom + 1, top + 1, isEarlier) - 1;
    return lastSeq === bottom ? undefined : at(lastSeq);
  }

  #isWithin({ intention, wseq }: Witnessed, tips: readonly Uint8Array[]): boolean {
    return tips.some((tip) => {
      const branch = this.#branchOf(tip as IntentionId);
      if (intention.seq > branch.seq || !equalBytes(intention.author, branch.author)) return false;
      // A record that was witnessed after the tip cannot be its ancestor. So new writes of a removed member never cause a
      // walk.
      return wseq <= branch.wseqBySeq.get(branch.seq)! && wseq === this.#predecessor(branch, intention.seq);
    });
  }

  /** The log position of the branch's intention with this sequence number; undefined if it is covered. */
  #predecessor({ author, wseqBySeq }: Branch, seq: number): number | undefined {
    const topSeq = this.#topSeq(author);
    let from = seq;
    let wseq = wseqBySeq.get(from);
    while (wseq === undefined) {
      const positions = from > topSeq ? this.positionsAt(author, from) : [];
      wseq = positions.length === 1 ? positions[0] : wseqBySeq.get(++from);
    }
    for (; from > seq; from--) {
      const prev = prevOf(this.#log.at(wseq).intention);
      if (this.#covers(prev)) return undefined;
      wseq = this.#log.wseqOfHeld(prev.id);
      wseqBySeq.set(from - 1, wseq);
    }
    return wseq;
  }

  #branchOf(tip: IntentionId): Branch {
    let branch = this.#branches.get(bytesKey(tip));
    if (branch === undefined) {
      const { intention, wseq } = this.#get(tip);
      const { author, seq } = intention;
      branch = { author: author.slice() as PubKey, seq, wseqBySeq: new Map([[seq, wseq]]) };
      this.#branches.set(bytesKey(tip), branch);
    }
    return branch;
  }

  #covers(write: Tip): boolean {
    return this.#log.coverage?.covers(write) === true;
  }

  #topSeq(author: PubKey): number {
    return this.#log.coverage?.topSeq(author) ?? 0;
  }

  #get(id: IntentionId): Witnessed {
    const record = this.#log.get(id);
    if (record === undefined) throw damagedState("it names an intention that is not in the log");
    return record;
  }
}
