/**
 * The checks that end a year's crisis, its last few events with thefts and power failures (rules 3, 4 and 6 to 8 of
 * simulate-year.ts). They let everybody sync, write rows that no thief may read, and recover one account from its phrase.
 */
import { problemOf } from "@lattice/app";
import { Violation } from "../violation.ts";
import { look } from "./advice.ts";
import { assertNothingLost } from "./checks.ts";
import { loseEverything, withAccount } from "./events/devices.ts";
import { calmDown } from "./events/keepers.ts";
import { createSecretTeam, insert } from "./events/teams.ts";
import { membersOf, type Club, type Device, type Human, type Row } from "./model.ts";
import type { Town, Turn } from "./town.ts";
import { YearViolation } from "./year-violation.ts";

interface NewSecret {
  readonly club: Club;
  readonly row: Row;
}

export async function endOfCrisis(turn: Turn): Promise<void> {
  const { town } = turn;
  town.world.tell(undefined, "--- the crisis ends");
  const victims = town.humans.filter((human) => town.victims.has(human));
  const human = victims.at(-1) ?? withAccount(turn);
  await calmDown(turn);

  for (const thief of town.thieves) await town.goOnline(thief);
  await createSecretTeam(turn, human.devices.at(-1)!);
  const secrets = await writeSecrets(turn);
  for (const thief of town.thieves) await assertReadsNone(town, thief, secrets);
  await town.close(...town.thieves);

  for (const device of town.devices) await town.visit(device, () => assertIntact(town, device));
  await assertPhraseSuffices(turn, human);
  assertKeepersAreBlind(town);
}

/** Writes one row in each team. */
async function writeSecrets(turn: Turn): Promise<NewSecret[]> {
  const { town } = turn;
  const secrets: NewSecret[] = [];
  for (const club of town.clubs) {
    const device = membersOf(club, "writer")[0]!.devices.at(-1)!;
    const text = town.nextSecret("row");
    await town.visit(device, () => insert(turn, { device, club, table: "notes", text }));
    await town.visit(device, () => look(town, device));
    const row = club.rows.find((each) => each.text === text);
    if (row !== undefined) secrets.push({ club, row });
  }
  return secrets;
}

async function assertReadsNone(town: Town, thief: Device, secrets: readonly NewSecret[]): Promise<void> {
  const edge = await town.goOnline(thief);
  for (const { club, row } of secrets) {
    const found = await edge.read(club.id, { ...row, hasFile: false }).catch(problemOf);
    if (found === row.text)
      throw new YearViolation("thief", `${thief.name} reads ${row.text} of ${club.name} after its removal`, {
        device: thief,
        club,
        row,
      });
  }
}

/** The open device has each confirmed row of its teams, and no row of a thief. */
async function assertIntact(town: Town, device: Device): Promise<void> {
  await assertNothingLost(town, device);
  for (const { club, row } of town.forgeries) {
    if (!town.clubsOf(device.human).includes(club)) continue;
    if ((await device.edge!.read(club.id, row)) !== undefined)
      throw new YearViolation("forged", `${device.name} shows the thief's ${row.text} in ${club.name}`, {
        device,
        club,
      });
  }
}

/** If their account shows as saved, the person loses all devices, and recovers while only the keepers run. */
async function assertPhraseSuffices(turn: Turn, human: Human): Promise<void> {
  const { town } = turn;
  const device = human.devices.at(-1)!;
  const isSaved = (await isSavedAfterOfflineWrite(turn, device)) || (await isSavedOnline(town, device));
  if (!isSaved) return town.world.trace.count("unsaved accounts");

  for (const { rows } of town.clubsOf(human))
    for (const row of rows) row.isConfirmed ||= row.device === device;
  human.isSaved = true;
  await town.close(...town.devices);
  await loseEverything(turn, human);
  await assertIntact(town, human.devices[0]!);
  town.world.trace.count("recoveries after a crisis");
}

/** No keeper has this write. An account that still shows as saved is wrong, which the recovery will prove. */
async function isSavedAfterOfflineWrite(turn: Turn, device: Device): Promise<boolean> {
  const { town } = turn;
  const edge = await town.goOnline(device);
  town.goOffline(device);
  await insert(turn, { device, club: town.clubsOf(device.human).at(-1)!, table: "notes" });
  // An app's status follows a write after a moment.
  await town.world.pause(3_000);
  return (await edge.account()).isSaved;
}

/** Throws if the account is not saved, and does not say why. */
async function isSavedOnline(town: Town, device: Device): Promise<boolean> {
  await town.close(device);
  const { isSaved, problems } = await town.visit(device, (edge) => edge.account());
  if (!isSaved && problems.length === 0)
    throw new YearViolation("unsaved", `${device.name} does not say why its account is not saved`, {
      device,
    });
  return isSaved;
}

function assertKeepersAreBlind({ keepers, secrets, humans }: Town): void {
  const phrases = humans.flatMap(({ paper }) => paper ?? []);
  for (const { name, wiretap, warnings } of keepers) {
    const received = Buffer.concat(wiretap.received);
    const leaked = [...secrets, ...phrases].find((secret) => received.includes(secret));
    if (leaked !== undefined) throw new Violation("leak", `${name} has received "${leaked}"`);
    if (warnings.length > 0) throw new Violation("error", `${name} warns: ${warnings[0]}`);
  }
}
