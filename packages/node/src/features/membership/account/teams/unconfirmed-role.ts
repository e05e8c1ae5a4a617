/**
 * Says whether the role that a recovery has given this device in a team may be outdated (accounts.md).
 *
 * A recovery can take a team from another device of the person, or from a backup. Say Ann has removed Ben, whose laptop
 * never hears of it. Ben recovers on a phone from that laptop, and the phone shows him as a member. So the role is
 * *unconfirmed* until this device has synced with a peer that would know: a device of another person, or a keeper. If
 * the recovery came from a keeper that was restored from a backup, only another person's device counts.
 */
import type { Store } from "@lattice/kernel";
import { compareBytes, equalBytes, type IntentionId, type PubKey } from "@lattice/model";
import { KeyKind } from "@lattice/systemstore";
import { confirms } from "../../../copies/receipts/receipt-counts.ts";
import { isOwnPerson } from "../../members/role-steps.ts";
import { writeOf } from "../../people/write-of.ts";
import type { OwnAccount } from "../own-account.ts";
import { cameFromLossyKeeper } from "./team-settings.ts";

export function isRoleUnconfirmed({ ports }: OwnAccount, root: Store): boolean {
  const { membership, connector, receipts, inventory } = ports;
  const { system, roster, author, history } = root;
  const admissionId = recoveryAdmissionOf(root);
  if (admissionId === undefined) return false;

  // A person who has joined later may have come through this device, and then knows no more than it does.
  const isEarlierPerson = (key: PubKey): boolean =>
    !isOwnPerson(root, key) && compareBytes(system.admissionOf(key) ?? admissionId, admissionId) < 0;
  const others = system.memberKeys().filter(isEarlierPerson);
  // The role cannot have changed if none of them may revoke this device.
  if (!others.some((key) => roster.mayRevoke(key, author))) return false;

  const admission = writeOf(root, admissionId).intention;
  const hasSynced = (peer: PubKey): boolean => {
    if (connector.session(root, peer)?.isLive === true) return true;
    // A *receipt* is a peer's signed statement of what it holds. One that includes this device's admission shows a
    // sync.
    const receipt = receipts.of(root, peer);
    return receipt !== undefined && confirms(history.local, receipt, [admission]);
  };
  const keepers = cameFromLossyKeeper(inventory, root.genesisHash) ? [] : membership.keepersOf(root);
  return ![...keepers, ...others].some(hasSynced);
}

/**
 * The op with which the recovery phrase has admitted this device. Undefined if another kind of key has admitted it.
 * Also undefined for the person's first device, which the phrase admits in an ordinary join.
 */
function recoveryAdmissionOf(root: Store): IntentionId | undefined {
  const { system, author } = root;
  const id = system.admissionOf(author);
  // A device is a key of no special kind.
  const firstDevice = system.keysOf(author).find((key) => system.kindOf(key) === KeyKind.UNSPECIFIED);
  if (id === undefined || firstDevice === undefined || equalBytes(firstDevice, author)) return undefined;
  return system.kindOf(writeOf(root, id).intention.author) === KeyKind.RECOVERY ? id : undefined;
}
