import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { expectProgramRuns, programsIn } from "../../../test/harness/docs/readme-project.ts";
import { freePort } from "../../../test/harness/free-port.ts";

const readme = readFileSync(new URL("../README.md", import.meta.url), "utf8");
/** Each block continues the one before it. */
const blocks = programsIn(readme, "ts");

it("the README syncs two copies in at most 25 lines", () => {
  const start = blocks.slice(0, 2).join("");
  expect(start).toContain("await syncStores(");
  expect(start.trimEnd().split("\n").length).toBeLessThanOrEqual(25);
});

it("the README's examples run as shown", async () => {
  const code = blocks.join("").replaceAll("8642", String(await freePort()));
  expectProgramRuns(readme, { file: "main.mts", code });
});
