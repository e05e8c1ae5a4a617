/**
 * Finds the part of one author's chain that several nodes have in common, from their tips. Core.
 *
 * A chain is a tree if its author forked. The search goes down from this log's tips, one sequence number at a time, and
 * skips every stretch with a single branch. So it reads records only if branches run side by side.
 */
import { bytesKey, equalBytes, type IntentionId, type PubKey } from "@lattice/model";
import { BRANCH_READS_MAX } from "../base/limits.ts";
import type { Tip } from "../base/tips.ts";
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
  /** One bit for each holder that has this intention. */
  readonly holders: bigint;
  /** All holders have one of its descendants. */
  readonly isCovered: boolean;
}

/** The points with one sequence number, by id. */
type Level = Map<string, Point>;

/** Each holder is a list of tips of `author`, all of which must be in the log. */
export function commonPart(
  log: WitnessLog,
  author: PubKey,
  holders: readonly (readonly Tip[])[],
): CommonPart {
  const all = (1n << BigInt(holders.length)) - 1n;
  const tips: Tip[] = [];
  let restCount = 0;
  const ownTips = log.tipsOf(author).filter(({ seq }) => seq > 0);
  const marks = markLevels(ownTips, holders);
  const markedSeqs = [...marks.keys()].sort((a, b) => a - b);
  const lowestOpenSeq = ownTips
    .filter(({ seq, id }) => marks.get(seq)!.get(bytesKey(id))!.holders !== all)
    .reduce((least, { seq }) => Math.min(least, seq), Infinity);
  let level: Level = new Map();
  for (let seq = markedSeqs.at(-1) ?? 0, readCount = 0; seq > 0; seq--) {
    if (markedSeqs.at(-1) === seq)
      for (const point of marks.get(markedSeqs.pop()!)!.values()) merge(level, point);
    let points = [...level.values()];
    const common = points.filter((point) => point.holders === all);
    for (const { id, isCovered } of common) if (!isCovered) tips.push({ author, seq, id });
    const openCount = points.length - common.length;
    if (openCount === 0 && seq <= lowestOpenSeq)
      return { tips: [...tips, ...ownTips.filter((tip) => tip.seq < seq)], restCount };
    const downToSeq = points.length === 1 ? (markedSeqs.at(-1) ?? 0) + 1 : seq;
    restCount += openCount * (seq - downToSeq + 1);
    readCount += points.length;
    if (downToSeq === 1 || readCount > BRANCH_READS_MAX) break;
    if (downToSeq < seq) points = [{ ...points[0]!, id: onlyIdAt(log, author, downToSeq) }];
    seq = downToSeq;
    level = parentsOf(log, points, all);
  }
  return { tips, restCount };
}

/** Whether `tip` is `earlier` or follows it in their author's chain. Both must be in the log. */
export function descendsFrom(log: WitnessLog, tip: Tip, earlier: Tip): boolean {
  if (tip.seq < earlier.seq || log.wseqOf(tip.id)! < log.wseqOf(earlier.id)!) return false;
  const [, next] = log.chain(earlier.author, earlier.seq);
  if (next?.seq !== earlier.seq) return true;
  if (tip.seq - earlier.seq > BRANCH_READS_MAX) return false;
  let { id } = tip;
  for (let { seq } = tip; seq > earlier.seq; seq--) id = log.get(id)!.intention.storePrev;
  return equalBytes(id, earlier.id);
}

function markLevels(ownTips: readonly Tip[], holders: readonly (readonly Tip[])[]): Map<number, Level> {
  const marks = new Map<number, Level>();
  const mark = ({ seq, id }: Tip, bit: bigint): void => {
    if (!marks.has(seq)) marks.set(seq, new Map());
    merge(marks.get(seq)!, { id, holders: bit, isCovered: false });
  };
  for (const tip of ownTips) mark(tip, 0n);
  for (const [index, tips] of holders.entries()) for (const tip of tips) mark(tip, 1n << BigInt(index));
  return marks;
}

function parentsOf(log: WitnessLog, points: readonly Point[], all: bigint): Level {
  const level: Level = new Map();
  for (const { id, holders } of points)
    merge(level, { id: log.get(id)!.intention.storePrev, holders, isCovered: holders === all });
  return level;
}

function merge(level: Level, point: Point): void {
  const key = bytesKey(point.id);
  const { id, holders, isCovered } = level.get(key) ?? point;
  level.set(key, { id, holders: holders | point.holders, isCovered: isCovered || point.isCovered });
}

function onlyIdAt(log: WitnessLog, author: PubKey, seq: number): IntentionId {
  const [only] = log.chain(author, seq);
  return log.at(only!.wseq).intention.id;
}
