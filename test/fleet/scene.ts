import { copyFileSync, existsSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { onTestFinished } from "vitest";
import { versionOf } from "../../packages/proof/testkit/src/clusters/index.ts";
import { hasContainers } from "../container.ts";
import { SEED } from "../harness/effort.ts";
import { HAS_ENGINES, Postgres, Seaweed } from "../harness/engines/index.ts";
import { CHROMIUM } from "../harness/launch-chromium.ts";
import { temporaryDirectory } from "../harness/temporary-directory.ts";
import { seededNumbers } from "../seeded-numbers.ts";
import type { RemoteApp } from "../harness/fleet/remote-app.ts";
import type { Devices } from "./devices/devices.ts";
import { Fleet } from "../harness/fleet/fleet.ts";
import { Tally } from "./tally.ts";

export const HAS_PROGRAMS: boolean =
  HAS_ENGINES && hasContainers && existsSync(CHROMIUM) && versionOf("caddy", "version") !== undefined;

/** Members then get writes only from the keeper, so it is to blame for each that a removed member has. */
const WITHOUT_RELAYS: readonly string[] = ["--no-relay"];

export interface Scene {
  readonly fleet: Fleet;
  readonly postgres: Postgres;
  readonly token: string;
  readonly tally: Tally;
  readonly random: (bound: number) => number;
  /** Rejects once the test has ended, which ends the loops of a failed one. */
  readonly pause: (ms: number) => Promise<void>;
  readonly newDevice: (turn: number) => Promise<RemoteApp>;
}

/** Three processes with their engines and cables, until the end of the test. A failed test leaves their log behind. */
export async function openScene(devices: Devices): Promise<Scene> {
  const directory = temporaryDirectory();
  const resources = new AsyncDisposableStack();
  const tally = new Tally();
  onTestFinished(() => resources.disposeAsync());
  const seaweed = resources.adopt(await Seaweed.start(), (server) => server.close());
  const postgres = resources.adopt(await Postgres.start(), (server) => server.close());
  const fleet = resources.use(
    await Fleet.open({
      directory,
      count: 3,
      engines: { postgres, seaweed },
      hasCables: true,
      flags: WITHOUT_RELAYS,
    }),
  );
  onTestFinished(({ task }) => {
    if (task.result?.state !== "fail") return;
    const file = join(tmpdir(), `lattice-failed-${process.pid}-${task.id}.log`);
    fleet.note(`failed after\n${tally.toString()}`);
    copyFileSync(fleet.logFile, file);
    console.log(`The keeper's log is in ${file}`);
  });
  await fleet.start();
  const newDevice = async (turn: number): Promise<RemoteApp> =>
    resources.use(await devices.open(fleet.entrance, turn));
  const { signal } = resources.adopt(new AbortController(), (ending) => ending.abort());
  const pause = (ms: number): Promise<void> => delay(ms).then(() => signal.throwIfAborted());
  return {
    pause,
    fleet,
    postgres,
    tally,
    newDevice,
    token: await fleet.token(),
    random: seededNumbers(SEED),
  };
}
