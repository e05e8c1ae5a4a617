/** Runs the example in the README. */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { etcdserverpb } from "@lattice/etcd-proto";
import { expect, it, vi } from "vitest";

it("the example in the README reads a value from an earlier revision", async () => {
  const readme = readFileSync(join(import.meta.dirname, "..", "README.md"), "utf8");
  const [, example] = /```ts\n([\s\S]*?)```/u.exec(readme)!;
  // The file is in this directory so that its imports resolve as they do for users of the package.
  const file = join(import.meta.dirname, `readme-${process.pid}.ts`);
  const said = vi.spyOn(console, "log").mockReturnValue();
  try {
    writeFileSync(file, example!.replace('"@lattice/mvcc"', '"../src/index.ts"'));
    await import(pathToFileURL(file).href);
    const [[revision], [answer]] = said.mock.calls as [[string], [etcdserverpb.RangeResponse]];
    expect(revision).toBe("revision 3");
    expect(answer.kvs.map(({ value }) => Buffer.from(value).toString())).toEqual(["1"]);
  } finally {
    said.mockRestore();
    rmSync(file, { force: true });
  }
});
