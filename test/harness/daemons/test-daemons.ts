/** Daemons that last as long as a test or a suite. */
import { randomUUID } from "node:crypto";
import { mkdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, onTestFinished } from "vitest";
import { temporaryDirectory } from "../temporary-directory.ts";
import { Daemon, type DaemonOptions } from "./daemon.ts";
import { KeeperDaemon, type KeeperOptions } from "./keeper-daemon.ts";
import { previousCommand } from "../releases/index.ts";

interface Options extends Partial<DaemonOptions> {
  /** Runs the previous release instead of today's build. */
  readonly isPrevious?: boolean;
}

export const IN_PROCESS = { isInProcess: true } as const;

/** The second node has joined the store of the first. */
export async function startPair(options: Options = {}): Promise<[Daemon, Daemon]> {
  const [first, second] = await Promise.all([startNode(options), startNode(options)]);
  await first.answer("store", "create", "--root");
  await first.admit(second);
  return [first, second];
}

/** Starts a node that has nothing but the identity of another one. */
export async function withIdentityOf(old: Daemon): Promise<Daemon> {
  const node = newNode({ isInProcess: old.isInProcess });
  const file = join(temporaryDirectory(), "identity.txt");
  await old.answer("node", "identity", "export", file);
  await node.answer("node", "identity", "import", file);
  await node.start();
  return node;
}

export async function startNode(options: Options = {}): Promise<Daemon> {
  const node = newNode(options);
  await node.start();
  return node;
}

/** The node is not started. */
export function newNode(options: Options = {}): Daemon {
  return killedAfterTest(new Daemon(completed(options)));
}

/** The keeper is not started. */
export function newKeeper(options: Options & KeeperOptions = {}): KeeperDaemon {
  return killedAfterTest(new KeeperDaemon(completed(options)));
}

/** A running node for all tests of the file or `describe` that calls this. */
export function sharedNode(options: Omit<Options, "directory" | "isPrevious"> = {}): Daemon {
  // A suite that is filtered out runs no hooks, so only the hook creates the directory.
  const directory = join(tmpdir(), `lattice-e2e-${randomUUID().slice(0, 8)}`);
  const node = new Daemon(completed({ ...options, directory }));
  beforeAll(async () => {
    mkdirSync(directory, { mode: 0o700 });
    await node.start();
  });
  afterAll(async () => {
    await node.kill();
    rmSync(directory, { recursive: true, force: true });
  });
  return node;
}

function completed({ isPrevious, directory = temporaryDirectory(), ...rest }: Options): DaemonOptions {
  return { ...rest, directory, program: isPrevious ? previousCommand() : rest.program };
}

function killedAfterTest<Kind extends Daemon>(daemon: Kind): Kind {
  onTestFinished(() => daemon.kill());
  return daemon;
}
