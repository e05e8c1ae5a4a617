/** An encrypted child with a window before and after its checkpoints: its move to schema 2, and its searches. */
import { LatticeError, sha256 } from "@lattice/model";
import { syncStores, verifyStore, type Store } from "@lattice/kernel";
import { unlock } from "@lattice/kernel/internal";
import { copiedSnapshot, forgetDeleted, switchStore, writeSnapshot } from "@lattice/kernel/internal/pruning";
import { expect, test, vi } from "vitest";
import { StoreHolder } from "../../../../test/harness/stores/store-holder.ts";
import { logOf } from "../../../../test/harness/stores/team.ts";
import { rows, type RowsClient } from "../src/index.ts";
import { changeOf, DELETE, fileNamed, INSERT, UPSERT, type Draft } from "./replicas.ts";

type Rows = Store<RowsClient>;

async function snapshotOf(store: Rows): Promise<Uint8Array[]> {
  const parts: Uint8Array[] = [];
  await writeSnapshot(store, {
    lastWseq: store.durableWseq,
    put: async (index, part) => void (parts[index] = part),
  });
  return parts;
}

async function switched(device: StoreHolder, store: Rows, parts: readonly Uint8Array[]): Promise<Rows> {
  const genesis = logOf(store)[0]!;
  const name = sha256(parts[0]!);
  const { type, outerRoles: roles, author: self } = store;
  const source = copiedSnapshot({ name, snapshot: name }, (index) => parts[index]!);
  const live = { store, close: () => store.close() };
  await switchStore(store.place!, device.random, { live, type, roles, self, clock: device.clock, source });
  return await device.openChild(rows, genesis);
}

const listOf = async (store: Rows) => (await store.methods.list({ table: "t" })).rows;
const bytesOf = (parts: readonly Uint8Array[]): number => parts.reduce((sum, { length }) => sum + length, 0);

test("rows keep their conflicts and authors, all members agree, and snapshots shrink", async () => {
  const annsDevice = await StoreHolder.found("ann", { isEncrypted: true });
  const bensDevice = await annsDevice.admit("ben");
  let ann = await annsDevice.createChild({ ...rows, firstSchema: 1 }, { windowMs: 60_000 });
  const many = Array.from({ length: 200 }, (_, at) => ({
    id: `r${at}`,
    title: `Row ${at}`,
    rank: at,
    status: "todo",
  }));
  await ann.methods.write({
    changes: many.map(({ id, ...fields }) => changeOf({ kind: INSERT, id, fields })),
  });
  const first = { id: "a", title: "one", tags: ["x"], note: "text", $kinds: { tags: "set", note: "text" } };
  await ann.methods.load({ table: "t", new: true, rows: [JSON.stringify(first)] });
  await bensDevice.pull(annsDevice);
  let ben = await bensDevice.openChild(rows, logOf(ann)[0]!);
  await syncStores(ann, ben);
  await ann.methods.write({
    changes: [changeOf({ fields: { title: "Ann" }, files: [fileNamed("a.png", 7)] })],
  });
  await ben.methods.update({ table: "t", id: "a", fields: '{"title":"Ben"}' });
  await syncStores(ann, ben);
  const before = await listOf(ann);
  const old = await snapshotOf(ann);
  expect(before[0]!.conflicts).toHaveLength(1);

  ben = await switched(bensDevice, ben, old);
  await ben.state!.rebuilt();
  // Copies on different checkpoints cannot be compared.
  expect(ann.state!.summaries.compare(ben.state!.summaries.own())).toBe("unknown");
  await ann.raise({ schema: 2 });
  await ben.ingest(logOf(ann).slice(-2));
  for (const store of [ann, ben]) {
    await store.state!.rebuilt();
    expect([
      store.replica.projection.layout,
      await listOf(store),
      (await verifyStore(store)).problems,
    ]).toEqual([2, before, []]);
  }

  const parts = await snapshotOf(ben);
  expect(bytesOf(parts) / bytesOf(old)).toBeLessThan(0.1);
  ann = await switched(annsDevice, ann, parts);
  expect([await listOf(ann), ann.state!.digest()]).toEqual([before, ben.state!.digest()]);
});

test("a search finds the right rows after a cut, a late key, a rollback and an erasure", async () => {
  const annsDevice = await StoreHolder.found("ann", { isEncrypted: true });
  const bensDevice = await annsDevice.admit("ben");
  const carasDevice = await annsDevice.admit("cara");
  const ann = await annsDevice.createChild(rows, { windowMs: 60_000 });
  const put = (on: Rows, id: string, title: string) =>
    on.methods.write({ changes: [changeOf({ kind: UPSERT, id, fields: { title } })] });
  const copyOn = async (device: StoreHolder): Promise<Rows> => {
    await device.pull(annsDevice);
    const copy = await device.openChild(rows, logOf(ann)[0]!);
    await syncStores(ann, copy);
    return copy;
  };
  const found = async (on: Rows, operator = "contains"): Promise<string> => {
    const where = JSON.stringify({ title: { [operator]: "needle" } });
    return (await on.methods.list({ table: "t", where })).rows.map(({ id }) => id).join();
  };
  await put(ann, "a", "needle");
  const ben = await copyOn(bensDevice);
  const cara = await copyOn(carasDevice);
  await put(cara, "a", "hay");
  await annsDevice.pull(carasDevice);
  await bensDevice.pull(annsDevice);
  await syncStores(cara, ben);
  expect(await found(ben)).toBe("");

  await annsDevice.remove(carasDevice);
  await bensDevice.pull(annsDevice);
  const revocation = annsDevice.root.system.standingOf(cara.author)!.terms[0]!.revocations[0]!.name;
  await ann.reconsider();
  await ann.submitSystem({ oneofKind: "cut", cut: { revocation, member: cara.author, tips: [] } });
  await ben.reconsider();
  await ben.ingest(logOf(ann).slice(1));
  await ben.state!.rebuilt();
  expect(await found(ben)).toBe("a");

  await put(ann, "b", "needle");
  await ben.ingest(logOf(ann).slice(1));
  expect(await found(ben)).toBe("a");
  await bensDevice.pull(annsDevice);
  expect([await unlock(ben), await found(ben)]).toEqual([true, "a,b"]);

  await put(ben, "c", "hay");
  const disk = ben.logRows as unknown as { flush(): Promise<void>; rollback(): void };
  let meanwhile: string | undefined;
  vi.spyOn(disk, "flush").mockImplementationOnce(async () => {
    // This column is new, so it never sees the text that comes back.
    meanwhile = await found(ben, "search");
    disk.rollback();
    throw new LatticeError("disk-full", "the disk is full");
  });
  await expect(put(ben, "a", "hay")).rejects.toMatchObject({ code: "disk-full" });
  expect([meanwhile, await found(ben, "search")]).toEqual(["b", "a,b"]);

  await ben.methods.write({ changes: [changeOf({ kind: DELETE })] });
  await forgetDeleted(ben);
  expect(await found(ben)).toBe("b");
  expect(await found(await switched(bensDevice, ben, await snapshotOf(ben)))).toBe("b");
});

test("a snapshot gives the indexes that the writes have kept, also for rows that look alike", async () => {
  const device = await StoreHolder.found("ann");
  const store = await device.createChild(rows, { windowMs: 60_000 });
  const values = [1, -2, "a", "", true, false, null, [], {}, "long".repeat(600), ["long".repeat(600)]];
  const drafts: Draft[] = [
    ...values.flatMap((x) => [{ fields: { x } }, { fields: { x } }, { fields: { y: x } }]),
    { fields: { x: 1 }, id: "😀" },
    { fields: { x: 1 }, table: "u" },
    { fields: { x: 1 }, sets: [{ field: "s", add: ["1"] }] },
    ...[1, 2].map((byte) => ({ files: [fileNamed("a.png", byte)] })),
  ];
  await store.methods.write({
    changes: drafts.map((draft, at) => changeOf({ kind: INSERT, id: `r${at}`, ...draft })),
  });
  await store.methods.write({
    changes: [changeOf({ id: "r1", unset: ["x"] }), changeOf({ id: "r4", kind: DELETE })],
  });
  const texts = [{ id: "a" }, { id: "b", note: "text", $kinds: { note: "text" } }];
  await store.methods.load({ table: "v", new: true, rows: texts.map((row) => JSON.stringify(row)) });
  const indexesOf = ({ state }: Rows) =>
    rows.indexes!.tables.map((name) => [...state!.tables.table(name).range()]);
  const kept = indexesOf(store);
  expect(indexesOf(await switched(device, store, await snapshotOf(store)))).toEqual(kept);
});
