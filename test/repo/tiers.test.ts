import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { root } from "../../scripts/run.ts";
import { checkBudget } from "../../scripts/tiers/budget.ts";
import { filesOf, TEST_GROUPS } from "../../scripts/tiers/test-groups.ts";

it("the budget refuses too many seconds, and a file without any", () => {
  const seconds = { a: 1000, b: 680, c: 1 };
  expect(checkBudget(["a", "b"], seconds).ok).toBe(true);
  expect(checkBudget(["a", "b", "c"], seconds)).toEqual({
    ok: false,
    output: expect.stringContaining("1681 s"),
  });
  expect(checkBudget(["d"], seconds)).toEqual({ ok: false, output: expect.stringContaining("--record d") });
});

it("each pattern of a group names a file, so that none leaves CI by a new name", () => {
  const patterns = TEST_GROUPS.flatMap(({ files }) => files);
  expect(patterns.filter((pattern) => globSync(pattern, { cwd: root }).length === 0)).toEqual([]);
});

it("no test of `pnpm verify` skips itself on another system, which would fail the run there", () => {
  const skipping = filesOf("verify").filter((file) =>
    /\.(skip|run)If\(/.test(readFileSync(join(root, file), "utf8")),
  );
  expect(skipping).toEqual(["packages/proof/check/test/porcupine-data.test.ts"]);
});
