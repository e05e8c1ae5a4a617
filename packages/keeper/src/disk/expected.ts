/**
 * Lists what a keeper's directory must contain: its teams, and the operator's decisions. Without this list, a lost
 * folder would look like one that has never existed. A backup and each of its generations have their own.
 *
 * Each entry is an empty file, named after the team or the file. So a change costs the same for any number of teams,
 * and an operator gives up a lost team by deleting its entry. An entry is made after what it names, and removed before.
 */
import { closeSync, existsSync, mkdirSync, rmSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { isOutOfRoom } from "@lattice/model";
import { system } from "@lattice/system";
import {
  EXPECTED,
  INVENTORY_FILE,
  RECORD_FILE,
  TEAM_NAME,
  teamNamesIn,
  teamsIn,
  TERMS_FILE,
} from "./layout.ts";
import { hasSealed } from "./sealed-file.ts";

/** Lists all that the directory has now, and the teams in `lacked` too. Earlier releases have kept no list. */
export function expectPresent(directory: string, lacked: readonly string[] = []): void {
  const terms = hasSealed(join(directory, TERMS_FILE)) ? [TERMS_FILE] : [];
  addExpected(directory, [...teamNamesIn(teamsIn(directory)), ...terms, ...lacked]);
}

/**
 * The entries are not flushed, because each start and each backup adds those that a crash has lost. For the same
 * reason, a full disk is not an error.
 */
export function addExpected(directory: string, names: readonly string[]): void {
  const folder = join(directory, EXPECTED);
  try {
    for (const name of names.filter((each) => !isExpected(directory, each))) {
      mkdirSync(folder, { recursive: true, mode: 0o700 });
      closeSync(system.openPrivate(join(folder, name), "w"));
    }
  } catch (error) {
    if (!isOutOfRoom(error)) throw error;
  }
}

/** This is flushed, because an entry that came back would report a loss. */
export async function removeExpected(directory: string, id: string): Promise<void> {
  if (!isExpected(directory, id)) return;
  const entry = join(directory, EXPECTED, id);
  rmSync(entry);
  await system.syncInBackground(dirname(entry));
}

export function isExpected(directory: string, name: string): boolean {
  return existsSync(join(directory, EXPECTED, name));
}

export function missingTeams(directory: string): string[] {
  return teamNamesIn(join(directory, EXPECTED)).filter((id) => isTeamMissing(directory, id));
}

/** The folder alone proves nothing, because a mount leaves an empty one, and so does the write of a file. */
export function isTeamMissing(directory: string, id: string): boolean {
  const team = join(teamsIn(directory), id);
  // In a backup, a crash may have left the copy under its old name, from which the next start takes it.
  const signs = [join(team, RECORD_FILE), join(team, INVENTORY_FILE), `${team}.old`];
  return signs.every(isAbsent) && !hasSealed(join(team, RECORD_FILE)) && isExpected(directory, id);
}

function isAbsent(path: string): boolean {
  try {
    return statSync(path, { throwIfNoEntry: false }) === undefined;
  } catch {
    // Those who read the file report why they cannot.
    return false;
  }
}

/** Says that a team or `TERMS_FILE` is missing, and what to do. */
export function missingText(directory: string, name: string): string {
  const isTeam = TEAM_NAME.test(name);
  const path = join(isTeam ? teamsIn(directory) : directory, name);
  const without = isTeam ? "that team" : "the suspensions and revoked tokens in it";
  return `${path} is missing: copy it from a backup while no keeper runs there, or delete ${join(directory, EXPECTED, name)} to go on without ${without}`;
}

/**
 * Returns one line for each loss with which a keeper must not start: that of all teams, which means a lost folder or
 * mount, and that of the operator's decisions.
 */
export function findGraveLosses(directory: string): string[] {
  const expectedCount = teamNamesIn(join(directory, EXPECTED)).length;
  const lacksAllTeams = expectedCount > 0 && missingTeams(directory).length === expectedCount;
  const ofTeams = `all teams are missing from ${teamsIn(directory)}: mount their disk, restore a backup, or delete ${join(directory, EXPECTED)} to go on without them`;
  return [...(lacksAllTeams ? [ofTeams] : []), ...findLostTerms(directory)];
}

/** Returns one line if the operator's decisions are lost, and otherwise none. */
export function findLostTerms(directory: string): string[] {
  const isLost = isExpected(directory, TERMS_FILE) && !hasSealed(join(directory, TERMS_FILE));
  return isLost ? [missingText(directory, TERMS_FILE)] : [];
}
