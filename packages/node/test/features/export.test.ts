import { expect, it } from "vitest";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { codeOf } from "../../../../test/harness/code-of.ts";
import { createChild, createRoot, get, put, share } from "../../../../test/harness/nodes/steps.ts";
import { exported, imported, type File } from "../backups.ts";

const HOUR_MS = 3_600_000;
const { signal } = new AbortController();

const countOf = ({ batches }: File): number => batches.flatMap(({ bodies }) => bodies).length;

it("members without a connection converge through files, with new child stores", async () => {
  await using mesh = new Mesh();
  const ann = await mesh.node("ann");
  const ben = await mesh.node("ben");
  const notes = await createRoot(ann);
  const his = await share(ann, notes, ben);
  await ann.sync(notes);
  mesh.cut(ann, ben);
  await createChild(ann, notes);
  await put(notes, "k", "hers");
  await put(his, "k", "his");
  const there = await exported(ann);
  expect(await imported(ben, there)).toEqual([]);
  await put(ben.open("child"), "k", "below");
  const back = await exported(ben, { since: there.header });
  expect(countOf(back)).toBe(2);
  await imported(ann, back);
  expect(notes.state!.digest()).toEqual(his.state!.digest());
  expect(await get(ann.open("child"), "k")).toBe("below");
});

it("the check refuses a child store's export until the root lists the child and its writers", async () => {
  await using mesh = new Mesh();
  const ann = await mesh.node("ann");
  const ben = await mesh.node("ben");
  const copy = await mesh.node("copy");
  const notes = await createRoot(ann);
  await imported(copy, await exported(ann));
  await createChild(ann, notes);
  const early = await ann.exporter.begin(ann.open("child"), { acceptAhead: false, signal });
  expect(() => copy.importer.check(early.header)).toThrow('does not list "child" yet');
  await imported(copy, await exported(ann));
  await share(ann, notes, ben);
  await imported(ben, await exported(ann));
  await put(ben.open("child"), "k", "his");
  const { header } = await ben.exporter.begin(ben.open("child"), { acceptAhead: false, signal });
  expect(() => copy.importer.check(header)).toThrow('does not know all writers of "child"');
  await imported(copy, await exported(ann));
  expect(() => copy.importer.check(header)).not.toThrow();
});

it("a restored node cannot write in the middle of an import, and increments are exact after a fork", async () => {
  await using mesh = new Mesh();
  const ann = await mesh.node("ann");
  await put(await createRoot(ann), "k", "1");
  const first = await exported(ann);
  for (const value of ["2", "3"]) await put(ann.open("notes"), "k", value);
  const second = await exported(ann, { since: first.header });
  await ann.close();
  mesh.device("ann").loseDisk();
  const restored = await mesh.node("ann");
  expect(await imported(restored, first)).toEqual([]);
  const notes = restored.open("notes");
  await put(notes, "branch", "1");
  await expect(
    restored.importer.add(second.header.stores[0]!, second.batches[0]!, AbortSignal.abort()),
  ).rejects.toThrow("abort");
  expect(await codeOf(put(notes, "branch", "2"))).toBe("unavailable");
  await imported(restored, second);
  expect(notes.log.forkCount()).toBe(1);
  const third = await exported(restored, { since: second.header });
  expect(countOf(third)).toBe(1);
  expect(countOf(await exported(restored, { since: third.header }))).toBe(0);

  const reader = await mesh.node("reader");
  await expect(imported(reader, { ...first, batches: [] })).rejects.toThrow("are missing");
  for (const file of [first, second, third, first]) await imported(reader, file);
  expect(reader.open("notes").state!.digest()).toEqual(notes.state!.digest());
});

/** Ann has lost her disk, and her node has stopped after the root of her backup, before its child. */
async function partlyRestored(mesh: Mesh) {
  const ann = await mesh.node("ann");
  const ben = await mesh.node("ben");
  const notes = await createRoot(ann);
  await createChild(ann, notes);
  await put(ann.open("child"), "k", "below");
  await share(ann, notes, ben);
  await ben.syncChildren(ben.open("notes"), signal);
  const file = await exported(ann);
  await ann.close();
  mesh.device("ann").loseDisk();
  const interrupted = await mesh.node("ann");
  mesh.cut(interrupted, ben);
  for (const batch of file.batches.filter(({ storeIndex }) => storeIndex === 0))
    await interrupted.importer.add(file.header.stores[0]!, batch, signal);
  await interrupted.adoptChildren(interrupted.open("notes"));
  await interrupted.close();
  return { restored: await mesh.node("ann"), ben, file };
}

it("a partly imported store refuses reads, writes and exports until the import is repeated", async () => {
  await using mesh = new Mesh();
  const { restored, file } = await partlyRestored(mesh);
  for (const store of [restored.open("notes"), restored.open("child")]) {
    await expect(get(store, "k")).rejects.toThrow("repeat the import");
    await expect(put(store, "k", "fork")).rejects.toThrow("repeat the import");
  }
  await expect(exported(restored)).rejects.toThrow("repeat the import");
  expect(restored.warnings().join()).toContain("repeat the import");
  const status = await mesh.device("ann").client.store.status({ store: "child" });
  expect(status.warnings.join()).toContain("repeat the import");
  await imported(restored, file);
  expect(restored.warnings().join()).not.toContain("repeat the import");
  expect(await get(restored.open("child"), "k")).toBe("below");
  await put(restored.open("child"), "k", "later");
  expect(restored.open("child").log.forkCount()).toBe(0);
});

it("a partly imported store can be deleted, and imported again", async () => {
  await using mesh = new Mesh();
  const { restored, file } = await partlyRestored(mesh);
  await restored.lifecycle.delete(restored.resolve("notes"), { force: true, signal });
  expect(restored.entries()).toEqual([]);
  await imported(restored, file);
  expect(await get(restored.open("child"), "k")).toBe("below");
});

it("a member completes a partly imported store", async () => {
  await using mesh = new Mesh();
  const { restored, ben } = await partlyRestored(mesh);
  mesh.heal(restored, ben);
  await ben.sync(ben.open("notes"));
  await ben.syncChildren(ben.open("notes"), signal);
  await mesh.until(() => restored.open("child").gate.check("read") === undefined);
  expect(await get(restored.open("child"), "k")).toBe("below");
});

it("writes that are dated ahead leave only on request, and then stay offered", async () => {
  await using mesh = new Mesh();
  const { clock } = mesh.device("ann");
  const ann = await mesh.node("ann");
  const ben = await mesh.node("ben");
  const notes = await createRoot(ann);
  clock.jump(HOUR_MS);
  await put(notes, "k", "1");
  const { id } = notes.replica.ownChain.tip();
  clock.jump(-HOUR_MS);
  await expect(exported(ann)).rejects.toThrow("1 hour ahead");
  expect(notes.replica.offered.has(id)).toBe(false);
  const file = await exported(ann, { acceptAhead: true });
  await put(notes, "k", "2");
  expect(notes.replica.offered.has(id)).toBe(true);
  await ann.rebuild(ann.resolve("notes"));
  await put(ann.open("notes"), "k", "3");
  expect(ann.open("notes").replica.offered.has(id)).toBe(true);
  await expect(imported(ben, file)).rejects.toThrow("ahead of this node's clock");
});
