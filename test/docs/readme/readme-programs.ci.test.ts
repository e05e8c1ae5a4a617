import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { expectProgramRuns, programsIn } from "../../harness/docs/readme-project.ts";

const readme = readFileSync(new URL("../../../README.md", import.meta.url), "utf8");
const [embedded, reducer, ...others] = programsIn(readme, "js");

it("the README's embedded store prints what it shows", () => {
  expectProgramRuns(readme, { file: "main.mjs", code: embedded! });
});

it("the README's reducer converges on what it shows", () => {
  expectProgramRuns(readme, { file: "main.mjs", code: reducer! });
});

it("the README has no other program", () => {
  expect(others).toEqual([]);
});
