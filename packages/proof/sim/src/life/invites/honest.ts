/** Members make, use and withdraw invites, and replace their phrases. */
import { toHex } from "@lattice/model";
import { decodeInviteToken, inviteId, inviteSigner } from "@lattice/systemstore";
import { Violation } from "../../violation.ts";
import { MACHINES_MAX } from "../commands/devices.ts";
import type { Person } from "../person.ts";
import { about, allOf, picked, rootOf, rootOn, type Step } from "../step.ts";
import { isDone } from "../team.ts";
import { conditionIn, type KnownInvite } from "./known-invite.ts";

const WANTED = [
  { role: "writer" },
  { role: "admin" },
  { role: "writer", uses: 3 },
  { role: "reader", uses: 2 },
  undefined,
];

export async function invite({ team, person, pick }: Step): Promise<void> {
  const wanted = picked(WANTED, pick);
  const maker = wanted ? team.owner : person;
  const store = about(rootOf(team));
  const name = `invite${team.invites.length + 1}`;
  const uses = wanted?.uses;
  const reply = await team.ask(
    maker,
    `invite ${name} for ${wanted ? `${uses ?? 1} ${wanted.role}` : "a device"}`,
    (client) =>
      wanted
        ? client.store.invite({ ...store, role: wanted.role, ...(uses && { uses }) })
        : client.store.addDevice(store),
  );
  if (!isDone(reply)) return;
  const token = decodeInviteToken(reply.token);
  const known = { name, text: reply.token, token, signer: inviteSigner(token.secret) };
  team.invites.push({ ...known, deviceOf: wanted ? undefined : maker, users: [], forged: [] });
}

/** Mostly the latest, so that several things happen to one invite. */
export function inviteOf({ team, pick }: Step): KnownInvite | undefined {
  return pick % 4 === 0 ? picked(team.invites, pick >> 2) : team.invites.at(-1);
}

/** It may be used up, expired or withdrawn. No member that knows that lets the newcomer in. */
export async function useInvite(step: Step): Promise<void> {
  const { team, pick } = step;
  const known = inviteOf(step);
  if (known === undefined || team.people.length >= MACHINES_MAX) return;
  const guest = await (known.deviceOf ? team.newDevice(known.deviceOf.user) : team.newcomer("guest"));
  team.outsiders.add(guest);
  guest.addedBy = known.deviceOf;
  if (known.deviceOf === undefined && pick % 3 !== 0) await drawPhrase(guest);
  const conditions = team.people.flatMap((each) => {
    const root = each === guest ? undefined : rootOn(team, each);
    return each === guest ? [] : root && conditionIn(root, known, each.machine.clock!.now());
  });
  const isDead =
    team.keeper === undefined && conditions.every((each) => each !== undefined && each !== "open");
  await team.ask(guest, `useInvite ${known.name}`, (client) =>
    allOf(client.node.join({ token: known.text })),
  );
  if (rootOn(team, guest) === undefined) return team.discard(guest);
  if (isDead) throw new Violation("dead invite", `${guest.name} has joined with ${known.name}`);
  known.users.push(guest);
}

export async function withdrawInvite(step: Step): Promise<void> {
  const { team } = step;
  const known = inviteOf(step);
  if (known === undefined) return;
  await team.ask(known.deviceOf ?? team.owner, `withdrawInvite ${known.name}`, (client) =>
    client.store.uninvite({ ...about(rootOf(team)), invite: toHex(inviteId(known.token)) }),
  );
}

async function drawPhrase(person: Person): Promise<void> {
  const { phrase } = await person.client!.node.newPhrase({});
  person.user = { ...person.user, name: person.name.toUpperCase(), phrase };
  await person.client!.node.createPerson({ phrase, name: person.user.name });
}

/** After a replacement without a warning, the old phrase opens no present recovery key. */
export async function replacePhrase({ team, person }: Step): Promise<void> {
  const { user, client, machine } = person;
  const root = rootOn(team, person);
  if (client === undefined || root === undefined || team.outsiders.has(person)) return;
  const before = root.system.recoveryKeysOf(machine.key).map(toHex);
  const { phrase } = await client.node.newPhrase({});
  const oldPhrase = user.phrase;
  const reply = await team.ask(person, "replacePhrase", () =>
    client.node.replacePhrase({ phrase, ...(oldPhrase && { oldPhrase }) }),
  );
  if (!isDone(reply)) return;
  user.phrase = phrase;
  const after = rootOn(team, person)?.system.recoveryKeysOf(machine.key).map(toHex);
  if (
    !person.isLeaving &&
    reply.warnings.length === 0 &&
    after !== undefined &&
    (after.length !== 1 || before.includes(after[0]!))
  )
    throw new Violation("phrase", `${person.name} has not exactly its new phrase`);
}
