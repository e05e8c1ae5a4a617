/** Makes each `KeeperHost` of a test file a fleet. It starts the engines, unless `LATTICE_TEST_ENGINES` has `Servers` as JSON. */
import { globSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { beforeAll, beforeEach, describe } from "vitest";
import { Postgres as Client, S3Bucket, type Engines } from "../../../packages/keeper-fleet/src/index.ts";
import {
  BUCKET_KEYS,
  createBucket,
  createDatabase,
  Postgres,
  Seaweed,
  type SeaweedAddress,
} from "../engines/index.ts";
import { keeperMode } from "../nodes/keeper-host.ts";
import { FleetSite } from "./fleet-site.ts";

const ROOT = join(import.meta.dirname, "../../..");
const KEYS = {
  accessKeyId: BUCKET_KEYS.AWS_ACCESS_KEY_ID,
  secretAccessKey: BUCKET_KEYS.AWS_SECRET_ACCESS_KEY,
};

interface Servers {
  readonly postgres: string;
  readonly seaweed: SeaweedAddress;
  readonly close?: () => Promise<unknown>;
}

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
    const servers = await startServers();
    const { newSite } = keeperMode;
    const bucket = new S3Bucket(await createBucket(servers.seaweed), KEYS);
    const create = async (): Promise<Engines> => ({
      database: new Client(await createDatabase(servers.postgres)),
      bucket,
    });
    keeperMode.newSite = (ports) => new FleetSite((all[usedCount++] ??= create()), ports);
    return async () => {
      keeperMode.newSite = newSite;
      for (const { database } of await Promise.all(all)) await database.close();
      await servers.close?.();
    };
  });
}

async function startServers(): Promise<Servers> {
  const given = process.env["LATTICE_TEST_ENGINES"];
  if (given !== undefined) return JSON.parse(given) as Servers;
  const [postgres, seaweed] = await Promise.all([Postgres.start(), Seaweed.start()]);
  return {
    postgres: postgres.url,
    seaweed: seaweed.address,
    close: () => Promise.all([postgres.close(), seaweed.close()]),
  };
}
