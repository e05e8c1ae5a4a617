/** Rule 8: a leaked invite admits nobody after its closing, opens nothing new once it is dead, and gets into no person unnoticed. */
import type { Store } from "@lattice/kernel";
import { cipherOf } from "@lattice/kernel/internal";
import { HeldKeys, offerIn, recipientOf, type RootCipher } from "@lattice/keyring";
import { equalBytes, type PubKey } from "@lattice/model";
import { closingsOf } from "@lattice/node/internal/people";
import { DEVICES_MAX, inviteSeed, KeyKind, Role } from "@lattice/systemstore";
import { Violation } from "../../violation.ts";
import type { Person } from "../person.ts";
import { rootOn, type Step } from "../step.ts";
import { isDone, type Team } from "../team.ts";
import { findingsOf } from "./cut-newcomers.ts";
import { conditionIn, type KnownInvite } from "./known-invite.ts";

export async function assertOpensNothingNew({ team, person }: Step, known: KnownInvite): Promise<void> {
  const root = rootOn(team, person)!;
  const cipher = cipherOf(root) as RootCipher | undefined;
  const condition = conditionIn(root, known, person.machine.clock!.now());
  if (cipher === undefined || condition === "open" || !root.system.isMember(person.machine.key)) return;
  if (
    !isDone(await team.ask(person, "makes a key", () => Promise.resolve(cipher.whenReady()).then(() => true)))
  )
    return;
  const key = cipher.keyring.writingKey();
  // A device that lags behind may have passed the key on by right.
  const isKnownToAll = team.people.every((each) => {
    const other = rootOn(team, each);
    return other !== undefined && conditionIn(other, known, each.machine.clock!.now()) === condition;
  });
  if (key === undefined || !isKnownToAll || keysOpenedBy(root, known).get(key.id) === undefined) return;
  throw new Violation(
    "dead invite",
    `the ${condition ?? "cut"} ${known.name} opens the next write of ${person.name}`,
  );
}

function keysOpenedBy({ system, genesisHash }: Store, { token }: KnownInvite): HeldKeys {
  const held = new HeldKeys(genesisHash, [recipientOf(inviteSeed(token.secret))]);
  for (const at of [...system.ops()]) {
    const offer = offerIn(at, (id) => system.op(id)!.op!);
    if (offer !== undefined) held.add(offer);
  }
  return held;
}

/** Must be called after a calm time. */
export function assertInvitesHold(team: Team): void {
  for (const person of team.people) {
    const root = rootOn(team, person);
    if (root?.system.isMember(person.machine.key) === true)
      for (const known of team.invites) assertHolds(team, { person, root, known });
  }
}

function assertHolds(
  team: Team,
  { person, root, known }: { person: Person; root: Store; known: KnownInvite },
): void {
  const { system } = root;
  const isIn = (key: PubKey): boolean => system.roleNow(key) !== Role.UNSPECIFIED;
  const fail = (check: string, text: string): never => {
    throw new Violation(check, `on ${person.name}, ${text}`);
  };
  const isTicket = known.token.uses !== undefined;
  const isClosed = closingsOf(system, known.signer.publicKey).length > 0;
  const forged = known.forged.filter(({ key }) => isIn(key));
  const late = forged.find(({ isLate }) => isLate);
  // A removal may have cut the closing.
  if (late !== undefined && isClosed && team.suspects.size === 0)
    fail("dead invite", `${late.name} has got in after the closing`);
  const own = system.personOf(person.machine.key);
  for (const { name, key, isAdopted } of forged.filter((each) =>
    equalBytes(system.personOf(each.key), own),
  )) {
    const isDevice = system.kindOf(key) === KeyKind.UNSPECIFIED;
    if (isTicket && !(isDevice && (isAdopted || known.deviceOf?.user === person.user)))
      fail("planted key", `${name} is in its person`);
    const listed = isDevice ? system.members().map((each) => each.key) : system.recoveryKeys();
    if (!listed.some((each) => equalBytes(each, key)) && system.devicesOf(key).length < DEVICES_MAX)
      fail("planted key", `no list shows ${name}`);
    if (
      !isDevice &&
      known.deviceOf === undefined &&
      !findingsOf(team, person).includes("who had seen its invite")
    )
      fail("planted key", `nothing warns of ${name}`);
  }
  const userCount =
    forged.filter(({ isAdopted }) => !isAdopted).length +
    known.users.filter(({ machine }) => isIn(machine.key)).length;
  if (isTicket && userCount > known.token.uses && !/same invite|used up/.test(findingsOf(team, person)))
    fail("second use", `${known.name} has admitted ${userCount}, and nothing warns of that`);
}
