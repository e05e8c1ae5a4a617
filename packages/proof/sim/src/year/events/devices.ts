/** People get devices, lose them, and return with their phrase. */
import type { Problem } from "@lattice/app";
import { DAY_MS } from "@lattice/model/internal/time-units";
import { everybodyDropsBy, FORCE, look, pursue, savePhrase as writeDown } from "../advice.ts";
import { assertNothingLost } from "../checks.ts";
import { giveUp, membersOf, type Club, type Device, type Human } from "../model.ts";
import { type Town, type Turn } from "../town.ts";
import { YearViolation } from "../year-violation.ts";
import { depart } from "./members.ts";
import { repeatChanges } from "./repeat-changes.ts";
import { create, enter, newClub } from "./teams.ts";

export async function savePhrase(turn: Turn): Promise<void> {
  const device = turn.random.pick(withAccount(turn).devices);
  await turn.town.visit(device, () => writeDown(turn.town, device));
}

export async function linkDevice(turn: Turn, human = withAccount(turn)): Promise<void> {
  const { town, random } = turn;
  const maker = random.pick(human.devices);
  const link = await pursue({
    town,
    device: maker,
    what: "linkDevice",
    attempt: (edge) => edge.linkDevice(),
  });
  await town.goOnline(maker);
  // They may not wait for the end.
  if (random.chance(0.3)) await town.close(maker);
  const device = town.newDevice(maker.human);
  await pursue({ town, device, what: "joinAccount", attempt: (edge) => edge.joinAccount(link!.result) });
  await town.visit(device, () => look(town, device));
}

/** They remove it, and may guess since when it is lost. */
export async function loseDevice(turn: Turn): Promise<void> {
  const { town, random } = turn;
  const human = withAccount(turn);
  const lost = random.pick(human.devices);
  const sinceMs =
    random.chance(0.4) || lost.outranksPaper || town.isHeedless
      ? 0
      : Math.floor(town.world.wallMs - random.pick([1_000, DAY_MS, 365 * DAY_MS]));
  if (!town.usesKeepers) await awaitSecondCopy(turn, lost);
  await lose(town, lost);
  if (!town.usesKeepers) await replace(turn, human);
  const device = human.devices.at(-1) ?? (await recover(turn, human));
  if (device === undefined) return;
  const keep = town.isHeedless
    ? []
    : human.devices.map(({ name }) => name).filter((name) => name !== device.name);
  await town.goOnline(device);
  const what = `removeDevice ${lost.name}${sinceMs > 0 ? ` since ${Math.round(town.world.wallMs - sinceMs)} ms ago` : ""}`;
  const done = await pursue({
    town,
    device,
    what,
    remedies: FORCE,
    isImpossible: ({ code }) => code === "outranked" && lost.outranksPaper,
    attempt: (edge, choices) => edge.removeDevice({ ...choices, device: lost.name, sinceMs, keep }),
  });
  if (done === undefined) return;
  if (town.isHeedless) await assertOthersStay(town, human);
  if (sinceMs > 0) town.world.trace.count("cuts with a time");
  if (done.result.some(({ code }) => code === "would-cut"))
    for (const club of town.clubs)
      giveUp(club, (row) => row.device === lost && row.atMs >= (sinceMs || Infinity));
  for (const { code, data } of done.result) {
    if (code === "would-cut")
      for (const each of town.clubs)
        giveUp(
          each,
          ({ device: { human: author } }) => !each.roles.has(author) && data.member.startsWith(author.name),
        );
    const club = code === "would-undo" && town.clubs.find(({ name }) => name === data.team);
    if (!club) continue;
    giveUp(club, (row) => data.members.includes(row.device.human.name) && row.atMs >= sinceMs);
    await repeatChanges(
      town,
      membersOf(club, "admin").includes(human) ? device : membersOf(club)[0]!.devices[0]!,
      club,
    );
  }
  await town.visit(device, () => look(town, device));
  await town.visit(device, () => assertNothingLost(town, device));
}

/** A removal without options must not take the devices that the lost one has linked. */
async function assertOthersStay(town: Town, human: Human): Promise<void> {
  for (const device of human.devices) {
    const { problems } = await town.visit(device, (edge) => edge.account());
    if (!problems.some(({ code }) => code === "device-removed")) continue;
    throw new YearViolation("evicted", `${device.name} was removed with another device`, { device });
  }
}

async function awaitSecondCopy(turn: Turn, device: Device): Promise<void> {
  const { town } = turn;
  const { human } = device;
  if (human.devices.length === 1) await linkDevice(turn, human);
  await everybodyDropsBy(town);
  for (const club of town.clubsOf(human))
    if (!(await town.visit(device, (edge) => edge.isKept(club.id))))
      throw new YearViolation("nagging", `${device.name} names no second copy of ${club.name}`, {
        device,
        club,
      });
}

/** A new machine gets everything from one that is left. */
async function replace(turn: Turn, human: Human): Promise<void> {
  const { town, random } = turn;
  if (random.chance(0.5)) return await linkDevice(turn, human);
  const wanted = { phrase: human.paper!, keeper: await town.addressFor(random.pick(human.devices)) };
  await pursue({
    town,
    device: town.newDevice(human),
    what: "recover from a device",
    attempt: (edge) => edge.recover(wanted),
  });
}

/** Safari does that to a site that was not opened for a week. */
export async function clearBrowser(turn: Turn): Promise<void> {
  const { town, random } = turn;
  const human = withAccount(turn);
  await town.close(...town.devices);
  await town.visit(human.devices[0]!, () =>
    writeDown(town, human.devices[0]!).then(() => look(town, human.devices[0]!)),
  );
  for (let count = random.pick([3, 3, 3, 3, 3, 40]); count > 0; count--) {
    await lose(town, human.devices.at(-1)!);
    if ((await recover(turn, human)) === undefined) return;
  }
}

/** The others go on for five weeks, after which all devices of this person are empty. */
export async function stayAway(turn: Turn, human = withAccount(turn)): Promise<void> {
  const { town } = turn;
  human.isAway = true;
  await town.skipDays(1);
  await town.skipDays(35);
  await everybodyDropsBy(town);
  human.isAway = false;
  await loseEverything(turn, human);
}

export async function loseEverything(turn: Turn, human: Human): Promise<void> {
  for (const device of human.devices) await lose(turn.town, device);
  await recover(turn, human);
}

export async function signOut(turn: Turn): Promise<void> {
  const { town, random } = turn;
  const human = random.pick(
    town.humans.filter((each) => each.uses !== "command" && town.clubsOf(each).length > 0),
  );
  if (human === undefined) return;
  if (human.uses === "plain app" && town.clubs.length === 1 && random.chance(0.7)) await create(turn);
  const device = random.pick(human.devices);
  const clubs = town.clubsOf(human);
  if (random.chance(0.2)) town.goOffline(device);
  const done = await pursue({
    town,
    device,
    what: "signOut",
    remedies: FORCE,
    attempt: (edge, choices) => edge.signOut!(clubs[0]!.id, choices),
  });
  if (done!.choices.force !== true) {
    if (human.uses === "plain app" && clubs.length > 1)
      throw new YearViolation(
        "evicted",
        `${device.name} has deleted the only key for ${clubs[1]!.name} without a word`,
        { device, club: clubs[1], goal: "signOut" },
      );
    human.isSaved = human.uses === "app";
    for (const row of clubs.flatMap(({ rows }) => rows)) row.isConfirmed ||= row.device === device;
  }
  await lose(town, device);
  await recover(turn, human);
}

async function lose(town: Town, device: Device): Promise<void> {
  await town.destroy(device);
  town.mayLackFiles ||= town.clubs.some(({ rows }) =>
    rows.some((row) => row.device === device && row.hasFile && !row.isConfirmed),
  );
  for (const club of town.clubs) giveUp(club, (row) => row.device === device && !row.isConfirmed);
}

/** They try both keepers. Resolves with undefined if there is no way back. */
async function recover(turn: Turn, human: Human): Promise<Device | undefined> {
  const { town } = turn;
  const { paper: phrase } = human;
  if (phrase === undefined) return await vanish(turn, human);
  const device = town.newDevice(human);
  for (const keeper of new Set([town.keeper, ...town.keepers])) {
    const isImpossible = ({ code }: Problem): boolean =>
      code === "account-not-found" && (keeper === town.keeper || !human.isSaved);
    const wanted = { phrase, keeper: keeper.address() };
    if (
      !(await pursue({
        town,
        device,
        what: "recover",
        isImpossible,
        attempt: (edge, choices) => edge.recover({ ...choices, ...wanted }),
      }))
    )
      continue;
    await town.visit(device, () => look(town, device));
    return device;
  }
  return await recoverByLinks(turn, { device, phrase });
}

/** That is what `account-not-found` advises. */
async function recoverByLinks(
  turn: Turn,
  { device, phrase }: { device: Device; phrase: string },
): Promise<Device | undefined> {
  const { town } = turn;
  const { human } = device;
  const helperIn = (club: Club): Device | undefined =>
    membersOf(club)
      .flatMap(({ devices }) => devices)
      .find((each) => each !== device);
  if (!town.clubsOf(human).every(helperIn)) return await vanish(turn, human);
  for (const club of town.clubsOf(human)) {
    const link = await town.visit(helperIn(club)!, (edge) => edge.link(club.id));
    await pursue({ town, device, club, what: "recoverTeam", attempt: (edge) => edge.join(link, { phrase }) });
  }
  await pursue({ town, device, what: "saveAccount", attempt: (edge) => edge.saveAccount({ phrase }) });
  await town.visit(device, () => look(town, device));
  return device;
}

/** The teams of somebody who is gone for good must be able to go on. */
async function vanish(turn: Turn, human: Human): Promise<undefined> {
  const { town } = turn;
  town.world.tell(human, "has no way back");
  await town.close(...human.devices);
  town.humans = town.humans.filter((each) => each !== human);
  for (const club of town.clubs) for (const list of [club.roles, club.former]) list.delete(human);
  const orphans = town.clubs.filter((club) => membersOf(club, "admin").length === 0);
  for (const club of orphans) await carryOn(turn, club);
}

/** A member wants to invite somebody, and no admin is left. */
async function carryOn(turn: Turn, old: Club): Promise<void> {
  const { town } = turn;
  const owner = membersOf(old).find(({ uses }) => uses !== "plain app");
  let club = old;
  const copy = async (device: Device, name = town.next("team")): Promise<void> => {
    const made = await pursue({
      town,
      device,
      club,
      what: `copy ${name}`,
      attempt: (edge) => edge.copy(old.id, { name, token: town.token() }),
    });
    club = newClub(town, { id: made!.result, name, owner: device.human });
    club.rows = old.rows
      .filter((row) => row.isConfirmed)
      .map((row) => ({ ...row, device, atMs: town.world.wallMs }));
  };
  if (owner !== undefined) {
    const device = owner.devices[0]!;
    await town.visit(device, () => look(town, device));
    const remedies = { "copy-store": () => () => copy(device) };
    await pursue({
      town,
      device,
      what: "invite without an admin",
      remedies,
      attempt: (edge) => edge.invite(club.id, { role: "writer", uses: 1 }),
    });
    await town.goOnline(device);
  }
  for (const human of membersOf(old)) {
    if (owner !== undefined && human !== owner) await enter(turn, { club, human, uses: 2 });
    await depart(turn, old, human.devices[0]!);
  }
  town.clubs = town.clubs.filter((each) => each !== old);
  town.ended.push(old);
}

export function withAccount({ town, random }: Turn): Human {
  return random.pick(
    town.humans.filter((each) => each.uses !== "plain app" && town.clubsOf(each).length > 0),
  );
}
