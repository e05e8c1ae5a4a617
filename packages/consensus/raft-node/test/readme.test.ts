/** Runs the example in the README. */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, it, vi } from "vitest";
import { SteppedClock } from "../../../../test/harness/clusters/stepped-clock.ts";

it("the example in the README prints what it promises", async () => {
  const readme = readFileSync(join(import.meta.dirname, "..", "README.md"), "utf8");
  const [, example] = /```ts\n([\s\S]*?)```/u.exec(readme)!;
  // The file is in this directory so that its imports resolve as they do for users of the package.
  const file = join(import.meta.dirname, `readme-${process.pid}.ts`);
  using _ = SteppedClock.install();
  const log = vi.spyOn(console, "log").mockImplementation(() => {});
  try {
    writeFileSync(file, example!.replaceAll(/@lattice\/raft-node(\/testing)?/g, "../src$1/index.ts"));
    await import(pathToFileURL(file).href);
    expect(log.mock.calls).toEqual([[40], [42]]);
  } finally {
    log.mockRestore();
    rmSync(file, { force: true });
  }
});
