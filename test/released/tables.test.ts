/** Tables that release 0.3 has made, before and after they get schema 2, and snapshots that later releases copy or read in place. */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import {
  expectRefusal,
  IN_PROCESS,
  SharedStore,
  startNode,
  temporaryDirectory,
  withIdentityOf,
  type Daemon,
} from "../harness/daemons/index.ts";
import { releasesFrom, sampleOf } from "../harness/releases/index.ts";
import { until } from "../harness/until.ts";

const OLD = { release: "0.3", hasTodaysCommands: true } as const;
const tablesAt = (node: Daemon): SharedStore => new SharedStore(node, "tables");

async function updated(old: Daemon): Promise<Daemon> {
  await old.stop();
  return await startNode({ ...IN_PROCESS, directory: old.dataDirectory });
}

function expectSame(...nodes: Daemon[]): Promise<void> {
  return until(async () =>
    expect(new Set(await Promise.all(nodes.map((node) => tablesAt(node).digest()))).size).toBe(1),
  );
}

describe("tables of release 0.3", () => {
  it("sync with it until they are upgraded, and keep their conflicts and authors", async () => {
    const [oldAnn, ben] = await Promise.all([startNode(OLD), startNode(OLD)]);
    await Promise.all([oldAnn.answer("node", "set-name", "ann"), ben.answer("node", "set-name", "ben")]);
    await oldAnn.answer("store", "create", "team", "--root", "--encrypt");
    await oldAnn.answer("store", "create", "tables", "--store", "team", "--type", "rows", "--window", "1h");
    await tablesAt(oldAnn).answer("insert issues --new id=a1 title=first");
    await oldAnn.admit(ben, "--store", "team");
    await until(() => tablesAt(ben).answer("get issues a1"));
    await tablesAt(ben).answer(
      'write {"table":"issues","id":"a1","fields":{"title":"rival"},"seen":{}} --wait all',
    );
    await tablesAt(oldAnn).answer("store erase --yes");
    const conflict = /issues +a1 +title +rival \(ben\), first \(ann\)$/;
    const backup = join(temporaryDirectory(), "team.lattice");
    expect((await oldAnn.runProcess(["--store", "team", "store", "export", backup])).code).toBe(0);

    const ann = await updated(oldAnn);
    await tablesAt(ann).answer("insert issues id=a2 title=second --wait all");
    await tablesAt(ann).answer("store erase --yes");
    await tablesAt(ben).answer("insert issues id=a3 title=third --wait all");
    await expectSame(ann, ben);
    expectRefusal(await tablesAt(ann).run("insert costs@author --new amount=60"), "store upgrade");

    await tablesAt(ann).answer("store upgrade --yes");
    await tablesAt(ben).shows("store status", /paused/);
    await tablesAt(ann).answer("insert costs@author --new amount=60");
    const newBen = await updated(ben);
    await tablesAt(ann).answer("store erase --yes --force");
    await expectSame(ann, newBen);
    for (const node of [ann, newBen]) {
      await tablesAt(node).shows("conflicts", conflict);
      await tablesAt(node).shows("list issues", /a1 +rival +ann.*\na2 +second +ann.*\na3 +third +ben/);
      await tablesAt(node).shows("count costs@author", /^1$/);
    }

    const restored = await withIdentityOf(ann);
    await Promise.all([ann.stop(), newBen.stop()]);
    await restored.answer("store", "import", backup);
    await tablesAt(restored).shows("conflicts", conflict);
  });
});

describe("a state that reads its snapshot in place", () => {
  // Release 0.4 rebuilds such a state as a copy. Later releases keep it.
  it.each(sampleOf(releasesFrom("0.4"), ["0.4"]))(
    "has the digest of release %s, and opens whole there and back",
    async (release) => {
      const released = { ...OLD, release };
      const [ann, ben] = await Promise.all([startNode(released), startNode(IN_PROCESS)]);
      await ann.answer("store", "create", "team", "--root", "--encrypt");
      await ann.answer("store", "create", "tables", "--store", "team", "--type", "rows", "--window", "1h");
      await tablesAt(ann).answer("insert issues --new id=a1 title=first");
      await tablesAt(ann).answer("insert issues id=a2 title=second");
      await tablesAt(ann).answer("store erase --yes");
      await ann.admit(ben, "--store", "team");
      await until(() => tablesAt(ben).answer("get issues a1"));
      await expectSame(ann, ben);
      await tablesAt(ben).answer("update issues a2 title=changed --wait all");
      await expectSame(ann, ben);
      const digest = await tablesAt(ann).digest();
      await Promise.all([ann.stop(), ben.stop()]);

      const directory = ben.dataDirectory;
      const copiesFirstRow = (): boolean =>
        globSync(join(directory, "stores/*/state/state.db")).some((file) =>
          readFileSync(file).includes('"first"'),
        );
      expect(copiesFirstRow()).toBe(false);
      for (const options of [released, IN_PROCESS]) {
        const node = await startNode({ ...options, directory });
        expect(await tablesAt(node).answer("list issues")).toMatch(/a1 +first.*\na2 +changed/);
        expect(await tablesAt(node).digest()).toBe(digest);
        await node.stop();
        expect(copiesFirstRow()).toBe(release === "0.4");
      }
    },
  );
});
