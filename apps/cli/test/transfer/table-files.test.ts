/** Tables that go through spreadsheets, and files that are imported again. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { sha256, toHex, utf8 } from "@lattice/model";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { isRespelling } from "../../src/transfer/tables/spelling/respelling.ts";
import { RealNode } from "../real-node.ts";

let node: RealNode;
let file: string;
let table: string;
let tableCount = 0;

beforeAll(async () => {
  node = await RealNode.open();
  file = join(mkdtempSync(join(tmpdir(), "lattice-files-")), "file.csv");
  await node.answer("store create main --root --type rows");
});

beforeEach(nextTable);

afterAll(async () => {
  await node[Symbol.asyncDispose]();
  rmSync(join(file, ".."), { recursive: true });
});

function nextTable(): void {
  table = `t${++tableCount}`;
}

/** Returns the notes and the result. */
async function take(content: string, flags = "", on = node): Promise<string> {
  writeFileSync(file, content);
  const { code, out, err } = await on.run(`store import ${file} --table ${table} ${flags}`.trim());
  expect(code, err).toBe(0);
  return err + out;
}

async function exported(on = node): Promise<string> {
  await on.answer(`store export ${file} --table ${table} --force`);
  return readFileSync(file, "utf8").slice(1).replaceAll("\r\n", "\n");
}

async function rows(): Promise<{ id: string; [name: string]: unknown }[]> {
  return (JSON.parse(await node.answer(`dump ${table} --all --json`)) as { rows: [] }).rows;
}

async function values(): Promise<object[]> {
  return (await rows()).map(({ id: _id, $created: _created, ...fields }) => fields);
}

async function column(name: string): Promise<unknown[]> {
  return (await rows()).map((row) => row[name]);
}

describe("an export", () => {
  const BOOKS = "id,title,price,lent,code\na,1902,1.5,true,007\nb,Emma,2,false,12\nc,TRUE,3,,x\n";

  test("has the cells and the order of the imported file", async () => {
    const content =
      'id,title,unused,2b,author\na,1902,,1,TRUE\nb,"""Hi""",,2,null\nc,[1],,3,Bo\nd,x,,4,007\n';
    await take(content, "--new");
    await take("id,author,title\nd,007,x\n");
    expect((await exported()).replace(/,(\$created|\d{4}-).*/g, "")).toBe(content);
    expect(await node.answer("tables")).not.toContain("$columns");
    await node.answer(`update ${table} a added=1 --new`);
    expect(await exported()).toMatch(/^id,title,unused,2b,author,added,\$created,\$kinds,\$base\n/);
    await take("id,added,author,title,2b\na,1,TRUE,1902,1\n");
    expect(await exported()).toMatch(/^id,added,author,title,2b,\$created/);
  });

  test("takes edited, emptied and added cells, and doubles nothing when repeated", async () => {
    await take(BOOKS, "--new");
    const edited = (await exported())
      .replace("Emma,2,false", '1984,"$1,200.00",TRUE')
      .replace("1902,1.5", ",1.5");
    const sheet = `${edited},2001,4,FALSE,5\n`;
    expect(await take(sheet)).toContain("(1 new, 2 changed, 1 unchanged)");
    expect(await values()).toEqual([
      { price: 1.5, lent: true, code: "007" },
      { title: "1984", price: 1200, lent: true, code: "12" },
      { title: "TRUE", price: 3, code: "x" },
      { title: "2001", price: 4, lent: false, code: "5" },
    ]);
    expect(await take(sheet)).toContain("(0 new, 0 changed, 4 unchanged)");
  });

  test("deletes the rows that it lacks only on request", async () => {
    await take(BOOKS, "--new");
    const sheet = (await exported()).replace(/^b,.*\n/m, "");
    expect(await take(sheet)).toContain("keeps 1 row that the file lacks; --delete-others");
    expect(await take(sheet, "--delete-others --dry-run")).toContain("and delete 1 other row");
    for (const more of ["--skip-invalid", file])
      expect((await node.run(`store import ${file} ${more} --table ${table} --delete-others`)).code).toBe(2);
    expect(await column("id")).toEqual(["a", "b", "c"]);
    await take(sheet, "--delete-others");
    expect(await column("id")).toEqual(["a", "c"]);
  });

  test("survives a spreadsheet with decimal commas", async () => {
    await take(
      "id,n,ok,day,zip\n007,1.125,true,2026-01-31,01234\n08,2,false,2026-01-02,x\n",
      "--new --decimal point",
    );
    const sheet = [
      "id;n;ok;day;zip;$created;$kinds",
      '7;1,125;WAHR;31.01.2026;1234;2026/01/02 10:11:12.123;"{""id"":""007"",""zip"":""string""}"',
      '8;2,5;WAHR;01.02.2026;1,5;2026/01/02;"{""id"":""08""}"',
    ].join("\n");
    expect(await exported()).toContain('"{""id"":""007"",""zip"":""string""}"');
    expect(await take(sheet)).toContain('line 2: column "zip" only spells');
    expect(await values()).toEqual([
      { n: 1.125, ok: true, day: "2026-01-31", zip: "01234" },
      { n: 2.5, ok: true, day: "2026-02-01", zip: "1,5" },
    ]);
    await take(sheet, "--text zip");
    expect(await column("zip")).toEqual(["01234", "1,5"]);
    nextTable();
    await take(sheet, "--new");
    expect((await rows())[0]).toMatchObject({ id: "007", n: 1.125, $created: "2026-01-02T10:11:12.123Z" });
  });

  test("shows by its other dates whether the day comes first", async () => {
    await take("id,day\na,2026-01-31\nb,2026-01-02\nc,2026-03-04\n", "--new");
    const sheet = (await exported()).replace(/,2026-(..)-(..),/g, ",$2/$1/2026,");
    await take(sheet.replace("04/03", "03/04"));
    expect(await column("day")).toEqual(["2026-01-31", "2026-01-02", "2026-04-03"]);
  });

  test("keeps its formulas without its last columns", async () => {
    await take("id,phone,n\na,+49 30 1,1\n", "--new");
    expect(await take('id,phone,n\na,"""+49 30 1""",\n')).toContain("an empty cell keeps the table's value");
    expect(await values()).toEqual([{ phone: "+49 30 1", n: 1 }]);
  });

  test("that was renamed says how to choose the table", async () => {
    writeFileSync(file, BOOKS);
    expect(await node.refusal(`store import ${file}`)).toContain("--table chooses another");
  });

  test("of release 0.4 has the same values", async () => {
    const cells = ['"""1902"""', "1902", "007", '""""""', '"""=1"""', "'=1", "$5", '"1,5"', "1E+21", "null"];
    const content = `id,v,$created,$kinds\n${cells.map((cell, at) => `${at},${cell},2026-01-02T00:00:00.000Z,\n`).join("")}`;
    await take(content, "--new");
    expect(await column("v")).toEqual(["1902", 1902, "007", "", "=1", "'=1", "$5", "1,5", "1E+21", null]);
    expect(await take(content)).toContain("(0 new, 0 changed, 10 unchanged)");
  });

  test.each([
    ["007", "7", "07"],
    ["1.50", "1.5", "1.6"],
    ["12345678901234567890", "1.23457E+19", "12345678901234567891"],
    ["4111111111111119", "4111111111111110", "4111111111111118"],
    ["12e34", "1.2E+35", "12e35"],
    ["2026-01-02", "1/2/26", "2/1/26"],
    ["01/02/2026", "2026/01/02", "01/02/1926"],
    ["2026-01-02 15:04:05", "1/2/2026 3:04 PM", "1/2/2026"],
    ["31/01/2026", "2026/01/31", "2026/01/30"],
    ["Jan 5, 2026", "5-Jan-26", "5-Jun-26"],
    ["1/2", "2026/01/02", "1/3"],
    ["3-4", "4-Mar", "4-3"],
    ["10:30", "10:30:00", "10:30:01"],
    ["true", "TRUE", "FALSE"],
    ["$12.50", "12.5", "€12.50"],
    ["12%", "12.00%", "12"],
    ["'tis", "tis", "Tis"],
    ["0.30000000000000004", "0.3", "0"],
    ["0.03333333333333333", "0.033333333", "0.03"],
    ["1767225600123", "1.76723E+12", "1767225600000"],
  ])("may have %s as %s, but %s is an edit", (value, saved, edited) => {
    expect([saved, edited].map((cell) => isRespelling(cell, value, ["mdy"]))).toEqual([true, false]);
  });
});

describe("a file without ids", () => {
  const bank = (...payees: string[]): string =>
    `payee,amount\n${payees.map((each) => `${each},$3.50\n`).join("")}`;

  test.each([
    ["at the end", "tea tea rent bus", "bus"],
    ["at the top", "bus tea tea rent", "bus"],
    ["in the middle", "tea bus tea rent", "bus"],
    ["that equals others", "tea tea tea rent", "tea"],
    ["after the oldest have gone", "rent bus", "bus"],
  ])("adds only a new line %s", async (_where, payees, added) => {
    await take(bank("tea", "tea", "rent"), "--new");
    expect(await take(bank(...payees.split(" ")))).toContain("(1 new, 0 changed");
    expect(await column("payee")).toEqual(["tea", "tea", "rent", added]);
  });

  test("leaves edits alone, and is recognized in another layout or format", async () => {
    await take(bank("tea", "rent"), "--new");
    await node.answer(`update ${table} ${(await rows())[0]!.id} payee=Teahouse tag=food --new`);
    await take(bank("bus", "tea", "rent"));
    await take("amount;payee\r\n3,50;rent\r\n");
    await take('{"amount":3.50,"payee":"bus"}', "--format jsonl");
    expect(await column("payee")).toEqual(["Teahouse", "rent", "bus"]);
  });

  test("is recognized after a spreadsheet has respelled its dates, and with another column", async () => {
    await take("day,payee\n2026-01-02,Café\n2026-01-31,rent\n", "--new");
    await take("day,payee,tag\n2/1/26,Café,\n1/2/26,Cafe\u0301 ,food\n1/31/26,rent,\n", "--new");
    expect(await values()).toEqual([
      { day: "2026-01-02", payee: "Café", tag: "food" },
      { day: "2026-01-31", payee: "rent" },
      { day: "2026-02-01", payee: "Café" },
    ]);
    expect(await take("day,payee\n01/02/2026,Café\n", "--text day")).toContain("is a new row");
  });

  test("is corrected by other flags", async () => {
    await take("k,n\na,12.000\n", "--new --decimal point");
    await take("k,n\na,12.000\n", "--decimal comma");
    expect(await column("n")).toEqual([12_000]);
  });

  test("is corrected by another order of dates, but keeps an edited date", async () => {
    await take("due,n\n2026-01-31,1\n", "--new");
    await take("due,n\n05/06/2026,2\n07/08/2026,3\n", "--date-order mdy");
    await node.answer(`update ${table} ${(await rows())[2]!.id} due=2026-07-09`);
    const content = "due,n\n05/06/2026,2\n07/08/2026,3\n";
    expect(await take(content, "--date-order dmy")).toContain("--overwrite");
    expect(await take(content, "--date-order dmy --overwrite")).toContain("store revert");
    expect(await column("due")).toEqual(["2026-01-31", "2026-06-05", "2026-07-09"]);
  });

  test.each(["", "--date-order mdy"])("keeps a date that somebody has swapped, with %j", async (flags) => {
    await take("due,n\n2026-01-31,1\n", "--new");
    await take("due,n\n05/06/2026,2\n", "--date-order mdy");
    await node.answer(`update ${table} ${(await rows())[1]!.id} due=2026-06-05`);
    expect(await take("due,n\n05/06/2026,2\n05/13/2026,3\n", flags)).toMatch(/line 2: .* day and month/);
    expect(await column("due")).toEqual(["2026-01-31", "2026-06-05", "2026-05-13"]);
  });

  test.each([
    ["a column", "day,rest,payee,n\n2026-03-24,98,Tea,2\n"],
    ["other dates", "day,payee,n\n24.03.2026,Tea,2\n"],
    ["two columns and other dates", "day,payee,n,rest,bank\n24.03.2026,Tea,2,98,B\n"],
  ])("finds an edited row in each later file that has %s", async (_what, later) => {
    await take("day,payee,n\n2026-03-24,Tea,2\n", "--new");
    await node.answer(`update ${table} ${(await rows())[0]!.id} payee=Teahouse tag=food --new`);
    await take(later, "--new");
    await take(later);
    expect(await column("payee")).toEqual(["Teahouse"]);
  });

  test("adds a line that has a value where an earlier line had none", async () => {
    await take("payee,memo\ntea,\nbus,late\n", "--new");
    await take("payee,memo\ntea,green\n");
    expect(await column("memo")).toEqual([undefined, "late", "green"]);
  });

  test("says that an edited line is new, and can be appended once", async () => {
    await take(bank("tea", "rent"), "--new");
    expect(await take(bank("tea", "Rent"))).toContain("an edited line without an id is a new row");
    await take(bank("tea"), "--add-all");
    await take(bank("tea"), "--add-all");
    expect(await node.answer(`count ${table} payee=tea`)).toBe("2");
  });

  test("doubles nothing that release 0.4 has imported", async () => {
    const digest = (text: string): string => toHex(sha256(utf8(text)));
    const start = digest(`${digest(bank("tea", "tea"))} ${table}`).slice(0, 13);
    for (const line of [2, 3])
      await node.answer(
        `insert ${table} --new {"id":"${start}00000000${line}","payee":"tea","amount":"$3.50"}`,
      );
    expect(await take(bank("bus", "tea", "tea"))).toContain("the table has it as text");
    await node.answer(`update ${table} ${start}000000002 payee=Teahouse`);
    await take(bank("tea", "tea"));
    expect(await values()).toEqual(["Teahouse", "tea", "bus"].map((payee) => ({ payee, amount: "$3.50" })));
  });

  test("keeps the equal rows of two authors apart, who share the order of columns", async () => {
    await using ben = await RealNode.open("ben");
    table = "costs@author";
    await take(bank("tea"), "--new");
    await ben.answer(`team join ${await node.answer("peer invite")}`);
    await ben.answer("store sync");
    expect(await exported(ben)).toMatch(/^id,payee,amount,/);
    await take(bank("tea"), "", ben);
    await take(bank("bus", "tea"), "", ben);
    expect(await ben.answer(`count ${table}`)).toBe("3");
  });
});

describe("a deleted row", () => {
  test.each([
    ["with an id", "id,n\na,1\nb,2\n", ""],
    ["without an id", "n\n1\n2\n", ""],
    ["without an id, and with --delete-others", "n\n1\n2\n", "--delete-others"],
  ])(
    "comes back from a line %s with a warning, whose advice saves its values",
    async (_how, lines, flags) => {
      await take(lines, "--new");
      const { id } = (await rows())[0]!;
      await node.answer(`update ${table} ${id} note=precious --new`);
      await node.answer(`delete ${table} ${id}`);
      const loss = `back 1 deleted row (${id}), without the earlier values of "note"`;
      const preview = await take(lines, `--dry-run ${flags}`);
      expect(preview).toContain(`would bring ${loss}`);
      expect(preview).toContain("n: 1  (was deleted)");

      const result = await take(lines, flags);
      expect(result).toContain(`has brought ${loss}`);
      await node.answer(/store revert \S+/.exec(result)![0]);
      await node.answer(`restore ${table} ${id}`);
      await take(lines, flags);
      expect(await values()).toEqual([{ n: 1, note: "precious" }, { n: 2 }]);
    },
  );
});

describe("a column of keys", () => {
  test("warns if a new row has the key of a deleted one", async () => {
    await take("id,sku,price\nu1,A1,1\nu2,A2,2\n", "--new");
    await node.answer(`delete ${table} u2`);
    expect(await take("sku,price\nA1,5\nA3,6\n", "--key sku")).not.toContain("deleted");
    expect(await take("sku,price\nA2,8\n", "--key sku")).toMatch(/deleted row "u2" has it.*store revert/s);
  });

  test("finds a row by its field, although another row has that id", async () => {
    await take("id,sku,price\n1,2,10\n2,1,20\n", "--new");
    await take("sku,price\n1,99\n", "--key sku");
    expect(await column("price")).toEqual([10, 99]);
  });

  test("refuses a new key that is the id of a row with another key", async () => {
    await take("id,sku,price\nX1,X9,10\n", "--new");
    writeFileSync(file, "sku,price\nX1,99\n");
    expect(await node.refusal(`store import ${file} --table ${table} --key sku`)).toContain("without --key");
    await take("sku,price\nX1,99\n");
    await take("sku,price\nX1,98\n", "--key sku");
    expect(await column("price")).toEqual([10, 98]);
  });

  test("finds a row by its id if that row lacks the field", async () => {
    await take("id,sku,price\nX1,,10\nb,X2,20\n", "--new");
    await take("sku,price\nX1,99\n", "--key sku");
    expect(await column("price")).toEqual([99, 20]);
  });

  test("keeps a number that the line spells with thousands", async () => {
    await take("sku,n\nX1,1234\n", "--new");
    writeFileSync(file, "sku,n\nX1,1.234\n");
    const refusal = await node.run(`store import ${file} --table ${table} --key sku`);
    expect(refusal).toMatchObject({ code: 1, err: expect.stringContaining("--decimal") });
    await take("sku,n\nX1,1.234\n", "--key sku --decimal comma");
    expect(await column("n")).toEqual([1234]);
  });

  test("warns of a doubled row beside an invalid line", async () => {
    await take("id,n\n007,1\n", "--new");
    const result = await take("id,n\n7,2\n8,3,4\n9,5\n", "--skip-invalid");
    expect(result).toMatch(/although the table has "007"[^]*store revert/);
  });

  test.each([
    ["X1", "X2", "X3"],
    [1, 2, 3],
  ])("finds rows by a field with values such as %s", async (first, second, third) => {
    await take(`sku,price\n${first},2\n${second},3\n`, "--new");
    const later = `sku,price\n${first},5\n${third},4\n`;
    expect(await take(later, "--key sku")).toContain("(1 new, 1 changed, 0 unchanged)");
    expect(await take(later, "--key sku")).toContain("(0 new, 0 changed, 2 unchanged)");
    expect(new Set(await values())).toEqual(
      new Set([
        { sku: first, price: 5 },
        { sku: second, price: 3 },
        { sku: third, price: 4 },
      ]),
    );
  });

  test.each([
    ["id,sku\na,X2\n", "--key sku", "leave out --key"],
    ["sku,price\nX1,5\n", "--key sku", 'both have "X1" in "sku"'],
    ["id,price\na,5\na,6\n", "", "empty the id of a copied line"],
  ])("refuses %j, which fits no single row", async (content, flags, advice) => {
    await take("sku,price\nX1,2\nX1,3\n", "--new");
    writeFileSync(file, content);
    const { code, err } = await node.run(`store import ${file} --table ${table} ${flags}`.trim());
    expect([code, err]).toEqual([1, expect.stringContaining(advice)]);
  });

  test.each([
    ["id,n\n007,1\n", "id,n\n7,2\n", "", 'although the table has "007"'],
    ["id,n\n1,1\n", "id,n\n1.0,2\n", "", 'although the table has "1"'],
    ["id,n\nAB,1\n", "sku,n\nAB ,2\n", "--key sku", 'although the table has "AB"'],
    ["sku,n\n007,1\n", "sku,n\n7,2\n", "--key sku", 'although the table has "007"'],
    ["id,n\nX1,1\n", "sku,n\nX1,2\n", "--new", "pass --key sku"],
    ["n\n1\n", "id,n\nX1,1\n", "", "all lines become new rows"],
  ])("warns if %j may be doubled by %j", async (first, second, flags, warning) => {
    await take(first, "--new");
    const result = await take(second, flags);
    expect(result).toContain(warning);
    expect(result).toContain("store revert");
  });

  test("notes an empty key, and has no doubt about ids that the file tells apart", async () => {
    await take("id,n\n007,1\nb,2\n", "--new");
    const result = await take("sku,n\n007,1\n7,3\n,4\n", "--key sku");
    expect(result).toContain("line 4: the cell of --key is empty");
    expect(result).not.toContain("becomes a new row");
  });
});

describe("a column of amounts", () => {
  const prices = (cells: readonly string[]): string =>
    `item,price\n${cells.map((cell) => `x,"${cell}"\n`).join("")}`;

  test.each([
    ["$12.50|$1,200|-$3|$-4|($5.00)|6", [12.5, 1200, -3, -4, -5, 6]],
    ["12,50 €|1.200\u00a0€|3,00- €|", [12.5, 1200, -3, undefined]],
    ["CHF 1’200.50|+2 CHF", [1200.5, 2]],
    ["R$ 1.200,50", [1200.5]],
    ["7%|1.1 %|0", [0.07, 0.011, 0]],
  ])("becomes numbers: %s", async (cells, numbers) => {
    expect(await take(prices(cells.split("|")), "--new")).toContain('"price" is taken as numbers');
    expect(await column("price")).toEqual(numbers);
  });

  test("compares as numbers", async () => {
    await take(prices(["$9.00", "$12.50", "$120.00"]), "--new");
    expect(await node.answer(`count ${table} price.gt=100`)).toBe("1");
    expect(await node.refusal(`count ${table} price.gt=$100`)).toMatch(/holds numbers.*such as 12.50/);
    expect(await node.refusal(`insert ${table} price=$12.50`)).toContain("such as 12.50");
  });

  test.each(["$", ""])("keeps its numbers beside a word, with the unit '%s'", async (unit) => {
    const cells = [`${unit}1200.50`, `${unit}3.25`, "Pending"];
    await take(prices(cells.slice(0, 1)), "--new");
    writeFileSync(file, prices(cells));
    expect(await node.refusal(`store import ${file} --table ${table}`)).toContain("--missing 'Pending'");
    await take(prices(cells), "--missing Pending --dry-run");
    expect(await take(prices(cells), "--new")).toContain("2 new, 0 changed");
    expect(await take(prices([...cells, `${unit}4.50`]))).toContain("1 new, 0 changed");
    await take(prices([`${unit}5.50`]));
    expect(new Set(await column("price"))).toEqual(new Set([1200.5, 3.25, "Pending", 4.5, 5.5]));
  });

  test.each(["id", "item"])("keeps its numbers beside another unit, in rows with an %s", async (name) => {
    await take(`${name},price\na,$1.50\n`, "--new");
    expect(await take(`${name},price\na,$1.50\nb,€2\n`, "--new")).toContain("1 new, 0 changed");
  });

  test.each([
    ["$1,200|$3", "--decimal point", [1200, 3]],
    ["$1.50|n/a", "--missing n/a", [1.5, undefined]],
    ["$1.50|$2,50", "--text price", ["$1.50", "$2,50"]],
  ])("stays text until a flag explains it: %s", async (cells, flag, numbers) => {
    expect((await take(prices(cells.split("|")), "--new")).replace(/['"]/g, "")).toContain(flag);
    expect(await column("price")).toEqual(cells.split("|"));
    nextTable();
    expect(await take(prices(cells.split("|")), `--new ${flag}`)).not.toContain("stays text");
    expect(await column("price")).toEqual(numbers);
  });

  test.each(["$5|€5", "5%|5"])("stays text with different units: %s", async (cells) => {
    expect(await take(prices(cells.split("|")), "--new")).toContain("different units");
    expect(await column("price")).toEqual(cells.split("|"));
  });
});

test.each([
  ["bank (1).csv", "pass --table bank"],
  ["march.csv", "--table chooses another"],
])("suggests another table for %s", async (name, advice) => {
  const path = join(file, "..", name);
  writeFileSync(path, "payee,amount\ntea,1\n");
  expect(await node.refusal(`store import ${path}`)).toContain(advice);
});
