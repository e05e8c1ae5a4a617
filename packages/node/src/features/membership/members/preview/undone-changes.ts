/**
 * Warns a user who removes an admin as of an earlier time that this also undoes what the admin has changed since. That
 * may be removals from the team or from a *circle* (a part of it with its own encryption keys), readmissions, lower
 * roles, and changes of the keepers.
 *
 * If Ann removes an admin's device as of Monday, all that it has done since then is *cut*, and loses its effect. So a
 * member that it removed on Tuesday is back. After a theft that is the purpose, but Ann may have chosen too early a
 * time.
 */
import type { Store } from "@lattice/kernel";
import { loadedCirclesOf } from "@lattice/keyring";
import { advice, coded, equalBytes, reason, type PubKey, type Reason } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import type { weaver } from "@lattice/proto";
import { Role, type SystemState } from "@lattice/systemstore";
import { teamName } from "../../../../stores/store-name.ts";
import { isKeeperOp } from "../../../../stores/keeper-list.ts";
import { grantsOf, isDevice, isSamePerson, type Grant } from "../key-checks.ts";
import type { RevocationPlan } from "../rules/revocation-plan.ts";

/**
 * Returns at most one warning, which names them all. `root` is the store that lists the members, and its circles must
 * have loaded.
 */
export function undoneChangeWarnings(root: Store, plan: RevocationPlan): Reason[] {
  const { system } = root;
  const members = new Set<string>();
  const changes = new Set<string>();
  for (const { id, author, op, void: voidReason } of system.ops()) {
    // A *void* op has no effect, so it cannot be undone. The system table does not interpret a change of the keepers,
    // so such a change is reported even if the table calls it void.
    const change = voidReason ? undefined : changeOfMember(op);
    const isRelevant = change !== undefined || isKeeperOp(op);
    if (!isRelevant || !plan.cutsAdminOp({ id, author })) continue;
    if (change === undefined) {
      changes.add("a change of the keepers");
      continue;
    }

    const { key, what } = change;
    // A change of a person has an op for each key, and its devices are enough to name it. This also leaves out the
    // revocations of invites, which are keys too.
    if (!isDevice(system, key)) continue;
    if (op.op.oneofKind === "revoke" && staysOut(system, plan, { key, author })) continue;
    // A device of the author's own person goes by its own name, and any other by that of its person.
    const name = isSamePerson(system, key, author) ? system.memberName(key) : system.personName(key);
    const label = name || shortForm(key);
    members.add(label);
    changes.add(`${what} ${label}`);
  }

  // `returningIf` lists the people who would be back in a circle if these ops were cut.
  for (const { name, person } of loadedCirclesOf(root)?.returningIf((op) => plan.cutsAdminOp(op)) ?? []) {
    const label = system.personName(person) || shortForm(person);
    members.add(label);
    changes.add(`the removal of ${label} from the circle "${name}"`);
  }

  if (changes.size === 0) return [];
  const team = teamName(root);
  const text = reason`in "${team}", this also undoes ${[...changes].join(", ")}: ${advice("repeat-changes", "repeat afterwards what you want to keep")}`;
  return [coded("would-undo", { team, members: [...members].join(", ") }, text)];
}

/**
 * Whether a device of `author`'s own person stays out although its removal is undone. Say Ben's laptop has added a
 * phone on Tuesday, and removed it again. A cut as of Monday undoes both, so the phone does not return.
 */
function staysOut(
  system: SystemState,
  plan: RevocationPlan,
  { key, author }: { key: PubKey; author: PubKey },
): boolean {
  const isInPerson = ({ person = key }: Grant): boolean => equalBytes(person, system.personOf(author));
  return grantsOf(system, key).some(isInPerson) && !plan.grantsLeft(key).some(isInPerson);
}

function changeOfMember({ op }: weaver.SystemOp): { key: PubKey; what: string } | undefined {
  // `after` names the revocations that an admission cancels, so one that has any is a readmission. Even if the user
  // keeps that member, its writes since the readmission may be lost.
  if (op.oneofKind === "admit" && op.admit.after?.length)
    return { key: op.admit.member as PubKey, what: "the return, and perhaps the writes since then, of" };
  if (op.oneofKind !== "revoke") return undefined;
  return {
    key: op.revoke.member as PubKey,
    what: op.revoke.role === Role.UNSPECIFIED ? "the removal of" : "the lower role of",
  };
}
