/** A directory that a killed process has left, or that is read-only. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { expectRefusal, LATTICE, startNode, temporaryDirectory } from "../../harness/daemons/index.ts";
import { mayMount, onMount } from "../../harness/mount.ts";

it("a command says that no node is running after the node was killed", async () => {
  const node = await startNode();
  await node.kill();
  expect(existsSync(join(node.dataDirectory, "lattice.sock"))).toBe(true);
  expectRefusal(await node.run(["store", "list"]), "no node is running on", "lattice --daemon");
});

it.skipIf(!mayMount)("a data directory cannot be on a read-only file system", async () => {
  const path = temporaryDirectory();
  for (const each of [path, join(path, "data")]) {
    const answer = onMount({ path, options: "ro", program: LATTICE, args: ["--daemon", "--data", each] });
    expectRefusal(answer, `cannot use ${each} as data directory`);
  }
});
