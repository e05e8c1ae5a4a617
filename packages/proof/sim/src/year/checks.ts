/** What each member must find on a device that has synced. */
import { problemOf, type Problem } from "@lattice/app";
import { lineOf, pursue, warningsOn } from "./advice.ts";
import { membersOf, type Club, type Device, type Row } from "./model.ts";
import type { Town } from "./town.ts";
import { YearViolation } from "./year-violation.ts";

export async function assertNothingLost(town: Town, device: Device): Promise<void> {
  for (const club of town.clubsOf(device.human)) {
    await assertMembers(town, device, club);
    for (const row of club.rows.filter(({ isConfirmed }) => isConfirmed)) {
      const found = await device.edge!.read(club.id, row).catch(problemOf);
      if (found !== row.text && !(row.hasFile && (await reportsLostFiles(town, device))))
        throw lossOf({ device, club, row }, found);
      town.world.trace.count("rows found");
    }
  }
}

function lossOf(
  facts: { device: Device; club: Club; row: Row },
  found: string | Problem | undefined,
): YearViolation {
  const { device, club, row } = facts;
  const lack = `${device.name} lacks ${row.text} of ${row.device.name} in ${row.table} of ${club.name}`;
  return typeof found === "object"
    ? new YearViolation("lost", `${lack}: ${lineOf(found)}`, { ...facts, code: found.code })
    : new YearViolation("lost", `${lack}: ${String(found)}`, facts);
}

async function reportsLostFiles(town: Town, { edge, human }: Device): Promise<boolean> {
  if (human.uses === "plain app") return town.mayLackFiles;
  return town.mayLackFiles && (await edge!.account()).problems.some(({ code }) => code === "files-not-kept");
}

async function assertMembers(town: Town, device: Device, club: Club): Promise<void> {
  const shown = await (await town.open(device)).show(club.id);
  if (shown === undefined)
    throw new YearViolation("evicted", `${device.name} is not in ${club.name}`, { device, club });
  if (shown.name !== club.name)
    throw new YearViolation("lost", `${club.name} is named "${shown.name}"`, { device, club });
  for (const human of town.humans) {
    const role = club.roles.get(human);
    const found = shown.people.find(({ name }) => name === human.name)?.role;
    if (shown.people.some(({ name }) => name === `second ${human.name}`))
      throw new YearViolation("twice", `${device.name} shows ${human.name} twice in ${club.name}`, {
        device,
        club,
        human,
      });
    if (found !== role)
      throw new YearViolation(
        found ? "role" : "evicted",
        `${device.name} shows ${human.name} in ${club.name} as ${found ?? "gone"}, not as ${role ?? "gone"}; it lists ${shown.people.map(({ name }) => `"${name}"`).join(", ")}`,
        { device, club, human },
      );
  }
}

/** Only the same person can edit such a row. */
export async function assertOwnsRows(town: Town, device: Device, club: Club): Promise<void> {
  const row = club.rows.find(
    (each) =>
      each.isConfirmed && !each.isOrphan && each.table === "costs" && each.device.human === device.human,
  );
  if (row !== undefined && membersOf(club, "writer").includes(device.human))
    await pursue({ town, device, club, what: "edit", attempt: (edge) => edge.edit(club.id, row) });
}

/** Somebody without a team is rightly warned that their account will end. */
export async function assertCalm(town: Town, device: Device): Promise<void> {
  if (town.clubsOf(device.human).length === 0) return;
  // So is somebody whose only copy is one machine.
  if (!town.usesKeepers && device.human.devices.length === 1) return;
  const [first] = await warningsOn(town, device);
  if (first?.problem.code === "files-not-kept" && town.mayLackFiles) return;
  if (first !== undefined)
    throw new YearViolation("nagging", `${device.name}: ${lineOf(first.problem)}`, {
      device,
      club: first.club,
      code: first.problem.code,
    });
  if (town.usesKeepers && device.human.paper !== undefined && !(await device.edge!.account()).isSaved)
    throw new YearViolation("nagging", `${device.name} does not show its account as saved`, { device });
}
