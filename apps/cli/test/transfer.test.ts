/** Moves data in bulk: signed exports, JSON Lines, CSV and scripts. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { LatticeClient } from "@lattice/api";
import { LatticeError } from "@lattice/model";
import { afterAll, describe, expect, it } from "vitest";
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

describe("signed exports", () => {
  const [full, later] = ["full", "later"].map((name) =>
    join(import.meta.dirname, `exports/${name}.lattice`),
  ) as [string, string];
  const bytes = readFileSync(full);

  it.each([
    ["cut off", bytes.subarray(0, -101)],
    ["damaged after byte", bytes.map((byte, at) => (at === bytes.length - 200 ? byte ^ 1 : byte))],
    ["other data follows", Buffer.concat([bytes, bytes])],
    ["format version 2", bytes.map((byte, at) => (at === 15 ? 2 : byte))],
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

  it("never replace a file by accident, and leave nothing behind after an error", async () => {
    const directory = temporaryDirectory();
    const [first, second] = [join(directory, "1"), join(directory, "2")];
    await node.run(["store", "export", first]);
    expect((await node.run(["store", "export", first])).err).toContain("already exists");
    expect((await node.run(["store", "export", first, "--force", "--since", first])).code).toBe(2);
    expect((await node.run(["store", "export", second, "--since", full])).err).toContain("another store");
    expect(readdirSync(directory)).toEqual(["1"]);
    await node.run(["put", "k", "v"]);
    await node.run(["store", "export", second, "--since", first]);
    expect((await node.run(["store", "import", second, "--dry-run"])).out).toContain(
      "incremental export, 1 intention of",
    );
  });
});

describe("CSV", () => {
  const plain = 'key,value\ncafé,5 €\nb,"x\n""y"""\n';

  it.each([
    ["a byte order mark", `\ufeff${plain}`],
    ["UTF-16 with tabs", Buffer.from(`\ufeff${plain.replaceAll(",", "\t")}`, "utf16le")],
    ["UTF-16 without a mark", Buffer.from(plain, "utf16le").swap16()],
    ["Windows-1252", Buffer.from(plain.replace("€", "\u0080"), "latin1")],
    ["sep=", `sep=:\r\n${plain.replaceAll(",", ":")}`],
    ["title rows and empty rows", `Prices, March;\n;\n${plain.replaceAll(",", ";")};\n`],
    ["padding", plain.replaceAll(",", ", ")],
  ])("is read with %s", async (_, content) => {
    expect((await imported("csv", content)).entries).toEqual({ café: "5 €", b: 'x\n"y"' });
  });

  it.each([
    ["sku;price;size\n007;1.234,50;1.2", [], { "007": '{"price":"1234.50","size":"1.2"}' }],
    ["key;value\na;1,5", ["--decimal", "keep"], { a: "1,5" }],
    ["key;value\na;1,234", [], { a: "1,234" }],
    ["key;value\na;1,234", ["--decimal", "comma"], { a: "1.234" }],
    ['disk,5"\npear,green', ["--header", "0"], { disk: '5"', pear: "green" }],
    ["a,b,c\nx,y,z", ["--key", "C", "--value", "1"], { z: "x" }],
    ["key,value\na,1\nb\na,2", ["--skip-invalid"], { a: "2" }],
  ])("%j with %j", async (content, flags, entries) => {
    expect(await imported("csv", content, flags)).toMatchObject({ code: 0, entries });
  });

  it.each([
    ['key,value\r\na,"1\r\n2"\r\n\r\nb,1,5\r\n', "line 5: 3 cells instead of 2"],
    ['key,value\na,1\nb,"open\nc,3\n', "line 3: a quote"],
    ['key,value\na,"open\nb,"x"\nc,3\n', "line 2: a quote"],
    ["apple,red\npear,green\n", "line 1 may be column names or data"],
    ["city,sales\nRome,1\nRome,2\n", "duplicates, as in lines 2 and 3"],
    [
      Buffer.concat([Buffer.from("key,value\na,é\nb,"), Buffer.of(0xe9)]),
      "line 3: the text is not valid UTF-8",
    ],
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
  it("get one note for each kind of doubtful row", async () => {
    const { code, err } = await imported("csv", "key,value,remark\na,1,x\nb,1,x\nc ,1,x\nTotal,3,\n");
    expect([code, err]).toEqual([
      0,
      expect.stringMatching(/^.*line 2: .*--value.*\n.*line 4: .*spaces.*\n.*line 5: .*totals.*\n$/),
    ]);
  });

  it("keep all digits and all fields of JSON", async () => {
    const { entries } = await imported(
      "jsonl",
      '{"id":9007199254740993,"value":1.10,"unit":"m"}\n{"key":"a","value":[1]}',
    );
    expect(entries).toEqual({ "9007199254740993": '{"value":1.10,"unit":"m"}', a: "[1]" });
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
    const [from, to] = [newPrefix(), newPrefix()];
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

  it("resume after the last batch that was written", async () => {
    const prefix = newPrefix();
    const argv = [
      "store",
      "import",
      fileOf("a.csv", `key,value\n${numbered(410, (at) => `${at},v`)}`),
      "--prefix",
      prefix,
    ];
    let callCount = 0;
    const call: Dynamic["call"] = (request) =>
      ++callCount > 1
        ? Promise.reject(new LatticeError("unavailable", "gone"))
        : node.client.dynamic.call(request);
    expect((await node.run(argv, { dynamic: { call } })).err).toContain("line 402: gone");
    expect(JSON.parse((await node.run([...argv, "--json"])).out)).toMatchObject({
      total_count: 410,
      written_count: 10,
    });
    expect(Object.keys(await entriesOf(prefix))).toHaveLength(410);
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
    expect(pipelined).toEqual(
      await outcomeWith(() => Promise.reject(new LatticeError("unimplemented", "old"))),
    );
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
