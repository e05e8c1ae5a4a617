/** Nothing that keeps data runs on Windows, and each part says so in one line. The platform is faked. */
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { bundle } from "../../scripts/bundle/bundle.ts";
import { packageFolder } from "../../scripts/workspace.ts";

const root = join(import.meta.dirname, "../..");
const folder = mkdtempSync(join(tmpdir(), "lattice-windows-"));
const WINDOWS = "data:text/javascript,Object.defineProperty(process, 'platform', { value: 'win32' })";
const REFUSAL = "Lattice does not run on Windows: use WSL 2";

afterAll(() => rmSync(folder, { recursive: true }));

function runOnWindows(...words: string[]): { status: number | null; lines: string[] } {
  const { status, stdout, stderr } = spawnSync(process.execPath, ["--import", WINDOWS, ...words], {
    cwd: root,
    encoding: "utf8",
  });
  return { status, lines: (stdout + stderr).trimEnd().split("\n") };
}

test.each([["apps/cli/src/lattice.ts"], ["scripts/need-node.mjs"], ["scripts/prepare.mjs"]])(
  "%s refuses",
  (path) => {
    expect(runOnWindows(path)).toEqual({ status: 1, lines: [expect.stringContaining(REFUSAL)] });
  },
);

test("the libraries load without native code, and refuse to open a directory", async () => {
  const data = join(folder, "data");
  mkdirSync(data);
  const source = (name: string): string => JSON.stringify(join(root, packageFolder(name), "src/index.ts"));
  writeFileSync(
    join(folder, "program.ts"),
    `import { startClusterMember } from ${source("cluster")};
     import { openStore } from ${source("kernel")};
     import { kvstore } from ${source("kvstore")};
     import { openRuntime } from ${source("runtime")};
     const directory = ${JSON.stringify(join(data, "new"))};
     for (const open of [
       () => openStore({ directory, type: kvstore }),
       () => openRuntime({ dataDirectory: directory }),
       () => startClusterMember({ name: "one", dataDirectory: directory, client: {}, peer: {} }),
     ]) await open().catch((error) => console.log(error.code, error.message));`,
  );
  await bundle({
    name: "absent",
    entries: { program: join(folder, "program.ts") },
    outdir: join(folder, "dist"),
  });
  const refusal = expect.stringContaining(`failed-precondition ${REFUSAL}`) as string;
  expect(runOnWindows(join(folder, "dist/program.js"))).toEqual({
    status: 0,
    lines: [refusal, refusal, refusal],
  });
  expect(readdirSync(data)).toEqual([]);
});

test.each(["package.json", "pnpm-lock.yaml"])("%s names no binary for Windows", (path) => {
  expect(readFileSync(join(root, path), "utf8")).not.toMatch(/[-/]win32-/);
});
