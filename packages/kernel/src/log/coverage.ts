/**
 * Says which writes a snapshot covers, without a list of their ids (pruning.md §1). Core.
 *
 * A *span* is a stretch of one branch of an author's chain. A write is *covered* if its sequence number and its time both lie in
 * a span of its author. Numbers alone would hide a fork, whose writes reuse them:
 *
 *   time   10   11   12       50       90   91
 *          a1 ─ a2 ─ a3 ────────────── a4 ─ a5      two spans: a1 to a3, and a4 to a5
 *                      ╲───── a4′                   a4′ lies in the pause between them, so it is not covered
 */
import {
  concatBytes,
  equalBytes,
  ID_BYTES,
  idTimestamp,
  readSeqBe,
  readU64be,
  u64be,
  ZERO_ID,
  type Intention,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import { partitionPoint } from "@lattice/model/internal/partition-point";
import { authorKey } from "../base/author-key.ts";
import type { Tip } from "../base/tips.ts";
import { citationsOf, prevOf } from "./citations.ts";

export interface Span {
  readonly firstSeq: number;
  readonly firstTime: bigint;
  /** The time of the write that the first one continues. */
  readonly prevTime: bigint;
  readonly last: Tip;
}

/** The parents that a write takes out of the tips and heads. */
export type Links = Pick<Intention, "storePrev" | "condition">;

/** firstSeq u64 ‖ firstTime u64 ‖ prevTime u64 ‖ last seq u64 ‖ last id */
export const SPAN_BYTES = 32 + ID_BYTES;

interface Chain {
  /** Sorted by `firstSeq`. */
  readonly spans: readonly Span[];
  /** For each span, the greatest sequence number in it or in an earlier one. */
  readonly reach: readonly number[];
}

export class Coverage {
  readonly #chains = new Map<string, Chain>();
  /** The number of covered writes. */
  readonly count: number = 0;
  /** The greatest timestamp among them. */
  readonly latest: bigint = 0n;

  constructor(all: readonly Span[] = []) {
    for (const [key, spans] of Map.groupBy(all, ({ last }) => authorKey(last.author))) {
      spans.sort((a, b) => a.firstSeq - b.firstSeq);
      let top = 0;
      this.#chains.set(key, { spans, reach: spans.map(({ last }) => (top = Math.max(top, last.seq))) });
    }
    for (const { firstSeq, last } of all) {
      this.count += last.seq - firstSeq + 1;
      if (idTimestamp(last.id) > this.latest) this.latest = idTimestamp(last.id);
    }
  }

  /** All spans, or those of one author. */
  spans(author?: PubKey): readonly Span[] {
    if (author !== undefined) return this.#chains.get(authorKey(author))?.spans ?? [];
    return [...this.#chains.values()].flatMap(({ spans }) => spans);
  }

  /** The author's greatest covered sequence number; 0 if it has none. */
  topSeq(author: PubKey): number {
    return this.#chains.get(authorKey(author))?.reach.at(-1) ?? 0;
  }

  covers(write: Tip): boolean {
    return this.spanOf(write) !== undefined;
  }

  /** Any span that covers the write. */
  spanOf(write: Tip): Span | undefined {
    return this.#find(write.author, write.seq, (span) => contains(span, write));
  }

  /** The span that the write belongs to. Undefined if those of two branches overlap there, and it ends neither. */
  branchOf(write: Tip): Span | undefined {
    const isEnd = ({ last }: Span): boolean => equalBytes(last.id, write.id);
    return this.#findOnly(write.author, write.seq, (span) => contains(span, write), isEnd);
  }

  /** Any span with this sequence number. */
  spanAt(author: PubKey, seq: number): Span | undefined {
    return this.#find(author, seq, () => true);
  }

  /** The span that this one continues, unless that is ambiguous. */
  before({ firstSeq, prevTime, last }: Span): Span | undefined {
    const isAround = (span: Span): boolean =>
      span.firstTime <= prevTime && prevTime <= idTimestamp(span.last.id);
    const isEnd = (span: Span): boolean =>
      span.last.seq === firstSeq - 1 && idTimestamp(span.last.id) === prevTime;
    return this.#findOnly(last.author, firstSeq - 1, isAround, isEnd);
  }

  /** The last covered write of each branch. */
  tips(): Tip[] {
    const spans = this.spans();
    const continued = new Set<Span>();
    for (const span of spans) {
      const before = this.before(span);
      if (before?.last.seq === span.firstSeq - 1) continued.add(before);
    }
    return spans.filter((span) => !continued.has(span)).map(({ last }) => last);
  }

  /** Whether both are covered, and `earlier` is known to be `tip` or to precede it. Both must have the same author. */
  precedes(earlier: Tip, tip: Tip): boolean {
    const target = this.branchOf(earlier);
    let span = target && this.branchOf(tip);
    for (let { seq } = tip; span !== undefined && earlier.seq <= seq; span = this.before(span)) {
      if (span === target) return true;
      seq = span.firstSeq - 1;
    }
    return false;
  }

  includes(other: Coverage): boolean {
    return other.spans().every(({ last }) => this.covers(last));
  }

  /** What must be in the log before this write: its previous one and its citations, unless they are covered. */
  neededBy(intention: Intention): Tip[] {
    return [prevOf(intention), ...citationsOf(intention)].filter((tip) => !this.covers(tip));
  }

  /**
   * A liar can cite a write of the log with a covered number. Some nodes have that write then and others do not, so the
   * citation must not make it an ancestor.
   */
  linksOf(intention: Intention): Links {
    if (this.count === 0) return intention;
    const isLinked = (tip: Tip): boolean => equalBytes(this.spanOf(tip)?.last.id ?? tip.id, tip.id);
    const cited = citationsOf(intention).filter(isLinked);
    return {
      storePrev: isLinked(prevOf(intention)) ? intention.storePrev : ZERO_ID,
      condition: intention.condition.filter((id) => cited.some((tip) => equalBytes(tip.id, id))),
    };
  }

  #findOnly(
    author: PubKey,
    seq: number,
    isMatch: (span: Span) => boolean,
    isEnd: (span: Span) => boolean,
  ): Span | undefined {
    const only = (test: (span: Span) => boolean): Span | undefined => {
      const first = this.#find(author, seq, test);
      return this.#find(author, seq, (span) => span !== first && test(span)) === undefined
        ? first
        : undefined;
    };
    return only(isMatch) ?? only((span) => isMatch(span) && isEnd(span));
  }

  #find(author: PubKey, seq: number, isMatch: (span: Span) => boolean): Span | undefined {
    const chain = this.#chains.get(authorKey(author));
    if (chain === undefined || !(seq <= chain.reach.at(-1)!)) return undefined;
    const { spans, reach } = chain;
    const begunCount = partitionPoint(0, spans.length, (at) => spans[at]!.firstSeq <= seq);
    for (let at = begunCount - 1; at >= 0 && reach[at]! >= seq; at--)
      if (spans[at]!.last.seq >= seq && isMatch(spans[at]!)) return spans[at];
    return undefined;
  }
}

/** The span must have the write's sequence number. */
function contains({ firstTime, last }: Span, { seq, id }: Tip): boolean {
  const time = idTimestamp(id);
  const lastTime = idTimestamp(last.id);
  if (seq === last.seq && time === lastTime) return equalBytes(id, last.id);
  return firstTime <= time && time <= lastTime;
}

/** Whether a covered write of the same author may have this write's number, or that of its previous one. */
export function isAtCovered(coverage: Coverage | undefined, { author, seq }: Tip): boolean {
  const topSeq = coverage?.topSeq(author) ?? 0;
  return topSeq > 0 && seq <= topSeq + 1;
}

export function encodeSpan({ firstSeq, firstTime, prevTime, last }: Span): Uint8Array {
  return concatBytes(u64be(firstSeq), u64be(firstTime), u64be(prevTime), u64be(last.seq), last.id);
}

/** Returns undefined if the bytes are not a valid span. */
export function decodeSpan(author: PubKey, row: Uint8Array): Span | undefined {
  if (row.length !== SPAN_BYTES) return undefined;
  const last = { author, seq: readSeqBe(row, 24), id: row.subarray(32) as IntentionId };
  const span = { firstSeq: readSeqBe(row), firstTime: readU64be(row, 8), prevTime: readU64be(row, 16), last };
  const hasNumbers = span.firstSeq >= 1 && span.firstSeq <= last.seq && last.seq < 2 ** 52;
  return hasNumbers && span.prevTime < span.firstTime && span.firstTime <= idTimestamp(last.id)
    ? span
    : undefined;
}
