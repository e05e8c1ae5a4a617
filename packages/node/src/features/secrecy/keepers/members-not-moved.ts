/** Finds the people whom the removal of a keeper would leave behind. Only their own devices can move their accounts. */
import type { Store } from "@lattice/kernel";
import { advice, bytesKey, coded, reason, type PubKey, type Reason } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import type { MemberPorts } from "../../copies/receipts/member-ports.ts";
import { confirms } from "../../copies/receipts/receipt-counts.ts";
import { hadSeen } from "../../membership/members/revocations.ts";
import type { KeeperList } from "../../../stores/keeper-list.ts";

interface Removal {
  readonly list: KeeperList;
  readonly keeper: PubKey;
}

/** One device of a person is enough, because the others may be lost. Without another keeper, it must be connected to hear of that. */
export function membersNotMoved(root: Store, { list, keeper }: Removal, ports: MemberPorts): string[] {
  const { system, history, author } = root;
  const additions = list.additionsBesides(keeper);
  const hasMoved = (key: PubKey): boolean => {
    if (additions.length === 0) return ports.connector.session(root, key)?.isLive === true;
    const receipt = ports.receipts.of(root, key);
    return additions.some(
      (id) =>
        (receipt !== undefined && confirms(history.local, receipt, [history.local.get(id)!.intention])) ||
        history.local.tips(key).some((tip) => hadSeen(root, tip.id, id)),
    );
  };
  // A person who has signed out everywhere has only a phrase.
  const people = new Map(
    [...system.recoveryKeys(), ...system.memberKeys()].map((key) => [bytesKey(system.personOf(key)), key]),
  );
  people.delete(bytesKey(system.personOf(author)));
  return [...people.values()]
    .filter((key) => !system.keysOf(key).some(hasMoved))
    .map((key) => system.personName(key) || shortForm(key))
    .sort();
}

export function notMovedText(
  names: readonly string[],
  { isLast, isForced }: { isLast: boolean; isForced: boolean },
): Reason {
  const members = names.join(", ");
  const first = isLast
    ? advice("add-keeper", "add another keeper")
    : reason`${advice("retry", "try again")} when they have been online`;
  const next = isForced
    ? reason`so that they find the team, ${advice("make-link", "send them its link")}`
    : reason`${first}, or ${advice("force", "force it")}${isLast ? "" : " if this keeper is gone for good"}`;
  const text = reason`no other keeper is known to ${members}, who can lose contact with the team, and the saved copy of their account: ${next}`;
  return coded("members-not-moved", { members }, text);
}
