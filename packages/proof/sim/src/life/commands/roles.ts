/** The commands that change the role of a person, with all its devices. */
import { equalBytes, toHex, type PubKey } from "@lattice/model";
import { Role } from "@lattice/systemstore";
import { Violation } from "../../violation.ts";
import { withPhrase } from "./devices.ts";
import type { Theft } from "../member-change.ts";
import type { Person } from "../person.ts";
import { changeBy, cutBy, remove } from "./removals.ts";
import { about, picked, rootOf, rootOn, type Step } from "../step.ts";
import { isDone, isRefusal, type Team } from "../team.ts";

export async function revoke(step: Step): Promise<void> {
  const member = otherThanOwner(step);
  if (member !== undefined) await removePerson(step, member);
}

export async function removePerson(step: Step, member: Person, { sinceMs, loot }: Theft = {}): Promise<void> {
  const { team } = step;
  const { user } = member;
  const owner = team.owner;
  const request = {
    ...about(rootOf(team)),
    member: toHex(member.machine.key),
    sinceMs: BigInt(sinceMs ?? 0),
    evictAdmitted: true,
  };
  const asOwner = { ...step, person: owner };
  const isRemoved = await remove(asOwner, {
    what: `revoke ${member.name}`,
    devices: user.devices,
    sinceMs,
    call: (client, force) =>
      withPhrase(asOwner, (phrase) => client.store.revoke({ ...request, force, ...phrase })),
  });
  if (isRemoved && !team.outsiders.has(owner))
    team.removals.push(...changeBy(team, owner, user.devices).map((change) => ({ ...change, user, loot })));
}

export async function readmit({ team, pick }: Step): Promise<void> {
  const member = picked([...team.outsiders], pick);
  if (member === undefined) return;
  const reply = await team.ask(team.owner, `readmit ${member.name}`, (client) =>
    client.store.readmit({ ...about(rootOf(team)), member: toHex(member.machine.key) }),
  );
  if (isRefusal(reply)) return;
  team.removals = team.removals.filter(
    ({ user, devices }) => user !== member.user && !devices.includes(member),
  );
  if (isDone(reply) && reply.warnings.some((text) => text.includes("a person of its own")))
    standAlone(member);
  await noteGrant(team, member);
}

function standAlone(device: Person): void {
  const { devices } = device.user;
  devices.splice(devices.indexOf(device), 1);
  device.user = { name: device.name, phrase: undefined, devices: [device] };
}

export async function setRole(step: Step): Promise<void> {
  const { team, pick } = step;
  const member = otherThanOwner(step);
  const owner = team.owner;
  const system = rootOn(team, owner)?.system;
  if (member === undefined || system === undefined) return;
  const role = picked([Role.ADMIN, Role.WRITER, Role.ADMIN, Role.WRITER, Role.READER], pick)!;
  const name = Role[role].toLowerCase();
  const { devices } = member.user;
  const isLower = devices.some(({ machine }) => system.roleNow(machine.key) > role);
  const exclude = cutBy(team, owner, { devices });
  const request = { ...about(rootOf(team)), member: toHex(member.machine.key), role: name };
  const reply = await team.ask(owner, `setRole ${member.name} ${name}`, (client) =>
    withPhrase({ team, person: owner }, (phrase) => client.store.setRole({ ...request, ...phrase })),
  );
  if (isRefusal(reply)) return;
  if (isLower) exclude();
  const now = isDone(reply) ? rootOn(team, owner)?.system : undefined;
  const isNamed = (key: PubKey): boolean =>
    isDone(reply) &&
    reply.warnings.some((line) => line.startsWith(`${now!.memberName(key) || "a device"} keeps its role`));
  if (now?.devicesOf(member.machine.key).some((key) => now.roleNow(key) !== role && !isNamed(key)) === true)
    throw new Violation("role", `a device of ${member.user.name} has not become ${name}`);
  await noteGrant(team, member);
}

/** The former owner's devices become admins, so all their writes still count. */
export async function handOver(step: Step): Promise<void> {
  const { team } = step;
  const heir = otherThanOwner(step);
  const owner = team.owner;
  if (heir === undefined || heir.user === team.liar?.user) return;
  if (team.outsiders.has(heir) || team.outsiders.has(owner)) return;
  const request = { ...about(rootOf(team)), member: toHex(heir.machine.key) };
  const reply = await team.ask(owner, `handOver ${heir.name}`, (client) =>
    withPhrase({ team, person: owner }, (phrase) => client.store.handOver({ ...request, ...phrase })),
  );
  if (isRefusal(reply)) return;
  await noteGrant(team, heir);
  const members = isDone(reply) ? rootOn(team, owner)?.system.members() : undefined;
  if (members === undefined) return;
  const isHeir = (key: Uint8Array): boolean =>
    heir.user.devices.some(({ machine }) => equalBytes(machine.key, key));
  const wrong = members.find(({ key, role }) => (role === Role.OWNER) !== isHeir(key));
  if (wrong !== undefined)
    throw new Violation("role", `after the hand-over, ${wrong.name} has the wrong role`);
  team.owner = heir;
}

/** A device whose admission was cut belongs to no person, so its key does not name its user. */
function otherThanOwner({ team, pick }: Step): Person | undefined {
  const system = rootOn(team, team.owner)?.system;
  const isOfUser = ({ machine, user }: Person): boolean =>
    system === undefined ||
    equalBytes(system.personOf(machine.key), system.personOf(user.devices[0]!.machine.key));
  return picked(
    team.people.filter((each) => each.user !== team.owner.user && isOfUser(each)),
    pick,
  );
}

/** After a power failure, only the restarted node knows what it has written. */
async function noteGrant(team: Team, member: Person): Promise<void> {
  if (team.hasPeople) await team.owner.start();
  team.grants.push(...changeBy(team, team.owner, [member]));
}
