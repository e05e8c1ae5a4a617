import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { openStore } from "@lattice/kernel";
import { kvstore } from "@lattice/kvstore";
import { openLmdbStorage } from "@lattice/storage";

const OPEN_FILES_COUNT_MAX = 256;

it.runIf(process.platform === "linux")(
  "what a node regularly asks of each store does not open the files of an idle one",
  async () => {
    const top = mkdtempSync(join(tmpdir(), "lattice-idle-"));
    onTestFinished(() => rmSync(top, { recursive: true }));
    const directory = join(top, "store");
    const isOpen = (): boolean => readFileSync("/proc/self/maps", "utf8").includes(directory);
    // After a restart, all rows are in the files.
    const first = await openStore({ directory, type: kvstore });
    await first.history.readIds(() => undefined);
    await first.close();
    await using store = await openStore({ directory, type: kvstore });
    const options = { tables: [], durability: "lazy", closesIdleFile: true, syncsOnClose: false } as const;
    const others = Array.from({ length: OPEN_FILES_COUNT_MAX }, (_, at) =>
      openLmdbStorage({ ...options, path: join(top, `${at}.db`) }),
    );
    onTestFinished(async () => void (await Promise.all(others.map((other) => other.close()))));

    store.history.indexInBackground();
    expect(store.system.memberKeys()).toEqual([store.author]);
    expect(store.system.invites()).toEqual([]);
    expect(store.replica.ownChain.tip().author).toEqual(store.author);
    expect(isOpen()).toBe(false);

    expect(store.log.at(1).intention.hash).toEqual(store.genesisHash);
    expect(isOpen()).toBe(true);
  },
);
