/** What a query finds, and how little it reads for that. `select.property.test.ts` compares random queries with the plain rules. */
import type { StateRange, StateReader } from "@lattice/store";
import { describe, expect, test } from "vitest";
import type { Json } from "../src/index.ts";
import { CHOICE_COUNT_MAX, CONDITION_COUNT_MAX, ORDER_COUNT_MAX } from "../src/limits.ts";
import { countRows, selectRows } from "../src/select/select.ts";
import { selectionOf } from "../src/select/selection.ts";
import { DELETE, INSERT, replica, write, type Replica } from "./replicas.ts";

interface Query {
  readonly where?: object;
  readonly orderBy?: string;
  readonly limit?: number;
  readonly defaults?: object;
  /** The values of the row after which a page begins. */
  readonly after?: Record<string, Json>;
}

const LONG = "x".repeat(48);

function selection({ where = {}, orderBy, limit = 0, defaults = {}, after }: Query) {
  const query = {
    table: "t",
    where: JSON.stringify(where),
    orderBy: orderBy?.split(" ") ?? [],
    limit,
    defaults: JSON.stringify(defaults),
  };
  return { ...selectionOf(query), after: after && ((name: string) => after[name]) };
}

function readerOf(on: Replica, onPause: () => unknown = () => {}) {
  const counts = { rows: 0, keys: 0, pauses: 0 };
  const read: StateReader = {
    table: (name) => {
      const real = on.state.reader.table(name);
      const range = (given?: StateRange) => {
        const found = [...real.range(given)];
        counts.rows += Number(name === "cells");
        counts.keys += name === "values" ? found.length : 0;
        return found;
      };
      const has = (key: Uint8Array) => {
        counts.keys += Number(name === "values");
        return real.has(key);
      };
      return { range, has, get: (key) => real.get(key), count: () => real.count() };
    },
  };
  const context = { read, pause: async () => void (++counts.pauses && (await onPause())) };
  const ids = async (query: Query, count = query.limit, signal?: AbortSignal): Promise<string> => {
    const found: string[] = [];
    for await (const { id } of selectRows(context, selection(query), signal))
      if (found.push(id) === count) break;
    return found.join(" ");
  };
  return { counts, ids, count: (where: object) => countRows(context, selection({ where })) };
}

async function tableOf(count: number, fieldsOf: (n: number) => object): Promise<Replica> {
  const ann = replica("ann");
  const drafts = Array.from({ length: count }, (_, n) => ({
    kind: INSERT,
    id: String(n).padStart(2, "0"),
    fields: fieldsOf(n),
  }));
  await write(ann, ...drafts);
  return ann;
}

/** `most` is missing in three rows, and `few` in all but three. */
async function seventyRows(): Promise<Replica> {
  const ann = await tableOf(70, (n) => ({
    ...{ n, odd: n % 2, ten: Math.floor(n / 10), text: n < 3 ? `${LONG}${9 - n}` : `t${99 - n}` },
    ...(n % 30 !== 5 ? { most: n } : { few: n }),
  }));
  await write(ann, ...["11", "12"].map((id) => ({ id, sets: [{ field: "tags", add: ["1", `"${id}"`] }] })), {
    id: "13",
    fields: { list: [1] },
  });
  return ann;
}

// prettier-ignore
test.each<[string, [query: Query, ids: string, rowCount: number, keyCountMax: number][]]>([
  ["a rare condition chooses the rows", [
    [{ where: { n: 7 } }, "07", 1, 2],
    [{ where: { odd: 1, ten: 3 }, orderBy: "-n" }, "39 37 35 33 31", 5, 65],
    [{ where: { n: { in: [9, 3, 3, "3"] } } }, "03 09", 2, 6],
    [{ where: { n: { gt: 66, lt: 69 } } }, "67 68", 4, 4],
    [{ where: { n: { lte: 1 } } }, "00 01", 2, 2],
    [{ where: { text: { gte: "x" } } }, "00 01 02", 3, 3],
    [{ where: { text: { lt: "t31" } } }, "69", 2, 2],
    [{ where: { n: { gt: "" } } }, "", 0, 0],
    [{ where: { n: { gt: 1, lt: 0 } } }, "", 0, 0],
    [{ where: { tags: { has: "12" } } }, "12", 1, 2],
    [{ where: { few: 35 } }, "35", 1, 2],
    [{ where: { most: 6 }, defaults: { most: 7 } }, "06", 1, 2],
  ]],
  ["a walk ends at the limit", [
    [{ limit: 2 }, "00 01", 2, 64],
    [{ orderBy: "-n", limit: 2, where: { odd: 0 } }, "68 66", 2, 105],
    [{ orderBy: "n", limit: 1, where: { n: { gte: 60 } } }, "60", 1, 20],
    [{ orderBy: "ten", limit: 2, where: { ten: { in: [5, 2] } } }, "20 21", 2, 35],
    [{ orderBy: "-ten", limit: 2, where: { ten: { in: [2, 5] } } }, "59 58", 2, 35],
    [{ orderBy: "ten -n", limit: 2 }, "09 08", 10, 64],
    [{ orderBy: "id n", limit: 1, where: { n: { not: 0 } } }, "01", 2, 64],
    [{ orderBy: "-text", limit: 4 }, "00 01 02 03", 4, 64],
    [{ where: { list: { has: 1 } } }, "13", 70, 70],
    [{ orderBy: "-id", where: { n: { not: 0 }, text: { contains: "X" } } }, "02 01", 70, 70],
  ]],
  ["rows without the field sort at its default", [
    [{ orderBy: "most", limit: 4 }, "05 35 65 00", 4, 205],
    [{ orderBy: "-most", limit: 6, defaults: { most: 67 } }, "69 68 67 65 35 05", 6, 140],
    [{ orderBy: "most -n", limit: 5, defaults: { most: 0.5 } }, "00 65 35 05 01", 5, 205],
    [{ orderBy: "few", limit: 2 }, "00 01", 2, 64],
    [{ orderBy: "few", limit: 6 }, "00 01 02 03 04 06", 7, 64],
    [{ where: { most: null } }, "05 35 65", 70, 70],
    [{ where: { most: 6 }, defaults: { most: 6 } }, "05 06 35 65", 70, 70],
    [{ orderBy: "most", limit: 1, where: { most: { gte: 60 } } }, "60", 1, 20],
  ]],
  ["a page begins at its cursor", [
    [{ limit: 2, after: { id: "66" } }, "67 68", 2, 3],
    [{ orderBy: "-ten", limit: 2, after: { id: "02", ten: 0 } }, "01 00", 2, 2],
    [{ orderBy: "ten -n", limit: 2, after: { id: "62", ten: 6, n: 62 } }, "61 60", 10, 10],
    [{ orderBy: "-ten n", limit: 2, after: { id: "02", ten: 0, n: 2 } }, "03 04", 10, 10],
    [{ orderBy: "few", limit: 3, after: { id: "68" } }, "69 05 35", 3, 4],
    [{ orderBy: "few", limit: 1, after: { id: "05", few: 5 } }, "35", 1, 2],
    [{ orderBy: "-few", limit: 2, after: { id: "05", few: 5 } }, "69 68", 2, 64],
  ]],
])("%s", async (_, cases) => {
  const ann = await seventyRows();
  const results = [];
  for (const [query, , , keyCountMax] of cases) {
    const { ids, counts } = readerOf(ann);
    results.push([query, await ids(query), counts.rows, Math.max(counts.keys, keyCountMax), counts.pauses]);
  }
  expect(results).toEqual(cases.map((each) => [...each, 0]));
});

test("a count reads no row if the indexes can tell", async () => {
  const ann = await seventyRows();
  const cases: [where: object, count: number, rowCount: number][] = [
    [{}, 70, 0],
    [{ odd: 1, ten: 3 }, 5, 0],
    [{ n: null }, 0, 0],
    [{ odd: 1, n: { lt: 4 } }, 2, 2],
    [{ odd: 0, text: `${LONG}9` }, 1, 2],
    [{ odd: 1, most: null }, 3, 35],
    [{ most: null }, 3, 70],
  ];
  for (const [where, ...expected] of cases) {
    const { count, counts } = readerOf(ann);
    expect([where, await count(where), counts.rows, counts.pauses]).toEqual([where, ...expected, 0]);
  }
});

test("a caller may take more rows than its limit", async () => {
  const { ids } = readerOf(await tableOf(7, (n) => ({ n, same: 1 })));
  expect(await ids({ orderBy: "same -n", limit: 2 }, 9)).toBe("06 05 04 03 02 01 00");
});

describe("a search through large rows", () => {
  const largeRows = () => tableOf(5, (n) => ({ n, same: 1, text: "x".repeat(130_000) }));

  test("pauses, and can be cancelled then", async () => {
    const [ann, stop] = [await largeRows(), new AbortController()];
    const { count, counts } = readerOf(ann);
    expect([await count({ n: { gte: 0 } }), counts.pauses]).toEqual([5, 2]);
    expect(await readerOf(ann, () => stop.abort()).ids({}, 9, stop.signal)).toBe("00 01");
  });

  test("gives no row twice, and none at a place that it has left meanwhile", async () => {
    const ann = await largeRows();
    const moved = readerOf(ann, () => write(ann, { id: "00", fields: { n: 7 } }, { id: "01", kind: DELETE }));
    expect(await moved.ids({ orderBy: "same n" })).toBe("02 03 04");
    const twice = readerOf(ann, () => write(ann, { id: "02", fields: { n: 9 } }));
    expect(await twice.ids({ orderBy: "n", where: { n: { in: [2, 3, 4, 9] } }, limit: 1 }, 9)).toBe(
      "02 03 04",
    );
  });
});

const many = (count: number) => Array.from({ length: count }, (_, at) => `f${at}`);
const conditions = (count: number) => Object.fromEntries(many(count).map((name) => [name, 1]));

test.each<[string, Query, string]>([
  [
    "the most fields and conditions",
    { orderBy: many(ORDER_COUNT_MAX).join(" "), where: conditions(CONDITION_COUNT_MAX) },
    "",
  ],
  ["more fields", { orderBy: many(ORDER_COUNT_MAX + 1).join(" ") }, "too-large"],
  ["more conditions", { where: conditions(CONDITION_COUNT_MAX + 1) }, "too-large"],
  ["the most choices", { where: { n: { in: many(CHOICE_COUNT_MAX), not: null, has: true } } }, ""],
  ...[
    { in: many(CHOICE_COUNT_MAX + 1) },
    { in: [1, {}] },
    { not: [] },
    { has: {} },
    { gt: true },
    { contains: 1 },
    { like: 1 },
  ].map((n): [string, Query, string] => [
    `a wrong operand of ${Object.keys(n).join()}`,
    { where: { n } },
    "invalid-argument",
  ]),
])("a query with %s is judged", (_, query, code) => {
  if (code === "") expect(selection(query).table).toBe("t");
  else expect(() => selection(query)).toThrow(expect.objectContaining({ code }));
});

test("a query needs only a valid table", () => {
  expect(selectionOf({ table: "t" })).toEqual({
    table: "t",
    where: {},
    orderBy: ["id"],
    limit: Infinity,
    defaults: new Map(),
  });
  expect(() => selectionOf({ table: "" })).toThrow("table");
});
