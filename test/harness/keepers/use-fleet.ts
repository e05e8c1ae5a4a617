/** Makes each `KeeperHost` of a test file a fleet, with a real PostgreSQL and a bucket in memory. */
import { globSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { beforeAll, beforeEach, describe } from "vitest";
import { Postgres as Client, type Engines } from "../../../packages/keeper-fleet/src/index.ts";
import { Postgres } from "../engines/index.ts";
import { keeperMode } from "../nodes/keeper-host.ts";
import { FleetSite } from "./fleet-site.ts";
import { mapBucket } from "./map-bucket.ts";

const ROOT = join(import.meta.dirname, "../../..");

/** Runs other test files on a fleet. */
export function describeInFleet(pattern: string, { except }: { except: string }): void {
  useFleet();
  for (const file of globSync(pattern, { cwd: ROOT, exclude: [except] }).toSorted())
    describe(`${file} in a fleet`, async () => {
      // The worker may also run the file by itself, and loads each URL only once.
      await import(`${pathToFileURL(join(ROOT, file)).href}?fleet`);
    });
}

export function useFleet(): void {
  // Each test uses the same databases again.
  const all: Promise<Engines>[] = [];
  let usedCount = 0;
  beforeEach(() => void (usedCount = 0));
  beforeAll(async () => {
    const postgres = await Postgres.start({ settings: ["fsync=off"] });
    const { newSite } = keeperMode;
    const create = async (): Promise<Engines> => ({
      database: new Client(await postgres.createDatabase()),
      bucket: mapBucket(),
    });
    keeperMode.newSite = (ports) => new FleetSite((all[usedCount++] ??= create()), ports);
    return async () => {
      keeperMode.newSite = newSite;
      for (const { database } of await Promise.all(all)) await database.close();
      await postgres.close();
    };
  });
}
