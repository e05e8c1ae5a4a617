/** Tests with full disks: a small file system in its own namespace, and limits of a process. */
import { spawnSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { temporaryDirectory } from "../../../../test/harness/temporary-directory.ts";
import { startChild, type Child } from "../child.ts";

const NAME_SPACE = ["unshare", "--user", "--map-root-user", "--mount"];
const mayMount =
  spawnSync(NAME_SPACE[0]!, [...NAME_SPACE.slice(1), "mount", "-t", "tmpfs", "tmpfs", "/mnt"]).status === 0;

/** Makes system calls fail. */
const TRACE = ["strace", "--follow-forks", "--quiet=all"];
const mayTrace = spawnSync(TRACE[0]!, [...TRACE.slice(1), "--output=/dev/null", "true"]).status === 0;

describe.skipIf(!mayMount)("a storage on a full disk", () => {
  const scenarios = [
    "journal",
    "reopen on a full disk",
    "large transactions",
    "file to be moved",
    "lazy",
    "writing out",
    "checkpoints",
    "commit of LMDB",
  ];

  it.each(scenarios)(
    "keeps acknowledged writes, can be read, and continues when there is space: %s",
    async (scenario) => {
      const directory = temporaryDirectory();
      const child = startChild({
        program: "faults/disk-full.program.ts",
        args: [scenario, directory],
        before: NAME_SPACE,
        shell: `mount -t tmpfs -o size=8m tmpfs '${directory}' && exec "$@"`,
      });
      await expectSuccess(child);
    },
  );
});

it.each(["limit for files", "checkpoints under a limit"])(
  "a storage at a size limit keeps acknowledged writes, and can be read: %s",
  async (scenario) => {
    const directory = temporaryDirectory();
    const child = startChild({
      program: "faults/disk-full.program.ts",
      args: [scenario, directory],
      // The shell counts in blocks of 512 or 1,024 bytes. If the signal is ignored, the write fails with an error.
      shell: `trap '' XFSZ; ulimit -f 600; exec "$@"`,
    });
    await expectSuccess(child);
  },
);

it.skipIf(!mayTrace)(
  "a storage keeps acknowledged writes, and continues after occasional write errors",
  async () => {
    const directory = temporaryDirectory();
    const fault = "--inject=pwrite64,fdatasync,fsync:error=EIO:when=60+11";
    const before = [...TRACE, "--output=/dev/null", fault];
    await expectSuccess(
      startChild({
        program: "faults/disk-full.program.ts",
        args: ["errors now and then", directory],
        before,
      }),
    );
    await expectSuccess(
      startChild({ program: "faults/disk-full.program.ts", args: ["after errors", directory] }),
    );
  },
);

/** Ignores the error output, because LMDB prints failed writes there. */
async function expectSuccess(child: Child): Promise<void> {
  const { how, errors } = await child.ended;
  expect(how, errors).toBe(0);
}
