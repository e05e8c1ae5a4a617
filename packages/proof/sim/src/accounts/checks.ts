/** The rules of `simulateAccounts`, after a calm time. */
import { MINUTE_MS } from "@lattice/model/internal/time-units";
import { Violation } from "../violation.ts";
import type { Person } from "../life/person.ts";
import type { Household } from "./household.ts";

const READ_STEP_MS = 5_000;
/** After a cut that has turned out void, a keeper withholds a child for five minutes. */
const READ_MS_MAX = 6 * MINUTE_MS;

/** Rule 1. A device that lacks a team enters it with the phrase, as its warning says. */
export async function assertTeamsReached(household: Household): Promise<void> {
  for (const device of household.devices) {
    const { teams, warnings, saved } = await household.accountOn(device);
    for (const { name } of household.teams) {
      const state = teams.find((team) => team.name === name)?.state;
      if (state === "member") continue;
      if (saved || warnings.length === 0)
        throw new Violation("missing", `${device.name} has ${name} as ${state}, and does not say so`);
      household.world.trace.count("teams that need the phrase");
    }
  }
}

/** Rule 2. */
export async function assertThievesAreOut(household: Household): Promise<void> {
  const { world, thieves, devices } = household;
  if (thieves.length === 0) return;
  const writer = devices.at(-1)!;
  const later = await household.createTeam(writer);
  if (later !== undefined) household.teams.push(later);
  const keys: (string | undefined)[] = [];
  for (const team of household.teams) keys.push(await household.write(writer, team));
  await world.pause(READ_STEP_MS);
  for (const thief of thieves)
    for (const team of household.teams) {
      const read = (await household.valuesOn(thief, team)).find((value) => keys.includes(value));
      if (read !== undefined) throw new Violation("thief", `${thief.name} reads ${read} after its removal`);
    }
}

/** Rule 3. All other machines are gone. */
export async function assertPhraseSuffices(household: Household): Promise<void> {
  const { world, devices, teams } = household;
  const accounts = await Promise.all(devices.map((device) => household.accountOn(device)));
  if (teams.length === 0 || !accounts.some(({ saved }) => saved)) {
    if (teams.length > 0 && accounts.every(({ warnings }) => warnings.length === 0))
      throw new Violation("unsaved", "no device calls the account saved, and none says why");
    return world.trace.count("unsaved accounts");
  }
  const device = await household.newDevice();
  for (const each of world.people.filter((other) => other !== device)) world.discard(each, { heir: device });
  if ((await household.recover(device, teams.at(-1)!.keeper)) === undefined)
    throw new Violation("recovery", "the phrase does not bring back an account that was called saved");
  for (let waitedMs = 0; ; waitedMs += READ_STEP_MS) {
    const problem = await differenceOn(household, device);
    if (problem === undefined) return world.trace.count("recoveries");
    if (waitedMs >= READ_MS_MAX) throw new Violation("recovery", problem);
    await world.pause(READ_STEP_MS);
    // The first keeper may have had an old list. The warning about the rest says to do this.
    if (device.warnsOf("is not on this device")) await household.recover(device);
  }
}

async function differenceOn(household: Household, device: Person): Promise<string | undefined> {
  for (const team of household.teams) {
    const values = await household.valuesOn(device, team);
    const lost = team.confirmed.find((key) => !values.includes(key));
    const loot = team.loot.find((key) => values.includes(key));
    if (lost !== undefined) return `${device.name} lacks ${lost} of ${team.name}`;
    if (loot !== undefined) return `${device.name} shows the thief's ${loot} of ${team.name}`;
  }
  return undefined;
}

/** Rule 4. */
export function assertKeepersAreBlind({ keepers, secrets, phrase }: Household): void {
  for (const { name, wiretap, warnings } of keepers) {
    const received = Buffer.concat(wiretap.received);
    const leaked = [...secrets, phrase].find((secret) => received.includes(secret));
    if (leaked !== undefined) throw new Violation("leak", `${name} has received "${leaked}"`);
    if (warnings.length > 0) throw new Violation("error", `${name} warns: ${warnings[0]}`);
  }
}
