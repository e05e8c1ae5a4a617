/**
 * A keeper on three machines under random faults. `LATTICE_FLEET_MINUTES` sets how long they last: ten in soak, otherwise two.
 *
 * Only soak runs this file, because it takes over two minutes alone.
 */
import { readFileSync } from "node:fs";
import { describe, expect, it, onTestFinished } from "vitest";
import { effort } from "../harness/effort.ts";
import { BUCKET_STRIKES } from "./bucket-faults.ts";
import { Devices } from "./devices/devices.ts";
import { Faults, FAULTS } from "./faults.ts";
import { failOverToLaggingStandby } from "./lagging-failover.ts";
import { HAS_PROGRAMS, openScene, type Scene } from "./scene.ts";
import { Team } from "./team.ts";
import { watchKeepers } from "./watch-keepers.ts";

const MINUTES = Number(process.env["LATTICE_FLEET_MINUTES"] ?? effort(2, 10));
/** A round has each fault once. */
const ROUND_COUNT_MIN = Math.ceil(MINUTES / 5);
/** For each kind of device, and each round. */
const STEPS_MIN = {
  creates: 1,
  "signs up": 3,
  invites: 2,
  joins: 2,
  writes: 20,
  uploads: 3,
  removes: 1,
  recovers: 3,
};

describe.skipIf(!HAS_PROGRAMS)("a keeper whose machines, database and bucket fail", () => {
  const devices = new Devices();

  it(
    "loses nothing that it has confirmed without saying so, and sends nothing to removed members",
    { timeout: (MINUTES + 18) * 60_000 },
    async () => {
      const scene = await openScene(devices);
      await Promise.race([expectToSurviveFaults(scene, devices), watchKeepers(scene)]);
    },
  );
});

async function expectToSurviveFaults(scene: Scene, devices: Devices): Promise<void> {
  const standby = await scene.postgres.addStandby();
  onTestFinished(() => standby.close());
  const lasting = await Team.create(scene, 0);
  await lasting.admit("Ben");

  const faults = new Faults(scene);
  const extent = { durationMs: MINUTES * 60_000, roundCountMin: ROUND_COUNT_MIN };
  const teams = [lasting];
  let isOver = false;
  const goesOn = (): boolean => !isOver;
  await Promise.all([
    faults.run(extent, standby).finally(() => (isOver = true)),
    lasting.work(goesOn),
    ...devices.kinds.map(async (_, turn) => {
      while (goesOn()) teams.push(await liveAndVanish(await Team.create(scene, turn), faults));
    }),
  ]);
  const takeoverCount = takeoversIn(readFileSync(scene.fleet.logFile, "utf8"));
  const verdict = await scene.fleet.machines[0]!.run(["keeper", "verify"]);
  expect.soft(verdict, "the bucket's faults leave no damage").toMatchObject({ code: 0 });
  teams.push(await failOverToLaggingStandby(scene, standby, lasting));

  await lasting.destroyDevices();
  await scene.fleet.replaceMachines();
  await Promise.all(
    devices.kinds.map(async () => {
      while (teams.length > 0) await teams.shift()!.expectAllRecover();
    }),
  );
  console.log(`${takeoverCount} takeovers\n${scene.tally.toString()}`);
  expect(takeoverCount).toBeGreaterThanOrEqual(2 * MINUTES);
  expectEnough(scene, devices);
}

/** A device would send again what the keeper has lost, and so hide the loss. These are destroyed at their last receipt. */
async function liveAndVanish(team: Team, faults: Faults): Promise<Team> {
  const ben = await team.admit("Ben");
  const eve = await team.admit("Eve");
  await team.work((round) => round < 10);
  await faults.aimAfter(team.id, () => team.write(eve));
  const expectNoLeak = await team.remove(eve);
  await faults.healed;
  await team.work((round) => round < 3);
  await expectNoLeak();
  await faults.aimAfter(team.id, () => team.write(ben, { hasFile: true }));
  await team.destroyDevices();
  return team;
}

/** How often a process has taken a team from another one. */
function takeoversIn(log: string): number {
  const owners = new Map<string, string>();
  let count = 0;
  for (const line of log.split("\n")) {
    const [, machine = "", team = ""] = /^(k\d) .*"team":"([^"]+)"/.exec(line) ?? [];
    if (!line.includes("team taken")) continue;
    if ((owners.get(team) ?? machine) !== machine) count++;
    owners.set(team, machine);
  }
  return count;
}

function expectEnough({ tally, fleet }: Scene, { kinds }: Devices): void {
  const steps = kinds.flatMap((kind) =>
    Object.entries(STEPS_MIN).map(([step, count]) => [`${kind} ${step}`, count] as const),
  );
  const faults = [...FAULTS, ...BUCKET_STRIKES].map((fault) => [fault, 1] as const);
  for (const [event, count] of [...steps, ...faults])
    expect.soft(tally.of(event), event).toBeGreaterThanOrEqual(count * ROUND_COUNT_MIN);
  expect(tally.of("failover")).toBe(1);
  expect(fleet.network!.forwardedBytes).toBeGreaterThan(MINUTES * 500_000);
}
