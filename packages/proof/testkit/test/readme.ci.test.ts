/** Runs the example of the README. The tests that it registers belong to this file. */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, it } from "vitest";

const [, example] = /```ts\n([\s\S]*?)```/.exec(
  readFileSync(join(import.meta.dirname, "..", "README.md"), "utf8"),
)!;

// In this folder, so that imports resolve as in a user's test.
const file = join(import.meta.dirname, `readme-${process.pid}.ts`);
try {
  writeFileSync(file, example!);
  await import(pathToFileURL(file).href);
} finally {
  rmSync(file, { force: true });
}

it("the README's example has fewer than 20 lines", () => {
  expect(example!.trimEnd().split("\n").length).toBeLessThan(20);
});
