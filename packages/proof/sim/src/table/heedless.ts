/** The cells of people who pass no option and ignore every warning. Only the fourth law judges their outcome. */
import { checkLosses, watchRoles, writeWithFile } from "../laws/losses.ts";
import { giveUp, membersOf } from "../year/model.ts";
import type { Scene } from "./scene.ts";

/** Makes the operation, and then looks for the rows. */
export async function runHeedlessly(scene: Scene, operate: () => Promise<unknown>): Promise<void> {
  const { town, club, cell } = scene;
  const off = town.devices.filter(({ edge }) => edge === undefined);
  await writeUnsentRows(scene);
  const markOvertakenRows = watchRoles(town, club);
  await operate();
  await markOvertakenRows(scene.device);
  town.world.tell(undefined, "--- the outcome");
  // Some operations stand for the loss of a device, which takes its unsent rows along.
  const lost = off.filter((device) => !town.devices.includes(device));
  giveUp(club, (row) => !row.isConfirmed && lost.includes(row.device));
  await checkLosses(town, cell.operation);
}

/** Gives the operation something to lose: each writer's device gets a row with a file that is nowhere else yet. */
async function writeUnsentRows({ town, club }: Scene): Promise<void> {
  const devices = membersOf(club, "writer").flatMap((human) => human.devices);
  for (const device of devices.filter(({ edge }) => edge === undefined)) {
    town.goOffline(device);
    await town.open(device);
    await writeWithFile(town, club, device);
    await town.close(device);
    town.connect(device);
  }
  // The devices that run write last, so that no time is left for a sync.
  for (const device of devices.filter(({ edge }) => edge !== undefined))
    await writeWithFile(town, club, device);
}
