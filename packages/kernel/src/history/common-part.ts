/**
 * Finds the part of one author's chain that several nodes have in common, from their tips. Core.
 *
 * A chain is a tree if its author forked. The search goes down from this log's tips, one sequence number at a time, and
 * skips every stretch with a single branch. So it reads records only if branches run side by side.
 */
import { bytesKey, equalBytes, ZERO_ID, type IntentionId, type PubKey } from "@lattice/model";
import { BRANCH_READS_MAX } from "../base/limits.ts";
import type { Tip } from "../base/tips.ts";
import type { Span } from "../log/coverage.ts";
import { Lineage } from "../log/lineage.ts";
import type { WitnessLog } from "../log/log.ts";

/** If parallel branches are very long, the search stops early. Then `tips` are incomplete and the count is too low. */
export interface CommonPart {
  /** The latest intentions that all holders have. */
  readonly tips: Tip[];
  /** The number of intentions in this log that at least one holder lacks. */
  readonly restCount: number;
}

interface Point {
  readonly id: IntentionId;
  readonly key: string;
  /** One bit for each holder that has this intention. */
  readonly holders: bigint;
  /** All holders have one of its descendants. */
  readonly isBelowCommon: boolean;
}

/** The points with one sequence number, by key. */
type Level = Map<string, Point>;

/** Each holder is a list of tips of `author`, all of which must be in the log or covered. */
export function commonPart(
  log: WitnessLog,
  author: PubKey,
  holders: readonly (readonly Tip[])[],
): CommonPart {
  const all = (1n << BigInt(holders.length)) - 1n;
  const tips: Tip[] = [];
  let restCount = 0;
  const ownTips = log.cachedTipsOf(author).filter(({ seq }) => seq > 0);
  const chain = new ChainWalk(log, author);
  const marks = markLevels(chain, ownTips, holders);
  const markedSeqs = [...marks.keys()].sort((a, b) => a - b);
  const lowestOpenSeq = ownTips
    .filter(({ seq, id }) => marks.get(seq)!.get(chain.keyOf(seq, id))!.holders !== all)
    .reduce((least, { seq }) => Math.min(least, seq), Infinity);
  let level: Level = new Map();
  for (let seq = markedSeqs.at(-1) ?? 0, readCount = 0; seq > 0; seq--) {
    if (markedSeqs.at(-1) === seq)
      for (const point of marks.get(markedSeqs.pop()!)!.values()) merge(level, point);
    let points = [...level.values()];
    const common = points.filter((point) => point.holders === all);
    for (const { id, isBelowCommon } of common) if (!isBelowCommon) tips.push({ author, seq, id });
    const openCount = points.length - common.length;
    if (openCount === 0 && seq <= lowestOpenSeq)
      return { tips: [...tips, ...ownTips.filter((tip) => tip.seq < seq)], restCount };
    const downToSeq = points.length === 1 ? (markedSeqs.at(-1) ?? 0) + 1 : seq;
    restCount += openCount * (seq - downToSeq + 1);
    readCount += points.length;
    if (downToSeq === 1 || readCount > BRANCH_READS_MAX) break;
    if (downToSeq < seq) points = [{ ...points[0]!, id: chain.onlyIdAt(downToSeq) }];
    seq = downToSeq;
    level = new Map();
    for (const { id, holders: bits } of points) {
      const prev = chain.prevOf(seq, id);
      merge(level, { id: prev, key: chain.keyOf(seq - 1, prev), holders: bits, isBelowCommon: bits === all });
    }
  }
  return { tips, restCount };
}

/** Whether `tip` is `earlier` or follows it in their author's chain. Both must be in the log or covered. */
export function descendsFrom(log: WitnessLog, tip: Tip, earlier: Tip): boolean {
  if (tip.seq === earlier.seq && equalBytes(tip.id, earlier.id)) return true;
  if ((log.coverage?.topSeq(tip.author) ?? 0) > 0) return new Lineage(log).precedes(earlier, tip);
  if (tip.seq < earlier.seq || log.wseqOf(tip.id)! < log.wseqOf(earlier.id)!) return false;
  const [, next] = log.chain(earlier.author, earlier.seq);
  if (next?.seq !== earlier.seq) return true;
  if (tip.seq - earlier.seq > BRANCH_READS_MAX) return false;
  let { id } = tip;
  for (let { seq } = tip; seq > earlier.seq; seq--) id = log.at(log.wseqOfHeld(id)).intention.storePrev;
  return equalBytes(id, earlier.id);
}

function markLevels(
  chain: ChainWalk,
  ownTips: readonly Tip[],
  holders: readonly (readonly Tip[])[],
): Map<number, Level> {
  const marks = new Map<number, Level>();
  const mark = ({ seq, id }: Tip, bit: bigint): void => {
    if (!marks.has(seq)) marks.set(seq, new Map());
    merge(marks.get(seq)!, { id, key: chain.keyOf(seq, id), holders: bit, isBelowCommon: false });
  };
  for (const tip of ownTips) mark(tip, 0n);
  for (const [index, tips] of holders.entries()) for (const tip of tips) mark(tip, 1n << BigInt(index));
  return marks;
}

function merge(level: Level, point: Point): void {
  const { holders, isBelowCommon } = level.get(point.key) ?? point;
  level.set(point.key, {
    ...point,
    holders: holders | point.holders,
    isBelowCommon: isBelowCommon || point.isBelowCommon,
  });
}

/** Steps down one author's chain. The ids inside a span are unknown, so its last one stands in for them. */
class ChainWalk {
  readonly #log: WitnessLog;
  readonly #author: PubKey;

  constructor(log: WitnessLog, author: PubKey) {
    this.#log = log;
    this.#author = author;
  }

  keyOf(seq: number, id: IntentionId): string {
    return bytesKey(this.#spanOf(seq, id)?.last.id ?? id);
  }

  prevOf(seq: number, id: IntentionId): IntentionId {
    const span = this.#spanOf(seq, id);
    if (span === undefined) return this.#log.get(id)?.intention.storePrev ?? id;
    return (seq > span.firstSeq ? span : this.#log.coverage!.before(span))?.last.id ?? id;
  }

  onlyIdAt(seq: number): IntentionId {
    const [only] = this.#log.chain(this.#author, seq);
    if (only?.seq === seq) return this.#log.at(only.wseq).intention.id;
    // A forged snapshot can have gaps.
    return this.#log.coverage?.spanAt(this.#author, seq)?.last.id ?? ZERO_ID;
  }

  #spanOf(seq: number, id: IntentionId): Span | undefined {
    return this.#log.coverage?.branchOf({ author: this.#author, seq, id });
  }
}
