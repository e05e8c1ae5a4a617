/** Moves data in bulk: signed exports, JSON Lines, CSV and scripts. */
import { readdirSync, readFileSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { LatticeClient } from "@lattice/rpc";
import { LatticeError } from "@lattice/model";
import { FILE_BYTES_MAX } from "@lattice/transfer";
import { afterAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { ScriptPipeline } from "../src/modes/script-pipeline.ts";
import { cellsOf } from "./spreadsheets/model-sheet.ts";
import { temporaryDirectory, type Result } from "./harness.ts";
import { RealNode } from "./real-node.ts";

type Dynamic = LatticeClient["dynamic"];
type Pipeline = LatticeClient["store"]["pipeline"];

const node = await RealNode.open();
await node.client.store.create({ name: "main" });
afterAll(() => node[Symbol.asyncDispose]());

let prefixCount = 0;
const newPrefix = (): string => `${++prefixCount}/`;
const numbered = (count: number, line: (at: number) => string): string =>
  Array.from({ length: count }, (_, at) => `${line(at)}\n`).join("");

function fileOf(name: string, content: string | Uint8Array): string {
  const path = join(temporaryDirectory(), name);
  writeFileSync(path, content);
  return path;
}

async function entriesOf(prefix: string): Promise<Record<string, string>> {
  const { out } = await node.run(["store", "export", "-", "--format", "jsonl", "--prefix", prefix]);
  const entries = out
    .split("\n")
    .filter(Boolean)
    .map((line) => JSON.parse(line) as { key: string; value: string });
  return Object.fromEntries(entries.map(({ key, value }) => [key.slice(prefix.length), value]));
}

async function imported(
  format: string,
  input: string | Uint8Array,
  flags: readonly string[] = [],
): Promise<Result & { entries: Record<string, string> }> {
  const prefix = newPrefix();
  const result = await node.run(["store", "import", "-", "--format", format, "--prefix", prefix, ...flags], {
    input,
  });
  return { ...result, entries: await entriesOf(prefix) };
}

it("an export of keys that leaves out a key with a file fails, and replaces no earlier export", async () => {
  const prefix = newPrefix();
  await node.answer(`put ${prefix}small new`);
  await node.answer(`put ${prefix}large @${fileOf("large", new Uint8Array(600_000))}`);
  onTestFinished(async () => void (await node.answer(`delete ${prefix}large`)));
  const path = fileOf("keys.jsonl", "earlier");
  const line = `store export ${path} --prefix ${prefix} --force`;
  expect(await node.refusal(line)).toMatch(/1 key with a file is left out\n.*--accept-incomplete/);
  expect(readFileSync(path, "utf8")).toBe("earlier");
  expect(await node.refusal(`store export - --format csv --prefix ${prefix}`)).toContain("but incomplete");
  expect(await node.answer(`${line} --accept-incomplete`)).toContain("exported 1 key");
});

describe("signed exports", () => {
  const [full, later] = ["full", "later"].map((name) =>
    join(import.meta.dirname, `exports/${name}.lattice`),
  ) as [string, string];
  const bytes = readFileSync(full);

  it.each([
    ["cut off", bytes.subarray(0, -101)],
    ["damaged after byte", bytes.map((byte, at) => (at === bytes.length - 200 ? byte ^ 1 : byte))],
    ["other data follows", Buffer.concat([bytes, bytes])],
    ["format version 3", bytes.map((byte, at) => (at === 15 ? 3 : byte))],
    ["not a Lattice export", Buffer.from("Dear diary")],
    ["continues an earlier export", readFileSync(later)],
  ])("are refused without a change: %s", async (text, content) => {
    const { code, err } = await node.run(["store", "import", fileOf("backup", content)]);
    expect([code, err]).toEqual([1, expect.stringContaining(text)]);
    expect((await node.client.store.list({})).stores).toHaveLength(1);
  });

  it("are refused if --store names another store", async () => {
    const { err } = await node.run(["--store", "main", "store", "import", full], {
      env: { LATTICE_STORE: "" },
    });
    expect(err).toContain('an export of another store, "garden"');
  });

  it("of format version 1 can be imported in any order, and twice", async () => {
    expect((await node.run(["store", "import", later, full])).code).toBe(0);
    expect((await node.run(["store", "import", full])).out).toContain(", 0 new");
    expect((await node.run(["--store", "garden", "get", "rose"])).out).toBe("white\n");
    expect((await node.run(["--store", "shed", "get", "spade"])).out).toBe("1\n");
  });

  it("say that they are readable if the store is not encrypted", async () => {
    const { err } = await node.run(["store", "export", join(temporaryDirectory(), "plain")]);
    expect(err).toContain("note: the store is not encrypted, so anybody who has this export can read it");
  });

  it("never replace a file by accident, and leave nothing behind after an error", async () => {
    const directory = temporaryDirectory();
    const first = join(directory, "1");
    const second = join(directory, "2");
    await node.run(["store", "export", first]);
    expect((await node.run(["store", "export", first])).err).toContain("already exists");
    expect((await node.run(["store", "export", first, "--force", "--since", first])).code).toBe(2);
    expect((await node.run(["store", "export", second, "--since", full])).err).toContain("another store");
    expect(readdirSync(directory)).toEqual(["1"]);
    await node.run(["put", "k", "v"]);
    await node.run(["store", "export", second, "--since", first]);
    expect((await node.run(["store", "import", second, "--dry-run"])).out).toContain(
      "incremental export, 1 write of",
    );
  });
});

describe("CSV", () => {
  it.each([
    ["sku;price;size\n007;1.234,50;1.2", [], { "007": '{"price":"1234.50","size":"1.2"}' }],
    ["key;value\na;1,5", ["--decimal", "keep"], { a: "1,5" }],
    ["team;seats\nx;4,12\ny;7,80\nz;9", [], { x: "4.12", y: "7.80", z: "9" }],
    ["key;value\nx;4,12\ny;0,8", [], { x: "4.12", y: "0.8" }],
    ["item;Price (€)\nx;4,12", [], { x: "4.12" }],
    ['key,value\na,\'=1\nb,C:\\\nc,"C:\\"', [], { a: "'=1", b: "C:\\", c: "C:\\" }],
    ["key,value,key_base64,value_base64\na,'=1,,\nb,'=2,,PTE=\nc,x,,PTE=", [], { a: "'=1", b: "=2", c: "x" }],
    [Buffer.from("key;value\na;\xe4\xe0", "latin1"), ["--encoding", "windows-1251"], { a: "да" }],
    ["key;value\na;1,234", [], { a: "1,234" }],
    ["key;value\na;1,234", ["--decimal", "comma"], { a: "1.234" }],
    [
      "key;value\nratio;1,5\nhost;192.168.100.200\npi;3.141",
      [],
      { ratio: "1,5", host: "192.168.100.200", pi: "3.141" },
    ],
    ["key;value\nphone;123 456 789\nratio;1,5", [], { phone: "123 456 789", ratio: "1,5" }],
    ["key;ratio;ports\na;1,5;80,443", [], { a: '{"ratio":"1.5","ports":"80,443"}' }],
    ["key;value\na;1.234,50\nb;2.000", ["--decimal", "comma"], { a: "1234.50", b: "2000" }],
    ["a,x;y\nb,z;w", ["--header", "0", "--delimiter", ","], { a: "x;y", b: "z;w" }],
    ['id,text\ndoc,"name;id;x\na;1;p\nb;2;q"', [], { doc: "name;id;x\na;1;p\nb;2;q" }],
    ["setting,value\nhost,a\nport,b\n\nid,abc\nx,y", [], { host: "a", port: "b", id: "abc", x: "y" }],
    ['name,text,n\na,"x\ny",1\nid,abc,2', ["--value", "text"], { a: "x\ny", id: "abc" }],
    ["Report,March\n\nkey,value\na,b", [], { a: "b" }],
    ["Report,March\n\nsku,name\na,b", ["--key", "sku"], { a: "b" }],
    ['disk,5"\npear,green', ["--header", "0"], { disk: '5"', pear: "green" }],
    ["a,b,c\nx,y,z", ["--key", "C", "--value", "1"], { z: "x" }],
    ["key,value\na,1\nb\na,2", ["--skip-invalid"], { a: "2" }],
  ])("%j with %j", async (content, flags, entries) => {
    const result = await imported("csv", content, flags);
    expect([result.code, result.entries]).toEqual([0, entries]);
  });

  it("says if a cell keeps its quotes", async () => {
    expect(await imported("csv", 'key,value\na,"big" deal')).toMatchObject({
      err: expect.stringContaining("line 2: a cell keeps all its quotes"),
      entries: { a: '"big" deal' },
    });
  });

  it.each(["csv", "tsv"])(
    "has no formulas as %s unless it is bare, and imports unchanged",
    async (format) => {
      const values = ["=A1*2", "+1 555", "-x", "@home", " =1", "\t1", "＝1", "'=1", "-5.5"];
      const store = ["--store", (await node.run(["store", "create", "--parent", "main"])).out.trim()];
      const input = values.map((value) => JSON.stringify({ key: value, value })).join("\n");
      await node.run([...store, "store", "import", "-"], { input });
      await node.run([...store, "put", "binary", "hex:fbff"]);
      const exported = async (...flags: string[]): Promise<string> =>
        (await node.run([...store, "store", "export", "-", "--format", ...flags])).out;
      const allCells = (text: string): string[] => cellsOf(text, format === "csv" ? "," : "\t").flat();
      const guarded = await exported(format);
      const bare = await exported(format, "--bare");
      const before = await exported("jsonl", "--bare");
      expect(allCells(guarded).filter((cell) => /^(\t|\s*[=+@＝-])/.test(cell))).toEqual(["-5.5", "-5.5"]);
      expect(allCells(guarded)).toEqual(expect.arrayContaining(["'=A1*2", "'+1 555", "'+/8="]));
      expect(allCells(bare)).toEqual(expect.arrayContaining(values));
      for (const file of [guarded, bare]) {
        store[1] = (await node.run(["store", "create", "--parent", "main"])).out.trim();
        await node.run([...store, "store", "import", "-", "--format", format], { input: file });
        expect(await exported("jsonl", "--bare")).toBe(before);
      }
    },
  );

  it.each([
    ["a,x;y\nb,z;w", "--delimiter"],
    ["apple,red\npear,green\n", "--header"],
    ["city,sales\nRome,1\nRome,2\n", "duplicates, as in lines 2 and 3"],
    [Buffer.from("key;value\na;1\nb;Größe", "latin1"), "--encoding windows-1252"],
  ])("is refused without a change: %#", async (content, text) => {
    expect(await imported("csv", content)).toEqual({
      code: 1,
      out: "",
      err: expect.stringContaining(text),
      entries: {},
    });
  });
});

describe("plain files", () => {
  it("are refused unread if they are too large", async () => {
    const path = fileOf("large.csv", "key,value\n");
    truncateSync(path, FILE_BYTES_MAX + 1);
    expect(await node.refusal(`store import ${path}`)).toContain("larger than 500 MB: split it");
  });

  it("keep all digits and all fields of JSON", async () => {
    const { entries } = await imported(
      "jsonl",
      '{"id":9007199254740993,"value":1.10,"unit":"m"}\n{"id":"a","value":[1]}',
    );
    expect(entries).toEqual({ "9007199254740993": '{"value":1.10,"unit":"m"}', a: '{"value":[1]}' });
  });

  it("give all values of JSON Lines one shape", async () => {
    const lines = '{"key":"x","value":"1"}\n{"key":"y","value":"2","note":"new"}\n{"key":"z"}';
    expect((await imported("jsonl", lines)).entries).toEqual({
      x: '{"value":"1"}',
      y: '{"value":"2","note":"new"}',
      z: "{}",
    });
    const withInvalid = '{"key":"x","value":"1"}\n{"note":"no key"}';
    expect((await imported("jsonl", withInvalid, ["--skip-invalid"])).entries).toEqual({ x: "1" });
  });

  it("take all keys of JSON Lines from the same field", async () => {
    const lines = '{"id":1,"n":"A"}\n{"id":2,"key":"C"}\n{"key":"D","n":"B"}';
    const { err, entries } = await imported("jsonl", lines, ["--skip-invalid"]);
    expect(entries).toEqual({ 1: '{"n":"A"}', 2: '{"key":"C"}' });
    expect(err).toContain('line 3: "id" is missing');
  });

  it.each(["csv", "tsv"])("bring back values that are tables themselves as %s", async (format) => {
    const tables = [";", ",", "\t", "|"].map((each) => "name;id;x\na;1;p\nb;2;q".replaceAll(";", each));
    for (const value of [...tables, `\n\nkey;value\n${'"a";1,5\n'.repeat(7000)}`]) {
      const prefix = newPrefix();
      await node.run(["put", `${prefix}doc`, value]);
      const { out } = await node.run(["store", "export", "-", "--format", format, "--prefix", prefix]);
      expect((await imported(format, out)).entries).toEqual({ [`${prefix}doc`]: value });
    }
  });

  it("name each invalid line, also one that only the store refuses", async () => {
    const lines = [
      '{"key":"a"',
      '{"key":"a","value_base64":"!"}',
      `{"key":"${"k".repeat(5000)}","value":""}`,
      '{"key":"b","value":""}',
    ];
    const { err, entries } = await imported("jsonl", lines.join("\n"), ["--skip-invalid"]);
    expect([err.match(/line \d/g), entries]).toEqual([["line 1", "line 2", "line 3"], { b: "" }]);
  });

  it.each(["jsonl", "csv", "tsv"])("bring back any bytes as %s", async (format) => {
    const from = newPrefix();
    const to = newPrefix();
    const hex = (text: string): string => Buffer.from(text).toString("hex");
    const samples = [
      "ff00",
      ...["", " ", "1,5", '"a\n;', "a\r\nb", "\ufeffx", "\ufffd", "base64:AA=="].map(hex),
    ];
    await node.run(["-"], {
      input: samples.map((each) => `put hex:${hex(from)}${each} hex:${each}\n`).join(""),
    });
    const path = join(temporaryDirectory(), `keys.${format}`);
    expect((await node.run(["store", "export", path, "--prefix", from])).out).toContain("9 keys");
    await node.run(["store", "import", path, "--prefix", to]);
    const read = (prefix: string): Promise<Result> =>
      node.run(["--hex", "-"], { input: samples.map((each) => `get hex:${hex(prefix)}${each}\n`).join("") });
    expect(await read(to + from)).toEqual({ ...(await read(from)), code: 0 });
  });
});

describe("an interrupted import", () => {
  /** The rows fill two batches. */
  const fileWith = (value: string): string =>
    fileOf(`${value}.csv`, `key,value\n${numbered(410, (at) => `${at},${value}`)}`);
  const allWith = (value: string): Record<string, string> =>
    Object.fromEntries(Array.from({ length: 410 }, (_, at) => [at, value]));

  async function interrupted(
    files: string[],
    batchCount: number,
  ): Promise<{ prefix: string; argv: string[] }> {
    const prefix = newPrefix();
    const argv = ["store", "import", ...files, "--prefix", prefix, "--overwrite"];
    let callCount = 0;
    const call: Dynamic["call"] = (request) =>
      request.method === "Batch" && ++callCount > batchCount
        ? Promise.reject(new LatticeError("unavailable", "gone"))
        : node.client.dynamic.call(request);
    expect((await node.run(argv, { dynamic: { call } })).err).toContain("line 402: gone");
    return { prefix, argv };
  }

  it("resumes after the last batch that was written", async () => {
    const { prefix, argv } = await interrupted([fileWith("v")], 1);
    const { out } = await node.run([...argv, "--json"]);
    expect(JSON.parse(out)).toMatchObject({ total_count: 410, written_count: 10 });
    expect(await entriesOf(prefix)).toEqual(allWith("v"));
  });

  it("still lets the last file win", async () => {
    const { prefix, argv } = await interrupted([fileWith("old"), fileWith("new")], 3);
    await node.run(argv);
    expect(await entriesOf(prefix)).toEqual(allWith("new"));
  });

  it("starts again if another import replaced its rows", async () => {
    const { prefix, argv } = await interrupted([fileWith("v1")], 1);
    await node.run(["store", "import", fileWith("v2"), "--prefix", prefix, "--overwrite"]);
    await node.run(argv);
    expect(await entriesOf(prefix)).toEqual(allWith("v1"));
  });

  it("writes a row again that the store no longer holds", async () => {
    const { prefix, argv } = await interrupted([fileWith("v")], 1);
    await node.run(["delete", `${prefix}300`]);
    expect((await node.run(argv)).out).toContain("(11 new, 0 changed, 399 unchanged)");
    expect(await entriesOf(prefix)).toEqual(allWith("v"));
  });
});

describe("a script", () => {
  it.each([
    "count %",
    "get %missing",
    "put %1 again if=none",
    "put %",
    "frobnicate",
    "quit",
    "get %1 --json",
  ])("does the same in a pipeline as line by line, with: %s", async (line) => {
    const script = `${numbered(4, (at) => `put %${at} '${at}\n'`)}\n# note\ndelete %0\n${line}\nget %2\nput %last 1\ncount %\n`;
    const outcomeWith = async (pipeline: Pipeline): Promise<unknown> => {
      const prefix = newPrefix();
      const { code, out } = await node.run(["-"], {
        input: script.replaceAll("%", prefix),
        store: { pipeline },
        merge: true,
      });
      return [code, out.replaceAll(prefix, "%").replace(/[\da-f]{8,}/g, "HASH"), await entriesOf(prefix)];
    };
    let requestCount = 0;
    const pipelined = await outcomeWith((request) => {
      requestCount++;
      return node.client.store.pipeline(request);
    });
    expect(requestCount).toBeGreaterThan(1);
    using _alone = vi.spyOn(ScriptPipeline.prototype, "run").mockResolvedValue({ doneCount: 0 });
    expect(pipelined).toEqual(await outcomeWith(() => Promise.reject(new Error("no line is in a pipeline"))));
  });

  it("names the first line that did not run after Ctrl-C", async () => {
    const prefix = newPrefix();
    const pipeline: Pipeline = (request, options) => {
      running.signal("SIGINT");
      return node.client.store.pipeline(request, options);
    };
    const running = node.start(["-"], {
      input: numbered(9, (at) => `put ${prefix}${at + 1} v`),
      store: { pipeline },
    });
    expect([await running.exit, running.errors.text]).toEqual([
      130,
      "error: line 4: the call was cancelled\n",
    ]);
    expect(Object.keys(await entriesOf(prefix))).toEqual(["1", "2", "3"]);
  });
});
