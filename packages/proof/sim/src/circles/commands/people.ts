/** The commands that change who is in a circle or in the team. Unlike in `life`, any admin runs them, and so does a thief. */
import { toHex } from "@lattice/model";
import { recovered, removeOf, withPhrase } from "../../life/commands/devices.ts";
import { remove, strandsCircle } from "../../life/commands/removals.ts";
import { about, allOf, picked, rootOf, rootOn } from "../../life/step.ts";
import { isDone } from "../../life/team.ts";
import type { CircleTeam, Step } from "../circle-team.ts";
import type { Reading } from "../tables.ts";
import { asAdmin, lifeStep } from "./actors.ts";

export async function choose(step: Step, { isIn }: { isIn: boolean }): Promise<void> {
  const { team, whom, circle } = step;
  const named = "name" in circle.address ? circle : team.circles[0]!;
  await setPerson(
    { ...asAdmin(step), circle: named },
    { key: team.personKeyOf(whom), label: whom.name, isIn },
  );
}

/** Returns whether the admin's node has done it. */
export async function setPerson(
  { team, person, circle }: Reading,
  { key, label, isIn }: { key: Uint8Array; label: string; isIn: boolean },
): Promise<boolean> {
  // The model must also meet the circles whose keys have left with a person.
  const request = { ...about(rootOf(team)), name: circle.label, person: toHex(key), isIn, force: true };
  const what = `${isIn ? "add" : "remove"} ${label} in ${circle.label}`;
  return isDone(await team.ask(person, what, (client) => client.store.setCirclePerson(request)));
}

export async function unlock(
  { team, person }: Pick<Step, "team" | "person">,
  phrase = person.user.phrase,
): Promise<void> {
  if (phrase !== undefined)
    await team.ask(person, "unlock", (client) =>
      client.store.unlockCircles({ ...about(rootOf(team)), phrase }),
    );
}

export async function noteTime(team: CircleTeam): Promise<void> {
  await team.pause(10);
  team.notedMs = Math.floor(team.wallMs);
  team.tell(undefined, "later removals cut as of now");
  await team.pause(10);
}

export async function removePerson(given: Step): Promise<void> {
  const step = asAdmin(given);
  const { team, person, whom, pick } = step;
  if (whom === person.user) return;
  const sinceMs = pick % 2 === 1 ? team.notedMs : undefined;
  const present = whom.devices.find(({ machine }) => rootOn(team, person)?.system.isMember(machine.key));
  const member = toHex((present ?? whom.devices[0]!).machine.key);
  const request = { ...about(rootOf(team)), member, sinceMs: BigInt(sinceMs ?? 0), evictAdmitted: true };
  await remove(lifeStep(step), {
    what: `${sinceMs === undefined ? "removePerson" : "removePersonSince"} ${whom.name}`,
    devices: whom.devices,
    sinceMs,
    call: (client, force) =>
      withPhrase(step, (phrase) => client.store.revoke({ ...request, force, ...phrase })),
  });
}

/** A thief has run all commands of the device since the noted time. The owner removes it, or its user with the phrase. */
export async function removeStolen(step: Step): Promise<void> {
  const { team, whom, pick } = step;
  const stolen = picked(team.devicesOf(whom), pick >> 1);
  if (stolen === undefined || team.notedMs === undefined) return;
  const isByOwner = pick % 2 === 0 && whom !== team.owner.user;
  const person = isByOwner ? team.owner : await recovered(lifeStep({ ...step, person: stolen }));
  if (person !== undefined) await removeOf(lifeStep({ ...step, person }), stolen, { sinceMs: team.notedMs });
}

export async function leaveTeam(step: Step): Promise<void> {
  const { team, person } = step;
  if (person.user === team.owner.user) return;
  const leave = (force: boolean): Promise<unknown> =>
    team.ask(person, `${force ? "force " : ""}leaveTeam`, (client) =>
      withPhrase(step, (phrase) => client.store.leaveAsPerson({ ...about(rootOf(team)), force, ...phrase })),
    );
  let reply = await leave(false);
  if (strandsCircle(reply)) reply = await leave(true);
  if (isDone(reply)) for (const device of team.devicesOf(person.user)) team.outsiders.add(device);
}

/** An admin readmits a former member, or invites them again. */
export async function bringBack(given: Step): Promise<void> {
  const { team, person: admin, whom, pick } = asAdmin({ ...given, person: given.team.owner });
  const system = rootOn(team, admin)?.system;
  const former = [...team.devicesOf(whom), ...team.people].find(({ machine }) =>
    system?.isFormerMember(machine.key),
  );
  if (former === undefined) return;
  const store = about(rootOf(team));
  if (pick % 2 === 0) {
    const member = toHex(former.machine.key);
    await team.ask(admin, `readmit ${former.name}`, (client) => client.store.readmit({ ...store, member }));
    return;
  }
  const invite = await team.ask(admin, "invite", (client) => client.store.invite(store));
  if (isDone(invite))
    await team.ask(former, "return", (client) => allOf(client.node.join({ token: invite.token })));
}
