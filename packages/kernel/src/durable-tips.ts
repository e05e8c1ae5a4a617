/** The tips of the part of a log that is on disk. Core. */
import { bytesKey, equalBytes } from "@lattice/model";
import type { WitnessLog } from "./log.ts";
import { compareTips, type Tip } from "./tips.ts";

/** Moves each tip back along its chain until it is durable. Reads only records that wait for a flush. */
export function durableTips(log: WitnessLog, tips: readonly Tip[], durableWseq: number): readonly Tip[] {
  if (log.head.wseq <= durableWseq) return tips;
  const visited = new Set<string>();
  const durable: Tip[] = [];
  for (const { author, ...tip } of tips) {
    let { seq, id } = tip;
    while (!visited.has(bytesKey(id))) {
      // All chains start at the genesis, but it is a tip only of its own author.
      if (seq === 0 && !equalBytes(log.at(1).intention.author, author)) break;
      visited.add(bytesKey(id));
      const wseq = log.wseqOf(id);
      if (wseq === undefined) break;
      if (wseq <= durableWseq) durable.push({ author, seq, id });
      else [id, seq] = [log.at(wseq).intention.storePrev, seq - 1];
    }
  }
  return durable.sort(compareTips);
}
