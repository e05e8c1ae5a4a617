/**
 * A data directory has one owner at a time, and the next one finds all acknowledged writes: between today's
 * command and the releases, for nodes and cluster members, and if the first owner runs in a container.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, watch } from "node:fs";
import { dirname, join } from "node:path";
import { text } from "node:stream/consumers";
import { beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { CONTAINER, hasContainers } from "../container.ts";
import {
  expectRefusal,
  freePort,
  isReleasedMissing,
  LATTICE,
  newNode,
  releasedCommand,
  temporaryDirectory,
} from "../harness/daemons/index.ts";

const programs = { today: LATTICE, "0.1": "", "0.2": "" };

interface Owner {
  readonly lock: string;
  readonly start: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
  readonly prepare?: readonly string[];
  readonly put: readonly string[];
  readonly list: readonly string[];
}

const owners = {
  node: async (directory: string): Promise<Owner> => ({
    lock: join(directory, "lattice.lock"),
    start: ["--daemon"],
    prepare: ["store", "create", "--root"],
    put: ["put"],
    list: ["list"],
  }),
  member: async (directory: string): Promise<Owner> => {
    const [client, peer] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
    const place = ["--data", directory, "--client", client, "--peer", peer];
    return {
      lock: join(directory, "LOCK"),
      start: ["cluster", "start", "--name", "n1", ...place, "--initial", `n1=${peer}`],
      env: { LATTICE_ENDPOINTS: client },
      put: ["cluster", "put"],
      list: ["cluster", "get", "key-", "--prefix"],
    };
  },
};

interface Running {
  readonly ready: Promise<void>;
  /** Resolves when everything in the container has ended. */
  kill(): Promise<void>;
}

function run(directory: string, [command, ...words]: readonly string[]): Running {
  const env = {
    ...{ ...process.env, LATTICE_DATA: directory, LATTICE_LISTEN: "127.0.0.1" },
    ...{ LATTICE_WEB: "off", LATTICE_LOG_LEVEL: "error" },
  };
  const child = spawn(command!, words, { env, stdio: ["ignore", "pipe", "pipe"] });
  const errors = text(child.stderr);
  // The pipes close only when all processes in the container have ended.
  const closed = once(child, "close");
  const kill = async (): Promise<void> => {
    child.kill("SIGKILL");
    await closed;
  };
  onTestFinished(kill);
  const ended = closed.then(async () => {
    throw new Error(await errors);
  });
  const ready = Promise.race([once(child.stdout, "data"), ended]).then(() => undefined);
  for (const promise of [ended, ready]) promise.catch(() => undefined);
  return { ready, kill };
}

async function ownerChanged(lock: string, before: string): Promise<void> {
  const watcher = watch(dirname(lock));
  try {
    // The file is missing for a moment while it is replaced.
    const isSame = () => !existsSync(lock) || ["", before].includes(readFileSync(lock, "utf8"));
    while (isSame()) await once(watcher, "change");
  } finally {
    watcher.close();
  }
}

describe.skipIf(isReleasedMissing)("a data directory has only one owner", () => {
  beforeAll(() => {
    programs["0.1"] = releasedCommand("0.1");
    programs["0.2"] = releasedCommand("0.2");
  });

  /** The owner has written a key. */
  async function begin(kind: keyof typeof owners, first: keyof typeof programs, before: readonly string[]) {
    const directory = temporaryDirectory();
    const { start, lock, env, prepare, put, list } = await owners[kind](directory);
    const user = newNode({ directory, env });
    const running = run(directory, [...before, process.execPath, programs[first], ...start]);
    await running.ready;
    if (prepare) await user.answer(...prepare);
    await user.answer(...put, "key-1", "1");
    return {
      ...{ lock, running },
      put: (key: string) => user.answer(...put, key, "1"),
      keys: async () => (await user.answer(...list)).match(/key-\d/g),
      start: (program: keyof typeof programs) =>
        run(directory, [process.execPath, programs[program], ...start]),
      refusal: (program: keyof typeof programs) =>
        newNode({ directory, release: program === "today" ? undefined : program }).run(start),
    };
  }

  // A member of today raises the cluster version, so release 0.1 cannot be the next owner.
  const cases = [
    { kind: "node", first: "0.1", second: "today", third: "today" },
    { kind: "node", first: "today", second: "0.1", third: "0.1" },
    { kind: "node", first: "today", second: "0.2", third: "0.2" },
    { kind: "member", first: "0.2", second: "today", third: "today" },
    { kind: "member", first: "0.1", second: "today", third: "today" },
    { kind: "member", first: "today", second: "0.1", third: "today" },
  ] as const;

  it.each(cases)("the first $kind ($first, then $second)", async ({ kind, first, second, third }) => {
    const owner = await begin(kind, first, []);
    expectRefusal(await owner.refusal(second), "is in use by process");
    await owner.put("key-2");
    await owner.running.kill();
    await owner.start(third).ready;
    expect(await owner.keys()).toEqual(["key-1", "key-2"]);
  });

  describe.skipIf(!hasContainers)("in a container", () => {
    it.each(["node", "member"] as const)("the older %s, and a newer one is rejected", async (kind) => {
      const owner = await begin(kind, "0.1", CONTAINER);
      expectRefusal(await owner.refusal("today"), "in use by another process, perhaps in another container");
      await owner.put("key-2");
      await owner.running.kill();
      await owner.start("today").ready;
      expect(await owner.keys()).toEqual(["key-1", "key-2"]);
    });

    it.each(["node", "member"] as const)("the newer %s, and an older one waits", async (kind) => {
      const owner = await begin(kind, "today", CONTAINER);
      const before = readFileSync(owner.lock, "utf8");
      const waiting = owner.start("0.1");
      let isEnded = false;
      const waited = waiting.ready.then(
        () => isEnded,
        () => isEnded,
      );
      // Release 0.1 cannot see the process in the container, so it takes over the lock file and
      // continues until LMDB.
      await ownerChanged(owner.lock, before);
      for (const key of ["key-2", "key-3", "key-4"]) await owner.put(key);
      isEnded = true;
      await owner.running.kill();
      expect(await waited).toBe(true);
      if (kind === "member") {
        await waiting.kill();
        await owner.start("today").ready;
      }
      expect(await owner.keys()).toEqual(["key-1", "key-2", "key-3", "key-4"]);
    });
  });
});
