/** Writes too much to the small file system in its first directory. Exits with an error if a check fails. */
import { deepStrictEqual as same } from "node:assert";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { NodeProcess } from "../../../apps/cli/demo/node-process.ts";

const [small, data] = process.argv.slice(2) as [string, string];
const node = new NodeProcess(data);
const earlier = join(small, "earlier.csv");

writeFileSync(earlier, "as it was");
try {
  await node.start();
  await node.answer("store", "create", "--root");
  await node.run(["put", "k", "-"], "v".repeat(200_000));
  for (const name of ["a.lattice", "a.jsonl", "a.csv", "a.tsv"])
    await expectFull(["store", "export"], join(small, name));
  await expectFull(["store", "export", "--force"], earlier);
  await expectFull(["get", "k", "--output"], join(small, "value"));
} finally {
  await node.stop();
}

async function expectFull(words: readonly string[], path: string): Promise<void> {
  const err = `error: cannot write ${path}: the disk is full; free some space, or choose another place\n`;
  same(await node.run([...words, path]), { code: 1, out: "", err });
  same([readdirSync(small), readFileSync(earlier, "utf8")], [["earlier.csv"], "as it was"]);
}
