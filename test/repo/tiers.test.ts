import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { root, toSlashes } from "../../scripts/run.ts";
import { filesOf, testFiles } from "../../scripts/tiers/test-groups.ts";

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

it.each(filesOf("soak"))("%s says why CI does not run it", (file) =>
  expect(readFileSync(join(root, file), "utf8")).toMatch(
    /Only soak runs this file, because it (needs|takes over two minutes alone)/,
  ),
);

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
