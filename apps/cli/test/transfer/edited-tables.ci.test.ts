/** What an import of rows needs of a real table, and how the command words it. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { temporaryDirectory, type Result } from "../harness.ts";
import { RealNode } from "../real-node.ts";

let node: RealNode;
let table: string;
let tableCount = 0;

beforeAll(async () => {
  node = await RealNode.open();
  await node.answer("store create main --root --type rows");
});
beforeEach(() => void (table = `t${++tableCount}`));
afterAll(() => node[Symbol.asyncDispose]());

const exported = (on = node): Promise<string> => on.answer(`store export - --format csv --table ${table}`);
const take = (input: string, flags = "", on = node): Promise<Result> =>
  on.run(`store import - --format csv --table ${table} ${flags}`.trim(), { input });

async function rows(): Promise<object[]> {
  const dump = JSON.parse(await node.answer(`dump ${table} --all --json`)) as {
    rows: { $created: string }[];
  };
  return dump.rows.map(({ $created: _created, ...row }) => row);
}

test("conflicts are named, and fail the command after it has written the rest", async () => {
  await take("id,name,price\na,Tea,1\nc,Rye,3\n", "--new");
  const sheet = (await exported()).replace("Tea,1", "Mate,5").replace("Rye,3", ",3");
  await node.answer(`update ${table} a price=9`);
  await node.answer(`delete ${table} c`);
  expect(JSON.parse((await take(sheet, "--dry-run --json")).out)).toHaveProperty("conflicts", [
    { kind: "cell-changed", id: "a", line: 2, field: "price", file: 5, table: 9 },
    { kind: "row-deleted", id: "c", line: 3, field: "name" },
  ]);

  const { code, err } = await take(sheet);
  expect([code, await rows()]).toEqual([1, [{ id: "a", name: "Mate", price: 9 }]]);
  expect(err).toMatch(/line 2: "price" is 5 in the file.*except for 2 conflicts: .* --prefer-file/s);
  expect((await take(sheet, "--prefer-file")).code).toBe(0);
  expect(await rows()).toEqual([
    { id: "a", name: "Mate", price: 5 },
    { id: "c", price: 3 },
  ]);
});

test("an edited set or rich text keeps its kind", async () => {
  const row = { id: "a", tags: ["x", "y"], body: "one", $kinds: { tags: "set", body: "text" } };
  await node.answer(`load ${table} --new ${JSON.stringify(row)}`);
  await take((await exported()).replace('""x""', '""z""').replace("one", "two"));
  expect(await rows()).toEqual([{ ...row, tags: ["y", "z"], body: "two" }]);
});

test("a deleted row comes back with a warning, whose advice saves its values", async () => {
  await take("id,n,note\na,1,precious\n", "--new");
  await node.answer(`delete ${table} a`);
  const loss = 'back 1 deleted row (a), without the earlier values of "note"';
  expect(await take("id,n\na,1\n", "--dry-run")).toMatchObject({
    out: expect.stringContaining("n: 1  (was deleted)"),
    err: expect.stringContaining(`would bring ${loss}`),
  });
  const { err } = await take("id,n\na,1\n");
  expect(err).toContain(`has brought ${loss}`);
  await node.answer(/store revert \S+/.exec(err)![0]);
  await node.answer(`restore ${table} a`);
  expect(await rows()).toEqual([{ id: "a", n: 1, note: "precious" }]);
});

test.each([
  ["bank (1).csv", 'for "bank", pass --table bank'],
  ["renamed.csv", "--table chooses another"],
])("the file %s, which names no table, gets advice", async (name, advice) => {
  const path = join(temporaryDirectory(), name);
  writeFileSync(path, "id,n\na,1\n");
  expect((await node.run(["store", "import", path])).err).toContain(advice);
});

test("two authors share the order of columns and their marks, but not their equal rows", async () => {
  await using ben = await RealNode.open("ben");
  table = "costs@author";
  await take("payee,amount\ntea,3\n", "--new");
  const anns = await exported();
  await ben.answer(`team join ${await node.answer("peer invite")}`);
  await ben.answer("store sync");
  expect(await exported(ben)).toMatch(/^id,payee,amount,/);
  await take("payee,amount\ntea,3\n", "", ben);
  await take("payee,amount\nbus,2\ntea,3\n", "", ben);
  expect(await ben.answer(`count ${table}`)).toBe("3");
  expect((await take(anns, "", ben)).out).toContain("(0 new, 0 changed, 1 unchanged)");
});
