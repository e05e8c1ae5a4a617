/**
 * A data directory has one owner at a time, and the next one finds all acknowledged writes: between today's
 * command and the releases, for nodes and cluster members, and if the first owner runs in a container.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { CONTAINER, hasContainers } from "../container.ts";
import {
  expectRefusal,
  freePort,
  newNode,
  releasedCommand,
  temporaryDirectory,
  Daemon,
  type Release,
} from "../harness/daemons/index.ts";
import { RELEASES, sampleOf } from "../harness/releases/index.ts";
import { until } from "../harness/until.ts";

type Build = Release | "today";

/** `first` owns the directory, `second` is refused meanwhile, and `third` takes over after a kill. */
interface Succession {
  readonly kind: keyof typeof owners;
  readonly first: Build;
  readonly second: Build;
  readonly third: Build;
}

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
    const client = `127.0.0.1:${await freePort()}`;
    const peer = `127.0.0.1:${await freePort()}`;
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

/** A node or a cluster member, whichever `words` start. It ends with the test. */
class OwningProcess extends Daemon {
  protected override readonly mode: string;

  constructor(
    build: Build,
    {
      directory,
      words,
      wrapper = [],
    }: { directory: string; words: readonly string[]; wrapper?: readonly string[] },
  ) {
    super({
      directory,
      wrapper,
      flags: words.slice(1),
      program: build === "today" ? undefined : releasedCommand(build),
    });
    this.mode = words[0]!;
    onTestFinished(() => this.kill());
  }
}

describe("a data directory has only one owner", () => {
  /** The owner has written a key. */
  async function begin(kind: keyof typeof owners, first: Build, wrapper: readonly string[]) {
    const directory = temporaryDirectory();
    const { start, lock, env, prepare, put, list } = await owners[kind](directory);
    const user = newNode({ directory, env });
    const running = new OwningProcess(first, { directory, words: start, wrapper });
    await running.start();
    if (prepare) await user.answer(...prepare);
    await user.answer(...put, "key-1", "1");
    return {
      ...{ lock, running },
      put: (key: string) => user.answer(...put, key, "1"),
      keys: async () => (await user.answer(...list)).match(/key-\d/g),
      next: (build: Build) => new OwningProcess(build, { directory, words: start }),
      refusal: (build: Build) => new OwningProcess(build, { directory, words: start }).runProcess(start),
    };
  }

  // Release 0.1 has another lock, and 0.2 is the last without checksums.
  const cases: readonly Succession[] = [
    ...sampleOf(RELEASES, ["0.1", "0.2"]).flatMap((release): Succession[] => [
      { kind: "node", first: release, second: "today", third: "today" },
      { kind: "node", first: "today", second: release, third: release },
      { kind: "member", first: release, second: "today", third: "today" },
    ]),
    // A member of today raises the cluster version, so release 0.1 cannot be the next owner.
    { kind: "member", first: "today", second: "0.1", third: "today" },
  ];

  it.each(cases)("the first $kind ($first, then $second)", async ({ kind, first, second, third }) => {
    const owner = await begin(kind, first, []);
    expectRefusal(await owner.refusal(second), "is in use by process");
    await owner.put("key-2");
    await owner.running.kill();
    await owner.next(third).start();
    expect(await owner.keys()).toEqual(["key-1", "key-2"]);
  });

  describe.skipIf(!hasContainers)("in a container", () => {
    it.each(["node", "member"] as const)("the older %s, and a newer one is rejected", async (kind) => {
      const owner = await begin(kind, "0.1", CONTAINER);
      expectRefusal(await owner.refusal("today"), "in use by another process, perhaps in another container");
      await owner.put("key-2");
      await owner.running.kill();
      await owner.next("today").start();
      expect(await owner.keys()).toEqual(["key-1", "key-2"]);
    });

    it.each(["node", "member"] as const)("the newer %s, and an older one waits", async (kind) => {
      const owner = await begin(kind, "today", CONTAINER);
      const before = readFileSync(owner.lock, "utf8");
      const waiting = owner.next("0.1");
      let isEnded = false;
      const waited = waiting.start().then(
        () => isEnded,
        () => isEnded,
      );
      // Release 0.1 cannot see the process in the container, so it takes over the lock file and
      // continues until LMDB.
      await until(() => !["", before].includes(readFileSync(owner.lock, "utf8")));
      for (const key of ["key-2", "key-3", "key-4"]) await owner.put(key);
      isEnded = true;
      await owner.running.kill();
      expect(await waited).toBe(true);
      if (kind === "member") {
        await waiting.kill();
        await owner.next("today").start();
      }
      expect(await owner.keys()).toEqual(["key-1", "key-2", "key-3", "key-4"]);
    });
  });
});
