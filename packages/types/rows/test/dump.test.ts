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

function likeness(parts: Partial<rowsV1.Likeness>): rowsV1.Likeness {
  return { idEndings: [], fields: [], lines: [], prefixLength: 0, ...parts };
}

test("a dump with ids lists those that exist", async () => {
  const ann = await tableWith({ id: "a" }, { id: "b" }, { id: "c" }, { id: "d" });
  await ann.methods.delete({ table: "t", id: "d" });
  expect(idsOf(await ann.methods.dump({ table: "t", ids: ["c", "d", "e", "", "a", "a"] }))).toEqual([
    "a",
    "c",
  ]);
});

test("a row resembles a line by the end of its id, or by all values of one line", async () => {
  const ann = await tableWith(
    { id: "a", payee: " Cafe\u0301", n: 1 },
    { id: "b", payee: "Café", n: 2 },
    { id: "c", payee: "1.234,50", n: 2 },
    { id: "d", n: 3 },
    { id: "e-end", n: 4 },
  );
  const lines = ['["Café",1]', '["1234.50",2]', "[null,3]"];
  const like = likeness({ idEndings: ["end"], fields: ["payee", "n"], lines });
  expect(idsOf(await ann.methods.dump({ table: "t", like }))).toEqual(["a", "c", "d", "e-end"]);
});

test("rich texts and invalid names of fields rule out no row", async () => {
  const ann = await tableWith({ id: "a", body: "Hi", n: 1, $kinds: { body: "text" } }, { id: "b", n: 2 });
  const like = likeness({ fields: ["body", "x".repeat(5000), "n"], lines: ['["Hi",1,1]'] });
  expect(idsOf(await ann.methods.dump({ table: "t", like }))).toEqual(["a"]);
});

test("the last number is that of an existing row, after the prefix", async () => {
  const ids = ["p-r00000007", "q-r00000009", "q-r00000011", "r00000020"].map((id) => `${id}0123456789abc`);
  const ann = await tableWith(...ids.map((id) => ({ id })));
  await ann.methods.delete({ table: "t", id: ids[2]! });
  const reply = await ann.methods.dump({ table: "t", like: likeness({ prefixLength: 2 }) });
  expect(reply).toMatchObject({ rows: [], lastNumber: 9 });
  expect((await ann.methods.dump({ table: "t" })).lastNumber).toBeUndefined();
});

test("the rows that resemble a line come in pages", async () => {
  const ids = ["a", "b", "c", "d", "e", "f", "g", "h"];
  const ann = await tableWith(...ids.map((id) => ({ id, n: id === "b" ? 2 : 1, text: "x".repeat(250_000) })));
  const like = likeness({ fields: ["n"], lines: ["[1]"] });
  const first = await ann.methods.dump({ table: "t", like });
  const second = await ann.methods.dump({ table: "t", like, cursor: first.next });
  expect([idsOf(first), idsOf(second)]).toEqual([
    ["a", "c", "d", "e", "f"],
    ["g", "h"],
  ]);
  expect(second.next).toHaveLength(0);
});

test("a line must have a value for each field", async () => {
  const ann = await tableWith({ id: "a" });
  const like = likeness({ fields: ["n"], lines: ["[]"] });
  await expect(ann.methods.dump({ table: "t", like })).rejects.toThrow("a value for each field");
});
