import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it } from "vitest";

const root = join(import.meta.dirname, "../..");

it("the program in docs/build/apps.md prints what it says, and ends by itself", async () => {
  const [, program = ""] =
    /```ts\n([^]*?)```/.exec(readFileSync(join(root, "docs/build/apps.md"), "utf8")) ?? [];
  const [, promised] = /console\.log.*\/\/ (.*)/.exec(program) ?? [];
  const options = { cwd: join(root, "packages/sdk/app"), env: { ...process.env, NO_COLOR: "1" } };
  const { stdout } = await promisify(execFile)(
    process.execPath,
    ["--input-type=module", "-e", program],
    options,
  );
  expect(stdout).toBe(`${promised}\n`);
});
