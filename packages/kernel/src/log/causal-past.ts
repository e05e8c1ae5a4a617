/** Computes from the DAG what an author had seen when it wrote an intention. */
import { bytesKey, type IntentionId } from "@lattice/model";
import { CAUSAL_WALK_COUNT_MAX } from "../base/limits.ts";
import type { WitnessLog } from "./log.ts";

/** Returns those parents of an intention that are in the log: the author's previous one and the conditions. */
export function parentsOf(log: WitnessLog, id: IntentionId): readonly IntentionId[] {
  const intention = log.get(id)?.intention;
  if (intention === undefined) return [];
  return [intention.storePrev, ...intention.condition].filter((parent) => log.has(parent));
}

/**
 * Returns those `candidates` that are in the causal past of `id`. Returns undefined if that takes more than
 * `CAUSAL_WALK_COUNT_MAX` intentions to find out. Parents precede their children in the log, so the search
 * stops at the oldest candidate.
 */
export function inPastOf(
  log: WitnessLog,
  id: IntentionId,
  candidates: readonly IntentionId[],
): readonly IntentionId[] | undefined {
  const places = candidates.map((candidate) => log.wseqOf(candidate) ?? Infinity);
  const oldest = Math.min(...places);
  const met = new Set<string>();
  const pending = [id];
  for (let at = pending.pop(); at !== undefined; at = pending.pop()) {
    for (const parent of parentsOf(log, at)) {
      const name = bytesKey(parent);
      if (met.has(name) || log.wseqOf(parent)! < oldest) continue;
      met.add(name);
      pending.push(parent);
    }
    if (met.size > CAUSAL_WALK_COUNT_MAX) return undefined;
  }
  return candidates.filter((candidate) => met.has(bytesKey(candidate)));
}
