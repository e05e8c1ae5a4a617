/** Explains to people why an intention waits, or why this node cannot write. */
import {
  durationText,
  equalBytes,
  FUTURE_MS_MAX,
  hlcToMs,
  idHash,
  parentsOf,
  toHex,
  type Intention,
  type IntentionId,
} from "@lattice/model";
import { mayBeWitnessed, Role } from "@lattice/systemstore";
import type { Replica } from "./replica.ts";

/** Returns why an intention is in the floating buffer. */
export function holdReason({ roles, self, log }: Replica, intention: Intention, nowMs: number): string {
  if (!mayBeWitnessed(roles, intention.author)) return "its author may not write to this store";
  const aheadMs = hlcToMs(intention.timestamp) - nowMs;
  if (aheadMs > FUTURE_MS_MAX && !equalBytes(intention.author, self)) {
    const wait = durationText(aheadMs - FUTURE_MS_MAX);
    return `its time is ${durationText(aheadMs)} ahead of this node's clock: it will be accepted in ${wait}`;
  }
  const missing = parentsOf(intention).filter((id) => !log.has(id));
  return missing.length > 0 ? `waits for ${missing.map(shortId).join(", ")}` : "waits for a signature";
}

/**
 * Returns why this node may not write. Every node that has the store was admitted to it. So if it is not a
 * member here, the intention that admits it is still on its way, or is held because a clock is wrong.
 */
export function whyNotWriter({ roles, self, withheld, floating }: Replica, nowMs: number): string {
  if (roles.roleNow(self) !== Role.UNSPECIFIED)
    return "this node is not a writer of the store: ask an admin for that role";
  if (roles.standingOf?.(self) !== undefined)
    return "this node is no longer a member of the store: ask an admin to readmit it";
  const { behindMs } = withheld;
  if (behindMs > FUTURE_MS_MAX) {
    const text = durationText(behindMs);
    return `this node's clock is ${text} behind those of other members: correct it to use the store`;
  }
  const ahead = [...floating.all()].map(({ intention }) => hlcToMs(intention.timestamp) - nowMs);
  const aheadMs = ahead.reduce((least, ms) => Math.min(least, ms), Infinity);
  if (aheadMs === Infinity || aheadMs <= FUTURE_MS_MAX)
    return "this node has not received its membership yet: it arrives with the first sync; if you imported the store, join it with an invite";
  const wait = durationText(aheadMs - FUTURE_MS_MAX);
  return `this node is let into the store in ${wait}, since what says so is dated ${durationText(aheadMs)} ahead of its clock: if the clock is behind, correct it`;
}

function shortId(id: IntentionId): string {
  return toHex(idHash(id)).slice(0, 12);
}
