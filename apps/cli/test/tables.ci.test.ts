/** The commands for tables, on real nodes in this process. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { until } from "../../../test/harness/until.ts";
import { splitWords } from "../src/line/tokenizer.ts";
import type { Result } from "./harness.ts";
import { RealNode } from "./real-node.ts";

let node: RealNode;
let folder: string;

beforeAll(async () => {
  node = await RealNode.open();
  folder = mkdtempSync(join(tmpdir(), "lattice-tables-"));

  await answer("store create main --root --type rows");
  await answer("insert issues --new id=a1 title='Fix login' status=todo rank=2 code=007");
  await answer("insert issues id=a2 title='Add search' status=done rank=10");
  await answer(`load issues --new '{"id":"a1","labels":["bug"],"$kinds":{"labels":"set"}}'`);
});

afterAll(async () => {
  await node[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true });
});

/** `~/` stands for the folder of the test. */
async function lattice(line: string, on = node): Promise<Result> {
  const { code, out, err } = await on.run(splitWords(line.replaceAll("~/", `${folder}/`)).words);
  return {
    code,
    out: out.replaceAll(`${folder}/`, "").trimEnd(),
    err: err.replaceAll(`${folder}/`, "").trimEnd(),
  };
}

async function answer(line: string, on = node): Promise<string> {
  const { code, out, err } = await lattice(line, on);
  expect(code, err).toBe(0);
  return out;
}

async function rowsOf(table: string): Promise<Record<string, unknown>[]> {
  return (JSON.parse(await answer(`dump ${table} --all --json`)) as { rows: Record<string, unknown>[] }).rows;
}

async function valuesOf(table: string): Promise<object[]> {
  return (await rowsOf(table)).map(({ id: _id, $created: _created, ...values }) => values);
}

async function writeCount(): Promise<unknown> {
  return (await node.client.store.status({ store: "main" })).intentionCount;
}

function save(name: string, content: string): void {
  writeFileSync(join(folder, name), content);
}

describe("a table", () => {
  test("is listed with a column for each field, filtered and sorted", async () => {
    expect((await answer("list issues")).split("\n")).toEqual([
      "ID  code  labels   rank  status  title       AUTHOR",
      'a1  007   ["bug"]  2     todo    Fix login   ann',
      "a2  -     -        10    done    Add search  ann",
    ]);
    const first = await lattice("list issues rank.gte=2 --order-by -rank --limit 1");
    expect(first.out).toMatch(/^ID.*\na2 .*$/);
    expect(first.err).toContain("there is more");
    expect(await answer("count issues status=todo labels.has=bug")).toBe("1");
    expect(await answer("tables issues")).toBe(
      "NAME    COUNT  FIELDS\nissues  2      code, labels, rank, status, title",
    );
  });

  test("has real values in --json", async () => {
    expect(JSON.parse(await answer("get issues a1 --json"))).toMatchObject({
      row: { id: "a1", fields: { code: "007", rank: 2, labels: ["bug"] } },
    });
  });

  test.each([
    ["insert isues title=x", 'no table "isues"; did you mean "issues"? To create it, pass --new'],
    ["insert issues titel=x", 'no field "titel"; did you mean "title"? To add it, pass --new'],
    ["insert issues new=true", 'no field "new"'],
    ["insert issues title=2024", '"title" holds texts, not numbers'],
    ["insert issues title=a title=b", "title is given twice"],
    ["insert issues hello", '"hello" is not a JSON object or NAME=VALUE'],
    ["update issues a1 labels=ui", '"labels" is a set'],
    ["update issues a1", "nothing to change"],
    ["update issues a9 rank=1", 'no row "a9"'],
    ["list issues ranl.gte=1", 'did you mean "rank"?'],
    ["list issues rank=high", '"rank" holds numbers, not texts'],
    ["list issues labels=bug", 'use the operator "has"'],
    ["store export ~/isues.csv", 'no table "isues"'],
    ["store export ~/issues.csv --prefix a", "--prefix works only for key-value stores"],
  ])("refuses %s, and writes nothing", async (line, message) => {
    const before = await writeCount();
    const { code, err } = await lattice(line);
    expect([code > 0, err]).toEqual([true, expect.stringContaining(message)]);
    expect(await writeCount()).toBe(before);
  });

  test("keeps files and rich texts through a deletion, and tells a watcher", async () => {
    save("shot.png", "pixels");
    await answer(`insert notes --new '{"id":"n","body":"one\\ntwo","$kinds":{"body":"blocks"}}'`);
    await answer("attach notes n image @~/shot.png --new");
    const watch = node.start(["watch", "notes"]);
    await watch.output.until((text) => text.includes("ready"));
    await answer("delete notes n");
    expect((await lattice("get notes n")).err).toBe("error: not found");
    await watch.output.until((text) => text.includes("delete"));
    watch.signal("SIGINT");
    await watch.exit;
    expect(watch.output.text).toBe('put  n  body="one\\ntwo"  image (shot.png, 6 B)\nready\ndelete  n\n');
    await answer("restore notes n");
    expect(await answer("get notes n")).toMatch(
      /^id +n\nbody +one\n +two\nfiles +image \(shot.png, 6 B\)\nauthor +ann\n/,
    );
    expect(await answer("download notes n image")).toBe("pixels");
    expect(await answer("get notes n --json")).toContain('"type":"image/png"');
  });

  test("cannot control the terminal", async () => {
    const row = JSON.stringify({ id: "x\u202e", "a\u202e": "\u001b[2J\u009b1m\nfake", b: ["\u009b"] });
    await answer(`insert evil --new '${row}'`);
    for (const line of [
      "list evil",
      "list evil --json",
      "get evil x\u202e",
      "tables",
      "dump evil",
      "fields evil",
    ])
      expect(await answer(line), line).not.toMatch(/[\u001b\u009b\u202e]|^fake/m);
  });

  test("completes tables, ids and fields", async () => {
    // Completion asks only a node that has a socket.
    save("lattice.sock", "");
    const words = async (line: string): Promise<string[]> => {
      const { out } = await node.run(["__complete", "zsh", ...line.split(" ")], {
        env: { LATTICE_DATA: folder },
      });
      return out
        .trimEnd()
        .split("\n")
        .map((each) => each.split("\t")[0]!);
    };
    expect(await words("list iss")).toEqual(["issues"]);
    expect(await words("get issues a")).toEqual(["a1", "a2"]);
    expect(await words("update issues a1 rank=1 t")).toEqual(["title="]);
    expect(await words("list issues --order-by r")).toEqual(["rank"]);
  });

  test("shows a conflict with the names of its authors, until an update ends it", async () => {
    await using ben = await RealNode.open("ben");
    await answer("insert plans --new id=p day=Monday");
    await answer(`team join ${await answer("peer invite")}`, ben);
    await answer("store sync", ben);
    await answer(`write '{"table":"plans","id":"p","fields":{"day":"Friday"},"seen":{}}' --wait all`, ben);
    const { out, err } = await lattice("conflicts");
    expect(out).toBe("TABLE  ID  FIELD  VERSIONS\nplans  p   day    Friday (ben), Monday (ann)");
    expect(err).toContain("update the field");
    expect(await answer("list plans")).toBe("ID  day     AUTHOR  CONFLICTS\np   Friday  ann     day");
    const command = (await answer("explain plans/p/day"))
      .split("\n")
      .findLast((line) => line.includes("Friday"))!;
    await answer(command.trim().replace(/^lattice /, ""));
    expect(await answer("conflicts")).toBe("");

    const taxi = await answer("insert costs@author --new amount=60 --wait all");
    save("costs.csv", `id,amount\n,1\n${taxi},0.01\n`);
    const line = "store import ~/costs.csv --table costs@author --overwrite";
    expect((await lattice(line, ben)).err).toContain(`line 3: the row "${taxi}" of "costs" is not yours`);
    expect(await answer(`${line} --skip-invalid`, ben)).toMatch(/^imported 1 row/);
  });
});

describe("files of rows", () => {
  const VALUES = [
    ...[
      "007",
      "7",
      7,
      -1.5,
      1e21,
      "",
      " ",
      null,
      true,
      "true",
      "TRUE",
      "null",
      "-",
      "=1+1",
      '"a"',
      "1,5",
      " x ",
    ],
    ...['a;b,"c"\r\nd', "two\nlines", "\u001b[2J", "\ud800", "[1]", [1, "1"], [], { a: { b: null } }],
  ];

  test.each(["jsonl", "csv", "tsv"])("come back the same from %s", async (format) => {
    const rows: { id: string; $created?: number; [name: string]: unknown }[] = [
      ...VALUES.map((value, at) => ({ id: `r${at}`, value, $created: 1_000 + at })),
      { id: "007", tags: ["a", 1], body: "one\ntwo", $kinds: { tags: "set", body: "blocks" } },
      { id: "=2", tags: ["b", "b"], body: "one", $kinds: { tags: "value", body: "text" } },
      { id: '"3"', " odd  name": 1, "=sum": 2, constructor: 3 },
      { id: "12" },
    ];
    await answer(`load ${format} --new ${rows.map((row) => `'${JSON.stringify(row)}'`).join(" ")}`);
    await answer(`store export ~/${format}.${format}`);
    const line = `store import ~/${format}.${format} --table ${format}2`;
    await answer(`${line} --new`);
    const copy = await rowsOf(`${format}2`);
    expect(copy).toEqual(await rowsOf(format));
    expect(copy).toMatchObject(
      rows
        .map((row) =>
          row.$created !== undefined ? { ...row, $created: new Date(row.$created).toISOString() } : row,
        )
        .map((row) => (row.id === "007" ? { ...row, tags: [1, "a"] } : row))
        .toSorted((a, b) => (a.id < b.id ? -1 : 1)),
    );
    expect(await answer(line)).toContain(`(0 new, 0 changed, ${rows.length} unchanged)`);
  });

  test("have no cell that a spreadsheet would run", async () => {
    await answer(`insert sums --new '{"id":"=1","=a":"=1+1","b":-2}'`);
    await answer("store export ~/sums.csv");
    expect(
      readFileSync(join(folder, "sums.csv"), "utf8").replace(/\d{4}-.*Z,,b2\.[\w.-]+/, "TIME,,BASE"),
    ).toBe('\ufeffid,"$""=a""",b,$created,$kinds,"$base"\r\n"""=1""","""=1+1""",-2,TIME,,BASE\r\n');
  });

  test("are read as spreadsheets save them, and the column decides what is a number", async () => {
    save(
      "people.csv",
      '\ufeffName;Zip;Price;Paid;Year\r\n"Müller; ""Jo""";01234;1.234,50;TRUE;1999\r\nBo;12345;2;FALSE;\r\n',
    );
    expect(await answer("store import ~/people.csv --new --text year")).toBe(
      "imported 2 rows from people.csv into people",
    );
    save("more.csv", "Zip\n99999\n");
    await answer("store import ~/more.csv --table people");
    expect(await valuesOf("people")).toEqual(
      expect.arrayContaining([
        { Name: 'Müller; "Jo"', Zip: "01234", Price: 1234.5, Paid: true, Year: "1999" },
        { Name: "Bo", Zip: "12345", Price: 2, Paid: false },
        { Zip: "99999" },
      ]),
    );
  });

  test("continue after an interruption without doubling rows that have no id", async () => {
    save("many.csv", `n,text\n${Array.from({ length: 450 }, (_, n) => `${n},x\n`).join("")}`);
    const before = await writeCount();
    const call: typeof node.client.dynamic.call = async (request, options) => {
      if ((await writeCount()) !== before) throw new Error("gone");
      return await node.client.dynamic.call(request, options);
    };
    const { err } = await node.run(["store", "import", join(folder, "many.csv"), "--new"], {
      dynamic: { call },
    });
    expect(err).toContain("repeat the import to complete it");
    expect(await answer("store import ~/many.csv")).toContain("(50 new, 0 changed, 400 unchanged)");
    expect(await valuesOf("many")).toEqual(Array.from({ length: 450 }, (_, n) => ({ n, text: "x" })));
  });

  test.each([
    ["isues.csv", "id,title\nb,x\n", 'no table "isues"; did you mean "issues"? To create it, pass --new'],
    [
      "issues.csv",
      "id,titel\nb,x\n",
      'line 2: "issues" has no field "titel"; did you mean "title"? To add it, pass --new',
    ],
    ["issues.csv", "id,rank\nb,1\nc,n/a\n", 'line 3: "rank" holds numbers, not texts'],
    ["issues.csv", "id,rank\nb,1\nb,2\n", "duplicates, as in lines 2 and 3"],
    ["issues.csv", "id,rank\nb,1\nc,2,3\n", "line 3: 3 cells instead of 2"],
    ["issues.jsonl", '{"rank":1}\n{"rank":12345678901234567890}', "line 2: the number 12345678901234567890"],
    [
      "issues.jsonl",
      `{"rank":1}\n\n{"title":"${"x".repeat(300_000)}"}`,
      'line 3: the value of "title" has 300002 bytes',
    ],
  ])("with a bad line write nothing: %s %#", async (name, content, message) => {
    save(name, content);
    const before = await writeCount();
    const { code, err } = await lattice(`store import ~/${name}`);
    expect([code, err]).toEqual([1, expect.stringContaining(message)]);
    expect(await writeCount()).toBe(before);
  });

  test("can be tried, and imported without their bad lines", async () => {
    await answer("insert scores --new id=a n=1");
    save("scores.csv", "id,n\na,2\nb,none\nc,3\n");
    expect(await answer("store import ~/scores.csv --overwrite --skip-invalid --dry-run")).toMatch(
      /^would import 2 rows/,
    );
    expect(await valuesOf("scores")).toEqual([{ n: 1 }]);
    await answer("store import ~/scores.csv --overwrite --skip-invalid");
    expect(await valuesOf("scores")).toEqual([{ n: 2 }, { n: 3 }]);
  });
});

test.each<[string, string, object[]]>([
  ["--skip-line 2", "id,mass\n,kg\nrye,1.5\n", [{ mass: 1.5 }]],
  ["--header 0 --key 1 --delimiter tab", "rye\ta,b\n", [{ 2: "a,b" }]],
  ["--missing n/a --missing NA", "id,n\na,1.5\nb,n/a\nNA,NA\n", [{}, { n: 1.5 }, {}]],
  ["--decimal comma", "id;n\na;12.000\n", [{ n: 12_000 }]],
  ["--number n", "id,n\na,+1500\n", [{ n: 1500 }]],
  [
    "--date-order mdy --years-from 1950",
    "id,day\na,5/2/49\nb,5/2/50\n",
    [{ day: "2049-05-02" }, { day: "1950-05-02" }],
  ],
])("an import follows %s", async (flags, content, values) => {
  const table = `with${flags.replace(/\W/g, "")}`;
  save(`${table}.csv`, content);
  await answer(`store import ~/${table}.csv --new ${flags}`);
  expect(await valuesOf(table)).toEqual(values);
});

test.each([
  "--decimal dot",
  "--date-order dym",
  "--years-from 50",
  "--converted yes",
  "--header first",
  "--skip-line x",
  "--delimiter ab",
  "--encoding utf-9",
  "--delete-others --skip-invalid",
])("an import refuses the usage %s", async (flags) => {
  save("issues.csv", "id,rank\nb,1\n");
  const { code, err } = await lattice(`store import ~/issues.csv ${flags}`);
  expect([code, err]).toEqual([2, expect.stringContaining(flags.split(" ")[0]!)]);
});

test("a table is restored, and its activity names the fields", async () => {
  await answer("insert undone --new id=a title=one rank=1");
  const time = new Date(Date.now() + 1);
  await until(() => Date.now() > time.getTime());
  await answer("update undone a title=two");
  expect(await answer("store activity --key undone/")).toContain("changed undone/a (title)");
  await answer(`store restore ${time.toISOString()} undone/ --yes`);
  expect(await valuesOf("undone")).toEqual([{ title: "one", rank: 1 }]);
});

test("a saved export of schema 2 has the rows of its compressed snapshot, and those under rules", async () => {
  const reader = await RealNode.serving("reader");
  await reader.answer(`store import ${join(import.meta.dirname, "exports/tables.lattice")}`);
  expect(await reader.answer("list issues --store tables")).toMatch(/\na1 +\["bug"\] +Hello +4 +rival +ann$/);
  expect(await reader.answer("count costs@author amount=60 --store tables")).toBe("1");
  expect(await reader.answer("count prices@admins id=tea --store tables")).toBe("1");
  await reader.answer("store verify --store tables");
});
