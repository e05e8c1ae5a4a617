/** What a query finds, and how little it reads for that. `select.property.test.ts` compares random queries with the plain rules. */
import { Caches, type Cache, type StateRange, type StateReader } from "@lattice/store";
import { describe, expect, test, vi } from "vitest";
import type { Json, rowsV1 } from "../src/index.ts";
import {
  CHOICE_COUNT_MAX,
  CONDITION_COUNT_MAX,
  INDEX_COUNT_MAX,
  INDEXED_ELEMENT_COUNT_MAX,
  INDEXED_UNIT_COUNT_MAX,
  ORDER_COUNT_MAX,
} from "../src/limits.ts";
import { Column, isExact, keyOf } from "../src/select/column.ts";
import { countRows, selectRows } from "../src/select/select.ts";
import { selectionOf } from "../src/select/selection.ts";
import { kindOf, kindOfContent } from "../src/state/content.ts";
import { DELETE, INSERT, replica, write, type Replica } from "./replicas.ts";

interface Query {
  readonly where?: object;
  readonly orderBy?: string;
  readonly limit?: number;
  readonly defaults?: object;
  /** The values of the row after which a page begins. */
  readonly after?: Record<string, Json>;
}

const LONG = "x".repeat(INDEXED_UNIT_COUNT_MAX);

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

/** It has indexes of its own. `rows` counts those that it reads one by one, and `scanned` the entries that it passes. */
function readerOf(on: Replica, onPause: () => unknown = () => {}) {
  const counts = { rows: 0, scanned: 0, pauses: 0 };
  const read: StateReader = {
    table: (name) => {
      const real = on.state.reader.table(name);
      function* range(given?: StateRange) {
        for (const entry of real.range(given)) {
          counts.scanned += Number(name === "cells" && entry[0].at(-1) === 0);
          yield entry;
        }
      }
      const get = (key: Uint8Array) => {
        counts.rows += Number(name === "cells" && key.at(-1) === 0);
        return real.get(key);
      };
      return { range, get, has: (key) => real.has(key), count: () => real.count() };
    },
  };
  const caches = new Caches({ read, position: () => on.position(), opsSince: (from) => on.opsSince(from) });
  const context = {
    read,
    cached: <Value>(cache: Cache<rowsV1.RowsOp, Value>) => caches.get(cache),
    pause: async () => void (++counts.pauses && (await onPause())),
  };
  const ids = async (query: Query, count = query.limit, signal?: AbortSignal): Promise<string> => {
    const found: string[] = [];
    for await (const { id } of selectRows(context, selection(query), signal))
      if (found.push(id) === count) break;
    return found.join(" ");
  };
  const take = () => {
    const taken = { ...counts };
    Object.assign(counts, { rows: 0, scanned: 0, pauses: 0 });
    return taken;
  };
  return { take, ids, caches, count: (where: object) => countRows(context, selection({ where })) };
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
test.each<[string, [query: Query, ids: string, rowCount: number][]]>([
  ["a condition chooses the rows", [
    [{ where: { n: 7 } }, "07", 1],
    [{ where: { odd: 1, ten: 3 }, orderBy: "-n" }, "39 37 35 33 31", 5],
    [{ where: { n: { in: [9, 3, 3, "3"] } } }, "03 09", 2],
    [{ where: { n: { gt: 66, lt: 69 } } }, "67 68", 2],
    [{ where: { n: { lte: 1 } } }, "00 01", 2],
    [{ where: { text: { gte: "x" } } }, "00 01 02", 6],
    [{ where: { text: { lt: "t31" } } }, "69", 1],
    [{ where: { n: { gt: "" } } }, "", 0],
    [{ where: { n: { gt: 1, lt: 0 } } }, "", 0],
    [{ where: { tags: { has: "12" } } }, "12", 1],
    [{ where: { list: { has: 1 } } }, "13", 1],
    [{ where: { few: 35 } }, "35", 1],
    [{ where: { most: 6 }, defaults: { most: 7 } }, "06", 1],
  ]],
  ["a walk ends at the limit", [
    [{ orderBy: "-n", limit: 2, where: { odd: 0 } }, "68 66", 2],
    [{ orderBy: "n", limit: 1, where: { n: { gte: 60 } } }, "60", 1],
    [{ orderBy: "ten", limit: 2, where: { ten: { in: [5, 2] } } }, "20 21", 2],
    [{ orderBy: "-ten", limit: 2, where: { ten: { in: [2, 5] } } }, "59 58", 2],
    [{ orderBy: "ten -n", limit: 2 }, "09 08", 2],
    [{ orderBy: "id n", limit: 1, where: { n: { not: 0 } } }, "01", 1],
    [{ orderBy: "-text", limit: 4 }, "00 01 02 03", 7],
  ]],
  ["rows without the field sort at its default", [
    [{ orderBy: "most", limit: 4 }, "05 35 65 00", 4],
    [{ orderBy: "-most", limit: 6, defaults: { most: 67 } }, "69 68 67 65 35 05", 6],
    [{ orderBy: "most -n", limit: 5, defaults: { most: 0.5 } }, "00 65 35 05 01", 5],
    [{ orderBy: "few", limit: 6 }, "00 01 02 03 04 06", 6],
    [{ where: { most: null } }, "05 35 65", 3],
    [{ where: { most: 6 }, defaults: { most: 6 } }, "05 06 35 65", 4],
    [{ orderBy: "most", limit: 1, where: { most: { gte: 60 } } }, "60", 1],
  ]],
  ["a page begins at its cursor", [
    [{ orderBy: "-ten", limit: 2, after: { id: "02", ten: 0 } }, "01 00", 2],
    [{ orderBy: "ten -n", limit: 2, after: { id: "62", ten: 6, n: 62 } }, "61 60", 2],
    [{ orderBy: "-ten n", limit: 2, after: { id: "02", ten: 0, n: 2 } }, "03 04", 2],
    [{ orderBy: "few", limit: 3, after: { id: "68" } }, "69 05 35", 3],
    [{ orderBy: "few", limit: 1, after: { id: "05", few: 5 } }, "35", 1],
    [{ orderBy: "-few", limit: 2, after: { id: "05", few: 5 } }, "69 68", 2],
  ]],
])("%s, after one scan for the index", async (_, cases) => {
  const ann = await seventyRows();
  const results = [];
  for (const [query] of cases) {
    const { ids, take } = readerOf(ann);
    const first = await ids(query);
const { scanned } = take();
const second = await ids(query);
const counts = take();
    expect([query, second, scanned, counts.scanned]).toEqual([query, first, 70, 0]);
    results.push([query, first, counts.rows]);
  }
  expect(results).toEqual(cases);
});

test("a list by id, and a search in texts, need no index", async () => {
  const { ids, take } = readerOf(await seventyRows());
  expect([await ids({ limit: 2, after: { id: "66" } }), take()]).toMatchObject([
    "67 68",
    { rows: 2, scanned: 3 },
  ]);
  const query = { orderBy: "-id", where: { text: { contains: "X" } } };
  expect([await ids(query), take()]).toMatchObject(["02 01 00", { rows: 3, scanned: 70 }]);
  expect([await ids({ where: { id: { in: ["03", "x"] } } }), take()]).toMatchObject(["03", { scanned: 0 }]);
});

test("an index reads only the rows that were written since the last query", async () => {
  const ann = await seventyRows();
  const { ids, take } = readerOf(ann);
  const query = { orderBy: "-n", where: { odd: 0 }, limit: 3 };
  expect([await ids(query), take().scanned]).toEqual(["68 66 64", 70]);
  await write(
    ann,
    { id: "02", fields: { n: 67 } },
    { id: "66", kind: DELETE },
    { id: "64", fields: { odd: 1 } },
  );
  expect([await ids(query), take()]).toMatchObject(["68 02 62", { rows: 3 + 3, scanned: 0 }]);
});

test("a sorted search that no column serves scans the table, once it has read many rows in vain", async () => {
  const { ids, take } = readerOf(await tableOf(128, (n) => ({ n, title: n % 60 === 5 ? "needle" : "hay" })));
  const found = async (contains: string) => [
    await ids({ where: { title: { contains } }, orderBy: "n", limit: 10, defaults: { title: contains } }),
    take().rows,
  ];
  // It gives up after 64 rows and one in 32.
  expect(await found("needle")).toEqual(["05 65 125", 69 + 3]);
  expect(await found("thread")).toEqual(["", 69]);
});

describe("a column of searched text", () => {
  const having = (contains: string, field = "title") => ({ where: { [field]: { contains } } });
  const haystack = (count: number) => tableOf(count, (n) => ({ n, title: n % 20 === 5 ? "Needle" : "hay" }));

  test("lets further searches read only the rows that they find", async () => {
    const { ids, take } = readerOf(await haystack(100));
    await ids({ ...having("needle"), orderBy: "n" });
    expect(take().scanned).toBe(2 * 100);
    const cases: [Query, string, number][] = [
      [having("EED"), "05 25 45 65 85", 5],
      [having("yneed"), "", 0],
      [{ ...having("e"), orderBy: "-id", limit: 1, after: { id: "45" } }, "25", 1],
      [{ ...having("e"), orderBy: "-n", limit: 2 }, "85 65", 2],
      [{ ...having("thread"), orderBy: "title" }, "", 0],
    ];
    for (const [query, found, rows] of cases)
      expect([query, await ids(query), take()]).toMatchObject([query, found, { rows, scanned: 0 }]);
  });

  test("follows writes, also in a tiny table", async () => {
    const ann = await tableOf(3, (n) => ({ title: n < 2 ? "needle" : "hay" }));
    const { ids, take } = readerOf(ann);
    expect([await ids(having("needle")), take().scanned]).toEqual(["00 01", 3]);
    const fields = { title: "needles" };
    await write(ann, { id: "00", kind: DELETE }, { id: "01", fields: { title: 1 } }, { id: "02", fields });
    await write(ann, { id: "0", kind: INSERT, fields });
    expect([await ids(having("needle")), take().scanned]).toEqual(["0 02", 0]);
  });

  test("is filled only as far as a common word needs, and goes on from there", async () => {
    const { ids, count, take } = readerOf(await haystack(1200));
    expect([await ids({ ...having("hay"), limit: 1 }), take().scanned]).toEqual(["00", 2 * 500]);
    expect([await count(having("needle").where), take().scanned]).toEqual([60, 700]);
  });

  test("serves two searches at once, and misses no write during their pauses", async () => {
    const ann = await tableOf(12, () => ({}));
    for (let n = 0; n < 10; n++)
      await write(ann, { id: `0${n}`, fields: { title: "x".repeat(260_000) + n } });
    const { ids, take } = readerOf(ann, () => write(ann, { id: "00", fields: { title: "late" } }));
    expect(await Promise.all([ids(having("9")), ids(having("1"))])).toEqual(["09", "01"]);
    expect([take().scanned, await ids(having("late")), take().scanned]).toEqual([12, "00", 0]);
  });

  test("makes room for another, and is not kept if it is too large alone", async () => {
    // This letter unfolds into 18, so each text takes 3 MB.
    const text = "\ufdfa".repeat(85_000);
    const ann = await tableOf(12, () => ({ a: "x", b: "x" }));
    const fill = (n: number, field: string) =>
      write(ann, { id: String(n).padStart(2, "0"), fields: { [field]: text } });
    for (let n = 0; n < 12; n++) await fill(n, n < 6 ? "a" : "b");
    const { count, take } = readerOf(ann);
    const found = async (field: string) => [await count({ [field]: { search: "x" } }), take().scanned].join();
    expect([await found("a"), await found("b"), await found("b"), await found("a")]).toEqual([
      "6,12",
      "6,12",
      "6,0",
      "6,12",
    ]);
    for (let n = 6; n < 11; n++) await fill(n, "a");
    expect(await found("a")).toBe("1,12");
  });
});

test("a page by id begins after its cursor, backwards too, and also if the query names one row", async () => {
  const { ids } = readerOf(await tableOf(4, () => ({})));
  const after = { id: "02" };
  expect([await ids({ orderBy: "id", after }), await ids({ orderBy: "-id", after })]).toEqual([
    "03",
    "01 00",
  ]);
  const named = (id: string) => ids({ where: { id }, orderBy: "id", after });
  expect([await named("01"), await named("03")]).toEqual(["", "03"]);
});

test("a table keeps the indexes that were used last", async () => {
  const { ids, take } = readerOf(await tableOf(2, () => ({})));
  const isScanned = async (at: number) => {
    await ids({ orderBy: `f${at}` });
    return take().scanned > 0;
  };
  for (let at = 0; at < INDEX_COUNT_MAX; at++) await isScanned(at);
  expect([await isScanned(0), await isScanned(INDEX_COUNT_MAX)]).toEqual([false, true]);
  expect([await isScanned(0), await isScanned(1)]).toEqual([false, true]);
});

test("an index keeps a value whole only if that is small and flat", () => {
  const zeros = (length: number) => Array<Json>(length).fill(0);
  const whole = [1, null, true, "text", [1, "text"], zeros(INDEXED_ELEMENT_COUNT_MAX)];
  const large: Json[] = [LONG, {}, { length: 1 }, [1, LONG], [1, []], zeros(INDEXED_ELEMENT_COUNT_MAX + 1)];
  expect(whole.map(keyOf)).toEqual(whole);
  expect(large.filter((value) => isExact(keyOf(value)))).toEqual([]);
});

test("a value and its stored content have the same kind", () => {
  const values: Json[] = ["text", 1, true, false, null, [], {}];
  const kinds = ["string", "number", "boolean", "boolean", "null", "array", "object"];
  expect([values.map(kindOf), values.map((value) => kindOfContent(JSON.stringify(value)))]).toEqual([
    kinds,
    kinds,
  ]);
});

test("a count reads no row if the index can tell", async () => {
  const ann = await seventyRows();
  const cases: [where: object, count: number, rowCount: number][] = [
    [{}, 70, 0],
    [{ odd: 1, ten: 3 }, 5, 0],
    [{ n: null }, 0, 0],
    [{ odd: { not: 0 }, n: { lt: 4 } }, 2, 0],
    [{ odd: 0, text: `${LONG}9` }, 1, 2],
    [{ odd: 1, most: null }, 3, 0],
    [{ odd: 0, text: { search: "X" } }, 2, 3],
  ];
  for (const [where, ...expected] of cases) {
    const { count, take } = readerOf(ann);
    expect([where, await count(where), take().rows]).toEqual([where, ...expected]);
  }
});

test.each([
  ["cafe", ["Café", "CAFE\u0301", "cafe"]],
  ["é", ["Café", "CAFE\u0301", "cafe", "Straße", "ﬁve"]],
  ["strasse", ["Straße"]],
  ["lodz", ["Łódź"]],
  ["fi", ["ﬁve"]],
  ["ΟΔΟΣ", ["οδός"]],
  ["कल", ["कल"]],
  ["ㅎ", []],
  ["it's", ["It’s"]],
  ["محمد", ["مُحَمَّد"]],
])(
  "a search for %s ignores accents and typography, but no letters of other scripts",
  async (search, expected) => {
    const texts = [
      "Café",
      "CAFE\u0301",
      "cafe",
      "Straße",
      "Łódź",
      "ﬁve",
      "οδός",
      "कल",
      "कुल",
      "한",
      "It’s",
      "مُحَمَّد",
    ];
    const { ids } = readerOf(await tableOf(texts.length, (n) => ({ text: texts[n] })));
    const found = async (text: object) =>
      (await ids({ where: { text } })).match(/\d+/g)?.map((n) => texts[Number(n)]) ?? [];
    expect(await found({ search })).toEqual(expected);
    expect(await found({ contains: "café" })).toEqual(["Café"]);
  },
);

test("a caller may take more rows than its limit", async () => {
  const { ids } = readerOf(await tableOf(7, (n) => ({ n, same: 1 })));
  expect(await ids({ orderBy: "same -n", limit: 2 }, 9)).toBe("06 05 04 03 02 01 00");
});

describe("a search through large rows", () => {
  async function largeRows(): Promise<Replica> {
    const ann = await tableOf(7, (n) => ({ n, same: 1 }));
    for (let n = 0; n < 7; n++) await write(ann, { id: `0${n}`, fields: { text: "x".repeat(260_000) } });
    return ann;
  }

  test("pauses, and can be cancelled then", async () => {
    const ann = await largeRows();
    const stop = new AbortController();
    const { count, take } = readerOf(ann);
    expect([await count({ text: { contains: "x" } }), take().pauses > 0]).toEqual([7, true]);
    expect(await readerOf(ann, () => stop.abort()).ids({ orderBy: "n" }, 9, stop.signal)).toBe("00 01");
  });

  test("ends although its index keeps getting lost", async () => {
    const ann = await largeRows();
    const { ids, count, caches } = readerOf(ann, () => caches.clear());
    await write(
      ann,
      ...Array.from({ length: 3_000 }, (_, at) => ({ kind: INSERT, id: `x${at}`, fields: { same: 2 } })),
    );
    expect([await ids({ orderBy: "-n", where: { same: 1 }, limit: 2 }), await count({ same: 2 })]).toEqual([
      "06 05",
      3_000,
    ]);
  });

  test("gives no row twice, and none at a place that it has left meanwhile", async () => {
    const ann = await largeRows();
    let onPause = (): unknown => undefined;
    const { ids } = readerOf(ann, () => onPause());
    expect(await ids({ orderBy: "same n" })).toBe("00 01 02 03 04 05 06");
    onPause = () => {
      onPause = () => undefined;
      return write(
        ann,
        { id: "00", fields: { n: 9 } },
        { id: "05", fields: { n: -1 } },
        { id: "06", kind: DELETE },
      );
    };
    expect(await ids({ orderBy: "same n" })).toBe("00 01 02 03 04");
    expect(await ids({ orderBy: "same n" })).toBe("05 01 02 03 04 00");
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
    { search: 1 },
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

describe("a query for few rows of a new column", () => {
  const COUNT = 1500;
  const mixed = (n: number): number => (n * 611) % COUNT;
  const fieldsOf = (n: number): object => ({
    n: mixed(n),
    odd: n % 2,
    tied: mixed(n) >> 3,
    long: `${String(mixed(n) >> 2).padStart(3, "0")}${LONG}${n % 3}`,
    word: `${n % 2 === 0 ? "a" : "B"}${mixed(n)}`,
    ...(mixed(n) > 9 && { most: n % 2 === 0 ? n : `${n}` }),
  });
  const unchanged = tableOf(COUNT, fieldsOf);

  test("sorts only the head at each end, once", async () => {
    const { ids } = readerOf(await unchanged);
    using sortSome = vi.spyOn(Column.prototype, "sortSome");
    for (const orderBy of ["n", "-n", "n", "-n"]) await ids({ orderBy, limit: 5 });
    expect(sortSome).not.toHaveBeenCalled();
  });

  test.each(["n", "-n", "odd", "tied", "-tied", "tied -n", "long", "-long", "most", "-most", "word\x1fen"])(
    "finds the rows of the whole order by %j, also beyond the head",
    async (orderBy) => {
      const ann = await unchanged;
      const where = { odd: { not: 1 } };
      const expected = await readerOf(ann).ids({ orderBy, where }, 100);
      expect(await readerOf(ann).ids({ orderBy, where, limit: 5 }, 100)).toBe(expected);
    },
  );

  test.each([3, 100])("continues after a cursor at row %i", async (n) => {
    const ann = await unchanged;
    const query = { orderBy: "n", after: { n, id: "" } };
    expect(await readerOf(ann).ids({ ...query, limit: 5 }, 50)).toBe(await readerOf(ann).ids(query, 50));
  });

  test("sees later writes, and a search that began before them finds each other row once", async () => {
    const ann = await tableOf(COUNT, fieldsOf);
    const expected = (await readerOf(ann).ids({ orderBy: "n" })).split(" ");
    const moved = expected[500]!;
    let later: string | undefined;
    const { ids } = readerOf(ann, async () => {
      if (later !== undefined || sortSome.mock.calls.length === 0) return;
      later = "";
      await write(ann, { id: moved, fields: { n: -1 } }, { kind: INSERT, id: "new", fields: { n: 900.5 } });
      later = await ids({ orderBy: "n", limit: 2 });
    });
    using sortSome = vi.spyOn(Column.prototype, "sortSome");
    const found = (await ids({ orderBy: "n", limit: 5 }, Infinity)).split(" ");
    expect(later).toBe(`${moved} ${expected[0]}`);
    expect(found.filter((id) => id !== moved)).toEqual(expected.filter((id) => id !== moved));
  });

  test("does not use a head from before a write", async () => {
    const ann = await tableOf(COUNT, fieldsOf);
    const { ids } = readerOf(ann);
    await ids({ orderBy: "n", limit: 1 });
    await write(ann, { id: "77", fields: { n: -1 } });
    expect(await ids({ orderBy: "n", limit: 1 })).toBe("77");
  });
});
