/** An import reads the rows that its file refers to, and gives the same result if the store can only send all rows. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { LatticeClient } from "@lattice/rpc";
import { shippedStoreTypes } from "@lattice/runtime/offered-types";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { RealNode } from "../real-node.ts";

type Dynamic = LatticeClient["dynamic"];

const FILLER_COUNT = 20;
const DUMP = shippedStoreTypes.flatMap(({ service }) => service.methods).find(({ name }) => name === "Dump")!;

let node: RealNode;
let file: string;
let table: string;
let tableCount = 0;

beforeAll(async () => {
  node = await RealNode.open();
  file = join(mkdtempSync(join(tmpdir(), "lattice-cost-")), "file.csv");
  await node.answer("store create main --root --type rows");
});

afterAll(async () => {
  await node[Symbol.asyncDispose]();
  rmSync(join(file, ".."), { recursive: true });
});

/** Describes the store's methods without the fields `ids` and `like`, as another store type may. */
const describePlainDump: Dynamic["describe"] = async (request, options) => {
  const description = await node.client.dynamic.describe(request, options);
  // Names of the same length keep the encoding valid.
  const text = Buffer.from(description.descriptors).toString("latin1");
  const renamed = text.replaceAll("\x03ids", "\x03idz").replaceAll("\x04like", "\x04lika");
  return { ...description, descriptors: Buffer.from(renamed, "latin1") };
};

describe.each([
  { store: "a store that can search", searches: true },
  { store: "a store with a plain dump", searches: false },
])("$store", ({ searches }) => {
  /** Fills a new table with these rows, and with many that no line refers to. */
  async function fill(...rows: readonly object[]): Promise<void> {
    table = `t${++tableCount}`;
    const filler = Array.from({ length: FILLER_COUNT }, (_, at) => ({
      id: `f${at}`,
      payee: "tea",
      n: at + 10,
    }));
    writeFileSync(file, [...filler, ...rows].map((row) => JSON.stringify(row)).join("\n"));
    await node.answer(`store import ${file} --table ${table} --format jsonl --new`);
  }

  /** Returns the notes and the result. Checks how many of the table's rows the node has sent. */
  async function take(
    content: string,
    { flags = "", sent }: { flags?: string; sent: number },
  ): Promise<string> {
    const rowCount = Number(await node.answer(`count ${table}`));
    let sentCount = 0;
    const call: Dynamic["call"] = async (request, options) => {
      const reply = await node.client.dynamic.call(request, options);
      if (request.method === "Dump" && DUMP.I.fromBinary(request.message!).table === table)
        sentCount += DUMP.O.fromBinary(reply.message).rows.length;
      return reply;
    };

    writeFileSync(file, content);
    const dynamic = searches ? { call } : { call, describe: describePlainDump };
    const { code, out, err } = await node.run(`store import ${file} --table ${table} ${flags}`.trim(), {
      dynamic,
    });
    expect(code, err).toBe(0);
    expect(sentCount).toBe(searches ? sent : rowCount);
    return err + out;
  }

  async function ids(): Promise<string[]> {
    const { rows } = JSON.parse(await node.answer(`dump ${table} --all --json`)) as {
      rows: { id: string }[];
    };
    return rows.map(({ id }) => id).filter((id) => !id.startsWith("f"));
  }

  test("takes lines with ids", async () => {
    await fill();
    const result = await take("id,payee,n\nf1,tea,11\nf2,bus,12\nnew,bus,1\n", { sent: 2 });
    expect(result).toContain("(1 new, 1 changed, 1 unchanged)");
  });

  test("finds an edited row by its id, numbers a new row after all others, and counts the others", async () => {
    await fill(
      { id: "r000000410123456789abc", payee: "rent", n: 1 },
      { id: "r99999999", payee: "rent", n: 2 },
    );
    await take("payee,n\nbus,3\n", { sent: 0 });
    const bus = (await ids())[1]!;
    expect(bus).toMatch(/^r00000042/);

    await node.answer(`update ${table} ${bus} payee=Bus n=4`);
    const result = await take("payee,n\ntram,3\nbus,3\n", { sent: 1 });
    expect(result).toContain("(1 new, 0 changed, 1 unchanged)");
    expect(result).toContain(`the table keeps ${FILLER_COUNT + 2} rows that the file lacks`);
  });

  test("finds the edited rows of --add-all by their place", async () => {
    await fill();
    await take("payee,n\ntea,10\n", { flags: "--add-all", sent: 0 });
    const { rows } = JSON.parse(await node.answer(`dump ${table} --all --json`)) as {
      rows: { id: string }[];
    };
    await node.answer(`update ${table} ${rows.find(({ id }) => id.length === 22)!.id} n=1`);
    await node.answer(`delete ${table} f0`);
    expect(await take("payee,n\ntea,10\n", { flags: "--add-all", sent: 1 })).toContain("(0 new, 0 changed");
    expect(await take("payee,n\ntea,10\n", { sent: 1 })).toContain("(0 new, 0 changed");
  });

  test("finds rows by values that are spelled in another way", async () => {
    await fill(
      { id: "a", payee: " Cafe\u0301", n: 3.5, day: "2026-01-31", code: "1.234,50" },
      { id: "b", payee: "rent", day: "2026-02-01", tags: ["x "] },
      { id: "c", payee: "rent", day: "2026-03-01", tags: ["x"] },
    );
    const lines = [
      '{"payee":"Café","n":3.50,"day":"1/31/26","code":"1234.50"}',
      '{"payee":"rent","day":"2/1/26","tags":["x"]}',
    ];
    const result = await take(lines.join("\n"), { flags: "--format jsonl", sent: 3 });
    expect(result).toContain("(0 new, 0 changed, 2 unchanged)");
  });

  test.each([
    ["25/12/2025", 2],
    ["12/25/2025", 3],
  ])("reads all rows if only another row's date %s shows the order of day and month", async (day, count) => {
    await fill({ id: "a", payee: "rent", day: "01/02/2026" }, { id: "b", payee: "bus", day });
    await take("payee,day\nrent,2026-02-01\n", { sent: 1 + FILLER_COUNT + 2 });
    expect(await ids()).toHaveLength(count);
  });

  test("lists the other rows for --delete-others", async () => {
    await fill({ id: "a", payee: "rent", n: 1 }, { id: "b", payee: "bus", n: 2 });
    await take("id,payee,n\na,rent,1\n,bus,2\n", { flags: "--delete-others", sent: 2 + FILLER_COUNT + 2 });
    expect([await ids(), await node.answer(`count ${table}`)]).toEqual([["a", "b"], "2"]);
  });
});
