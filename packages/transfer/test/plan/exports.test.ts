/** Exports that are edited and imported while their store changes too. */
import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { applyPlan, textOfConflict } from "../../src/index.ts";
import { textOfPlain } from "../../src/shapes/bytes-text.ts";
import { countsOf, MemoryTarget, type Choices } from "./memory-target.ts";

const TEA = { id: "a", name: "Tea", price: 1 };
const JAM = { id: "b", name: "Jam", price: 2 };
const RYE = { id: "c", name: "Rye", price: 3, note: "dark" };
const SHOP = [TEA, JAM, RYE];
const FORMATS = ["csv", "jsonl"] as const;

function linesOf(sheet: string): [string, string, string, string] {
  return sheet.split(/(?<=\n)/) as never;
}

/** Changes a value, and never a mark, which may have any letters. */
function edit(sheet: string, before: string, after: string): string {
  const edited = sheet.replace(new RegExp(`(?<=^|[,"])${before}(?=[,"])`, "m"), after);
  expect(edited).not.toBe(sheet);
  return edited;
}

describe.each([
  ["table", "csv"],
  ["table", "jsonl"],
  ["keys", "csv"],
  ["keys", "jsonl"],
] as const)("an exported line of %s as %s", (shape, format) => {
  const GONE = undefined;
  type Value = string | typeof GONE;
  const preferFile = { preferFile: true };
  const overwrite = { overwrite: true };

  test.each<[file: string, store: Value, choices: Choices, result: Value, conflict?: string]>([
    ["old", "old", {}, "old"],
    ["old", "theirs", {}, "theirs"],
    ["old", GONE, {}, GONE],
    ["mine", "old", {}, "mine"],
    ["mine", "mine", {}, "mine"],
    ["mine", "theirs", {}, "theirs", "cell-changed"],
    ["mine", GONE, {}, GONE, "row-deleted"],
    ["old", "theirs", preferFile, "theirs"],
    ["old", GONE, preferFile, GONE],
    ["mine", "theirs", preferFile, "mine"],
    ["mine", GONE, preferFile, "mine"],
    ["old", "theirs", overwrite, "old"],
    ["old", GONE, overwrite, "old"],
    ["old", "theirs", { key: shape === "keys" ? "key" : "id" }, "theirs"],
  ])("with %s, over %s and with %j, gives %s", async (file, store, choices, result, conflict?: string) => {
    const target = new MemoryTarget(
      [
        { id: "a", value: "old" },
        { id: "b", value: "other" },
      ],
      { shape },
    );
    const exported = await target.export({ format });
    const sheet = file === "old" ? exported : edit(exported, "old", file);
    if (store === GONE) target.delete("a");
    else target.put({ id: "a", value: store });

    const { conflicts } = await target.take(sheet, choices);
    expect(target.plain.find(({ id }) => id === "a")).toEqual(result && { id: "a", value: result });
    expect(conflicts.map(({ kind }) => kind)).toEqual(conflict ? [conflict] : []);
    expect((await target.plan(sheet, choices)).changes).toEqual([]);
  });

  test("replaces nothing without its mark", async () => {
    const target = new MemoryTarget([{ id: "a", value: "old" }], { shape });
    const sheet = await target.export({ format, bare: true });
    expect(sheet).not.toContain("$base");
    target.put({ id: "a", value: "theirs" });
    await expect(target.take(sheet)).rejects.toThrow("<overwrite>");
    await target.take(sheet, overwrite);
    expect(target.column("value")).toEqual(["old"]);
  });

  test("never has its mark stored", async () => {
    const sheet = await new MemoryTarget([{ id: "a", value: "old" }], { shape }).export({ format });
    const copy = new MemoryTarget([], { shape, name: "copy" });
    await expect(copy.take(sheet.replace("$base", "base"))).rejects.toThrow('"$base" in the column "base"');
    await copy.take(sheet);
    expect(copy.plain).toEqual([{ id: "a", value: "old" }]);
  });

  test("is refused if its mark was changed", async () => {
    const target = new MemoryTarget([{ id: "a", value: "old" }], { shape });
    const plan = await target.plan((await target.export({ format })).replace("b2.", "b2.A"));
    expect(plan.refusal).toContain('the cell "$base" was changed');
  });
});

describe("an edited export of a table", () => {
  test("says what the table keeps, and how to set it back", async () => {
    const shop = new MemoryTarget(SHOP);
    const sheet = edit(await shop.export(), "Tea", "Mate");
    shop.put({ id: "a", price: 9 }, { id: "b", note: "new" });
    shop.delete("c");

    const plan = await shop.take(sheet);
    expect(shop.plain).toEqual([
      { id: "a", name: "Mate", price: 9 },
      { ...JAM, note: "new" },
    ]);
    expect(countsOf(plan)).toEqual({ changed: 1, unchanged: 2 });
    expect(plan.notes).toEqual([
      'the table keeps 2 values that changed after the export (such as "price" in line 2); <overwrite> sets such values back',
      "the table has lost 1 row since the export (line 4); <overwrite> brings such rows back",
    ]);
    expect((await shop.take(sheet, { overwrite: true })).revived).toEqual(["c"]);
    expect(shop.plain).toEqual([{ ...TEA, name: "Mate" }, JAM, RYE]);
  });

  test("writes its other edits beside conflicts, and can bring a row back whole", async () => {
    const shop = new MemoryTarget(SHOP);
    const sheet = edit(edit(await shop.export(), "Tea,1", "Mate,5"), "dark", "");
    shop.put({ id: "a", price: 9 }, { id: "c", note: undefined }, { id: "b", note: "new" });
    shop.delete("c");

    const plan = await shop.take(sheet);
    expect(plan.conflicts.map((each) => textOfConflict(each, "table"))).toEqual([
      'line 2: "price" is 5 in the file, but it became 9 in the table after the export',
      'line 4: "note" is empty in the file, but the row was deleted after the export',
    ]);
    expect(countsOf(plan)).toEqual({ changed: 1, unchanged: 1, conflicting: 1 });
    expect(shop.column("name")).toEqual(["Mate", "Jam"]);
    await shop.take(sheet, { preferFile: true });
    expect(shop.plain).toEqual([
      { id: "a", name: "Mate", price: 5 },
      { ...JAM, note: "new" },
      { ...RYE, note: undefined },
    ]);
  });

  test("takes emptied cells, added lines and added columns, and keeps a deleted column", async () => {
    const shop = new MemoryTarget([TEA]);
    const [header, a] = linesOf(await shop.export());
    const sheet = `${header.replace("name", "Tag").toUpperCase()}${edit(a, "Tea,1", "green,")},red,4,,,\n`;
    expect(countsOf(await shop.take(sheet))).toEqual({ added: 1, changed: 1 });
    expect(shop.plain).toEqual([
      { id: "a", name: "Tea", TAG: "green" },
      { id: expect.stringMatching(/^r0{7}1/), TAG: "red", price: 4 },
    ]);
    expect(countsOf(await shop.take(sheet))).toEqual({ unchanged: 2 });
  });

  test("may be sorted, and its copied lines are new rows, once", async () => {
    const shop = new MemoryTarget(SHOP);
    const [header, a, b, c] = linesOf(await shop.export());
    shop.put({ id: "a", price: 9 });
    const sheet = [header, edit(c, "Rye", "Oat"), a.slice(1), b, `4${b.slice(1)}`, a].join("");
    await shop.take(sheet);
    expect(shop.plain).toEqual([
      { ...TEA, price: 9 },
      JAM,
      { ...RYE, name: "Oat" },
      { ...TEA, id: expect.stringMatching(/^r/) },
      { ...JAM, id: "4" },
    ]);
    expect(countsOf(await shop.take(sheet))).toEqual({ unchanged: 5 });
  });

  test.each<[string, (shop: MemoryTarget) => void]>([
    ["changed", (shop) => shop.put({ id: "b", price: 9 })],
    ["emptied", (shop) => shop.put({ id: "b", price: undefined })],
    ["deleted", (shop) => shop.delete("b")],
  ])("does not set a %s row back if it was sorted without its marks", async (_what, change) => {
    const shop = new MemoryTarget(SHOP);
    const [header, a, b] = linesOf(await shop.export());
    change(shop);
    const sheet = header + b.replace(/b2\..*/, /b2\..*/.exec(a)![0]);
    for (const choices of [{}, { overwrite: true }])
      expect((await shop.plan(sheet, choices)).refusal).toContain('"$base" belongs to another row');
  });

  test("merges a set like any value, whatever its order", async () => {
    const shop = new MemoryTarget(["a", "b"].map((id) => ({ id, tags: ["x", "y"] })));
    const sheet = (await shop.export()).replaceAll('""x"",""y""', '""y"",""file""');
    shop.put({ id: "b", tags: ["x", "table"] });
    expect(countsOf(await shop.take(sheet))).toEqual({ changed: 1, conflicting: 1 });
    expect(countsOf(await shop.take(sheet))).toEqual({ unchanged: 1, conflicting: 1 });
    expect(shop.column("tags")).toEqual([
      ["file", "y"],
      ["table", "x"],
    ]);
  });

  test("keeps a field that a JSON line lacks, unless the line unsets it", async () => {
    const shop = new MemoryTarget([TEA]);
    const sheet = await shop.export({ format: "jsonl" });
    const plan = await shop.take(sheet.replace('"price":1,', ""));
    expect(shop.plain).toEqual([TEA]);
    expect(plan.notes).toEqual([expect.stringContaining('"$unset"')]);
    await shop.take(sheet.replace('"price":1,', '"$unset":["price"],'));
    expect(shop.plain).toEqual([{ id: "a", name: "Tea" }]);
  });

  test("only adds to another table, unless it is to overwrite it", async () => {
    const sheet = await new MemoryTarget(SHOP).export();
    const copy = new MemoryTarget([{ id: "a", price: 9 }, { id: "z" }], { name: "copy" });
    expect((await copy.plan(sheet)).faults).toEqual([
      { line: 2, text: expect.stringContaining('"price" of "a" is 9') },
    ]);
    await copy.take(sheet, { overwrite: true, deleteOthers: true });
    expect(copy.plain).toEqual(SHOP);
  });

  test("leaves a row that changes between the plan and the write", async () => {
    const shop = new MemoryTarget(SHOP);
    const plan = await shop.plan(edit(edit(await shop.export(), "Tea", "Mate"), "Jam", "Fig"));
    shop.put({ id: "a", name: "Chai" });
    const outcome = await applyPlan(shop, plan);
    expect(outcome.conflicts).toEqual([{ kind: "row-overtaken", id: "a" }]);
    expect(countsOf(outcome)).toEqual({ changed: 1, unchanged: 1, conflicting: 1 });
    expect(shop.column("name")).toEqual(["Chai", "Fig", "Rye"]);
  });
});

test.each(FORMATS)(
  "an export as %s without its ids is refused, unless its lines are to be new rows",
  async (format) => {
    const shop = new MemoryTarget(SHOP);
    const sheet = (await shop.export({ format })).replaceAll(/^\ufeff?(id|[abc]),|"id":".",/gm, "");
    shop.put({ id: "a", price: 9 });
    shop.delete("b");
    await expect(shop.take(sheet)).rejects.toThrow('the export lacks its column "id"');
    expect(countsOf(await shop.plan(sheet, { addAll: true }))).toEqual({ added: 3 });
    expect(countsOf(await new MemoryTarget([], { name: "copy" }).take(sheet))).toEqual({ added: 3 });
  },
);

test("an emptied formula of a key is not taken for untouched, because of its twin", async () => {
  const keys = new MemoryTarget([{ id: "phone", value: "+49 30 123" }], { shape: "keys" });
  const sheet = edit(await keys.export(), "'\\+49 30 123", "");
  await expect(keys.take(sheet)).rejects.toThrow('"value" is empty, but "value_base64" still has its text');
  const { changes } = await keys.plan(sheet.replace("KzQ5IDMwIDEyMw==", ""));
  expect(changes).toMatchObject([{ id: "phone", set: new Map([["value", textOfPlain("")]]) }]);
  expect(countsOf(await keys.plan("key,value,value_base64\nphone,,KzQ5IDMwIDEyMw==\n"))).toEqual({
    unchanged: 1,
  });
});

test("an exported line of a key does not replace an earlier line with an edit", async () => {
  const keys = new MemoryTarget([{ id: "a", value: "old" }], { shape: "keys" });
  const [header, a] = linesOf(await keys.export());
  for (const edited of [edit(a, "old", "mine"), "a,mine,,,\r\n"])
    await expect(keys.take(header + edited + a)).rejects.toThrow(
      "the export repeats a key, as in lines 2 and 3: remove one of the lines, or change its key",
    );
});

test("messages show keys and values that are empty or not plain text as people know them", async () => {
  const keys = new MemoryTarget([{ id: textOfPlain("a\r"), value: "old" }], { shape: "keys" });
  const sheet = edit(await keys.export(), "old", "");
  keys.put({ id: textOfPlain("a\r"), value: textOfPlain("new\r\n") }, { id: "b", value: textOfPlain("") });
  const { conflicts } = await keys.plan(sheet);
  expect(textOfConflict(conflicts[0]!, "keys")).toMatch(
    ': "a\\r" is "" in the file, but it became "new\\r\\n" in the store',
  );
  const { faults } = await keys.plan("key,value\nb,x\n");
  expect(faults[0]!.text).toMatch('"b" is "", and the line would replace it with "x"');
});

describe("an id that a spreadsheet has converted", () => {
  test.each(["table", "keys"] as const)("is found by its mark in %s", async (shape) => {
    const target = new MemoryTarget(
      [
        { id: "007", value: "x" },
        { id: "7", value: "y" },
      ],
      { shape },
    );
    await target.take(edit(await target.export(), "007,x", "7,z"));
    expect(target.plain).toEqual([
      { id: "007", value: "z" },
      { id: "7", value: "y" },
    ]);
  });

  test("beyond recognition needs a decision", async () => {
    const keys = new MemoryTarget([{ id: "12345678901234567890", value: "x" }], { shape: "keys" });
    const sheet = edit(await keys.export(), "12345678901234567890", "1.23457E+19");
    await expect(keys.take(sheet)).rejects.toThrow("<converted keep>");
    expect(countsOf(await keys.take(sheet, { converted: "keep" }))).toEqual({ unchanged: 1 });
    expect(countsOf(await keys.take(sheet, { converted: "store" }))).toEqual({ added: 1 });
  });
});

describe.each(FORMATS)("deleting the rows that an export as %s lacks", (format) => {
  const deleteOthers = { deleteOthers: true };
  const withoutJam = async (shop: MemoryTarget): Promise<string> =>
    (await shop.export({ format })).replace(/^.*[,"]Jam[,"].*\r?\n/m, "");

  test("happens only on request, and only once", async () => {
    const shop = new MemoryTarget(SHOP);
    const sheet = await withoutJam(shop);
    const kept = await shop.take(sheet);
    expect(kept.notes).toEqual([expect.stringContaining("<deleteOthers>")]);
    shop.put({ id: "a", price: 9 });
    expect(countsOf(await shop.take(sheet, deleteOthers))).toEqual({ unchanged: 2, deleted: 1 });
    expect(countsOf(await shop.take(sheet, deleteOthers))).toEqual({ unchanged: 2 });
    expect(shop.column("id")).toEqual(["a", "c"]);
  });

  test.each([
    { id: "b", price: 9 },
    { id: "d", name: "Oil" },
  ])("is refused after the newer %j", async (newer) => {
    const shop = new MemoryTarget(SHOP);
    const sheet = await withoutJam(shop);
    shop.put(newer);
    await expect(shop.take(sheet, { ...deleteOthers, preferFile: true })).rejects.toThrow("export again");
    await shop.take(sheet, { ...deleteOthers, overwrite: true });
    expect(shop.plain).toEqual([TEA, RYE]);
  });
});

describe("deleting other rows", () => {
  test("is refused for an export that has lost all its lines", async () => {
    const shop = new MemoryTarget(SHOP);
    await expect(shop.take(linesOf(await shop.export())[0], { deleteOthers: true })).rejects.toThrow(
      "export again",
    );
  });

  test("is refused beside an invalid line", async () => {
    const choices = { deleteOthers: true, skipInvalid: true };
    const plan = await new MemoryTarget(SHOP).plan('{"id":"a"}\n{"id":["b"]}', choices);
    expect(plan).toMatchObject({ changes: [], refusal: expect.stringContaining("line 2 is invalid") });
  });

  test("keeps those of other authors", async () => {
    const costs = new MemoryTarget(
      [
        { id: "ann-tea", n: 1 },
        { id: "ben-taxi", n: 6 },
      ],
      { ownPrefix: "ann-" },
    );
    const plan = await costs.take("id,n\n", { deleteOthers: true });
    expect(plan.notes).toEqual([expect.stringContaining("keeps 1 row of other authors")]);
    expect(costs.column("id")).toEqual(["ben-taxi"]);
  });
});

test("an export of release 0.5 fills rows, but replaces and removes nothing", async () => {
  const shop = new MemoryTarget([{ id: "a", name: "Mate", price: 1 }]);
  const sheet = (cells: string): string =>
    `id,name,price,note,$created,$kinds\na,${cells},2026-01-02T00:00:00.000Z,\n`;
  await expect(shop.take(sheet("Tea,1,"))).rejects.toThrow("would replace values");
  expect((await shop.take(sheet("Mate,,hot"))).notes).toEqual([expect.stringContaining("leaves empty")]);
  expect(shop.plain).toEqual([{ id: "a", name: "Mate", price: 1, note: "hot" }]);
  await shop.take(sheet("Tea,1,"), { overwrite: true });
  expect(shop.plain).toEqual([TEA]);
});

test("an export has the order of the imported columns, and the times of creation", async () => {
  const shop = new MemoryTarget();
  await shop.take("id,title,unused,author\na,1902,,Bo\nb,Emma,,Al\n");
  const sheet = await shop.export({ format: "tsv" });
  expect(sheet).toMatch(/^id\ttitle\tunused\tauthor\t\$created\t\$kinds\t"\$base"\r\n/);
  const { changes } = await new MemoryTarget([], { name: "copy" }).plan(sheet, { format: "tsv" });
  expect(changes[0]).toMatchObject({
    set: new Map([
      ["title", "1902"],
      ["author", "Bo"],
    ]),
    created: "2026-01-02T00:00:00.000Z",
  });
});

describe.each(["table", "keys", "log"] as const)("the export of another %s", (shape) => {
  const ROWS = [
    { id: "a", value: shape === "table" ? 2.125 : "2.125" },
    { id: "b", value: "007" },
  ];
  const other = (): MemoryTarget => new MemoryTarget([], { shape, name: "other" });

  test("needs no option as it was written", async () => {
    const target = other();
    await target.take(`\ufeff${await new MemoryTarget(ROWS, { shape }).export()}`);
    expect(target.column("value")).toEqual(ROWS.map(({ value }) => value));
  });

  test.each<[string, (sheet: string) => string]>([
    ["semicolons", (sheet) => sheet.replace('"$base"', () => "$base").replaceAll(",", ";")],
    ["commas", (sheet) => sheet.replace('"$base"', () => "$base")],
    ["quotes around all names", (sheet) => sheet.replace(/^\w+/, '"$&"')],
  ])("is refused after a spreadsheet has saved it with %s", async (_, save) => {
    const own = new MemoryTarget(ROWS, { shape });
    const sheet = save(edit(await own.export(), "007", "7"));
    await expect(other().plan(sheet)).rejects.toThrow(/line 2: another program .* <converted store>/);
    expect(countsOf(await other().plan(sheet, { converted: "store" }))).toEqual({ added: 2 });
  });
});

test("the keys of a saved export are refused under a prefix, where its marks do not count", async () => {
  const keys = new MemoryTarget([{ id: "a", value: "007" }], { shape: "keys" });
  const sheet = edit(await keys.export(), "007", "7").replaceAll('"', "");
  expect(countsOf(await keys.plan(sheet))).toEqual({ unchanged: 1 });
  await expect(keys.plan(sheet, { prefix: "old/" })).rejects.toThrow("<converted store>");
});

test("an export of release 0.6 goes into another table, unless it has got semicolons", async () => {
  const sheet = readFileSync(new URL("../marks/export-0.6.csv", import.meta.url), "utf8");
  expect(countsOf(await new MemoryTarget().plan(sheet))).toEqual({ added: 3 });
  await expect(new MemoryTarget().plan(sheet.replaceAll(",", ";"))).rejects.toThrow("<converted store>");
});

test("an export fails if the table gets a new field meanwhile", async () => {
  const shop = new MemoryTarget(SHOP);
  const known = await shop.columns();
  shop.put({ id: "a", late: true });
  shop.columns = async () => known;
  await expect(shop.export()).rejects.toThrow("got a new field");
});

test.each([
  ["wahr", "WAHR"],
  ["Jan 2026", "01/01/26"],
  ["1e3", "1.00E+03"],
])("the key %j is still itself if a spreadsheet saves it as %j", async (key, saved) => {
  const target = new MemoryTarget([{ id: key, value: "old" }], { shape: "keys" });
  const sheet = edit(await target.export(), key, saved);
  expect(countsOf(await target.plan(sheet))).toEqual({ unchanged: 1 });
  await target.take(edit(sheet, "old", "new"));
  expect(target.plain).toEqual([{ id: key, value: "new" }]);
});
