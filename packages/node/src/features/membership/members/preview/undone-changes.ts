import type { Store } from "@lattice/kernel";
import { advice, coded, equalBytes, reason, type PubKey, type Reason } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import type { weaver } from "@lattice/proto";
import { KeyKind, Role } from "@lattice/systemstore";
import { teamName } from "../../../../stores/store-name.ts";
import { isKeeperOp } from "../../../../stores/keeper-list.ts";
import type { RevocationPlan } from "../revocation-plan.ts";

/** Names the removals, returns, lower roles and changes of keepers that a cut undoes. After a theft that is its purpose, but its time may be too early. */
export function undoneChanges(root: Store, plan: RevocationPlan): Reason[] {
  const { system } = root;
  const members = new Set<string>();
  const changes = new Set<string>();
  for (const { id, author, op, void: why } of system.ops()) {
    const change = why === "" ? changeOfMember(op) : undefined;
    if ((change === undefined && !isKeeperOp(op)) || !plan.cutsAdminOp({ id, author })) continue;
    if (change === undefined) changes.add("a change of the keepers");
    else if (system.kindOf(change.key) === KeyKind.UNSPECIFIED) {
      const { key, what } = change;
      const isOwn = equalBytes(system.personOf(key), system.personOf(author));
      // A device does not return to the person that has removed it if its admission there is cut too.
      const isInPerson = ({ person = key }: weaver.Term): boolean =>
        equalBytes(person, system.personOf(author));
      const staysOut =
        system.standingOf(key)?.terms.some(isInPerson) && !plan.grantsLeft(key).some(isInPerson);
      if (op.op.oneofKind === "revoke" && staysOut) continue;
      const name = (isOwn ? system.memberName(key) : system.personName(key)) || shortForm(key);
      members.add(name);
      changes.add(`${what} ${name}`);
    }
  }
  if (changes.size === 0) return [];
  const team = teamName(root);
  const text = reason`in "${team}", this also undoes ${[...changes].join(", ")}: ${advice("repeat-changes", "repeat afterwards what you want to keep")}`;
  return [coded("would-undo", { team, members: [...members].join(", ") }, text)];
}

function changeOfMember({ op }: weaver.SystemOp): { key: PubKey; what: string } | undefined {
  // Keeping such a member does not bring back the writes that lie beyond its earlier cut.
  if (op.oneofKind === "admit" && op.admit.after?.length)
    return { key: op.admit.member as PubKey, what: "the return, and perhaps the writes since then, of" };
  if (op.oneofKind !== "revoke") return undefined;
  return {
    key: op.revoke.member as PubKey,
    what: op.revoke.role === Role.UNSPECIFIED ? "the removal of" : "the lower role of",
  };
}
