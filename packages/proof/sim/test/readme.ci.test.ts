import { spawnSync } from "node:child_process";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";

const folder = join(import.meta.dirname, "..");

it("the program in the README runs unchanged", () => {
  const [, program] = /```ts\n([\s\S]*?)```/.exec(readFileSync(join(folder, "README.md"), "utf8"))!;
  // In the package, so that imports resolve as they do for users.
  const file = join(folder, "test", `readme-${process.pid}.ts`);
  try {
    writeFileSync(file, program!);
    const options = ["--no-warnings", "--conditions=@lattice/source"];
    const { stdout, stderr } = spawnSync(process.execPath, [...options, file], { encoding: "utf8" });
    expect(stderr).toBe("");
    expect(stdout).toBe("no rule was broken\n");
  } finally {
    rmSync(file, { force: true });
  }
});
