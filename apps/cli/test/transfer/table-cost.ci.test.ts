/** An import reads what its file refers to, and gives the same result if the store's type can only send everything. */
import type { LatticeClient } from "@lattice/rpc";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { RealNode } from "../real-node.ts";

type Dynamic = LatticeClient["dynamic"];

const FILLERS = Array.from({ length: 30 }, (_, at) => at + 10);

let node: RealNode;

beforeAll(async () => {
  node = await RealNode.open();
});
afterAll(() => node[Symbol.asyncDispose]());

/** Describes the store without the fields by which an import chooses rows and compares keys, as another type may. */
const describePlainly: Dynamic["describe"] = async (request, options) => {
  const description = await node.client.dynamic.describe(request, options);
  // Names of the same length keep the encoding valid.
  const text = Buffer.from(description.descriptors).toString("latin1");
  const renamed = ["\x03ids", "\x05where", "\x05pairs"].reduce(
    (all, name) => all.replaceAll(name, `${name.slice(0, -1)}z`),
    text,
  );
  return { ...description, descriptors: Buffer.from(renamed, "latin1") };
};

describe.each([
  { type: "a type that can choose", chooses: true },
  { type: "a type that sends all", chooses: false },
])("$type", ({ chooses }) => {
  let store: string;

  async function fill(type: string, lines: readonly object[], flags = ""): Promise<void> {
    store = await node.answer(`store create --root --type ${type}`);
    const input = lines.map((line) => JSON.stringify(line)).join("\n");
    await node.answer(`--store ${store} store import - --format jsonl${flags}`, { input });
  }

  /** Returns the summary. Checks whether the node has sent the last filler, to which no line refers. */
  async function take(input: string, flags: string): Promise<string> {
    let hasSentAll = false;
    const call: Dynamic["call"] = async (request, options) => {
      const reply = await node.client.dynamic.call(request, options);
      hasSentAll ||= Buffer.from(reply.message).includes("filler39");
      return reply;
    };
    const dynamic = chooses ? { call } : { call, describe: describePlainly };
    const out = await node.answer(`--store ${store} store import - --format jsonl ${flags}`, {
      input,
      dynamic,
    });
    expect(hasSentAll).toBe(!chooses);
    return out;
  }

  test.each([
    ["ids", "--overwrite", '{"id":"filler10","sku":10,"n":1}\n{"id":"filler11","n":2}\n{"id":"new","n":1}'],
    ["a key field", "--key sku", '{"sku":10,"n":1}\n{"sku":11,"n":2}\n{"sku":99,"n":1}'],
  ])("finds rows by %s", async (_by, flags, input) => {
    const rows = FILLERS.map((sku) => ({ id: `filler${sku}`, sku, n: 1 }));
    await fill("rows", rows, " --table t --new");
    expect(await take(input, `--table t ${flags}`)).toContain("(1 new, 1 changed, 1 unchanged)");
    expect(await node.answer(`--store ${store} get t filler11 --json`)).toContain('"n":2');
  });

  test("finds keys, and all of their long values", async () => {
    const long = "x".repeat(2000);
    const pairs = FILLERS.map((number) => ({ key: `filler${number}`, value: long + number }));
    await fill("kvstore", pairs);
    const lines = [
      ...pairs.slice(0, 5),
      pairs[15],
      { key: "filler20", value: long },
      { key: "new", value: "" },
    ];
    const input = lines.map((line) => JSON.stringify(line)).join("\n");
    expect(await take(input, "--overwrite")).toContain("(1 new, 1 changed, 6 unchanged)");
  });
});
