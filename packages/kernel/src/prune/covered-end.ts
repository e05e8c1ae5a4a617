/**
 * Decides how much of the log a checkpoint may cover (pruning.md §4). Driver.
 *
 * It goes by the time at which each write has arrived here. Its own date would not do: a thief could make a write final at once
 * by back-dating it.
 */
import { equalBytes } from "@lattice/model";
import { StepBudget } from "../base/step-budget.ts";
import type { Store } from "../driver/store.ts";
import { blockError } from "../gate/block-error.ts";
import { PoisonReason } from "../state/poison-reasons.ts";

export interface CoveredEnd {
  /** The last position that the checkpoint covers; 1 if it covers nothing new. */
  readonly lastWseq: number;
  /** The size of the newly covered writes. */
  readonly bytes: number;
}

/**
 * Stops before the first write that has arrived after `untilMs`, that a cut which has arrived since then has judged, or whose key may
 * still come. With `bytesMax`, it also stops when it has found that much. An erasure has an infinite `untilMs`.
 */
export async function coveredEnd(
  store: Store,
  {
    untilMs,
    bytesMax = Infinity,
    signal,
  }: { untilMs: number; bytesMax?: number; signal?: AbortSignal | undefined },
): Promise<CoveredEnd> {
  const { log, replica } = store;
  const pacer = store.pacer(signal);
  const lastWseq = store.durableWseq;
  const hasLocked = store.gate.find("locked") !== undefined;
  if (untilMs === Infinity && hasLocked) throw blockError(store.gate.find("locked")!);
  if (untilMs === Infinity) return { lastWseq, bytes: Infinity };
  const disputed = store.system.firstCuts().filter(({ id }) => (log.get(id)?.wallMs ?? 0) > untilMs);
  let wseq = 1;
  let bytes = 0;
  for (let budget = new StepBudget(); wseq < lastWseq && bytes < bytesMax; wseq++) {
    if (budget.isSpent) {
      await pacer.pause();
      budget = new StepBudget();
    }
    const { intention, wallMs } = log.at(wseq + 1);
    const isDisputed =
      disputed.some(({ member }) => member === undefined || equalBytes(member, intention.author)) &&
      replica.projection.poisonReason(intention.id) !== undefined;
    const isLocked =
      hasLocked &&
      replica.projection.poisonReason(intention.id) === PoisonReason.locked &&
      store.roster.can(intention.author, "write");
    if (wallMs > untilMs || isDisputed || isLocked) break;
    bytes += intention.body.length;
    budget.spendOnRow(intention.body.length);
  }
  return { lastWseq: wseq, bytes };
}
