/** A kill does not show a missing sync, so this looks at the system calls. */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { startChild } from "./child.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

const mayTrace = spawnSync("strace", ["--output=/dev/null", "true"]).status === 0;

it.skipIf(!mayTrace)("each frame is written with O_DSYNC, in new segments and after a restart", async () => {
  const record = join(temporaryDirectory(), "calls");
  const only = ["--seccomp-bpf", "--successful-only", "--trace=openat,pwrite64"];
  const before = ["strace", "--follow-forks", ...only, `--output=${record}`];
  const program = "synced-writes.program.ts";
  const { how, errors } = await startChild({ program, args: [temporaryDirectory()], before }).ended;
  expect(how, errors).toBe(0);

  const isSyncedByFd = new Map<string, boolean>();
  const frames: boolean[] = [];
  for (const line of readFileSync(record, "utf8").split("\n")) {
    const opened = /openat\(.* = (\d+)$/.exec(line)?.[1];
    if (opened !== undefined) isSyncedByFd.set(opened, line.includes("O_DSYNC"));
    // Only the frames of the program's entries have three sectors.
    const written = /pwrite64\((\d+), .* = 1536$/.exec(line)?.[1];
    if (written !== undefined) frames.push(isSyncedByFd.get(written)!);
  }
  expect(frames).toEqual(Array.from({ length: 10 }, () => true));
});
