/** The startBackend of a keeper whose truth is in a database and a bucket. Its directory has only the keys and a cache. */
import { join } from "node:path";
import { counter, gauge, type Metric } from "@lattice/http/metrics";
import { readRecords } from "@lattice/keeper";
import {
  findKeeper,
  KeeperProcess,
  openTlsLinks,
  prepareEngines,
  type FleetFigures,
} from "@lattice/keeper-fleet";
import { advice, LatticeError, reason } from "@lattice/model";
import type { StartBackend, BackendOptions } from "../backend.ts";
import { FLEET_FILE, isOfFleet, markAsOfFleet, type FleetOptions } from "./fleet-options.ts";
import { assertHasKeys, openEngines, publicKeysOf } from "./open-engines.ts";

export async function fleetBackend(
  fleet: FleetOptions,
  { directory, opened, warnings, keepDirectory }: BackendOptions,
): Promise<StartBackend> {
  const { peer = { host: "127.0.0.1", port: 0 } } = fleet;
  if (["0.0.0.0", "::", ""].includes(peer.host))
    throw new LatticeError(
      "invalid-argument",
      `other processes cannot reach ${peer.host}: give the private address of this machine as its peer address`,
    );
  const hasTeams = readRecords(directory, () => undefined).length > 0;
  if (hasTeams && !isOfFleet(directory))
    throw new LatticeError(
      "failed-precondition",
      reason`${directory} has teams of its own: ${advice("keeper-import", "start it without a database, or import it")}`,
    );
  const engines = openEngines(fleet);
  opened.add(() => engines.database.close());
  const known = await findKeeper(engines);
  if (known === undefined && isOfFleet(directory))
    throw new LatticeError(
      "failed-precondition",
      `${engines.database.name} is empty, but this keeper has had teams: check both URLs, or delete ${join(directory, FLEET_FILE)} to begin without them`,
    );
  if (known?.awaitsImport === true)
    throw new LatticeError(
      "failed-precondition",
      reason`the last import was interrupted or came from a backup, so it lacks writes: ${advice("keeper-final-import", "stop the old keeper, and import its directory")}`,
    );
  if (known !== undefined) assertHasKeys(directory, engines);
  if (hasTeams)
    warnings.push(
      `${join(directory, "teams")} is no longer used, and keeps what teams erase: delete it if its import had no problem`,
    );
  return async (options, keys) => {
    const links = await openTlsLinks(keys.seed, peer);
    opened.add(() => links.close());
    // From now on the database knows these keys, so a start that fails must not remove them.
    keepDirectory();
    warnings.push(...(await prepareEngines(engines, publicKeysOf(keys), options.clock.now())));
    await markAsOfFleet(directory);
    const running = new KeeperProcess({ ...options, ...engines, links, directory: join(directory, "cache") });
    opened.add(() => running.close());
    await running.start();
    return {
      keeper: running.keeper,
      figures: () => running.figures(),
      freeBytes: () => running.freeBytes(),
      state: () => running.fleetFigures(),
      metrics: () => metricsOf(running.fleetFigures()),
      backUp: () => Promise.reject(new LatticeError("failed-precondition", NO_BACKUP)),
    };
  };
}

const NO_BACKUP = reason`this keeper's teams are in a database: back that up, or ${advice("keeper-export", "export them")}`;

function metricsOf(figures: FleetFigures): Metric[] {
  return [
    gauge("lattice_keeper_processes", "Processes that have a lease.", figures.processCount),
    gauge(
      "lattice_keeper_outage",
      "1 if an engine or another process does not answer.",
      Number(figures.outage !== undefined),
    ),
    gauge("lattice_keeper_owned_teams", "Teams that this process owns.", figures.ownedCount),
    gauge(
      "lattice_keeper_forwarded_channels",
      "Channels that it passes to other processes.",
      figures.forwardedCount,
    ),
    counter("lattice_keeper_taken_teams_total", "Teams that it has taken.", figures.takenCount),
    counter(
      "lattice_keeper_lost_teams_total",
      "Teams that it has given up after a fault.",
      figures.lostCount,
    ),
  ];
}
