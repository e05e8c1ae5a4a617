/** Checks the fourth law: people who have passed no option and have ignored every warning still have all their rows. */
import { problemOf } from "@lattice/app";
import { MINUTE_MS } from "@lattice/model/internal/time-units";
import type { NewRow } from "../year/edges/edge.ts";
import { membersOf, rankOf, type Club, type Device, type Row } from "../year/model.ts";
import type { Town } from "../year/town.ts";

/** After a cut that has turned out void, a keeper withholds a team's tables for five minutes. */
export const SLOW_SYNC_MS: number = 6 * MINUTE_MS;

/** Gives people something to lose: a row with a file. Returns nothing if the device refuses it. */
export async function writeWithFile(town: Town, club: Club, device: Device): Promise<Row | undefined> {
  const wanted: NewRow = { table: "notes", text: town.next("row"), hasFile: true };
  const id = await device.edge!.insert(club.id, wanted).catch(problemOf);
  town.world.tell(device, typeof id === "string" ? `writes ${wanted.text}` : `cannot write: ${id.text}`);
  if (typeof id !== "string") return undefined;
  club.rows.push({ ...wanted, id, device, atMs: town.world.wallMs, isConfirmed: false });
  return club.rows.at(-1);
}

/** Runs all machines, and notes each row that no member of its team can read. Nobody follows a warning meanwhile. */
export async function checkLosses(town: Town, operation: string): Promise<void> {
  for (const keeper of town.keepers) keeper.start();
  // The first round may only refill a keeper, or tell a device of another one.
  for (let round = 0; round < 2; round++) for (const device of town.devices) await town.goOnline(device);

  for (const club of town.clubs) {
    const readers = membersOf(club).flatMap(({ devices }) => devices);
    if (readers.length === 0) continue;
    // Most syncs take a moment, so only a run that lacks a row pays for a long wait.
    if ((await lostRowsOf(town, club, readers)).length > 0) await town.world.pause(SLOW_SYNC_MS);
    for (const row of await lostRowsOf(town, club, readers)) {
      const text = `no member of ${club.name} can read ${row.text} of ${row.device.name}`;
      town.noteBreach({ law: 4, operation, cause: "a row is lost", text, device: row.device, row });
    }
    town.world.trace.count("teams of heedless people");
  }
}

/**
 * Call this before a device changes the members. If a role has fallen, the returned function marks the rows that the
 * device could not get first: because it was offline itself, or because they were only on a device that was off.
 */
export function watchRoles(town: Town, club: Club): (device: Device) => Promise<void> {
  const ranks = new Map([...club.roles.keys()].map((human) => [human, rankOf(club, human)]));
  const unsent = club.rows.filter(({ isConfirmed, device }) => !isConfirmed && device.edge === undefined);
  return async (device) => {
    const fallen = [...ranks].filter(([human, rank]) => rankOf(club, human) < rank).map(([human]) => human);
    if (!town.isHeedless || fallen.length === 0) return;
    for (const row of unsent) row.isOvertaken ||= fallen.includes(row.device.human);
    if (!device.isOffline) return;
    // Such a change also cuts an admission that it has not seen, and with it the newcomer's rows.
    for (const row of club.rows)
      row.isOvertaken ||= !(await canRead(device, club, { ...row, hasFile: false }));
  };
}

async function lostRowsOf(town: Town, club: Club, readers: readonly Device[]): Promise<Row[]> {
  const lost: Row[] = [];
  for (const row of club.rows) {
    // With a keeper, a file may have only two copies. No default survives the loss of both disks.
    const hasLostBoth = town.keeperLossMs > -Infinity && !town.devices.includes(row.device);
    const wanted = { ...row, hasFile: row.hasFile && !hasLostBoth };
    let isFound = false;
    for (const device of readers) isFound ||= await canRead(device, club, wanted);
    if (!isFound) lost.push(row);
  }
  return lost;
}

async function canRead({ edge }: Device, club: Club, row: Row): Promise<boolean> {
  if ((await edge?.show(club.id)) === undefined) return false;
  return (await edge!.read(club.id, row).catch(problemOf)) === row.text;
}
