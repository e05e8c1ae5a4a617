/** A keeper on several machines, behind Caddy. The setups that it compares take turns, so that noise hits both. */
import { join } from "node:path";
import type { RemoteApp } from "../../test/harness/fleet/remote-app.ts";
import { nodeDevice } from "../../test/harness/fleet/node-device.ts";
import { Fleet, type FleetOptions } from "../../test/harness/fleet/fleet.ts";
import { versionOf } from "@lattice/testkit/clusters";
import { HAS_ENGINES, Postgres, Seaweed } from "../../test/harness/engines/index.ts";
import { measureProcessors } from "../cluster/processor-time.ts";
import { median, report, timed } from "../report.ts";
import { withScratch } from "../scratch.ts";

/** For each device. The same number comes first, to warm the code up. */
const WRITE_COUNT = Number(process.env["BENCH_WRITE_COUNT"] ?? 300);
const TURN_COUNT = 5;
const TEAM_COUNT = 4;
const STOP_COUNT = 3;

interface Setup {
  readonly fleet: Fleet;
  readonly teams: { readonly id: string; readonly devices: RemoteApp[] }[];
}

export async function benchFleet(): Promise<void> {
  if (!HAS_ENGINES || versionOf("caddy", "version") === undefined)
    return console.log("fleet is left out: it needs PostgreSQL, SeaweedFS and Caddy");
  await withScratch(async (directory) => {
    await using resources = new AsyncDisposableStack();
    const engines = {
      seaweed: resources.adopt(await Seaweed.start(), (server) => server.close()),
      postgres: resources.adopt(await Postgres.start(), (server) => server.close()),
    };
    const plain = await open(resources, { directory: join(directory, "plain"), count: 1 }, 1);
    const one = await open(resources, { directory: join(directory, "one"), count: 1, engines }, TEAM_COUNT);
    await reportLatency([plain, one]);
    const four = await open(resources, { directory: join(directory, "four"), count: 4, engines }, TEAM_COUNT);
    // Caddy picks any process for a second member, which mostly has to forward.
    for (const { fleet, teams } of [one, four])
      for (const { devices } of teams.toReversed()) {
        devices.push(resources.use(nodeDevice(fleet.entrance)));
        await devices[1]!.call("join", await devices[0]!.call("invite"));
      }
    await reportProcessorTime([one, four]);
    report("from SIGKILL to the team's next confirmed writes", await pauseAfter(four, "SIGKILL"), "≤ 13 s");
    report("  from SIGTERM", await pauseAfter(four, "SIGTERM"), "≤ 2 s");
  });
}

async function open(
  resources: AsyncDisposableStack,
  options: FleetOptions,
  teamCount: number,
): Promise<Setup> {
  // Without relays, only the keeper can confirm a write.
  const fleet = resources.use(await Fleet.open({ ...options, flags: ["--no-relay"] }));
  await fleet.start();
  const token = await fleet.token();
  const teams = [] as Setup["teams"];
  while (teams.length < teamCount) {
    const device = resources.use(nodeDevice(fleet.entrance));
    teams.push({ id: await device.call("create", token), devices: [device] });
  }
  return { fleet, teams };
}

async function reportLatency(setups: readonly [Setup, Setup]): Promise<void> {
  const [plain, shared] = await inTurns(setups, WRITE_COUNT, ({ teams }) =>
    teams[0]!.devices[0]!.call("timeWrite"),
  );
  report("a confirmed write with a directory", `${plain.toFixed(1)} ms`, "-");
  report("  with PostgreSQL", `${shared.toFixed(1)} ms, ${(shared / plain).toFixed(2)} ×`, "≤ 1.3 ×");
}

async function reportProcessorTime(setups: readonly [Setup, Setup]): Promise<void> {
  const count = Math.ceil(WRITE_COUNT / TURN_COUNT);
  const [one, four] = await inTurns(setups, TURN_COUNT, async ({ fleet, teams }) => {
    const devices = teams.flatMap((team) => team.devices);
    const write = async (device: RemoteApp): Promise<void> => {
      for (let at = 0; at < count; at++) await device.call("timeWrite");
    };
    const { use } = await measureProcessors(
      fleet.machines.map(({ pid }) => pid),
      () => Promise.all(devices.map(write)),
    );
    return (1000 * use.serverSeconds) / (count * devices.length);
  });
  report("the keeper's processor time for a write, one process", `${one.toFixed(1)} ms`, "-");
  report("  four processes", `${four.toFixed(1)} ms, ${(four / one).toFixed(2)} ×`, "≤ 1.5 ×");
}

/** Until both members have a receipt. The process stays away for that time. */
async function pauseAfter({ fleet, teams }: Setup, signal: NodeJS.Signals): Promise<string> {
  const seconds: string[] = [];
  for (const { id, devices } of teams.slice(0, STOP_COUNT)) {
    const write = (): Promise<unknown> => Promise.all(devices.map((device) => device.call("timeWrite")));
    await write();
    const owner = (await fleet.ownerOf(id))!;
    // Only a write after the process has ended cannot be confirmed by it.
    seconds.push(((await timed(() => owner.end(signal).then(write))) / 1000).toFixed(1));
    await owner.start();
  }
  return `${seconds.join(", ")} s`;
}

/** The median of each setup over `count` turns, after as many that do not count. */
async function inTurns(
  setups: readonly [Setup, Setup],
  count: number,
  measure: (setup: Setup) => Promise<number>,
): Promise<[number, number]> {
  const first: number[] = [];
  const second: number[] = [];
  for (let turn = 0; turn < 2 * count; turn++) {
    first.push(await measure(setups[0]));
    second.push(await measure(setups[1]));
  }
  return [median(first.slice(count)), median(second.slice(count))];
}
