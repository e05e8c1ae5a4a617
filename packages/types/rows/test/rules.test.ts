/** Who may write the rows of a table. A forged op is one that no method would submit. */
import { admit, openStore, revoke, syncStores, verifyStore } from "@lattice/kernel";
import { toHex } from "@lattice/model";
import { MemoryReplica, type ReplicaOptions } from "@lattice/testkit";
import { describe, expect, test } from "vitest";
import { temporaryDirectory } from "../../../../test/harness/temporary-directory.ts";
import { rows, rowsV1 } from "../src/index.ts";
import { authorsId, storedName } from "../src/rules.ts";
import { changeOf, DELETE, INSERT, select, UPSERT, write, type Replica } from "./replicas.ts";

const COSTS = storedName("costs", "author");
const PRICES = storedName("prices", "admins");

const member = (author: string, options?: Partial<ReplicaOptions>) =>
  new MemoryReplica(rows, { author, ...options });

async function amountsOf(on: Replica, table = COSTS): Promise<unknown[]> {
  return (await select(on, { table })).map(({ fields }) => JSON.parse(fields).amount);
}

/** Ben has entered 60, and the others have that. */
async function team() {
  const ann = member("ann", { role: "admin" });
  const ben = member("ben");
  const cara = member("cara");
  const cost = { table: COSTS, id: authorsId(toHex(ben.author), "taxi") };
  await write(ben, { ...cost, kind: INSERT, fields: { amount: 60 } });
  for (const other of [ann, cara]) other.pull(ben);
  const supersedes = [ben.log[0]!.op.id];
  const forged = { ...cost, supersedes, cells: [{ field: "amount", value: "0.01", supersedes }] };
  return { ann, ben, cara, cost, forged };
}

describe("under the rule author", () => {
  test("the person's devices and admins write a row, and others get an error", async () => {
    const { ann, ben, cara, cost } = await team();
    const phone = member("phone", { person: "ben" });
    phone.pull(ben);
    await write(phone, { ...cost, fields: { amount: 61 } });
    ann.pull(phone);
    await write(ann, { ...cost, fields: { amount: 62 } });
    const drafts = [
      { fields: { amount: 0.01 } },
      { kind: DELETE },
      { kind: UPSERT, id: `${cost.id}2` },
      { kind: INSERT, id: "x" },
    ];
    for (const draft of drafts)
      await expect(write(cara, { ...cost, ...draft })).rejects.toMatchObject({
        code: "permission-denied",
        message: expect.stringContaining('of "costs" is not yours'),
      });
    expect(cara.log).toHaveLength(1);
    cara.pull(ann);
    expect(await amountsOf(cara)).toEqual([62]);
  });

  test("a forged op is cut whole, also its rows in other tables", async () => {
    const { ben, cara, forged } = await team();
    cara.submit({ hasRules: true, rows: [{ table: "t", id: "a" }, forged] });
    cara.submit({ hasRules: true, rows: [{ ...forged, isDeleted: true, cells: [] }] });
    ben.pull(cara);
    expect([await amountsOf(ben), await select(ben), ben.refused.size]).toEqual([[60], [], 0]);
  });

  test("an op that hides its rule, or has a rich text, is refused", async () => {
    const { ben, forged } = await team();
    ben.submit({ rows: [forged] });
    ben.submit({ hasRules: true, rows: [{ ...forged, texts: [{ field: "note" }] }] });
    ben.submit({ hasRules: true, rows: [{ ...forged, table: "costs\x1fnobody" }] });
    expect([await amountsOf(ben), ben.refused.size]).toEqual([[60], 3]);
  });

  test("a demotion takes an admin's edit back, and revives nothing that the author has replaced since", async () => {
    const { ann, ben, cost } = await team();
    await write(ann, { ...cost, fields: { amount: 1 } });
    ben.pull(ann);
    const demotion = [{ id: ann.log[1]!.op.id, role: "writer" as const }];
    ann.reapply(demotion);
    expect(await amountsOf(ann)).toEqual([60]);
    await write(ben, { ...cost, kind: DELETE });
    ben.reapply(demotion);
    expect(await amountsOf(ben)).toEqual([]);
  });
});

test("people name a rule with @, and their rows get ids that name them", async () => {
  const ann = member("ann", { role: "admin" });
  const ben = member("ben");
  const fields = '{"amount":5}';
  const { id } = await ben.methods.insert({ table: "costs@author", fields, new: true });
  expect(id).toMatch(new RegExp(`^${toHex(ben.author).slice(0, 32)}-`));
  await expect(ben.methods.insert({ table: "prices@admins", fields, new: true })).rejects.toThrow(
    'only admins may write the rows of "prices"',
  );
  await ann.methods.insert({ table: "prices@admins", fields, new: true });
  ben.pull(ann);
  expect([await amountsOf(ben), await amountsOf(ben, PRICES)]).toEqual([[5], [5]]);
  await write(ben, { kind: INSERT, table: "costs@author", fields: { amount: 6 } });
  expect((await ben.methods.tables({})).tables.map(({ name }) => name)).toEqual([
    "costs@author",
    "costs@author@writers",
    "prices@admins",
  ]);
  expect((await ben.methods.get({ table: "costs@author@writers", id: "a" })).row!.fields).toBe(
    '{"amount":6}',
  );
});

test("a writer cannot take the name of a table with a rule first", async () => {
  const ann = member("ann", { role: "admin" });
  const old = member("old", { schema: 1 });
  await write(old, { kind: INSERT, table: "prices@admins" });
  ann.pull(old);
  await ann.methods.insert({ table: "prices@admins", fields: '{"amount":5}', new: true });
  expect([await amountsOf(ann, PRICES), await old.methods.count({ table: "prices@admins" })]).toEqual([
    [5],
    { count: 1 },
  ]);
  expect((await old.methods.list({ table: "prices@admins" })).rows).toHaveLength(1);
});

test("real stores cut a forged op alike, and keep the author's rows after a removal", async () => {
  await using ann = await openStore({ directory: temporaryDirectory(), type: rows });
  await using ben = await openStore({ directory: temporaryDirectory(), type: rows, copyOf: ann });
  await using cara = await openStore({ directory: temporaryDirectory(), type: rows, copyOf: ann });
  for (const other of [ben, cara]) await admit(ann, other.author);
  await syncStores(ann, ben);
  const cost = { table: COSTS, id: authorsId(toHex(ben.author), "taxi") };
  await ben.methods.write({ changes: [changeOf({ ...cost, kind: INSERT, fields: { amount: 60 } })] });
  await syncStores(ben, cara);
  const forged = { hasRules: true, rows: [{ ...cost, cells: [{ field: "amount", value: "0.01" }] }] };
  const { id } = await cara.state!.parts.commandContext({}).submit(rowsV1.RowsOp.create(forged));
  await syncStores(cara, ann);
  await revoke(ann, ben.author);
  await syncStores(ann, cara);
  for (const store of [ann, cara]) {
    const { row } = await store.methods.get({ table: "costs@author", id: cost.id });
    expect([row!.fields, row!.conflicts, store.state!.poisonReason(id)]).toEqual([
      '{"amount":60}',
      [],
      "cut",
    ]);
    expect((await verifyStore(store)).problems).toEqual([]);
  }
});

test("a write keeps its rules beside a table without one, also when its ids are replaced", async () => {
  const ann = member("ann", { role: "admin" });
  await write(ann, { kind: INSERT, table: PRICES }, { kind: INSERT });
  await write(ann, { kind: INSERT, id: "plain" });
  const payloads = ann.log.map(({ op }) => rows.replaceIds!(op.payload as rowsV1.RowsOp, (id) => id));
  expect(payloads.map(({ hasRules }) => hasRules)).toEqual([true, undefined]);
});
