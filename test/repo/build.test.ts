import { expect, it } from "vitest";
import { TURBO_BUILD } from "../../scripts/build.ts";
import { run } from "../../scripts/run.ts";

it("the build runs the scripts of the packages, and never itself", async () => {
  const { output } = await run([...TURBO_BUILD, "--dry=json"]);
  expect(output).toContain('"taskId": "@lattice/cli#build"');
  expect(output).not.toContain('launch.mjs scripts/build.ts"');
});
