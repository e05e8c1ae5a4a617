/** The exports of an encrypted store. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryDirectory } from "../harness.ts";
import { RealNode } from "../real-node.ts";

const FIXTURE = join(import.meta.dirname, "../exports/encrypted.lattice");
/** The identity of the owner in that export. Its phrase is that of `RealNode`. */
const OWNER_SEED = new Uint8Array(32).fill(9);

test("a signed export has no key, value, name or content, and its identity opens it", async () => {
  const directory = temporaryDirectory();
  const file = join(directory, "photo");
  const backup = join(directory, "backup.lattice");
  const content = "secret-content ".repeat(40_000);
  writeFileSync(file, content);
  const ann = await RealNode.serving("secret-node", { seed: OWNER_SEED });
  await ann.answer("account save --name secret-person --phrase");
  await ann.answer("store create secret-root --root --encrypt");
  await ann.answer("store create secret-child --window 1h");
  for (const store of ["secret-root", "secret-child"])
    await ann.answer(`put secret-key secret-value --store ${store}`);
  await ann.answer("store erase --yes --store secret-child");
  await ann.answer(`put secret-file @${file}`);
  const exported = await ann.run(`store export ${backup}`);
  expect([exported.code, exported.err.includes("can read it")]).toEqual([0, false]);
  expect(readFileSync(backup).includes("secret-")).toBe(false);
  expect(await ann.run("store export - --format jsonl")).toMatchObject({
    out: expect.stringContaining("secret-value"),
    err: expect.stringContaining("the store is encrypted, but this export is not"),
  });
  await ann.runtime.close();

  const restored = await RealNode.serving("restored", { seed: OWNER_SEED });
  expect(await restored.answer(`store import --dry-run ${backup}`)).toContain("is intact");
  await restored.answer(`store import ${backup}`);
  expect(await restored.answer("get secret-key --store secret-child")).toBe("secret-value");
  expect((await restored.run("get secret-file --store secret-root")).out === content).toBe(true);
  await restored.answer("store verify");
});

test("a saved export opens with the identity of its owner", async () => {
  const ann = await RealNode.serving("ann", { seed: OWNER_SEED });
  await ann.answer(`store import ${FIXTURE}`);
  expect(await ann.answer("list --store garden")).toBe("KEY   VALUE\nrose  white\nvine  green");
  expect(await ann.answer("get tulip --store beds")).toBe("red");
});

test("a saved export stays locked on another node, until the phrase opens it", async () => {
  const tablet = await RealNode.serving("tablet");
  expect((await tablet.run(`store import ${FIXTURE}`)).err).toContain(
    'run "store import" again with --phrase',
  );
  expect(await tablet.answer("store status")).toMatch(/^locked count +2$/m);
  expect(await tablet.run("get rose")).toMatchObject({
    code: 1,
    err: expect.stringContaining("lacks the key"),
  });
  await tablet.answer(`store import ${FIXTURE} --phrase`);
  expect(await tablet.answer("get rose --store garden")).toBe("white");
  expect(await tablet.answer("get tulip --store beds")).toBe("red");
  await tablet.answer("put rose red");
  await tablet.answer("put tulip yellow --store beds");
  expect(await tablet.answer("store status")).not.toContain("locked");
});

test("the phrase restores a saved export with a pruned child in one step", async () => {
  const tablet = await RealNode.serving("tablet");
  await tablet.answer(`store import ${FIXTURE} --phrase`);
  expect(await tablet.answer("get rose --store garden")).toBe("white");
  expect(await tablet.answer("get tulip --store beds")).toBe("red");
  await tablet.answer("put tulip yellow --store beds");
  await tablet.answer(`store import ${FIXTURE} --phrase`);
  expect(await tablet.answer("get tulip --store beds")).toBe("yellow");
});

test("a saved export of level 4 shows the write that was kept after a removal, and not the later one", async () => {
  const reader = await RealNode.serving("reader");
  await reader.answer(`store import ${join(import.meta.dirname, "../exports/kept-writes.lattice")}`);
  expect(await reader.answer("list")).toBe("KEY     VALUE\nbefore  1");
  await reader.answer("store verify");
});

test("a saved export with tickets has the users that their closing has kept, and opens with a phrase that was added later", async () => {
  const reader = await RealNode.serving("reader");
  await reader.answer(`store import ${join(import.meta.dirname, "../exports/tickets.lattice")} --phrase`);
  expect(await reader.answer("list")).toBe("KEY   VALUE\nben   1\ncara  1");
  expect(await reader.answer("peer invites")).toMatch(/2 of 3 have joined/);
  const { peers, phrases } = await reader.client.store.listPeers({ store: "team" });
  expect(peers.map(({ name }) => name).sort()).toEqual(["ann", "ben", "ben (reader)", "cara"]);
  expect(phrases!.phrases.map(({ name }) => name)).toEqual(["ben"]);
  await reader.answer("store verify");
});
