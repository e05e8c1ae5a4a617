/** Makes one member of two: this device goes over to the person of another phrase, and its own person ends (accounts.md). */
import type { Store } from "@lattice/kernel";
import { advice, coded, equalBytes, reason, type PubKey, type Reason } from "@lattice/model";
import { mayAdminister, Role } from "@lattice/systemstore";
import { teamName } from "../../../../stores/store-name.ts";
import { RevocationPlan } from "../../members/revocation-plan.ts";
import { grantRole, isOwnPerson, stepDownAs } from "../../members/role-steps.ts";
import { seenWrites } from "../../members/seen-writes.ts";
import { keyActor, type Actor } from "../../people/actor.ts";
import { boxTag, recoveryKeysWith } from "../../people/boxes.ts";
import { admission } from "../../people/enrolment.ts";
import { presentKeys } from "../../people/grants.ts";
import { keysOfPhrase, openBox } from "../../people/phrase/phrase.ts";
import type { AccountPorts } from "../account-ports.ts";

/** The present recovery keys of a phrase, in any person. */
export function actorsOf(root: Store, phrase: string, { clock }: AccountPorts): Actor[] {
  const keys = keysOfPhrase(phrase);
  const { system, genesisHash } = root;
  return recoveryKeysWith(system, boxTag(keys.publicKey, genesisHash)).flatMap(({ key, sealed }) => {
    const signer = openBox(keys, sealed, genesisHash);
    return signer && equalBytes(signer.publicKey, key) ? keyActor(root, signer, clock) : [];
  });
}

/** `first` and `second` are recovery keys of two persons, and the second outranks this device. Returns warnings. */
export async function mergePersons(
  root: Store,
  { first, second }: Record<"first" | "second", Actor>,
  ports: AccountPorts,
): Promise<Reason[]> {
  const { system, roster, author, genesisHash } = root;
  const { signer, random, catalog, clock } = ports;
  const role = roster.roleOf(second.key);
  const team = teamName(root);
  const name = system.personName(second.key);
  const firstName = system.isPersonNamed(first.key) ? system.personName(first.key) : undefined;
  const isAdmin = mayAdminister(role);
  if (isAdmin) {
    const lower = presentKeys(system, first.key).filter((key) => !roster.hasRole(key, role));
    await grantRole(root, lower, { actor: second, role });
  }
  const others = presentKeys(system, second.key).filter(
    (key) => ![author, second.key].some((each) => equalBytes(each, key)),
  );
  const isLast = !others.some((key) => system.isMember(key));
  const admit = (): Promise<unknown> => {
    const seat = { genesisHash, person: system.personOf(first.key), role: roster.roleOf(first.key) };
    const after = system.revocationsOf(author);
    return first.write([admission(signer, seat, { ...(after && { after }) })]);
  };
  const revoke = (): Promise<unknown> => {
    const targets = [author, ...(isLast ? others.filter((key) => roster.mayRevoke(second.key, key)) : [])];
    const plan = new RevocationPlan(root, {
      actor: second.key,
      targets,
      role: Role.UNSPECIFIED,
      isSynced: true,
      isOfDevice: true,
    });
    const cutOf = (member: PubKey) => ({
      children: [],
      seen: seenWrites(catalog.below(root), { member, sinceMs: undefined }),
      atMs: BigInt(Math.ceil(clock.now()) + 1),
    });
    return second.write(plan.steps(random, cutOf).revocations);
  };
  // An admin's revocation would end both grants. All is written in one turn, so that no peer sees this device without a role.
  await Promise.all([
    ...(isAdmin ? [revoke(), admit()] : [admit(), revoke()]),
    isLast && stepDownAs(root, second, { role: Role.UNSPECIFIED, random }),
  ]);
  // A name that this device has given its old person now counts for the new one.
  if (firstName !== undefined && firstName !== system.personName(first.key))
    await root.submitSystem({
      oneofKind: "setMemberName",
      setMemberName: { name: firstName, isOfPerson: true },
    });
  if (!isLast) return [twoMembers(root, second.key)];
  const lowered = roster.roleOf() < role ? ", and you have the lower of the two roles" : "";
  const text = `you are now one member of "${team}"${lowered}. Its invites for groups have ended. Rows that only their author may edit stay those of the second one, "${name}": admins can edit them, and you can copy them`;
  return [coded("members-merged", { team }, text)];
}

/** Whether `mergePersons` would leave this device in the first person. Only an admin lifts the revocations of a lower role. */
export function mayMerge(root: Store, { first, second }: Record<"first" | "second", Actor>): boolean {
  const { system, roster, author, gate } = root;
  const mayLift = [first, second].some(({ key }) => roster.can(key, "admin"));
  return (
    system.hasTickets() &&
    !gate.check("device-write") &&
    isOwnPerson(root, second.key) &&
    roster.mayRevoke(second.key, author) &&
    (mayLift || system.revocationsOf(author) === undefined)
  );
}

export function twoMembers(root: Store, second: PubKey): Reason {
  const team = teamName(root);
  const member = root.system.personName(second);
  const first = isOwnPerson(root, second)
    ? "when all has synced, empty this device and link it again"
    : `move the other devices of "${member}" too, if they still exist`;
  const text = reason`you are still two members of "${team}": ${first}; if "${member}" remains, ${advice("ask-admin", "ask an admin", "an admin")} to remove it`;
  return coded("two-members", { team, member }, text);
}
