/** Exports that are edited and imported while their table changes too. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { RealNode } from "../real-node.ts";

let node: RealNode;
let file: string;
let table: string;
let tableCount = 0;

beforeAll(async () => {
  node = await RealNode.open();
  file = join(mkdtempSync(join(tmpdir(), "lattice-merge-")), "file.csv");
  await node.answer("store create main --root --type rows");
});

beforeEach(() => {
  table = `t${++tableCount}`;
});

afterAll(async () => {
  await node[Symbol.asyncDispose]();
  rmSync(join(file, ".."), { recursive: true });
});

const SHOP = [
  { id: "a", name: "Tea", price: 1 },
  { id: "b", name: "Jam", price: 2 },
  { id: "c", name: "Rye", price: 3, note: "dark" },
];
const [TEA, JAM, RYE] = SHOP;

async function load(...given: object[]): Promise<void> {
  const { code, err } = await node.run(["load", table, "--new", ...given.map((row) => JSON.stringify(row))]);
  expect(code, err).toBe(0);
}

async function exported(flags = ""): Promise<string> {
  await node.answer(`store export ${file} --table ${table} --force ${flags}`.trim());
  return readFileSync(file, "utf8");
}

async function take(content: string, flags = ""): Promise<{ code: number; out: string; err: string }> {
  writeFileSync(file, content);
  return await node.run(`store import ${file} --table ${table} ${flags}`.trim());
}

async function rows(): Promise<object[]> {
  const dump = JSON.parse(await node.answer(`dump ${table} --all --json`)) as {
    rows: Record<string, unknown>[];
  };
  return dump.rows.map(({ $created: _created, $kinds: _kinds, ...fields }) => fields);
}

function lineOf(sheet: string, id: string): string {
  return new RegExp(`^${id},.*\r\n`, "m").exec(sheet)![0];
}

describe("an edited export", () => {
  test("changes only its edited cells, unless it is to set the table back", async () => {
    await load(...SHOP);
    const sheet = (await exported()).replaceAll("Tea", "Mate");
    await load({ id: "a", price: 9 }, { id: "b", note: "new" });
    await node.answer(`delete ${table} c`);

    const { code, out, err } = await take(sheet);
    expect(await rows()).toEqual([
      { id: "a", name: "Mate", price: 9 },
      { ...JAM, note: "new" },
    ]);
    expect([code, out]).toEqual([0, expect.stringContaining("0 new, 1 changed, 2 unchanged")]);
    expect(err).toContain(
      'keeps 2 values that changed after the export (such as "price" in line 2); --overwrite',
    );
    expect(err).toContain("has lost 1 row since the export (line 4)");
    expect(err).not.toContain("removes");

    await take(sheet, "--overwrite");
    expect(await rows()).toEqual([{ ...TEA, name: "Mate" }, JAM, RYE]);
  });

  test("leaves and reports what both sides have changed, unless the file is to win", async () => {
    await load(...SHOP);
    const sheet = (await exported())
      .replace("Tea,,1", "Mate,,5")
      .replace("Jam,,2", "Jam,,7")
      .replace("dark", "");
    await load({ id: "a", price: 9 }, { id: "b", price: 7, name: "Fig" });
    await node.answer(`delete ${table} c`);

    const tried = await take(sheet, "--dry-run --json");
    expect(tried.code).toBe(1);
    expect(JSON.parse(tried.out.split("\n")[0]!)).toHaveProperty("conflicts", [
      { kind: "cell-changed", id: "a", line: 2, field: "price", file: 5, table: 9 },
      { kind: "row-deleted", id: "c", line: 4, field: "note" },
    ]);

    const { code, err } = await take(sheet);
    expect(code).toBe(1);
    expect(err).toContain('line 2: "price" is 5 in the file, but it became 9 in the table after the export');
    expect(err).toContain('line 4: "note" is empty in the file, but the row was deleted after the export');
    expect(err).toMatch(/imported except for 2 conflicts: .* --prefer-file/);
    const fig = { id: "b", name: "Fig", price: 7 };
    expect(await rows()).toEqual([{ id: "a", name: "Mate", price: 9 }, fig]);

    expect((await take(sheet, "--prefer-file")).code).toBe(0);
    expect(await rows()).toEqual([
      { id: "a", name: "Mate", price: 5 },
      fig,
      { id: "c", name: "Rye", price: 3 },
    ]);
  });

  test("may be sorted, and its copied lines are new rows", async () => {
    await load(...SHOP);
    const sheet = await exported();
    const [header, a, b, c] = ["\ufeffid", "a", "b", "c"].map((id) => lineOf(sheet, id));
    await load({ id: "a", price: 9 });
    await take([header, c!.replace("Rye", "Oat"), a!.slice(1), b, `d${b!.slice(1)}`, a].join(""));
    expect(await rows()).toEqual([
      { ...TEA, price: 9 },
      JAM,
      { ...RYE, name: "Oat" },
      { ...JAM, id: "d" },
      { ...TEA, id: expect.stringMatching(/^r/) },
    ]);
  });

  test("merges sets by their elements, and long texts by their hashes", async () => {
    const long = "word ".repeat(50).trim();
    const $kinds = { tags: "set", body: "text" };
    await load(...["a", "b"].map((id) => ({ id, tags: ["x", "y"], body: `${id} ${long}`, $kinds })));
    const sheet = (await exported()).replace('""x"",""y""', '""y"",""file""').replace("b word", "B word");
    await load({ id: "a", tags: ["x", "table"], body: `A ${long}` });
    expect((await take(sheet)).code).toBe(0);
    expect(await rows()).toEqual([
      { id: "a", tags: ["file", "table"], body: `A ${long}` },
      { id: "b", tags: ["x", "y"], body: `B ${long}` },
    ]);
  });

  test("deletes only the rows that it showed as they are", async () => {
    await load(...SHOP);
    const sheet = await exported();
    const withoutTwo = sheet.replace(lineOf(sheet, "b"), "").replace(lineOf(sheet, "c"), "");
    // A row that was written offline is older than the export.
    const late = { id: "d", name: "Oil" };
    await load({ id: "c", price: 9 }, { ...late, $created: 1000 });

    const { code, err } = await take(withoutTwo, "--delete-others");
    expect([code, await rows()]).toEqual([1, [TEA, { ...RYE, price: 9 }, late]]);
    expect(err).toContain('the file lacks the row "c", but it has changed since the export');
    expect(err).toContain("keeps 1 row added after the export");

    expect((await take(lineOf(sheet, "\ufeffid"), "--delete-others --prefer-file")).code).toBe(1);
    expect(await rows()).toHaveLength(3);
    await take(withoutTwo, "--delete-others --prefer-file");
    expect(await rows()).toEqual([TEA, late]);
    await take(withoutTwo, "--delete-others --overwrite");
    expect(await rows()).toEqual([TEA]);
  });

  test("is copied whole into another table, and says what it replaces there", async () => {
    await load(...SHOP);
    const sheet = await exported();
    table += "copy";
    await load({ id: "a", price: 9 }, { id: "z" });
    expect((await take(sheet, "--new --delete-others")).err).toContain(
      'replaces 1 value ("price" in line 2)',
    );
    expect(await rows()).toEqual(SHOP);
  });

  test("is refused if it was sorted without its bases", async () => {
    await load(...SHOP);
    const sheet = await exported();
    const [header, a, b] = ["\ufeffid", "a", "b"].map((id) => lineOf(sheet, id));
    const withBase = (line: string, other: string): string =>
      line.replace(/b1\..*/, /b1\..*/.exec(other)![0]);
    await load({ id: "b", price: 9 });
    const refusal = expect.stringContaining('line 2: the cell "$base" belongs to the row "a"');
    for (const rest of [withBase(a!, b!), ""])
      expect(await take(header! + withBase(b!, a!) + rest)).toMatchObject({ code: 1, err: refusal });
    expect(await rows()).toEqual([TEA, { ...JAM, price: 9 }, RYE]);
  });

  test("is refused if a base was changed", async () => {
    await load(TEA!);
    const { code, err } = await take((await exported()).replace("b1.ey", "b1.eY"));
    expect([code, err]).toEqual([1, expect.stringContaining('line 2: the cell "$base" was changed')]);
  });
});

test.each([
  ["CSV of release 0.5", "csv", "id,name,price,$created,$kinds\na,Tea,1,2026-01-02T00:00:00.000Z,\n"],
  ["JSON Lines", "jsonl", '{"id":"a","name":"Tea","price":1.0,"$created":"2026-01-02T00:00:00.000Z"}\n'],
])("an export without bases says how many values it replaces: %s", async (_name, format, content) => {
  await load({ id: "a", name: "Mate", price: 1 });
  expect((await take(content, `--format ${format}`)).err).toContain('replaces 1 value ("name" in line');
  expect(await rows()).toEqual([TEA]);
});

test.each(["csv", "jsonl"])(
  "an export without bases says that it may bring rows back: %s",
  async (format) => {
    await load(...SHOP);
    const content = (await exported(`--format ${format}`)).replace(/,(\$base|b1\..*)/g, "");
    await node.answer(`delete ${table} b`);
    const { err } = await take(content, `--format ${format}`);
    expect(err).toMatch(/adds 1 row \(line \d\) that may have been deleted[^]*store revert/);
    expect(await rows()).toEqual(SHOP);
    table += "copy";
    expect((await take(content, `--format ${format} --new`)).err).not.toMatch(/deleted|revert/);
  },
);

test("--delete-others keeps the rows of other authors", async () => {
  table = "costs@author";
  const bens = { id: `${"b".repeat(32)}-taxi`, amount: 60 };
  await load({ id: "tea", amount: 1 }, bens);
  const { code, err } = await take("id,amount\n", "--delete-others");
  expect([code, err]).toEqual([0, expect.stringContaining("keeps 1 row of other authors")]);
  expect(await rows()).toEqual([bens]);
});
