/** What the person does, and what happens to machines, keepers and the network. */
import { toHex } from "@lattice/model";
import type { Person } from "../life/person.ts";
import { allOf, picked } from "../life/step.ts";
import { isDone } from "../life/team.ts";
import type { Household, KnownTeam, Turn } from "./household.ts";

/** Longer than the longest pause between two dials. */
const CALM_MS = 75_000;

export async function createTeam({ household, device }: Turn): Promise<void> {
  const team = await household.createTeam(device);
  if (team === undefined) return;
  household.teams.push(team);
  await household.write(device, team);
}

/** Another person invites her. */
export async function joinTeam({ household, device, pick }: Turn): Promise<void> {
  const { world } = household;
  const owner = await world.newcomer("host");
  const team = await household.createTeam(owner, { owner });
  if (team === undefined) return;
  await household.write(owner, team);
  const role = picked(["writer", "admin"], pick)!;
  const invite = await world.ask(owner, "invite", ({ store }) => store.invite({ store: team.store, role }));
  if (!isDone(invite)) return;
  const reply = await world.ask(device, "joinTeam", ({ node }) =>
    allOf(node.joinTeam({ token: invite.token, early: true })),
  );
  if (isDone(reply)) household.teams.push(team);
}

export async function link({ household, device }: Turn): Promise<void> {
  const linked = await linkFrom(household, device);
  if (linked !== undefined) household.devices.push(linked);
}

/** Returns the new device if it is in the account. */
export async function linkFrom(household: Household, maker: Person): Promise<Person | undefined> {
  const { world } = household;
  const made = await world.ask(maker, "linkDevice", ({ node }) => node.linkDevice({}));
  if (!isDone(made)) return undefined;
  const device = await household.newDevice();
  device.addedBy = maker;
  if (isDone(await world.ask(device, "joinAccount", ({ node }) => node.joinAccount({ link: made.token }))))
    return device;
  world.discard(device);
  return undefined;
}

export async function write({ household, device, pick }: Turn): Promise<void> {
  const team = picked(household.teams, pick);
  if (team !== undefined) await household.write(device, team);
}

/** A new device makes the account from the phrase, although a keeper has it. The two copies meet there. */
export async function deriveApart({ household, pick }: Turn): Promise<void> {
  const { world, phrase, teams, keepers } = household;
  if (!teams.some(({ keeper }) => keeper === keepers[0])) return;
  const device = await household.newDevice();
  if (!isDone(await world.ask(device, "saveAccount", ({ node }) => node.saveAccount({ phrase })))) return;
  household.devices.push(device);
  household.isUnsettled = true;
  await createTeam({ household, device, pick });
}

export async function moveKeeper({ household, device, pick }: Turn): Promise<void> {
  const { world, keepers } = household;
  const team = picked(household.teams, pick);
  if (team === undefined) return;
  if (household.isUnsettled) await calm(household);
  const admin = team.owner ?? device;
  const from = team.keeper;
  const { store } = team;
  const to = keepers.find((each) => each !== from)!;
  const token = household.token(to, team.name);
  if (!isDone(await world.ask(admin, "addKeeper", (client) => client.store.addKeeper({ store, token }))))
    return;
  team.keeper = to;
  const keeper = toHex(from.signer.publicKey);
  await world.ask(admin, "removeKeeper", (client) => client.store.removeKeeper({ store, keeper }));
}

export async function leaveTeam({ household, device, pick }: Turn): Promise<void> {
  const { world, phrase } = household;
  const team = picked(
    household.teams.filter(({ owner }) => owner !== undefined),
    pick,
  );
  if (team === undefined) return;
  // A refusal may come after some of her devices have gone.
  household.teams = household.teams.filter((each) => each !== team);
  await world.ask(device, "leaveTeam", ({ node }) => node.leaveTeam({ team: team.store, phrase }));
}

export function disconnect({ household: { world, keepers }, device }: Turn): void {
  world.tell(device, "goes offline");
  for (const { name } of [...world.people, ...keepers]) {
    world.network.cut(device.name, name);
    world.network.cut(name, device.name);
  }
}

export function reconnect({ household: { world } }: Turn): void {
  world.tell(undefined, "are connected again");
  world.network.healAll();
}

export async function restartKeeper({ household: { world, keepers }, pick }: Turn): Promise<void> {
  const [keeper] = keepers;
  world.tell(keeper, pick % 2 === 0 ? "is backed up" : "loses power");
  if (pick % 2 === 0) await keeper.stop().then(() => keeper.backUp());
  else keeper.losePower();
  keeper.start();
}

/** Without a backup, it is empty afterwards. */
export function restoreKeeper({ household }: Turn): void {
  const { world, keepers } = household;
  world.tell(keepers[0], "goes back to its backup");
  world.trace.count("restored keepers");
  keepers[0].rollBack();
  keepers[0].start();
  household.isUnsettled = true;
}

/** It stays full until the next calm time. */
export async function fillKeeper({ household, device, pick }: Turn): Promise<void> {
  const team = picked(household.teams, pick);
  if (team !== undefined && isDone(await giveToken(household, team, device, 1)))
    household.world.trace.count("full quotas");
}

function giveToken(
  household: Household,
  team: KnownTeam,
  device: Person,
  quotaBytes?: number,
): Promise<unknown> {
  const request = { store: team.store, token: household.token(team.keeper, team.name, quotaBytes) };
  return household.world.ask(team.owner ?? device, "addKeeper", ({ store }) => store.addKeeper(request));
}

/** Everybody is online for a while, and each team gets a good token from a device that has it. */
export async function calm(household: Household): Promise<void> {
  const { world } = household;
  world.tell(undefined, "are online for a while");
  world.network.healAll();
  for (const team of household.teams)
    for (const device of household.devices) if (isDone(await giveToken(household, team, device))) break;
  await world.pause(CALM_MS);
  household.isUnsettled = false;
}
