import { expect, test } from "vitest";
import type { rowsV1 } from "../src/index.ts";
import { replica, type Replica } from "./replicas.ts";

async function tableWith(...rows: readonly object[]): Promise<Replica> {
  const ann = replica("ann");
  await ann.methods.load({ table: "t", rows: rows.map((row) => JSON.stringify(row)), new: true });
  return ann;
}

function idsOf({ rows }: rowsV1.DumpReply): string[] {
  return rows.map((row) => (JSON.parse(row) as { id: string }).id);
}

test("a dump with ids lists those that exist", async () => {
  const ann = await tableWith({ id: "a" }, { id: "b" }, { id: "c" }, { id: "d" });
  await ann.methods.delete({ table: "t", id: "d" });
  expect(idsOf(await ann.methods.dump({ table: "t", ids: ["c", "d", "e", "", "a", "a"] }))).toEqual([
    "a",
    "c",
  ]);
});

test("the rows that meet a condition come in pages", async () => {
  const ids = ["a", "b", "c", "d", "e", "f", "g", "h"];
  const ann = await tableWith(...ids.map((id) => ({ id, n: id === "b" ? 2 : 1, text: "x".repeat(250_000) })));
  const where = '{"n":{"in":[1,"2"]}}';
  const first = await ann.methods.dump({ table: "t", where });
  const second = await ann.methods.dump({ table: "t", where, cursor: first.next });
  expect([idsOf(first), idsOf(second)]).toEqual([
    ["a", "c", "d", "e", "f"],
    ["g", "h"],
  ]);
  expect(second.next).toHaveLength(0);
  await expect(ann.methods.dump({ table: "t", where, ids })).rejects.toThrow("either ids or where");
});
