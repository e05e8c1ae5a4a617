/** A team shares a store with a child and files, removes a member, loses a disk, and loses nothing. */
import { randomBytes } from "node:crypto";
import { existsSync, globSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import {
  expectRefusal,
  IN_PROCESS,
  SharedStore,
  startNode,
  temporaryDirectory,
  withIdentityOf,
  type Daemon,
} from "../harness/daemons/index.ts";
import { until } from "../harness/until.ts";

const CONTENT = randomBytes(600_000);

async function team(): Promise<{ folder: string; photo: string; stores: SharedStore[] }> {
  const folder = temporaryDirectory();
  // A node that stops hands over its files first, so Cara needs a process that can be killed.
  const nodes = await Promise.all([startNode(IN_PROCESS), startNode(IN_PROCESS), startNode()]);
  const stores = nodes.map((node) => new SharedStore(node, "team"));
  for (const [at, node] of nodes.entries())
    await node.answer("node", "set-name", ["ann", "ben", "cara"][at]!);
  await stores[0]!.create();
  for (const guest of stores.slice(1)) await stores[0]!.admit(guest);
  // The wait for a family leaves out the grandchild, which has no writes yet.
  for (const store of [stores[0]!, stores[0]!.deep]) await store.answer("store wait all");
  writeFileSync(join(folder, "photo"), CONTENT);
  return { folder, photo: `@${join(folder, "photo")}`, stores };
}

async function expectPhoto(store: SharedStore): Promise<void> {
  const copy = join(temporaryDirectory(), "copy");
  await store.answer(`get cat --output ${copy}`);
  expect(readFileSync(copy).equals(CONTENT)).toBe(true);
}

function chunksOf({ dataDirectory }: Daemon): string[] {
  return globSync(join(dataDirectory, "stores/*/files/*"));
}

it("a backup restores the file that only a removed member had", async () => {
  const { folder, photo, stores } = await team();
  const [ann, ben, cara] = stores as [SharedStore, SharedStore, SharedStore];
  for (const store of [ann, ben]) await store.answer("store files --fetch on-demand");
  await cara.deep.answer(`put cat ${photo}`);
  await ann.deep.shows("store files", /cat/);
  await cara.node.kill();

  const backup = join(folder, "backup.lattice");
  const incomplete = await ann.run(`store export ${backup}`);
  expect([incomplete.code, existsSync(backup)]).toEqual([1, true]);
  expect(incomplete.err).toContain('1 file in "team/team-child/team-deep" (cat)');
  expect(await ann.answer(`store import --dry-run ${backup}`)).toContain("intact: incomplete export");
  expect((await ann.run(`store export ${backup} --force`)).err).toContain("stays as it is");
  expect((await ann.run(`store export ${backup} --force --accept-incomplete`)).code).toBe(0);
  expectRefusal(await ann.run("peer revoke cara --yes"), "only cara may hold 1 file", "--force");

  await cara.node.start();
  await until(() => cara.answer("store wait ann --wait-timeout 1s"));
  await ann.deep.answer("store files --drop");
  expect(chunksOf(ann.node)).toEqual([]);
  expect(await ann.answer("peer revoke cara --dry-run")).toMatch(/at risk +1 file .*\(cat\)/);
  expect(await ann.answer("peer revoke cara --yes")).toMatch(/fetched +1 file/);
  await ann.answer(`store export ${backup} --force`);

  await Promise.all([ann, ben, cara].map(({ node }) => node.kill()));
  const back = new SharedStore(await withIdentityOf(ann.node), "team");
  await back.node.answer("store", "import", backup);
  await expectPhoto(back.deep);
  expect(await back.answer("store verify")).toMatch(/file count +1/);
});

it("a sync without a running node succeeds only once the files have arrived, also in a child", async () => {
  const { photo, stores } = await team();
  const [ann, ben, cara] = stores as [SharedStore, SharedStore, SharedStore];
  await ann.answer("store files --fetch on-demand");
  await ben.node.stop();
  await cara.deep.answer(`put cat ${photo}`);
  await ann.deep.shows("store files", /cat/);
  await cara.node.kill();

  const early = await ben.run("--embedded store sync");
  expect(early.code).not.toBe(0);
  expect(early.err).toContain('not in sync: this node lacks 1 file in "team/team-child/team-deep" (cat)');

  await cara.node.start();
  await ben.answer("--embedded store sync");
  await Promise.all([ann, cara].map(({ node }) => node.kill()));
  await ben.node.start();
  await expectPhoto(ben.deep);
});
