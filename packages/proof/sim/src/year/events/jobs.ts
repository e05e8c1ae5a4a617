/** A script on somebody's device opens a team, reads, writes and closes. It passes no option, and waits for nothing. */
import { problemOf } from "@lattice/app";
import { writeWithFile } from "../../laws/losses.ts";
import { membersOf, type Club, type Device } from "../model.ts";
import type { Town, Turn } from "../town.ts";

interface Job {
  readonly club: Club;
  readonly device: Device;
  /** A device of another member, who writes before the job and reads after it. */
  readonly witness: Device;
}

export async function runAnyJob({ town, random }: Turn): Promise<void> {
  const club = random.pick(town.clubs);
  const [device, witness] = random
    .shuffled(membersOf(club, "writer"))
    .map(({ devices }) => random.pick(devices));
  if (device === undefined || witness === undefined) return;
  // The job needs a device that knows its role, and where the team is.
  await town.visit(device, async () => undefined);
  await runJob(town, { club, device, witness });
}

/** If a peer is reachable, the job must see the witness's latest row, and the witness must get the job's without its device. */
export async function runJob(town: Town, { club, device, witness }: Job): Promise<void> {
  await town.close(device);
  const latest = await town.visit(witness, () => writeWithFile(town, club, witness));
  if (latest === undefined) return;
  const isReachable = !town.usesKeepers || (await town.visit(witness, (edge) => edge.isKept(club.id)));
  await town.close(device);
  const note = (cause: string): void =>
    town.noteBreach({ law: 4, operation: "job", cause, text: `on ${device.name}`, device });

  const own = await town.runJob(device, async (edge) => {
    const seen = await edge.read(club.id, { ...latest, hasFile: false }).catch(problemOf);
    if (isReachable && seen !== latest.text) note("it reads an old state");
    return await writeWithFile(town, club, device);
  });
  if (own === undefined || !isReachable) return;
  // Without a keeper, a visit would start the job's device again.
  const read = (): Promise<unknown> => witness.edge!.read(club.id, own).catch(problemOf);
  const arrived = await (town.usesKeepers ? town.visit(witness, read) : read());
  if (arrived !== own.text) note("its write has not left the device");
  town.world.trace.count("jobs with a peer");
}
