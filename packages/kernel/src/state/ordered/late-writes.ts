/** Judges what new writes cost an ordered type, which must apply all writes again that follow them in the order of ids. Core. */
import { compareBytes, type IntentionId } from "@lattice/model";
import { LARGE_BATCH_BYTES, LARGE_BATCH_COUNT, SHORT_REPLAY_COUNT_MAX } from "../../base/limits.ts";
import type { WitnessLog } from "../../log/log.ts";

/** The records of a log that follow `afterWseq`, up to `lastWseq`. */
interface Arrival {
  readonly afterWseq: number;
  readonly lastWseq: number;
  /** The greatest id that the state has. */
  readonly latestOp: IntentionId;
}

/** Whether they need a long replay, and are so many that their sender probably has more. */
export function isPartOfMerge(log: WitnessLog, arrival: Arrival): boolean {
  return isLarge(log, arrival) && needsLongReplay(log, arrival);
}

/** Whether their replay is too long for one step. */
export function needsLongReplay(log: WitnessLog, { afterWseq, lastWseq, latestOp }: Arrival): boolean {
  let first = latestOp;
  for (let wseq = afterWseq + 1; wseq <= lastWseq; wseq++) {
    const { id } = log.at(wseq).intention;
    if (compareBytes(id, first) < 0) first = id;
  }
  if (first === latestOp) return false;
  let count = 0;
  for (const _id of log.ids(first, latestOp)) if (++count > SHORT_REPLAY_COUNT_MAX) return true;
  return false;
}

function isLarge(log: WitnessLog, { afterWseq, lastWseq }: Arrival): boolean {
  if (lastWseq - afterWseq >= LARGE_BATCH_COUNT) return true;
  let bytes = 0;
  for (let wseq = afterWseq + 1; wseq <= lastWseq; wseq++) bytes += log.at(wseq).intention.body.length;
  return bytes >= LARGE_BATCH_BYTES;
}
