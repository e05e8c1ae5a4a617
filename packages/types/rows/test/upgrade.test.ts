/** An encrypted child with a window moves from schema 1 to schema 2, before and after its checkpoints. */
import { sha256 } from "@lattice/model";
import { syncStores, verifyStore, type Store } from "@lattice/kernel";
import { copiedSnapshot, switchStore, writeSnapshot } from "@lattice/kernel/internal/pruning";
import { expect, test } from "vitest";
import { Device } from "../../../../test/harness/stores/device.ts";
import { logOf } from "../../../../test/harness/stores/team.ts";
import { rows, type RowsClient } from "../src/index.ts";
import { changeOf, fileNamed, INSERT } from "./replicas.ts";

type Rows = Store<RowsClient>;

async function snapshotOf(store: Rows): Promise<Uint8Array[]> {
  const parts: Uint8Array[] = [];
  await writeSnapshot(store, {
    lastWseq: store.durableWseq,
    put: async (index, part) => void (parts[index] = part),
  });
  return parts;
}

async function switched(device: Device, store: Rows, parts: readonly Uint8Array[]): Promise<Rows> {
  const [genesis, name] = [logOf(store)[0]!, sha256(parts[0]!)];
  const { type, outerRoles: roles, author: self } = store;
  const source = copiedSnapshot({ name, snapshot: name }, (index) => parts[index]!);
  const live = { store, close: () => store.close() };
  await switchStore(store.place!, device.random, { live, type, roles, self, clock: device.clock, source });
  return await device.openChild(rows, genesis);
}

const listOf = async (store: Rows) => (await store.methods.list({ table: "t" })).rows;
const bytesOf = (parts: readonly Uint8Array[]): number => parts.reduce((sum, { length }) => sum + length, 0);

test("rows keep their conflicts and authors, all members agree, and snapshots shrink", async () => {
  const annsDevice = await Device.found("ann", { isEncrypted: true });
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
  const [before, old] = [await listOf(ann), await snapshotOf(ann)];
  expect(before[0]!.conflicts).toHaveLength(1);

  ben = await switched(bensDevice, ben, old);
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
