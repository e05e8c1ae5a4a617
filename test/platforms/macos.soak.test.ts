/**
 * Linux with what differs on macOS: LMDB as it is built there, with System V semaphores and pages of 16 KiB, the calls of
 * `macos.ts`, and a loopback with only one address.
 *
 * Only soak runs this file, because it takes over two minutes alone.
 */
import { globSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { projectsOf } from "../../scripts/tiers/test-groups.ts";
import type { Command } from "../docs/running-program.ts";
import { suiteDirectory, temporaryDirectory } from "../harness/temporary-directory.ts";
import { outputOf, runToEnd } from "./run-to-end.ts";

const root = join(import.meta.dirname, "../..");
const folder = suiteDirectory();
const lmdb = realpathSync(join(root, "packages/storage/node_modules/lmdb"));
const SOURCES = ["--conditions=@lattice/source", "--no-warnings"];

beforeAll(async () => {
  const core = join(lmdb, "dependencies/lmdb/libraries/liblmdb");
  const node = join(root, `node_modules/node-linux-${process.arch}/include/node`);
  const includes = [core, join(lmdb, "dependencies/lz4/lib"), join(lmdb, "../node-addon-api"), node];
  const flags = [
    "-c",
    "-fPIC",
    "-w",
    "-DMDB_MAXKEYSIZE=0",
    "-DNAPI_DISABLE_CPP_EXCEPTIONS",
    ...includes.map((each) => `-I${each}`),
  ];
  const asOnMac = [
    "-O1",
    "-DMDB_USE_SYSV_SEM",
    "-D_GNU_SOURCE",
    "-include",
    "unistd.h",
    "-include",
    join(import.meta.dirname, "macos/pages.h"),
  ];
  const inC = [
    ...["mdb.c", "midl.c", "chacha8.c"].map((file) => join(core, file)),
    join(lmdb, "dependencies/lz4/lib/lz4.c"),
  ];
  const place = { cwd: folder };
  await Promise.all([
    outputOf(["cc", ...flags, ...asOnMac, ...inC], place),
    outputOf(["c++", ...flags, "-std=c++20", ...globSync(join(lmdb, "src/*.cpp"))], place),
    outputOf(
      ["cc", "-shared", "-fPIC", join(import.meta.dirname, "macos/sysctl.c"), "-o", "sysctl.so"],
      place,
    ),
  ]);
  await outputOf(["c++", "-shared", ...globSync("*.o", { cwd: folder }), "-o", "lmdb.node"], place);
});

/** It has semaphores, a network and mounts of its own, in which our build hides the installed ones. */
function onMac(...words: readonly string[]): Command {
  const steps = [
    "ip link set lo up",
    "ip address add 127.0.0.1/32 dev lo",
    "ip address del 127.0.0.1/8 dev lo",
    `for file in "${lmdb}"/../@lmdb/*/*.node; do mount --bind "${folder}/lmdb.node" "$file"; done`,
    `LD_PRELOAD="${folder}/sysctl.so" exec "$@"`,
  ];
  return [
    "unshare",
    "--mount",
    "--net",
    "--ipc",
    "sh",
    "-ec",
    steps.join("\n"),
    "sh",
    process.execPath,
    ...words,
  ];
}

it("two databases never share their semaphores, as they would with the calls of Linux", async () => {
  const run = (calls: string) => {
    const cwd = temporaryDirectory("/dev/shm");
    return runToEnd(onMac(...SOURCES, join(import.meta.dirname, "macos/same-key.program.ts"), cwd, calls), {
      cwd,
    });
  };
  expect((await run("linux")).output).toBe("");
  expect(await run("macos")).toEqual({ code: 0, output: "written\n", errors: "" });
});

/** Only Linux gives LMDB a private map of its lock file. */
const STORAGE_TESTS = globSync("packages/storage/test/**/!(lock-map.ci).test.ts", { cwd: root });

it.each([
  ["of storage", [...STORAGE_TESTS, "packages/proof/testkit/test/lmdb-storage.ci.test.ts"]],
  ["of `pnpm verify`", projectsOf("verify")],
])("the tests %s pass", async (_, choice) => {
  const vitest = [
    "node_modules/vitest/vitest.mjs",
    "run",
    "--config=test/platforms/macos/vitest.config.ts",
    "--reporter=dot",
  ];
  const env = Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^(VITEST|LATTICE_LONG)/.test(name)),
  );
  expect(await outputOf(onMac(...vitest, ...choice), { cwd: root, env })).toMatch(/Test Files +\d+ passed/);
});
