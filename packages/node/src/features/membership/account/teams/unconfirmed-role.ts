/**
 * Says whether the role that a recovery has given this device in a team may be outdated (accounts.md).
 *
 * A recovery can take a team from another device of the person, or from a backup. Neither need know that an admin has
 * since removed the person or lowered their role, because members refuse a removed device. So the role is *unconfirmed*
 * until a *witness* has synced with this device: a keeper, or a device of another person. If the recovery came from a
 * keeper that was restored from a backup, only a person is a witness.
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
  // The role cannot have changed if nobody outranks this person.
  if (!others.some((key) => roster.mayRevoke(key, author))) return false;

  const admission = writeOf(root, admissionId).intention;
  const hasSynced = (witness: PubKey): boolean => {
    if (connector.session(root, witness)?.isLive === true) return true;
    const receipt = receipts.of(root, witness);
    return receipt !== undefined && confirms(history.local, receipt, [admission]);
  };
  const keepers = cameFromLossyKeeper(inventory, root.genesisHash) ? [] : membership.keepersOf(root);
  return ![...keepers, ...others].some(hasSynced);
}

/** Undefined unless the phrase has admitted this device, and its person has had another one before. */
function recoveryAdmissionOf(root: Store): IntentionId | undefined {
  const { system, author } = root;
  const id = system.admissionOf(author);
  const firstDevice = system.keysOf(author).find((key) => system.kindOf(key) === KeyKind.UNSPECIFIED);
  if (id === undefined || firstDevice === undefined || equalBytes(firstDevice, author)) return undefined;
  return system.kindOf(writeOf(root, id).intention.author) === KeyKind.RECOVERY ? id : undefined;
}
