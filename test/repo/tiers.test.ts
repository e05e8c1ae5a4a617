import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { root, toSlashes } from "../../scripts/run.ts";
import { SOAK_ONLY } from "../../scripts/tiers/soak-only.ts";
import { filesOf, TEST_GROUPS, testFiles } from "../../scripts/tiers/test-groups.ts";

const quickFiles = filesOf("verify");

it("each test file of the repository belongs to a tier", () => {
  const all = globSync("**/*.{test,spec}.{js,jsx,mjs,cjs,ts,tsx,mts,cts}", {
    cwd: root,
    // The starter's own test runs in the trial of the packages.
    exclude: ["**/node_modules", "**/dist", "apps/create/template"],
  });
  const groups = testFiles();
  expect(all.length).toBeGreaterThan(900);
  const strays = all.map(toSlashes).filter((file) => !groups.has(file));
  expect(strays, 'name each file NAME.test.ts, and put it into a folder "test" of its package').toEqual([]);
});

it("soak alone runs only the files that its list names one by one", () => {
  expect(filesOf("soak").toSorted()).toEqual(Object.keys(SOAK_ONLY));
});

it("each pattern of a group names a file, so that none changes its tier with its name", () => {
  const patterns = TEST_GROUPS.flatMap(({ files, except = [] }) => [...files, ...except]).flatMap(
    alternativesOf,
  );
  expect(patterns.filter((pattern) => globSync(pattern, { cwd: root }).length === 0)).toEqual([]);
});

it.each([
  "apps/cli",
  "packages/wire/http",
  ...["files", "keeper", "net", "runtime", "storage"].map((name) => `packages/${name}`),
])("`pnpm verify` has tests of %s", (folder) =>
  expect(quickFiles.filter((file) => file.startsWith(`${folder}/`))).not.toEqual([]),
);

it("no test of `pnpm verify` skips itself on another system, which would fail the run there", () => {
  const skipping = quickFiles.filter((file) =>
    /\.(skip|run)If\(/.test(readFileSync(join(root, file), "utf8")),
  );
  expect(skipping).toEqual(["packages/proof/check/test/porcupine-data.test.ts"]);
});

/** Expands braces, so that each name in them must exist. */
function alternativesOf(pattern: string): string[] {
  const [braces, names] = /\{(.*?)\}/.exec(pattern) ?? [];
  if (braces === undefined) return [pattern];
  return names!.split(",").flatMap((name) => alternativesOf(pattern.replace(braces, name)));
}
