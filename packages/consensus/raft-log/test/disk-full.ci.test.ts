/** Tests real faults of a disk: a small file system that is full, and system calls that fail. */
import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";
import { startChild } from "./child.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

const NAME_SPACE = ["unshare", "--user", "--map-root-user", "--mount"];
const mayMount =
  spawnSync(NAME_SPACE[0]!, [...NAME_SPACE.slice(1), "mount", "-t", "tmpfs", "tmpfs", "/mnt"]).status === 0;

it.skipIf(!mayMount)(
  "a log keeps its acknowledged writes on a full disk, and works again once there is space",
  async () => {
    const directory = temporaryDirectory();
    const child = startChild({
      program: "disk-full.program.ts",
      args: [directory],
      before: NAME_SPACE,
      shell: `mount -t tmpfs -o size=4m tmpfs '${directory}' && exec "$@"`,
    });
    const { how, errors } = await child.ended;
    expect(how, errors).toBe(0);
  },
);

/** strace can make system calls fail. */
const TRACE = ["strace", "--follow-forks", "--quiet=all"];
const mayTrace = spawnSync(TRACE[0]!, [...TRACE.slice(1), "--output=/dev/null", "true"]).status === 0;

it.skipIf(!mayTrace)(
  "a log keeps its acknowledged writes when some writes fail, and works again after reopening",
  async () => {
    const directory = temporaryDirectory();
    const before = [...TRACE, "--output=/dev/null", "--inject=pwrite64,fdatasync:error=EIO:when=30+37"];
    const program = "failing-disk.program.ts";
    const failing = await startChild({ program, args: [directory, "failing"], before }).ended;
    expect(failing.how, failing.errors).toBe(0);
    const after = await startChild({ program, args: [directory, "whole"] }).ended;
    expect(after.how, after.errors).toBe(0);
  },
);
