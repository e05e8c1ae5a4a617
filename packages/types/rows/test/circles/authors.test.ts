/** The rule `author` in a circle, where not even an admin writes under another person's name. */
import { toHex } from "@lattice/model";
import { circleIdOf } from "@lattice/store/internal/circles";
import { expect, it } from "vitest";
import { storedCircleTable } from "../../src/circles/index.ts";
import { sealValue } from "../../src/circles/sealed-value.ts";
import { rowsV1 } from "../../src/index.ts";
import { authorsId } from "../../src/rules.ts";
import { REMOVED } from "../../src/state/content.ts";
import { DELETE, INSERT } from "../replicas.ts";
import { club, syncAll, tableIn } from "./club.ts";

/** Ben has written to Ann, who is the owner. */
async function chat() {
  const { ann, ben } = await club();
  const address = { people: [ann.key, ben.key] };
  const row = { table: tableIn(address, { rule: "author" }), id: authorsId(toHex(ben.key), "a") };
  await ben.write({ kind: INSERT, ...row, fields: { text: "I owe you 10", note: "paid" } });
  await ann.pull(ben);
  return { ann, ben, address, row };
}

it("lets an admin delete another person's row and undo that, but not change or insert one", async () => {
  const { ann, ben, row } = await chat();
  const refusal = /is not yours, and in a circle only its author may change it/;
  await expect(ann.write({ ...row, fields: { text: "I owe you 1000" } })).rejects.toThrow(refusal);
  await expect(ann.write({ kind: INSERT, ...row, id: `${row.id}2`, fields: {} })).rejects.toThrow(refusal);

  const undo = await ann.write({ kind: DELETE, ...row });
  expect(await ann.select({ table: row.table })).toEqual([]);
  await ann.undo(undo);
  expect(await ann.select({ table: row.table })).toMatchObject([{ author: ben.key }]);
});

it.each([
  ["a value", '"I owe you 1000"', { text: "I owe you 1000", note: "paid" }],
  ["a removal", REMOVED, { note: "paid" }],
])("shows a row as the admin's while it has %s from an earlier release", async (_what, content, fields) => {
  const { ann, ben, address, row } = await chat();
  const circle = (await ann.device.cipher.circles()).get(address);
  const table = storedCircleTable({ circleId: circleIdOf(address), name: "notes", rule: "author" });
  const value =
    content === REMOVED ? content : sealValue(circle, { table, id: row.id, field: "text" }, content);
  const supersedes = (await ann.select({ table }))[0]!.writes.map(({ id }) => id);
  const edit = { table, id: row.id, supersedes, cells: [{ field: "text", value, supersedes }] };
  await ann.store.submit({ rows: [rowsV1.RowWrite.create(edit)], hasRules: true });
  await syncAll(ann, ben);
  expect(await ben.read({ table: row.table })).toEqual({ [row.id]: fields });
  expect(await ben.select({ table: row.table })).toMatchObject([{ author: ann.key }]);

  await ben.write({ ...row, fields: { text: "I owe you 10" } });
  expect(await ben.select({ table: row.table })).toMatchObject([{ author: ben.key }]);
});
