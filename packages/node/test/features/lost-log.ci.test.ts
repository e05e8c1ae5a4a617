import { readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Store } from "@lattice/kernel";
import { adviceIn, advises, formatStoreId, LatticeError, say } from "@lattice/model";
import { Role } from "@lattice/systemstore";
import { expect, it } from "vitest";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { codeOf } from "../../../../test/harness/code-of.ts";
import { createChild, createRoot, get, put, redeem, share } from "../../../../test/harness/nodes/steps.ts";
import type { Node } from "../../src/index.ts";
import { exported, imported } from "../backups.ts";

const HOUR_MS = 3_600_000;

/** Ann owns a root and its child. Ben has her writes to both, and a write of Zed in the child is cut. */
async function team(mesh: Mesh) {
  const ann = await mesh.node("ann");
  const ben = await mesh.node("ben");
  const zed = await mesh.node("zed");
  const root = await createRoot(ann);
  const child = await createChild(ann, root);
  await put(child, "price", "10");
  for (const guest of [ben, zed]) await share(ann, root, guest);
  await mesh.until(() => [ben, zed].every((node) => node.entries()[1]?.store !== undefined));
  await zed.sync(zed.open("child"));
  await put(zed.open("child"), "price", "0");
  await ann.sync(child);
  await zed.close();
  await ann.roles.change(root, {
    member: zed.self,
    role: Role.UNSPECIFIED,
    sinceMs: mesh.clock.now() - HOUR_MS,
  });
  await put(root, "k", "hers");
  for (const store of [root, child]) await ann.sync(store);
  expect(await get(child, "price")).toBe("10");
  const folderOf = ({ id }: Store) => join(mesh.directoryOf("ann"), "stores", formatStoreId(id));
  return { ann, ben, link: ben.link(ben.open("notes")), root: folderOf(root), child: folderOf(child) };
}

const lose = (folder: string): void => rmSync(join(folder, "intentions"), { recursive: true });

function overwrite(folder: string): void {
  const path = join(folder, "intentions", "log.db");
  writeFileSync(path, readFileSync(path).fill(0xa5, 8192));
}

const adviceOf = (node: Node): string[] =>
  node.entries().map(({ problem }) =>
    adviceIn(problem)
      .map(({ kind }) => kind)
      .join(),
  );

async function expectWhole(ann: Node, ben: Node): Promise<void> {
  expect(await get(ann.open("notes"), "k")).toBe("hers");
  expect(await get(ann.open("child"), "price")).toBe("10");
  for (const name of ["notes", "child"]) {
    await put(ann.open(name), "after", "v");
    await ann.sync(ann.open(name));
    expect(await get(ben.open(name), "after")).toBe("v");
    expect(ben.open(name).log.forkCount()).toBe(0);
  }
}

it("a child stays closed without its root, keeps its name, and opens when the root is back", async () => {
  await using mesh = new Mesh({ hasRealDisks: true });
  const { ann, ben, root, child } = await team(mesh);
  await ann.close();
  renameSync(join(root, "intentions"), join(root, "saved"));
  rmSync(join(child, "state"), { recursive: true });
  const without = await mesh.node("ann");
  expect(() => without.open("notes")).toThrow("log.db is gone");
  expect(() => without.open("notes/child")).toThrow(/the root store is not open: .*log\.db is gone/);
  await expect(without.rebuild(without.resolve("child"))).rejects.toThrow("the root store is not open");
  await without.close();
  renameSync(join(root, "saved"), join(root, "intentions"));
  await expectWhole(await mesh.node("ann"), ben);
});

it("a root that fails closes its child, and a rebuild opens both", async () => {
  await using mesh = new Mesh({ hasRealDisks: true });
  const ann = await mesh.node("ann");
  const root = await createRoot(ann);
  await put(await createChild(ann, root), "k", "v");
  root.fail(new LatticeError("corrupt", "log.db is damaged"));
  await mesh.until(() => ann.resolve("child").store === undefined);
  await ann.rebuild(ann.resolve("notes"));
  expect(await get(ann.open("child"), "k")).toBe("v");
});

it.each([
  ["a root's log is gone", lose, ["root"]],
  ["a child's log is gone", lose, ["child"]],
  ["both logs are overwritten", overwrite, ["root", "child"]],
] as const)("a link restores the stores if %s, and the old files stay", async (_, spoil, spoiled) => {
  await using mesh = new Mesh({ hasRealDisks: true });
  const { ann, ben, link, ...folders } = await team(mesh);
  await ann.close();
  for (const each of spoiled) spoil(folders[each]);
  const again = await mesh.node("ann");
  expect(adviceOf(again)).toEqual([spoiled[0] === "root" ? "restore" : "", "restore"]);
  const entry = again.entries().find(({ isDamaged }) => isDamaged)!;
  expect(await again.rebuild(entry).catch((error: unknown) => advises(error, "restore"))).toBe(true);
  await redeem(again, link);
  await expectWhole(again, ben);
  for (const each of spoiled)
    expect(readdirSync(join(folders[each], "damaged-1"), { recursive: true })).toEqual(
      expect.arrayContaining([
        join("state", "state.db"),
        ...(spoil === lose ? [] : [join("intentions", "log.db")]),
      ]),
    );
});

it("a restored root keeps its child closed until the backup is in, and waits for later writes", async () => {
  await using mesh = new Mesh({ hasRealDisks: true });
  const { ann, ben, root } = await team(mesh);
  const file = await exported(ann);
  await put(ann.open("notes"), "later", "v");
  await ann.sync(ann.open("notes"));
  await ann.close();
  lose(root);
  mesh.cut(ann, ben);
  const interrupted = await mesh.node("ann");
  const empty = { storeIndex: 0, bodies: [], signatures: [], chunks: [] };
  await interrupted.importer.add(file.header.stores[0]!, empty, new AbortController().signal);
  await interrupted.close();

  const again = await mesh.node("ann");
  expect(say(again.resolve("child").problem)).toContain("the root store is not complete yet");
  await imported(again, file);
  expect(await get(again.open("child"), "price")).toBe("10");
  expect(await codeOf(put(again.open("notes"), "k", "too early"))).toBe("unavailable");
  mesh.heal(ann, ben);
  await again.sync(again.open("notes"));
  expect(await get(again.open("notes"), "later")).toBe("v");
  await expectWhole(again, ben);
});

it("a root from a backup before a revocation does not open the child to the removed member", async () => {
  await using mesh = new Mesh({ hasRealDisks: true });
  const ann = await mesh.node("ann");
  const zed = await mesh.node("zed");
  const root = await createRoot(ann);
  const child = await createChild(ann, root);
  await share(ann, root, zed);
  await mesh.until(() => zed.entries()[1]?.store !== undefined);
  await zed.sync(zed.open("child"));
  const file = await exported(ann);
  await zed.close();
  await ann.roles.change(root, { member: zed.self, role: Role.UNSPECIFIED });
  await put(child, "secret", "v");
  await ann.close();
  lose(join(mesh.directoryOf("ann"), "stores", formatStoreId(root.id)));

  mesh.skip(HOUR_MS);
  const again = await mesh.node("ann");
  await imported(again, file);
  const removed = await mesh.node("zed");
  for (const name of ["notes", "notes", "child"]) await removed.sync(removed.open(name));
  await again.sync(again.open("notes"));
  expect(await get(removed.open("child"), "secret")).toBeUndefined();
  expect(again.open("notes").gate.find("returning")).toBeDefined();
});

it("the user can go on with a backup from before the other members", async () => {
  await using mesh = new Mesh({ hasRealDisks: true });
  const ann = await mesh.node("ann");
  const ben = await mesh.node("ben");
  const root = await createRoot(ann);
  const file = await exported(ann);
  await share(ann, root, ben);
  await Promise.all([ann.close(), ben.close()]);
  lose(join(mesh.directoryOf("ann"), "stores", formatStoreId(root.id)));
  const again = await mesh.node("ann");
  await imported(again, file);
  expect(await codeOf(put(again.open("notes"), "k", "v"))).toBe("unavailable");
  expect(await again.returns.resume(again.open("notes"))).toBe(1);
  await put(again.open("notes"), "k", "v");
});

it("a backup restores the lost folders of a node that is the only member, which can write at once", async () => {
  await using mesh = new Mesh({ hasRealDisks: true });
  const ann = await mesh.node("ann");
  const root = await createRoot(ann);
  await put(await createChild(ann, root), "k", "v");
  const file = await exported(ann);
  await ann.close();
  rmSync(join(mesh.directoryOf("ann"), "stores"), { recursive: true });
  const again = await mesh.node("ann");
  await imported(again, file);
  expect(await get(again.open("child"), "k")).toBe("v");
  for (const name of ["notes", "child"]) {
    await put(again.open(name), "after", "v");
    expect(again.open(name).log.forkCount()).toBe(0);
  }
});
