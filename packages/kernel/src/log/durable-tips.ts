/** The tips of the part of a log that is on disk. Core. */
import { bytesKey, equalBytes } from "@lattice/model";
import { partitionPoint } from "@lattice/model/internal/partition-point";
import type { WitnessLog } from "./log.ts";
import { compareTips, type Tip } from "../base/tips.ts";

/** Up to this many records, walking back is cheaper than a search. */
const WALK_COUNT_MAX = 64;

/** Moves each tip back along its chain until it is durable. Reads only records that wait for a flush. */
export function durableTips(log: WitnessLog, tips: readonly Tip[], durableWseq: number): readonly Tip[] {
  if (log.head.wseq <= durableWseq) return tips;
  const visited = new Set<string>();
  const durable: Tip[] = [];
  for (const tip of tips) {
    const { author } = tip;
    let { seq, id } = nearDurable(log, tip, durableWseq);
    while (!visited.has(bytesKey(id))) {
      // All chains start at the genesis, but it is a tip only of its own author.
      if (seq === 0 && !equalBytes(log.at(1).intention.author, author)) break;
      visited.add(bytesKey(id));
      const wseq = log.wseqOf(id);
      if (log.coverage?.covers({ author, seq, id }) === true) {
        durable.push({ author, seq, id });
        break;
      }
      if (wseq === undefined) break;
      if (wseq <= durableWseq) durable.push({ author, seq, id });
      else {
        id = log.at(wseq).intention.storePrev;
        seq = seq - 1;
      }
    }
  }
  return durable.sort(compareTips);
}

/** Returns the first record of a chain without forks that is not durable, or else the tip. A sync runs far ahead of the disk. */
function nearDurable(log: WitnessLog, tip: Tip, durableWseq: number): Pick<Tip, "seq" | "id"> {
  const pendingCount = (log.wseqOf(tip.id) ?? 0) - durableWseq;
  if (pendingCount <= WALK_COUNT_MAX || log.forkCount() > 0 || log.snapshot !== undefined) return tip;
  const wseqAt = (seq: number): number => {
    const [first] = log.chain(tip.author, seq);
    return first?.wseq ?? 0;
  };
  const firstSeq = Math.max(1, tip.seq - pendingCount);
  const pendingSeq = partitionPoint(firstSeq, tip.seq, (seq) => wseqAt(seq) <= durableWseq);
  return log.at(wseqAt(pendingSeq)).intention;
}
