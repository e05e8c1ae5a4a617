/**
 * The backend of `openKeeper` for a *fleet*: a keeper of several processes, whose teams are in its *engines*,
 * PostgreSQL and a bucket. The directory of each process has only the keys and a cache. This file loads only if the
 * options name a database.
 *
 * `fleetBackend` first refuses each setup in which teams would seem lost, or in which the process would make new keys
 * for a keeper that has some. The function that it returns then starts the process.
 */
import { join } from "node:path";
import { readRecords } from "@lattice/keeper";
import {
  assertNotMovedOut,
  findKeeper,
  KeeperProcess,
  openTlsLinks,
  prepareEngines,
  refuseSecondDatabase,
  type Engines,
} from "@lattice/keeper-fleet";
import { advice, LatticeError, reason, systemClock, type Reason } from "@lattice/model";
import type { Backend, BackendOptions, StartBackend } from "../backend.ts";
import { fleetMetrics } from "./fleet-metrics.ts";
import { FLEET_FILE, isOfFleet, markAsOfFleet, type FleetOptions } from "./fleet-options.ts";
import {
  assertHasKeys,
  describeLostKey,
  openEngines,
  publicKeysOf,
  unfinishedImport,
} from "./open-engines.ts";
import { checkPeerAddress } from "./peer-address.ts";

const NO_BACKUP = reason`this keeper's teams are in a database: back that up, or ${advice("keeper-export", "export them")}`;

export async function fleetBackend(
  fleet: FleetOptions,
  { directory, opened, warnings, keepDirectory }: BackendOptions,
): Promise<StartBackend> {
  // The other processes reach this one at `peer`. The default is enough only while all are on one machine.
  const { peer = { host: "127.0.0.1", port: 0 } } = fleet;
  checkPeerAddress(peer);

  // Teams in this directory would seem lost, unless they were imported. An import leaves them in its source, and
  // marks that directory as one of a fleet. The callback ignores teams whose record is unreadable.
  const hasLocalTeams = readRecords(directory, () => undefined).length > 0;
  if (hasLocalTeams && !isOfFleet(directory))
    throw new LatticeError(
      "failed-precondition",
      reason`${directory} has teams of its own: ${advice("keeper-import", "start it without a database, or import it")}`,
    );

  const engines = await openEngines(fleet, warnings);
  // The bucket has nothing to close.
  opened.add(() => engines.database.close());
  await assertEnginesFit(directory, engines, warnings);
  // Nothing updates the imported copies, so data that a team erases later would stay in them.
  if (hasLocalTeams)
    warnings.push(
      `${join(directory, "teams")} is no longer used, and keeps what teams erase: delete it if its import had no problem`,
    );

  return async (options, keys) => {
    const links = await openTlsLinks(keys.seed, peer);
    // The *links* are the connections to the other processes. `KeeperProcess` closes them itself, so this closer is for
    // a start that fails before that exists.
    opened.add(() => links.close());

    // The next step gives the database the public halves of these keys, perhaps even if it throws. So from here on, a
    // failed start must not remove the new keys from the directory, as it otherwise does.
    keepDirectory();
    const preparation = { ...publicKeysOf(keys), undoTokenKey: fleet.undoTokenKey };
    const engineWarnings = await prepareEngines(engines, preparation, options.clock.now());
    warnings.push(...engineWarnings);
    // The mark keeps a keeper without the engines from starting on this directory.
    await markAsOfFleet(directory);

    const running = new KeeperProcess({
      ...options,
      ...engines,
      links,
      directory: join(directory, "cache"),
      describeLostKey: () => describeLostKey(directory),
    });
    opened.add(() => running.close());
    await running.start();
    return backendOf(running);
  };
}

async function assertEnginesFit(directory: string, engines: Engines, warnings: Reason[]): Promise<void> {
  const known = await findKeeper(engines);
  if (known === undefined) {
    // Empty engines are right for a new keeper, which then makes its keys.
    if (!isOfFleet(directory)) return;
    throw new LatticeError(
      "failed-precondition",
      `${engines.database.name} is empty, but this keeper has had teams: check both URLs, or delete ${join(directory, FLEET_FILE)} to begin without them`,
    );
  }

  if (known.awaitsImport) throw unfinishedImport();
  await assertNotMovedOut(engines.database);
  // The keeper exists, so this process must have its keys already, and must not make others.
  warnings.push(...assertHasKeys(directory, engines));
  await refuseSecondDatabase(engines, systemClock);
}

function backendOf(running: KeeperProcess): Backend {
  return {
    keeper: running.keeper,
    figures: () => running.figures(),
    freeBytes: () => running.freeBytes(),
    health: () => running.fleetFigures(),
    metrics: () => fleetMetrics(running.fleetFigures(), running.restored),
    backUp: () => Promise.reject(new LatticeError("failed-precondition", NO_BACKUP)),
  };
}
