/** The built command, with some of its native libraries. */
import { spawnSync } from "node:child_process";
import { cpSync, globSync, mkdirSync, rmSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { suiteDirectory, temporaryDirectory } from "../harness/temporary-directory.ts";

const root = join(import.meta.dirname, "../..");
const folder = suiteDirectory();
const PARTS = ["@lmdb", "@koromix", "@chainsafe", "@matrixai", "@node-datachannel"];

beforeAll(() => {
  const filter = (path: string) => !/\.map$|dist.(web|types)$/.test(path);
  for (const part of ["dist", "package.json"])
    cpSync(join(root, "apps/cli", part), join(folder, part), { recursive: true, filter });
});

function runWithout(missing: string): { status: number | null; stdout: string; lines: string[] } {
  rmSync(join(folder, "node_modules"), { recursive: true, force: true });
  const scopes = PARTS.filter((each) => each !== missing);
  for (const path of globSync(
    scopes.map((scope) => `node_modules/${scope}/*`),
    { cwd: root },
  )) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    symlinkSync(join(root, path), join(folder, path));
  }
  const words = ["--embedded", "--data", temporaryDirectory(), "--listen", "127.0.0.1", "--browsers"];
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [join(folder, "dist/lattice.js"), ...words],
    {
      input: "store create --root\nput hello world\nget hello\n",
      encoding: "utf8",
      env: { ...process.env, NODE_PATH: "" },
    },
  );
  return { status, stdout, lines: stderr.trimEnd().split("\n") };
}

it.each([
  ["@chainsafe", "QUIC's native library"],
  ["@matrixai", "pages cannot connect by webtransport"],
  ["@node-datachannel", "pages cannot connect by webrtc"],
])("without %s, a node works and warns once", (missing, warning) => {
  const lines = [expect.stringContaining(`warning: ${warning}`)];
  expect(runWithout(missing)).toEqual({ status: 0, stdout: "world\n", lines });
});

it.each([
  ["@lmdb", "lmdb"],
  ["@koromix", "koffi"],
])("without %s, it says what to install", (missing, name) => {
  const lines = [
    expect.stringMatching(`^error: the native code of ${name} for .* with its optional dependencies$`),
  ];
  expect(runWithout(missing)).toEqual({ status: 1, stdout: "", lines });
});
