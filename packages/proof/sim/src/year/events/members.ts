/** People change who is in a team. They do so on whatever device is at hand, whether or not it has synced. */
import type { Role } from "@lattice/app";
import { watchRoles } from "../../laws/losses.ts";
import { FORCE, look, pursue } from "../advice.ts";
import type { Choices, Edge } from "../edges/edge.ts";
import { giveUp, membersOf, rankOf, type Club, type Departure, type Device, type Human } from "../model.ts";
import type { Turn } from "../town.ts";
import { YearViolation } from "../year-violation.ts";
import { askForInvite, comeBack, join, write } from "./teams.ts";

export async function withdraw(turn: Turn): Promise<void> {
  const club = turn.random.pick(turn.town.clubs);
  await unaware(turn, { club, admin: membersOf(club)[0]! }, "uninvite", (edge) => edge.uninvite(club.id));
}

export async function changeRole(turn: Turn): Promise<void> {
  const { club, admin, member } = seniorAndJunior(turn);
  if (member === undefined) return;
  const roles: Role[] =
    member.uses === "plain app"
      ? ["reader", "writer"]
      : ["reader", "writer", "writer", "writer", "admin", "admin", "admin"];
  for (let count = turn.random.between(1, 2); count > 0; count--)
    await setRole(
      turn,
      { club, admin, member },
      turn.random.pick(roles.filter((each) => each !== club.roles.get(member))),
    );
}

async function setRole(
  turn: Turn,
  { club, admin, member }: Change & { member: Human },
  role: Role,
): Promise<void> {
  if (rankOf(club, member) >= rankOf(club, admin)) return;
  await unaware(turn, { club, admin, member }, `setRole ${member.name} ${role}`, async (edge, choices) => {
    const warnings = await edge.setRole(club.id, { ...choices, member: member.name, role });
    club.roles.set(member, role);
    return warnings;
  });
}

export async function remove(turn: Turn): Promise<void> {
  const { club, admin, member } = seniorAndJunior(turn);
  if (member === undefined) return;
  const { key } = await shownAs(turn, { club, admin, member });
  await unaware(turn, { club, admin, member }, `remove ${member.name}`, async (edge, choices) => {
    const warnings = await edge.remove(club.id, { ...choices, member: member.name });
    part(turn, { club, human: member }, { key, wasRemoved: true });
    return warnings;
  });
  if (turn.random.chance(0.5)) await comeBack(turn, club);
}

export async function handOver(turn: Turn): Promise<void> {
  const club = turn.random.pick(turn.town.clubs);
  const [admin] = membersOf(club, "owner");
  const member = heirOf(club);
  if (admin === undefined || member === undefined || admin.hasLostPaper) return;
  await unaware(turn, { club, admin, member }, `handOver ${member.name}`, async (edge, choices) => {
    const warnings = await edge.handOver(club.id, { ...choices, member: member.name });
    club.roles.set(member, "owner").set(admin, "admin");
    return warnings;
  });
}

export async function leave(turn: Turn): Promise<void> {
  const club = turn.random.pick(turn.town.clubs);
  const mayGo = (human: Human): boolean =>
    human !== membersOf(club)[0] ||
    (club.roles.get(human) === "owner" && !human.hasLostPaper && heirOf(club) !== undefined);
  const human = turn.random.pick(membersOf(club).filter(mayGo));
  if (human === undefined) return;
  await depart(turn, club, turn.random.pick(human.devices));
  if (turn.random.chance(0.5)) await comeBack(turn, club);
}

export async function depart(turn: Turn, club: Club, device: Device): Promise<void> {
  const { town, random } = turn;
  const at = { town, device, club };
  const nameOwner = async (heir = heirOf(club)!): Promise<void> => {
    await town.goOnline(device);
    await pursue({
      ...at,
      what: "setRole",
      attempt: (edge, choices) => edge.setRole(club.id, { ...choices, member: heir.name, role: "owner" }),
    });
    club.roles.set(heir, "owner");
  };
  await town.goOnline(device);
  await look(town, device);
  if (random.chance(0.2)) town.goOffline(device);
  const markOvertakenRows = watchRoles(town, club);
  const done = await pursue({
    ...at,
    what: "leave",
    attempt: (edge, choices) => edge.leave(club.id, choices),
    remedies: { ...FORCE, "name-owner": () => nameOwner },
  });
  part(turn, { club, human: device.human }, { key: device.key, wasRemoved: false });
  await markOvertakenRows(device);
  const hasKeysLeft = done!.result.some(({ code }) => code === "keys-remain");
  await town.visit(device, () => look(town, device));
  const [admin] = membersOf(club, "owner");
  if (admin === undefined || !hasKeysLeft) return;
  const asked = { town, club, device: admin.devices[0]!, what: "remove the rest", remedies: FORCE };
  await town.visit(asked.device, () =>
    pursue({
      ...asked,
      attempt: (edge, choices) => edge.remove(club.id, { ...choices, member: device.human.name }),
    }),
  );
}

/** Mistaken input is refused. The checks at the end show that it has changed nothing. */
export async function blunder({ town, random }: Turn): Promise<void> {
  const club = random.pick(town.clubs);
  const device = random.pick(random.pick(membersOf(club)).devices);
  const edge = await town.goOnline(device);
  const { id } = club;
  const { name: member, paper = "" } = device.human;
  const blunders: Record<string, () => Promise<unknown>> = {
    "half a link": () => edge.join((club.groupLink ?? "").slice(0, 80), {}),
    "a token as an invite": () => edge.join(town.token(), {}),
    "an invite as a link": () => edge.joinAccount(club.groupLink ?? ""),
    "an invite as a token": () => edge.create("mistake", club.groupLink ?? "?"),
    "eleven words": () => edge.recover({ phrase: paper.replace(/ \w+$/, ""), keeper: town.keeper.address() }),
    "their own name": () => edge.remove(id, { member }),
    "no name": () => edge.remove(id, { member: "" }),
    "a present member": () => edge.readmit(id, device.key),
    "this device": () => edge.removeDevice({ device: device.name, sinceMs: 0, keep: [] }),
    "one digit": () => edge.removeKeeper(id, { keeper: "0" }),
  };
  for (const [what, attempt] of random.shuffled(Object.entries(blunders)).slice(0, 4))
    if (await pursue({ town, device, club, what: `blunder with ${what}`, attempt, isImpossible: () => true }))
      throw new YearViolation("blunder", `${device.name} accepts ${what}`, { device, club, goal: what });
}

interface Change {
  readonly club: Club;
  readonly admin: Human;
  readonly member?: Human | undefined;
}

/** The admin's device is closed while others go on. They open it, perhaps offline, and act at once. Later it is online. */
async function unaware(
  turn: Turn,
  { club, admin, member }: Change,
  what: string,
  attempt: (edge: Edge, choices: Choices) => Promise<unknown>,
): Promise<void> {
  const { town, random } = turn;
  const device = random.pick(admin.devices);
  const hasNewcomer = random.chance(member ? 0.3 : 0.8);
  if (hasNewcomer) await askForInvite(turn, club);
  await town.visit(device, () => look(town, device));
  await town.close(device);
  if (hasNewcomer) await join(turn, club, { uses: 2 });
  if (member && random.chance(0.7)) await write(turn, club, member);
  if (random.chance(0.3)) town.goOffline(device);
  const markOvertakenRows = watchRoles(town, club);
  await pursue({ town, device, club, what, attempt, remedies: FORCE });
  await markOvertakenRows(device);
  await town.visit(device, () => look(town, device));
  await town.close(device);
}

async function shownAs({ town }: Turn, { club, admin, member }: Change): Promise<{ key: string }> {
  const shown = await town.visit(admin.devices[0]!, (edge) => edge.show(club.id));
  return shown?.people.find(({ name }) => name === member!.name) ?? member!.devices[0]!;
}

function seniorAndJunior({ town, random }: Turn): Change {
  const club = random.pick(town.clubs);
  const admin = random.chance(0.7) ? membersOf(club)[0]! : random.pick(membersOf(club, "admin"));
  return {
    club,
    admin,
    member: random.pick(membersOf(club).filter((each) => rankOf(club, each) < rankOf(club, admin))),
  };
}

function heirOf(club: Club): Human | undefined {
  return membersOf(club)
    .slice(1)
    .find(({ uses }) => uses !== "plain app");
}

function part(
  { town }: Turn,
  { club, human }: { club: Club; human: Human },
  how: Pick<Departure, "key" | "wasRemoved">,
): void {
  const departure = {
    ...how,
    role: club.roles.get(human)!,
  };
  club.roles.delete(human);
  club.former.set(human, departure);
  if (!town.isHeedless) giveUp(club, (row) => row.device.human === human && !row.isConfirmed);
}
