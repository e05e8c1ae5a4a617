/** Runs the README's example with other ports and directories. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, vi } from "vitest";
import { freePort } from "../../../../test/harness/free-port.ts";
import { SteppedClock } from "../../../../test/harness/clusters/stepped-clock.ts";

it("the README's example starts a cluster and reads what it wrote", async () => {
  const readme = readFileSync(join(import.meta.dirname, "..", "README.md"), "utf8");
  let [, example] = /```ts\n([\s\S]*?)```/u.exec(readme)! as unknown as [string, string];
  for (const port of ["24801", "24802", "24803"])
    example = example.replaceAll(port, String(await freePort()));
  const directory = mkdtempSync(join(tmpdir(), "lattice-readme-"));
  example = example
    .replace("data-$", `${directory}/$$`)
    .replace('"@lattice/cluster/client"', '"../src/client/index.ts"')
    .replace('"@lattice/cluster"', '"../src/index.ts"');
  // In this directory, imports resolve as they do for users of the package.
  const file = join(import.meta.dirname, `readme-${process.pid}.ts`);
  using _ = SteppedClock.install();
  const said = vi.spyOn(console, "log").mockReturnValue();
  try {
    writeFileSync(file, example);
    await import(file);
    expect(said.mock.calls).toEqual([["hello"]]);
  } finally {
    said.mockRestore();
    rmSync(file, { force: true });
    rmSync(directory, { recursive: true, force: true });
  }
});
