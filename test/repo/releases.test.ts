import { existsSync, globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { VERSION } from "../../packages/model/src/version.ts";
import { PACKAGE_PARENTS } from "../../scripts/workspace.ts";
import { RELEASES } from "../harness/releases/index.ts";

const root = join(import.meta.dirname, "../..");
const read = (path: string): string => readFileSync(join(root, path), "utf8");

test("the manifests and the deployments have the version of the code", () => {
  const manifests = globSync(["package.json", `${PACKAGE_PARENTS}/*/package.json`], { cwd: root });
  const versions = manifests.map((path) => (JSON.parse(read(path)) as { version: string }).version);
  expect(new Set(versions)).toEqual(new Set([VERSION]));
  for (const path of globSync("deploy/**/*.yaml", { cwd: root, exclude: ["**/alerts.yaml"] }))
    expect(read(path)).toContain(`localhost/lattice:${VERSION}\n`);
});

test("the tests go on with the data of each release", () => {
  const files = RELEASES.map((release) => `test/released/data-of-${release.replace(".", "-")}.ci.test.ts`);
  expect(files.filter((path) => !existsSync(join(root, path)))).toEqual([]);
});
