/** Copies, files and backups together with the releases. */
import { randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import {
  expectRefusal,
  IN_PROCESS,
  newNode,
  SharedStore,
  startNode,
  temporaryDirectory,
  type Release,
} from "../harness/daemons/index.ts";
import { releasesFrom, sampleOf } from "../harness/releases/index.ts";
import { until } from "../harness/until.ts";

async function pairWith(release: Release): Promise<{ ann: SharedStore; old: SharedStore; photo: string }> {
  const ann = new SharedStore(newNode(IN_PROCESS), "team");
  const old = new SharedStore(newNode({ release, hasTodaysCommands: release !== "0.1" }), "team");
  await Promise.all([ann.node.start(), old.node.start()]);
  await old.node.answer("node", "set-name", "eve");
  await ann.create();
  await ann.admit(old);
  await ann.child.answer("put a 1");
  await old.child.shows("get a", /1/);
  const path = join(temporaryDirectory(), "photo");
  writeFileSync(path, randomBytes(600_000));
  return { ann, old, photo: `@${path}` };
}

describe("beside a released node", () => {
  it("release 0.1 blocks the first file, and holds a child for a node that deletes it", async () => {
    const { ann, old, photo } = await pairWith("0.1");
    expectRefusal(await ann.run(`put cat ${photo}`), "files need a newer Lattice on eve");
    await ann.answer("store sync-children none");
    await until(() => ann.child.answer("store delete --yes"));
    expect(await old.child.answer("get a")).toBe("1");
  });

  it.each(sampleOf(releasesFrom("0.2"), ["0.2"]))(
    "release %s exchanges files, and stops counting once it has deleted a child",
    async (release) => {
      const { ann, old, photo } = await pairWith(release);
      await old.child.answer(`put cat ${photo} --wait 2`);
      await ann.child.answer("store files --drop");
      expect(await ann.child.answer("store files")).toMatch(/cat .* no +eve/);
      await old.child.answer("delete cat --wait 2");
      await ann.answer("store wait 2");
      await old.answer("store sync-children none");
      await old.child.answer("store delete --yes");
      await ann.answer("store sync-children none");
      expectRefusal(await ann.child.run("store delete --yes"), "may exist only on this node");
      expectRefusal(await ann.run("store wait 2 --wait-timeout 1s"), "eve does not keep this store");
    },
  );

  it.each(sampleOf(releasesFrom("0.2"), ["0.2", "0.3"]))(
    "a backup of release %s with a destroyed child restores the others",
    async (release) => {
      const old = new SharedStore(newNode({ release, hasTodaysCommands: true }), "team");
      await old.node.start();
      await old.create();
      await old.answer("store create zzz");
      const last = new SharedStore(old.node, "zzz");
      for (const store of [old.child, old.deep, last]) await store.answer("put a 1");
      await old.child.answer("store destroy --yes");
      const backup = join(temporaryDirectory(), "backup.lattice");
      const exported = await old.node.runProcess(["--store", "team", "store", "export", backup]);
      expect(exported.code, exported.err).toBe(0);
      const empty = await startNode(IN_PROCESS);
      await empty.answer("store", "import", backup);
      expect(await new SharedStore(empty, "zzz").answer("get a")).toBe("1");
      expect((await new SharedStore(empty, "team").child.run("get a")).code).toBe(1);
    },
  );
});
