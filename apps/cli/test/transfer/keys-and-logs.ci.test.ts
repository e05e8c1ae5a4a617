/** Files go into the keys and logs of a real node, and back. */
import { afterAll, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";
import { LatticeError } from "@lattice/model";
import { StoreCalls } from "@lattice/transfer";
import type { Result } from "../harness.ts";
import { RealNode } from "../real-node.ts";

const FORMATS = ["csv", "jsonl"];
/** Each is a key, a value and an entry. */
const AWKWARD = [
  ...[
    "007",
    "7",
    " a ",
    "=1+1",
    "'=1+1",
    "-5",
    '"q"',
    "a\nb",
    "a\r\nb",
    "\0",
    "\ufffd",
    "\ufeffa",
    "Łódź",
    "null",
  ].map((text) => Buffer.from(text)),
  Buffer.of(0xff),
  Buffer.of(0xfe),
  Buffer.of(0xf8, 0, 0),
  Buffer.alloc(3000, 0xfb),
].map((bytes) => bytes.toString("base64"));

let node: RealNode;
let store: string;

beforeAll(async () => {
  node = await RealNode.open();
});
afterAll(() => node[Symbol.asyncDispose]());

const jsonLines = (lines: readonly object[]): string => lines.map((line) => JSON.stringify(line)).join("\n");
const answer = (line: string): Promise<string> => node.answer(`--store ${store} ${line}`);
const attempt = (input: string, flags: string): Promise<Result> =>
  node.run(`--store ${store} store import - --format ${flags}`, { input });

async function take(input: string, flags: string): Promise<string> {
  const { code, out, err } = await attempt(input, flags);
  expect(code, err).toBe(0);
  return out;
}

async function exported(flags: string): Promise<string> {
  return (await node.run(`--store ${store} store export - --format ${flags}`)).out;
}

/** Returns each key or entry as the base64 of its fields. */
async function stored(method: "list" | "read"): Promise<string[][]> {
  const calls = await StoreCalls.open(node.client, { store, type: "store" });
  type Page = { entries: Record<string, Uint8Array>[] };
  const { entries } = await calls.call<Page>(method, {});
  const names = method === "list" ? ["key", "value"] : ["content"];
  return entries.map((entry) => names.map((name) => Buffer.from(entry[name]!).toString("base64")));
}

async function texts(method: "list" | "read"): Promise<string[][]> {
  return (await stored(method)).map((fields) => fields.map((each) => Buffer.from(each, "base64").toString()));
}

describe("keys", () => {
  const create = async (): Promise<string> => (store = await node.answer("store create --root"));
  const values = async (): Promise<object> => Object.fromEntries(await texts("list"));
  beforeEach(async () => void (await create()));

  test.each(FORMATS)("keep their exact bytes in %s", async (format) => {
    const pairs = [...AWKWARD.map((bytes) => [bytes, bytes]), ["ZW1wdHk=", ""]];
    await take(jsonLines(pairs.map(([key, value]) => ({ key_base64: key, value_base64: value }))), "jsonl");
    const files = [await exported(format), await exported(`${format} --bare`)];
    expect(files[0]).not.toMatch(format === "jsonl" ? /\0/ : /(^|,)"?[=+]/m);
    for (const file of files) expect(await take(file, format)).toContain("(0 new, 0 changed");
    for (const file of files) {
      await create();
      await take(file, format);
      expect(Object.fromEntries(await stored("list"))).toEqual(Object.fromEntries(pairs));
    }
  });

  test("come from the columns that flags name", async () => {
    await take("sku;name;n\na;tea;1,5\n", "csv --key 2 --value N --prefix p/ --decimal keep");
    expect(await values()).toEqual({ "p/tea": "1,5" });
  });

  test("are refused if their base64 is invalid", async () => {
    const result = await attempt('{"key":"a","value_base64":"*"}', "jsonl");
    expect([result.code, result.err, await values()]).toEqual([1, expect.stringContaining("base64"), {}]);
  });

  test.each(FORMATS)("get only the edits of an export in %s", async (format) => {
    await take("key,value\nedited,tea\nemptied,rye\ngone,1\nnewer,1\n", "csv");
    const file = await exported(format);
    await answer("put newer 2");
    await answer("delete gone");
    await take(file.replace(/\btea\b(?![-\w])/, "chai").replace(/\brye\b(?![-\w])/, ""), format);
    expect(await values()).toEqual({ edited: "chai", emptied: "", newer: "2" });
  });
});

describe("a log", () => {
  const create = async (): Promise<string> =>
    (store = await node.answer("store create --root --type logstore"));
  const entries = async (): Promise<string[]> => (await texts("read")).flat();
  beforeEach(async () => void (await create()));

  test.each(FORMATS)("keeps the bytes and the order of its entries in %s, once", async (format) => {
    const all = ["", ...AWKWARD, ...AWKWARD.slice(0, 2)];
    await take(jsonLines(all.map((bytes) => ({ value_base64: bytes }))), "jsonl");
    const files = [await exported(format), await exported(`${format} --bare`)];
    for (const file of files) expect(await take(file, format)).toContain("(0 new, 0 changed");
    for (const file of files) {
      await create();
      await take(file, format);
      await take(file, `${format} --skip-invalid`);
      expect((await stored("read")).flat()).toEqual(all);
    }
  });

  test("ignores what a spreadsheet has respelled, and refuses an edit", async () => {
    await take("value\n007\nup\n", "csv");
    const file = (await exported("csv")).replace("\n007,", "\n7,");
    await take(file, "csv");
    expect((await attempt(file.replace("\nup,", "\ndown,"), "csv")).err).toContain("cannot change");
    expect(await entries()).toEqual(["007", "up"]);
  });

  describe("gets its lines", () => {
    type Pipeline = RealNode["client"]["store"]["pipeline"];
    const VALUES = ["a", "b", "c", "d", "e"];
    const send = (pipeline: Pipeline): Promise<Result> =>
      node.run(`--store ${store} store import - --format csv`, {
        input: ["value", ...VALUES].join("\n"),
        store: { pipeline },
      });
    const firstTwo: Pipeline = (request) =>
      node.client.store.pipeline({ ...request, calls: request.calls!.slice(0, 2) });

    test("in one request, and again those that the node has left", async () => {
      const pipeline = vi.fn<Pipeline>(firstTwo);
      await send(pipeline);
      expect(pipeline.mock.calls.map(([{ calls }]) => calls!.length)).toEqual([5, 3, 1]);
      expect(await entries()).toEqual(VALUES);
    });

    test("one by one in a cluster", async () => {
      await send(() => Promise.reject(new LatticeError("unimplemented", "no pipeline")));
      expect(await entries()).toEqual(VALUES);
    });

    test("up to the one that fails, which the error names", async () => {
      const failure = { errorCode: "unavailable", errorMessage: "the disk is full" };
      const { err } = await send(async (request) => ({ ...(await firstTwo(request)), ...failure }));
      expect([err, await entries()]).toEqual([
        expect.stringContaining("line 4: the disk is full"),
        ["a", "b"],
      ]);
    });
  });

  test("appends nothing if a line is too large", async () => {
    const { err } = await attempt(jsonLines([{ value: "a" }, { value: "x".repeat(600_000) }]), "jsonl");
    expect([err, await entries()]).toEqual([expect.stringMatching(/line 2: .*512 KiB/), []]);
  });
});
