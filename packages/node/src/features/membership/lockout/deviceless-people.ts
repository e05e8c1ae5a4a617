import type { Store } from "@lattice/kernel";
import { advice, coded, equalBytes, reason, type PubKey, type Reason } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { CUT_WARNING_MS } from "../../../limits.ts";

/** Somebody who has left without their phrase looks like somebody who has signed out, so an admin must decide. */
export function devicelessPeople({ system, history }: Store, nowMs: number): Reason[] {
  const hasJustGone = (key: PubKey): boolean => {
    const change = system.isFormerMember(key) ? system.lastChangeOf(key) : undefined;
    const isStepDown = change !== undefined && system.op(change.id)?.op?.op.oneofKind === "stepDown";
    return isStepDown && nowMs - (history.local.get(change.id)?.wallMs ?? 0) < CUT_WARNING_MS;
  };
  return system.recoveryKeys().flatMap((key) => {
    if (system.devicesOf(key).length > 0 || !equalBytes(system.recoveryKeyOf(key)!, key)) return [];
    const device = system.keysOf(key).findLast(hasJustGone);
    const member = system.personName(key);
    if (device === undefined) return [];
    const text = reason`${member || "a member"} has no device here any more, but can return with a phrase: if they have left for good, ${advice("revoke", "remove them", shortForm(device))}`;
    return coded("member-without-device", { member }, text);
  });
}
