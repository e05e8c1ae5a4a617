/**
 * Tells an admin about people whose last device has just left a team, but whose recovery phrase is still in it.
 *
 * Such a person may only have signed out, and will return with the phrase. Or they have left for good, but had lost the
 * phrase and so could not remove it. The log shows both alike, so an admin must decide whether to remove them.
 */
import type { Store } from "@lattice/kernel";
import { advice, coded, equalBytes, reason, type PubKey, type Reason } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { CUT_WARNING_MS } from "../../../limits.ts";
import { mayRemove } from "../people/rank/seniors.ts";

/**
 * Returns one warning for each such person that this node can remove. `lostPhrases` are the recovery keys of this
 * node's own person whose words are lost, so they cannot sign a removal.
 */
export function devicelessPeople(root: Store, nowMs: number, lostPhrases: readonly PubKey[]): Reason[] {
  const { system } = root;
  // A *recovery key* is the key through which a phrase acts in a team.
  return system.recoveryKeys().flatMap((recoveryKey) => {
    if (system.devicesOf(recoveryKey).length > 0) return [];
    // A person may have several phrases, but gets one warning, so only the oldest gives it.
    const isOldest = equalBytes(system.recoveryKeyOf(recoveryKey)!, recoveryKey);
    if (!isOldest) return [];
    // Only a recent departure is reported, so the warning ends by itself. The advice names that device, and its removal
    // takes the whole person.
    const device = system.keysOf(recoveryKey).findLast((key) => hasJustSteppedDown(root, key, nowMs));
    if (device === undefined) return [];
    // An admin can remove only those who rank below it, and otherwise has nothing to decide.
    if (!mayRemove(root, { targets: [device, ...system.recoveryKeysOf(recoveryKey)], lostPhrases }))
      return [];

    const member = system.personName(recoveryKey);
    const text = reason`${member || "a member"} has no device here any more, but can return with a phrase: if they have left for good, ${advice("revoke", "remove them", shortForm(device))}`;
    return coded("member-without-device", { member }, text);
  });
}

/**
 * Whether a former member has *stepped down*, giving up its role by itself, and this node has heard of that recently.
 */
function hasJustSteppedDown({ system, history }: Store, key: PubKey, nowMs: number): boolean {
  const change = system.isFormerMember(key) ? system.lastChangeOf(key) : undefined;
  if (change === undefined || system.op(change.id)?.op?.op.oneofKind !== "stepDown") return false;
  // `wallMs` is when the op has arrived here. An op that is not in the log counts as old.
  const arrivedMs = history.local.get(change.id)?.wallMs ?? 0;
  return nowMs - arrivedMs < CUT_WARNING_MS;
}
