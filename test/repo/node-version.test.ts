/** All places that name the required version of Node must agree. */
import { spawnSync } from "node:child_process";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { PACKAGE_PARENTS } from "../../scripts/workspace.ts";

const root = join(import.meta.dirname, "../..");
const read = (path: string): string => readFileSync(join(root, path), "utf8");

const manifests = globSync(`${PACKAGE_PARENTS}/*/package.json`, { cwd: root });
const neededBy = (path: string) => (JSON.parse(read(path)) as { engines: { node: string } }).engines.node;
const needed = neededBy("packages/model/package.json").replace(">=", "");

test("all packages need the same version of Node", () => {
  expect(needed).toMatch(/^\d+\.\d+$/);
  expect(new Set(manifests.map(neededBy))).toEqual(new Set([`>=${needed}`]));
});

test.each([
  ["packages/kernel/src/index.ts"],
  ["packages/consensus/cluster/src/index.ts"],
  ["apps/cli/src/lattice.ts"],
])("%s names the required version if Node is too old", (path) => {
  const older =
    "data:text/javascript,Object.defineProperty(process, 'versions', { value: { node: '22.1.9' } })";
  const { status, stderr } = spawnSync(
    process.execPath,
    ["--conditions=@lattice/source", "--import", older, join(root, path)],
    { encoding: "utf8" },
  );
  expect(status).toBe(1);
  expect(stderr).toMatch(
    new RegExp(`needs Node ${needed} or newer, and this is Node 22.1.9: install a newer one$`, "m"),
  );
});
