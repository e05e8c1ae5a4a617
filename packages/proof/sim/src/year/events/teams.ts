/** People create teams, enter them, and write. */
import { look, pursue, savePhrase, type Goal } from "../advice.ts";
import { assertOwnsRows } from "../checks.ts";
import type { Edge, TableName } from "../edges/edge.ts";
import { membersOf, type Club, type Device, type Human } from "../model.ts";
import type { Town, Turn } from "../town.ts";
import { YearViolation } from "../year-violation.ts";

export const GROUP_SIZE = 20;
/** The subject of the advice to ask for an invite, if one for a group does not work. */
const OWN_INVITE = "for one of your own";

export async function create(turn: Turn): Promise<void> {
  const { town, random } = turn;
  const human =
    random.pick(town.humans.filter(({ uses }) => uses !== "plain app")) ??
    town.newHuman(random.pick(["app", "app", "command"]));
  const device = random.pick(human.devices);
  const name = town.next("team");
  const made = await pursue({
    town,
    device,
    what: `create ${name}`,
    attempt: (edge) => edge.create(name, town.token()),
  });
  const club = newClub(town, { id: made!.result, name, owner: human });
  await arrive(turn, device, club);
  await join(turn, club);
}

/** The owner of this device creates a team whose name no keeper may learn. */
export async function createSecretTeam(turn: Turn, device: Device): Promise<void> {
  const { town } = turn;
  const name = town.nextSecret("team");
  const made = await pursue({
    town,
    device,
    what: `create ${name}`,
    attempt: (edge) => edge.create(name, town.token()),
  });
  await arrive(turn, device, newClub(town, { id: made!.result, name, owner: device.human }));
}

export function newClub(town: Town, { id, name, owner }: { id: string; name: string; owner: Human }): Club {
  const roles: Club["roles"] = new Map([[owner, "owner"]]);
  town.clubs.push({
    id,
    name,
    keeper: town.keeper,
    roles,
    former: new Map(),
    groupLink: undefined,
    rows: [],
  });
  return town.clubs.at(-1)!;
}

export async function join(
  turn: Turn,
  club = turn.random.pick(turn.town.clubs),
  { uses = turn.random.pick([1, GROUP_SIZE]) } = {},
): Promise<void> {
  const { town, random } = turn;
  const known = town.humans.find(
    (human) => !human.isAway && !club.roles.has(human) && !club.former.has(human),
  );
  await enter(turn, {
    club,
    uses,
    human: known ?? town.newHuman(random.pick(["app", "app", "command", "plain app"])),
  });
}

/** Somebody who has left or was removed wants to be in again, and the admins agree. */
export async function comeBack(turn: Turn, club = turn.random.pick(turn.town.clubs)): Promise<void> {
  const human = turn.random.pick([...club.former.keys()]);
  if (human === undefined) return;
  const hasLeftInPart = human.hasLostPaper === true && !club.former.get(human)!.wasRemoved;
  await enter(turn, { club, human, uses: turn.random.pick([1, GROUP_SIZE]) });
  for (const device of hasLeftInPart ? human.devices : [])
    if (!(await turn.town.visit(device, (edge) => look(turn.town, device).then(() => edge.show(club.id)))))
      throw new YearViolation("evicted", `${device.name} stays out of ${club.name}`, { device, club });
  turn.town.world.trace.count("returns");
}

/** Admins make one kind of invite, and close their device before it is used. */
export async function enter(
  turn: Turn,
  { club, human, uses }: { club: Club; human: Human; uses: number },
): Promise<void> {
  const { town, random } = turn;
  const device = random.pick(human.devices);
  const former = club.former.get(human);
  const role = uses === 1 && !former && human.uses !== "plain app" && random.chance(0.5) ? "admin" : "writer";
  const ask = (): Promise<string> => askForInvite(turn, club, { role, uses });
  const askForOwn = (): Promise<string> => askForInvite(turn, club, { role, uses: 1 });
  let invite = (uses > 1 && club.groupLink) || (await ask());
  const readmit = (): Promise<unknown> =>
    askAdmin(turn, club, {
      what: "readmit",
      // A device that has kept its invite gets in as soon as it reaches an admin.
      attempt: async (edge) =>
        (await edge.show(club.id))!.people.some(({ name }) => name === human.name)
          ? []
          : await edge.readmit(club.id, former!.key),
    });
  // The old link would only open the copy of a device that has not heard of its removal.
  if (former?.wasRemoved === true && invite === club.groupLink) await town.goOnline(device);
  await town.close(device);
  town.connect(device);
  await pursue({
    town,
    device,
    club,
    what: `join ${former ? `after ${former.wasRemoved ? "a removal" : "leaving"} ` : ""}with ${uses} uses`,
    attempt: (edge, choices) => edge.join(invite, choices),
    remedies: {
      "ask-invite":
        ({ subject }) =>
        async () =>
          (invite = await (subject === OWN_INVITE ? askForOwn() : ask())),
      "ask-readmission": () => former && readmit,
    },
  });
  const shown = await (await town.goOnline(device)).show(club.id);
  if (shown === undefined)
    throw new YearViolation("evicted", `${device.name} has joined ${club.name}, but is not in it`, {
      device,
      club,
      goal: "join",
    });
  // A readmission by hand gives the earlier role.
  club.roles.set(human, (former && shown.people.find(({ name }) => name === human.name)?.role) || role);
  club.former.delete(human);
  await assertOwnsRows(town, device, club);
  await arrive(turn, device, club);
}

export async function askForInvite(
  turn: Turn,
  club: Club,
  { inviter, ...wanted }: Parameters<Edge["invite"]>[1] & { inviter?: Device } = {
    role: "writer",
    uses: GROUP_SIZE,
  },
): Promise<string> {
  const invite = await askAdmin(turn, club, {
    device: inviter,
    what: "invite",
    attempt: (edge) => edge.invite(club.id, wanted),
  });
  if (wanted.uses > 1) club.groupLink = invite;
  return invite;
}

/** One of them opens a device, and does it. */
export async function askAdmin<T>(
  turn: Turn,
  club: Club,
  goal: Omit<Goal<T>, "town" | "device"> & { device?: Device | undefined },
): Promise<T> {
  const { town } = turn;
  const device = goal.device ?? anyAdminDevice(turn, club);
  return await town.visit(device, async () => {
    await look(town, device);
    return (await pursue({ ...goal, town, device, club }))!.result;
  });
}

export function anyAdminDevice({ random }: Turn, club: Club): Device {
  return random.pick(random.pick(membersOf(club, "admin")).devices);
}

/** A new member gives their name, and writes a first row. */
export async function arrive(turn: Turn, device: Device, club: Club): Promise<void> {
  const { town, random } = turn;
  await pursue({
    town,
    device,
    club,
    what: "rename",
    attempt: (edge) => edge.rename(club.id, device.human.name),
  });
  if (random.chance(0.7)) await savePhrase(town, device);
  await insert(turn, { device, club, table: "costs" });
  await town.visit(device, () => look(town, device));
  if (random.chance(0.7)) await town.close(device);
}

/** A member taps the link in the chat once more. */
export async function reopenLink(turn: Turn): Promise<void> {
  const { town, random } = turn;
  const club = random.pick(town.clubs);
  const device = random.pick(random.pick(membersOf(club)).devices);
  let link = club.groupLink ?? (await askForInvite(turn, club));
  const remedies = { "ask-invite": () => async () => (link = await askForInvite(turn, club)) };
  await pursue({
    town,
    device,
    club,
    remedies,
    what: "reopen",
    isImpossible: ({ code }) => code === "already-member" || code === "join-unfinished",
    attempt: (edge, choices) => edge.join(link, choices),
  });
  await town.visit(device, () => look(town, device).then(() => assertOwnsRows(town, device, club)));
}

/** A write that is made offline stays on its device until that is next opened. */
export async function write(
  turn: Turn,
  club = turn.random.pick(turn.town.clubs),
  human = turn.random.pick(membersOf(club, "writer")),
): Promise<void> {
  const { town, random } = turn;
  const device = random.pick(human.devices);
  await town.goOnline(device);
  if (random.chance(0.5)) town.goOffline(device);
  const table =
    membersOf(club, "admin").includes(human) && random.chance(0.7)
      ? "prices"
      : random.pick(["notes", "costs"] as const);
  await insert(turn, { device, club, table });
  await (device.isOffline ? town.close(device) : town.visit(device, () => look(town, device)));
}

export async function insert(
  { town, random }: Turn,
  { device, club, table, text }: { device: Device; club: Club; table: TableName; text?: string },
): Promise<void> {
  if (!membersOf(club, "writer").includes(device.human) || !(await device.edge!.show(club.id))) return;
  const row = { table, text: text ?? town.next("row"), hasFile: random.chance(0.2) };
  const done = await pursue({
    town,
    device,
    club,
    what: `insert ${row.text}`,
    attempt: (edge) => edge.insert(club.id, row),
  });
  club.rows.push({ ...row, id: done!.result, device, atMs: town.world.wallMs, isConfirmed: false });
}
