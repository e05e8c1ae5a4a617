/** Files without marks: those of other programs, and those that are imported again. */
import { createHash } from "node:crypto";
import { describe, expect, test } from "vitest";
import { countsOf, MemoryTarget, type Choices, type Plain } from "./memory-target.ts";

async function tableOf(content: string, choices: Choices = {}): Promise<MemoryTarget> {
  const table = new MemoryTarget();
  await table.take(content, choices);
  return table;
}

describe("a line with an id", () => {
  const TEA = { id: "a", name: "Tea", price: 1 };

  test.each<[string, Choices, Plain[]]>([
    ["id,name,price\na,Tea,1\n", {}, [TEA]],
    ["id,name,price\na,,1\n", { overwrite: true }, [TEA]],
    ["id,name,note\na,Tea,hot\n", {}, [{ ...TEA, note: "hot" }]],
    ["ID,Name,PRICE\nb,Jam,2\n", {}, [TEA, { id: "b", name: "Jam", price: 2 }]],
    ['{"Id":"b","NAME":"Jam"}', {}, [TEA, { id: "b", name: "Jam" }]],
    ['{"id":"a","name":"Tea","Name":"Ann"}', {}, [{ ...TEA, Name: "Ann" }]],
    ['{"id":12345678901234567891}', {}, [TEA, { id: "12345678901234567891" }]],
    ["id,price\na,5\n", { overwrite: true }, [{ ...TEA, price: 5 }]],
    ["sku,price\na,5\n", { key: "SKU" }, [{ ...TEA, price: 5 }]],
    ["id,price\na,5\nb,2\n", { skipInvalid: true }, [TEA, { id: "b", price: 2 }]],
    ["id,name\nb,refused\nc,Rye\n", { skipInvalid: true }, [TEA, { id: "c", name: "Rye" }]],
  ])("%j with %j", async (content, choices, rows) => {
    const shop = new MemoryTarget([TEA]);
    await shop.take(content, choices);
    expect(shop.plain).toEqual(rows);
    expect((await shop.plan(content, choices)).changes).toEqual([]);
  });

  test("with an empty set does not change a row that lacks the set", async () => {
    const shop = new MemoryTarget([TEA, { id: "b", tags: ["hot"] }]);
    expect((await shop.plan('{"id":"a","tags":[]}')).changes).toEqual([]);
  });

  test.each<[string, Choices, string]>([
    ["id,price\nb,2\na,5\n", {}, "line 3 would replace values, so nothing was imported: <overwrite>"],
    ['{"id":"a","price":5}', { preferFile: true }, "<overwrite>"],
    ["id,name\nb,Jam\nc,refused\n", {}, "line 3 is invalid, so nothing was imported: correct the file"],
    ["id,name\nc,refused\n", { skipInvalid: true }, "the store refuses it"],
    ["id,price\nb,5\nb,6\n", { skipInvalid: true }, "as in lines 2 and 3: empty the id of a copied line"],
    ["id,sku\na,X2\n", { key: "sku" }, "leave out <key>"],
    ["id,price\nb,2\n", { key: "sku" }, 'no column "sku"'],
    ['{"id":true}', {}, "must be text or a number"],
    ['{"id":"b","n":[12345678901234567891]}', {}, "would be rounded"],
    ['{"id":"b","n":1e999}', {}, "would be rounded"],
  ])("%j with %j is refused, and writes nothing", async (content, choices, cause) => {
    const shop = new MemoryTarget([TEA]);
    await expect(shop.take(content, choices)).rejects.toThrow(cause);
    expect(shop.plain).toEqual([TEA]);
  });

  test("does not replace January by February if it only numbers the lines", async () => {
    const table = await tableOf("ID,payee\n1,tea\n2,rent\n");
    const february = "ID,payee\n1,bus\n2,rent\n";
    await expect(table.take(february)).rejects.toThrow("<addAll>");
    for (const counts of [{ added: 2 }, { unchanged: 2 }])
      expect(countsOf(await table.take(february, { addAll: true }))).toEqual(counts);
    expect(table.column("payee")).toEqual(["tea", "rent", "bus", "rent"]);
    expect(table.column("source_id")).toEqual([undefined, undefined, 1, 2]);
  });

  test("means the same row with and without the prefix of its author", async () => {
    const costs = new MemoryTarget([{ id: "ann-tea", n: 1 }], { ownPrefix: "ann-" });
    await costs.take("id,n\ntea,2\n", { overwrite: true });
    expect(costs.plain).toEqual([{ id: "ann-tea", n: 2 }]);
    await expect(costs.take("id,n\ntea,2\nann-tea,2\n")).rejects.toThrow("has duplicates");
  });

  test("says that it brings a deleted row back", async () => {
    const shop = new MemoryTarget([TEA]);
    shop.delete("a");
    expect(await shop.plan("id,price\na,1\nb,2\n")).toMatchObject({ revivedCount: 1, revived: ["a"] });
  });

  test.each<[string, Choices]>([
    ["id,n\nf1,1\nf2,5\nnew,1\n", { overwrite: true }],
    ['{"id":"f1","n":1}\n{"id":"new","n":1}', {}],
    ["sku,n\nS1,1\nS2,5\nnew,1\n", { key: "sku" }],
    ["sku,n\nS1,1\n", { addAll: true }],
  ])("%j with %j reads only its rows and a sample", async (content, choices) => {
    const table = new MemoryTarget(Array.from({ length: 100 }, (_, n) => ({ id: `f${n}`, sku: `S${n}`, n })));
    expect(countsOf(await table.take(content, choices))).toMatchObject({ added: 1 });
    expect(table.sentCount).toBeLessThanOrEqual(4);
  });
});

describe("a key that is a field", () => {
  const key = { key: "sku" };

  test.each([
    ["id,sku,price\n1,2,10\n2,1,20\n", "1,99", [10, 99]],
    ["id,sku,price\nX1,,10\nb,X2,20\n", "X1,99", [99, 20]],
  ])("finds its row in %j", async (first, line, prices) => {
    const table = await tableOf(first);
    await table.take(`sku,price\n${line}\n`, key);
    expect(table.column("price")).toEqual(prices);
  });

  test.each([
    ["X1", "X2"],
    [1, 2],
  ])("is stored in a new row as %s is", async (known, added) => {
    const table = await tableOf(`sku,price\n${known},2\n`);
    const later = `sku,price\n${known},5\n${added},4\n`;
    expect(countsOf(await table.take(later, key))).toEqual({ added: 1, changed: 1 });
    expect(countsOf(await table.take(later, key))).toEqual({ unchanged: 2 });
    expect(table.plain).toMatchObject([
      { sku: known, price: 5 },
      { id: `${added}`, sku: added, price: 4 },
    ]);
  });

  test.each([
    ["id,sku,price\nX1,X9,10\n", "without <key>"],
    ["sku,price\nX1,2\nX1,3\n", 'both have "X1" in "sku"'],
  ])("is refused if it fits no single row of %j", async (first, advice) => {
    await expect((await tableOf(first)).take("sku,price\nX1,5\n", key)).rejects.toThrow(advice);
  });
});

test.each<[string, string, Choices, string | undefined]>([
  ["id,n\n007,1\n", "id,n\n7,2\n", {}, 'although the table has "007"'],
  ["id,n\n1,1\n", "id,n\n1.0,2\n", {}, 'although the table has "1"'],
  ["id,n\nAB,1\n", "sku,n\nAB ,2\n", { key: "sku" }, 'although the table has "AB"'],
  ["sku,n\n007,1\n", "sku,n\n7,2\n", { key: "sku" }, 'although the table has "007"'],
  ["id,n\nX1,1\n", "sku,n\nX1,2\n", {}, "pass <key sku>"],
  ["n\n1\n", "id,n\nX1,1\n", {}, "all lines become new rows"],
  ["id,n\n007,1\n", "id,n\n007,1\n7,3\n", {}, undefined],
])("a warning says whether %j may be doubled by %j", async (first, second, choices, warning) => {
  const { warnings } = await (await tableOf(first)).plan(second, choices);
  expect(warnings).toEqual(warning ? [expect.stringContaining(warning)] : []);
});

describe("a line without an id", () => {
  const bank = (payees: string): string => `payee,amount\n${payees.replace(/(\w+) ?/g, "$1,$$3.50\n")}`;

  test.each([
    ["tea tea rent bus", "bus"],
    ["bus tea tea rent", "bus"],
    ["tea tea tea rent", "tea"],
    ["rent bus", "bus"],
  ])("is added only if it is new: %s", async (payees, added) => {
    const table = await tableOf(bank("tea tea rent"));
    expect((await table.take(bank(payees))).addsLinesWithoutId).toBe(true);
    expect(table.column("payee")).toEqual(["tea", "tea", "rent", added]);
    expect(table.column("id")).toEqual(table.plain.map(({ id }) => id).toSorted());
  });

  test("leaves the edits of its row alone, and is recognized in another layout or format", async () => {
    const table = await tableOf(bank("tea rent"));
    table.put({ id: table.plain[0]!.id, payee: "Teahouse", amount: undefined });
    const { notes } = await table.take(bank("bus tea rent"));
    expect(notes).toContainEqual(expect.stringContaining("other values for 1 line of an earlier import"));
    await table.take("AMOUNT;Payee\r\n3,50;rent\r\n");
    await table.take('{"amount":3.50,"payee":"bus"}');
    expect(table.column("payee")).toEqual(["Teahouse", "rent", "bus"]);
    expect(table.column("amount")).toEqual([undefined, 3.5, 3.5]);
  });

  test("is recognized with respelled dates, and fills a new column", async () => {
    const table = await tableOf("day,payee\n2026-01-02,Café\n2026-01-31,rent\n");
    const later = "day,payee,tag\n2/1/2026,Café,\n1/2/2026,Cafe\u0301 ,food\n1/31/2026,rent,\n";
    expect(countsOf(await table.take(later))).toEqual({ added: 1, changed: 1, unchanged: 1 });
    expect(countsOf(await table.take(later))).toEqual({ unchanged: 3 });
    expect(table.column("tag")).toEqual(["food", undefined, undefined]);
  });

  test("finds its edited row with respelled dates", async () => {
    const table = await tableOf("day,payee,n\n2026-03-24,Tea,2\n");
    table.put({ id: table.plain[0]!.id, payee: "Teahouse" });
    expect(countsOf(await table.take("day,payee,n\n24.03.2026,Tea,2\n"))).toEqual({ unchanged: 1 });
  });

  test.each([[[0]], [[0, 1]], [[1, 2]], [[3]], [[0, 2, 3]]])(
    "says that it brings back the rows %j",
    async (places) => {
      const table = await tableOf(bank("tea rent bus jam"));
      const ids = places.map((at) => table.plain[at]!.id);
      for (const id of ids) table.delete(id);
      expect((await table.plan(bank("tea rent bus jam new"))).revivedCount).toBe(ids.length);
    },
  );

  test("gets a note if its key is empty", async () => {
    const { notes } = await new MemoryTarget().plan("sku,n\na,1\n,2\n", { key: "sku" });
    expect(notes).toEqual([expect.stringContaining("line 3: the cell of <key> is empty")]);
  });

  test("is new if it has a value where an earlier line had none", async () => {
    const table = await tableOf("payee,memo\ntea,\nbus,late\n");
    await table.take("payee,memo\ntea,green\nbus,late\n");
    expect(table.column("memo")).toEqual([undefined, "late", "green"]);
  });

  test("corrects its row if it is to overwrite it", async () => {
    const table = await tableOf("k,n\na,12.000\n", { decimal: "point" });
    await table.take("k,n\na,12.000\n", { decimal: "comma" });
    expect(table.column("n")).toEqual([12]);
    await table.take("k,n\na,12.000\n", { decimal: "comma", overwrite: true });
    expect(table.column("n")).toEqual([12_000]);
  });

  test("can be added beside an equal row, once", async () => {
    const table = await tableOf(bank("tea rent"));
    await table.take(bank("tea"), { addAll: true });
    table.put({ id: table.plain[2]!.id, amount: 1 });
    await table.take(bank("tea"), { addAll: true });
    expect(table.column("amount")).toEqual([3.5, 3.5, 1]);
  });

  test("never takes the row of another author, or one that another line names", async () => {
    const costs = new MemoryTarget(
      [
        { id: "ben-1", n: 1 },
        { id: "ann-1", n: 1 },
      ],
      { ownPrefix: "ann-" },
    );
    for (const counts of [{ added: 1, unchanged: 1 }, { unchanged: 2 }])
      expect(countsOf(await costs.take("id,n\n,1\n1,1\n"))).toEqual(counts);
    expect(costs.plain[2]!.id).toMatch(/^ann-r/);
  });

  test.each([
    ["985fdf5d03c19", "day;payee;amount;memo\n31.01.2026; Cafe\u0301;-1.234,50;\n"],
    ["0a6d79df4b942", '{"payee":"tea","amount":3.50,"tags":["x"]}'],
  ])("finds the edited row that release 0.6 has made of it: %s", async (hash, content) => {
    const table = new MemoryTarget([{ id: `r00000007${hash}`, payee: "edited" }]);
    expect((await table.plan(content)).counts.added).toBe(0);
  });

  test("finds the edited row that release 0.4 has made of it", async () => {
    const digest = (text: string): string => createHash("sha256").update(text).digest("hex");
    const start = digest(`${digest(bank("tea"))} shop`).slice(0, 13);
    const table = new MemoryTarget([{ id: `${start}000000002`, payee: "Teahouse", amount: "$3.50" }]);
    expect(countsOf(await table.plan(bank("tea")))).toEqual({ unchanged: 1 });
  });
});

describe.each<[string, Partial<MemoryTarget>, string, string, Choices]>([
  ["lines without ids", {}, "a,n\nx,1\n", "a,n\ny,1\nx,1\nx,1\ny,1\n", {}],
  ["all lines", {}, "a,n\nx,1\n", "a,n\nx,1\nx,1\ny,1\n", { addAll: true }],
  ["a gained column", {}, "a,n\nx,1\ny,2\n", "a,tag,n\nz,t,3\nx,u,1\ny,v,2\n", {}],
  ["two gained columns", {}, "a,n\nx,1\ny,2\n", "a,n,tag,more\nz,3,t,i\nx,1,u,\ny,2,v,k\n", {}],
  ["a log", { shape: "log" }, "value\nx\n", "value\nx\ny\nx\ny\n", { skipInvalid: true }],
])("an interrupted import of %s", (_name, kind, first, second, choices) => {
  test.each([0, 1, 2])("ends like a whole one if it is repeated after %i changes", async (count) => {
    const whole = new MemoryTarget([], kind);
    const broken = new MemoryTarget([], kind);
    for (const target of [whole, broken]) await target.take(first);
    await whole.take(second, choices);

    broken.failsAfter = count;
    await expect(broken.take(second, choices)).rejects.toThrow("interrupted");
    broken.failsAfter = Infinity;
    await broken.take(second, choices);
    expect(broken.plain).toEqual(whole.plain);
    expect((await broken.plan(second, choices)).changes).toEqual([]);
  });
});

test.each(["csv", "jsonl"] as const)("a log's export as %s is copied in order, and once", async (format) => {
  const values = ["b", "a", "b", "=1+1", "007"];
  const log = new MemoryTarget(
    values.map((value, at) => ({ id: `h${at}`, value })),
    { shape: "log" },
  );
  const copy = new MemoryTarget([], { shape: "log", name: "copy" });
  const sheet = await log.export({ format });
  for (const target of [log, copy]) await target.take(sheet);
  await copy.take(sheet, { skipInvalid: true });
  expect([log.column("value"), copy.column("value")]).toEqual([values, values]);
});

describe("a line that equals an entry of a log", () => {
  const FILE = "value\nup\ndown\nup\n";
  const newLog = (): MemoryTarget => new MemoryTarget([{ id: "first", value: "up" }], { shape: "log" });

  test("is refused, because it may be a new event", async () => {
    await expect(newLog().plan(FILE)).rejects.toThrow(
      /line 2: .* equal entry: add <addAll> .* <skipInvalid>/,
    );
  });

  test.each([
    [{ addAll: true }, ["up", "up", "down", "up"]],
    [{ skipInvalid: true }, ["up", "down", "up"]],
  ])("with %j gives %j", async (choices, values) => {
    const log = newLog();
    await log.take(FILE, choices);
    expect(log.column("value")).toEqual(values);
  });
});
