/** Snapshots move between each release and this one. */
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { LoneProcess } from "../harness/clusters/lone-process.ts";
import { CURRENT, runCluster } from "../harness/clusters/programs.ts";
import { STATE_MAGIC } from "../../packages/consensus/cluster/src/machine/state-stream.ts";
import {
  fillKeys,
  fillUsers,
  pictureOf,
  ROOT,
} from "../../packages/consensus/cluster/test/restore/sample-data.ts";
import { lattice } from "../../packages/proof/testkit/src/clusters/index.ts";
import { releasedCommand, RELEASES, sampleOf } from "../harness/releases/index.ts";
import { temporaryDirectory } from "../harness/temporary-directory.ts";

const AS_ROOT = ["--user", `root:${ROOT.password}`];

it.each(sampleOf(RELEASES, ["0.1"]))(
  "snapshots of release %s restore, and both commands save its format",
  async (release) => {
    const directory = temporaryDirectory();
    const runReleased = (...words: string[]) =>
      promisify(execFile)(process.execPath, [
        releasedCommand(release),
        "cluster",
        ...words,
        "--timeout",
        "2m",
      ]);
    const save = async (
      run: typeof runReleased | typeof runCluster,
      name: string,
      { address }: LoneProcess,
    ) => {
      const file = join(directory, name);
      await run("snapshot", "save", file, "--endpoints", address, ...AS_ROOT);
      expect(readFileSync(file, "latin1").startsWith(STATE_MAGIC)).toBe(true);
      return file;
    };

    const old = await LoneProcess.start(lattice(releasedCommand(release)));
    const filling = await old.client();
    await fillKeys(filling);
    await fillUsers(filling);
    const current = await LoneProcess.create(CURRENT);
    await runCluster("snapshot", "restore", await save(runCluster, "of-old", old), ...current.restoreFlags);
    current.start();
    const expected = await pictureOf(await old.client({ user: ROOT }));
    expect(await pictureOf(await current.client({ user: ROOT }))).toEqual(expected);
    await save(runReleased, "by-old-command", current);
    await save(runCluster, "by-new-command", current);
  },
);
