import { spawnSync } from "node:child_process";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";
import { temporaryDirectory } from "../../../test/harness/temporary-directory.ts";

const folder = fileURLToPath(new URL("..", import.meta.url));

function program(): string {
  const [, code] = /```ts\n([\s\S]*?)```/.exec(readFileSync(join(folder, "README.md"), "utf8")) ?? [];
  return code!;
}

/** Each block continues the one before it. */
function allBlocks(): string {
  const blocks = readFileSync(join(folder, "README.md"), "utf8").matchAll(/```ts\n([\s\S]*?)```/g);
  return Array.from(blocks, ([, code]) => code).join("");
}

it("the README's program has at most 25 lines", () => {
  expect(program().trimEnd().split("\n").length).toBeLessThanOrEqual(25);
});

it("the README's examples run as shown", () => {
  const scratch = temporaryDirectory();
  // Located in the package, so that its imports resolve as for a user.
  const file = join(folder, "test", `readme-${process.pid}.ts`);
  try {
    writeFileSync(file, allBlocks());
    const options = ["--no-warnings", "--conditions=@lattice/source"];
    const { stdout, stderr } = spawnSync(process.execPath, [...options, file, join(scratch, "store")], {
      encoding: "utf8",
    });
    expect(stderr).toBe("");
    expect(stdout).toBe("hello = world\nhello = world\nhi = from the phone\nhi = from the phone\n");
  } finally {
    rmSync(file, { force: true });
  }
});
