/** What happens to keepers, and time that passes. */
import { toHex } from "@lattice/model";
import { everybodyDropsBy, FORCE, pursue } from "../advice.ts";
import { membersOf, type Club } from "../model.ts";
import type { Turn } from "../town.ts";
import { stayAway } from "./devices.ts";
import { askAdmin, write } from "./teams.ts";

/** All teams move, perhaps because the old keeper is dead, and perhaps while somebody is away. */
export async function moveKeeper(turn: Turn): Promise<void> {
  const { town, random } = turn;
  const old = town.keeper;
  const isDead = random.chance(0.2);
  const dispensable = town.humans.filter(
    (human) => town.clubsOf(human).length > 0 && town.clubs.every((club) => membersOf(club)[0] !== human),
  );
  const absent = !isDead && random.chance(0.5) ? random.pick(dispensable) : undefined;
  if (isDead) await loseData(turn, () => old.loseDisk());
  if (absent !== undefined) {
    await town.close(...absent.devices);
    absent.isAway = true;
  }
  town.keeper = town.keepers.find((each) => each !== old)!;
  const keeper = toHex(old.signer.publicKey);
  for (const club of town.clubs) {
    const at = { town, club, device: random.pick(random.pick(membersOf(club, "admin")).devices) };
    await town.goOnline(at.device);
    await pursue({ ...at, what: "addKeeper", attempt: (edge) => edge.addKeeper(club.id, town.token()) });
    club.keeper = town.keeper;
    const done = await pursue({
      ...at,
      what: "removeKeeper",
      remedies: FORCE,
      attempt: (edge, choices) => edge.removeKeeper(club.id, { ...choices, keeper }),
    });
    if (absent !== undefined && done!.choices.force === true) absent.isSaved = false;
    const link = await (await town.goOnline(at.device)).link(club.id);
    if (!done!.result.some(({ advice }) => advice.some(({ kind }) => kind === "make-link"))) continue;
    for (const device of membersOf(club).flatMap(({ devices }) => devices))
      if (device !== at.device)
        await town.visit(device, () =>
          pursue({ ...at, device, what: "follow", attempt: (edge) => edge.join(link, {}) }),
        );
  }
  old.start();
  if (absent !== undefined) await stayAway(turn, absent);
}

export async function backUpKeeper({ town: { keeper, world } }: Turn): Promise<void> {
  world.tell(keeper, "is backed up");
  await keeper.stop();
  keeper.backUp();
  keeper.start();
}

/** Without a backup, it is empty afterwards. The tokens of its teams have expired by then. */
export async function restoreKeeper(turn: Turn): Promise<void> {
  const { town } = turn;
  await loseData(turn, () => town.keeper.rollBack());
  await town.skipDays(1);
  town.world.trace.count("restored keepers");
  for (let round = 0; round < 3; round++) await everybodyDropsBy(town);
}

/** Like `restoreKeeper`, but the next event comes before the devices have filled the keeper again. */
export async function rollBackKeeper(turn: Turn): Promise<void> {
  const { town } = turn;
  await loseData(turn, () => town.keeper.rollBack());
  town.keeper.start();
  town.world.trace.count("restored keepers");
}

export async function crashKeeper({ town: { keeper, world } }: Turn): Promise<void> {
  world.tell(keeper, "loses power");
  keeper.losePower();
  keeper.start();
  world.trace.count("crashed keepers");
}

/** Only the devices can bring back what a keeper loses, so all have synced before. A page has only the files that it has added. */
async function loseData({ town }: Turn, lose: () => void): Promise<void> {
  for (let round = 0; round < 2; round++) await everybodyDropsBy(town);
  town.world.tell(town.keeper, "loses its data");
  lose();
  town.keeperLossMs = town.world.wallMs;
  town.mayLackFiles = true;
  for (const human of town.humans) human.isSaved = false;
  for (const club of town.clubs)
    for (const row of club.rows)
      row.hasFile &&= town.devices.includes(row.device) && club.roles.has(row.device.human);
}

/** Somebody writes while the quota is full, and then an admin gets a larger token. */
export async function fillKeeper(turn: Turn): Promise<void> {
  const { town, random } = turn;
  const club = random.pick(town.clubs);
  await giveToken(turn, club, 1);
  await write(turn, club);
  await giveToken(turn, club);
  town.world.trace.count("full quotas");
}

/** Like `fillKeeper`, but the quota stays full during the next events, unless an admin follows its warning. */
export async function exhaustQuota(turn: Turn): Promise<void> {
  const { town, random } = turn;
  const club = random.pick(town.clubs);
  await giveToken(turn, club, 1);
  town.fullClubs.add(club);
  town.world.trace.count("full quotas");
}

/** Each full quota is raised, and everybody syncs and follows their warnings. */
export async function calmDown(turn: Turn): Promise<void> {
  const { town } = turn;
  for (const club of town.clubs) if (town.fullClubs.has(club)) await giveToken(turn, club);
  town.fullClubs.clear();
  for (let round = 0; round < 2; round++) await everybodyDropsBy(town);
}

function giveToken(turn: Turn, club: Club, quotaBytes?: number): Promise<unknown> {
  return askAdmin(turn, club, {
    what: "addKeeper",
    attempt: (edge) => edge.addKeeper(club.id, turn.town.token(club.keeper, quotaBytes)),
  });
}

export async function letWeeksPass({ town, random }: Turn): Promise<void> {
  await town.skipDays(random.pick([2, 10, 45, 120]));
  if (random.chance(0.5)) await everybodyDropsBy(town);
}
