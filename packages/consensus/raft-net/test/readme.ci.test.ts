/** Runs the example in the README. */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, vi } from "vitest";

it("the example in the README prints what it promises", async () => {
  const readme = readFileSync(join(import.meta.dirname, "..", "README.md"), "utf8");
  const [, example] = /```ts\n([\s\S]*?)```/u.exec(readme)!;
  // The file is in this directory so that its imports resolve as they do for users of the package.
  const file = join(import.meta.dirname, `readme-${process.pid}.ts`);
  const log = vi.spyOn(console, "log").mockImplementation(() => {});
  try {
    writeFileSync(file, example!.replace('"@lattice/raft-net"', '"../src/index.ts"'));
    await import(file);
    expect(log.mock.calls).toEqual([["Ann from 1, hello"]]);
  } finally {
    log.mockRestore();
    rmSync(file, { force: true });
  }
});
