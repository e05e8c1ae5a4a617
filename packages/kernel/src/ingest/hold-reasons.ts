/** Explains to people why an intention waits. */
import {
  durationText,
  equalBytes,
  FUTURE_MS_MAX,
  hlcToMs,
  idHash,
  parentsOf,
  type Intention,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import { shortHash } from "@lattice/model/internal/short-form";
import { mayBeWitnessed, type RoleSource } from "@lattice/systemstore";
import type { WitnessLog } from "../log/log.ts";

interface Holder {
  readonly self: PubKey;
  readonly roles: RoleSource;
  readonly log: WitnessLog;
  readonly isRoot: boolean;
}

/** Returns why an intention is in the floating buffer. */
export function holdReason(
  { roles, self, log, isRoot }: Holder,
  intention: Intention,
  nowMs: number,
): string {
  if (!mayBeWitnessed(roles, intention.author, { isInRoot: isRoot }))
    return "its author may not write to this store";
  const aheadMs = hlcToMs(intention.timestamp) - nowMs;
  if (aheadMs > FUTURE_MS_MAX && !equalBytes(intention.author, self)) {
    const wait = durationText(aheadMs - FUTURE_MS_MAX);
    return `its time is ${durationText(aheadMs)} ahead of this node's clock: it will be accepted in ${wait}`;
  }
  const parents = log.coverage?.neededBy(intention).map(({ id }) => id) ?? parentsOf(intention);
  const missing = parents.filter((id) => !log.has(id));
  return missing.length > 0 ? `waits for ${missing.map(shortId).join(", ")}` : "waits for a signature";
}

function shortId(id: IntentionId): string {
  return shortHash(idHash(id));
}
