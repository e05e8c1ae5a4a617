/** Snapshots move between release 0.1 and this one. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { LATTICE } from "../../apps/cli/demo/node-process.ts";
import { STATE_MAGIC } from "../../packages/consensus/cluster/src/machine/state-stream.ts";
import {
  fillKeys,
  fillUsers,
  pictureOf,
  ROOT,
} from "../../packages/consensus/cluster/test/restore/sample-data.ts";
import { lattice } from "../../packages/testkit/src/clusters/index.ts";
import { BackupWorld, CURRENT, run } from "../cluster/backup/backup-world.ts";
import { isReleasedMissing, releasedCommand } from "../harness/daemons/index.ts";

it.skipIf(isReleasedMissing)(
  "snapshots of release 0.1 restore, and both commands save its format",
  async () => {
    const released = releasedCommand("0.1");
    const world = new BackupWorld();
    const snapshot = (command: string, ...args: string[]) =>
      run(process.execPath, command, "cluster", "snapshot", ...args);
    const save = async (command: string, file: string, address: string): Promise<void> => {
      await snapshot(
        command,
        "save",
        world.path(file),
        "--endpoints",
        address,
        "--user",
        `root:${ROOT.password}`,
      );
      expect(readFileSync(world.path(file), "latin1").startsWith(STATE_MAGIC)).toBe(true);
    };

    const old = world.start(lattice(released), await world.seat("old"));
    const filling = await world.client(old);
    await fillKeys(filling);
    await fillUsers(filling);
    await save(LATTICE, "of-old", old.address);

    const seat = await world.seat("new");
    await snapshot(LATTICE, "restore", world.path("of-old"), ...world.restoreFlags(seat));
    const current = world.start(CURRENT, seat);
    expect(await pictureOf(await world.client(current, { user: ROOT }))).toEqual(
      await pictureOf(await world.client(old, { user: ROOT })),
    );
    await save(released, "by-old-command", current.address);
    await save(LATTICE, "by-new-command", current.address);
  },
);
