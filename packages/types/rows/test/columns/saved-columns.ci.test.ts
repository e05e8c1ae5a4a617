/** Columns on a real disk. The world `rows` of the simulator adds cuts, late keys, switches and erasures. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import {
  directoryPlace,
  openStoreAt,
  rebuildStore,
  stateTables,
  verifyStore,
  type StorePlace,
} from "@lattice/kernel";
import {
  concatBytes,
  LatticeError,
  sha256,
  signerFromSeed,
  systemClock,
  systemRandom,
  toHex,
  utf8,
  type Clock,
} from "@lattice/model";
import fc from "fast-check";
import { expect, onTestFinished, test, vi } from "vitest";
import { effort } from "../../../../../test/harness/effort.ts";
import { temporaryDirectory } from "../../../../../test/harness/temporary-directory.ts";
import { until } from "../../../../../test/harness/until.ts";
import { mayMount, onMount } from "../../../../../test/harness/mount.ts";
import {
  compareRows,
  compareValues,
  matches,
  rows,
  type FieldReader,
  type Json,
  type Where,
} from "../../src/index.ts";
import { INDEXED_UNIT_COUNT_MAX, RECORD_VALUE_BYTES_MAX } from "../../src/limits.ts";
import { decodeColumn, encodeColumn } from "../../src/select/column-part.ts";
import { Column } from "../../src/select/column.ts";
import { encodeIds, IdList } from "../../src/select/id-list.ts";
import { rankKeys } from "../../src/select/ranked-keys.ts";
import { changeOf, DELETE, UPSERT, type Draft } from "../replicas.ts";
import { savedStore } from "../saved-store.ts";

type Storage = ReturnType<StorePlace["openState"]>;
type Fields = Record<string, Json>;

interface Query {
  readonly where?: Where;
  readonly orderBy?: string[];
  readonly defaults?: Fields;
}

const signer = signerFromSeed(new Uint8Array(32).fill(1));
const SAVED = { gte: utf8("saved/"), lt: utf8("saved0") };
const PROGRAM = ["--conditions=@lattice/source", join(import.meta.dirname, "saving.program.ts")] as const;

/** A program whose timers run only on request. It counts the batches that it scans. */
async function start(directory: string, onState: (state: Storage) => void = () => undefined) {
  const timers = new Set<() => void>();
  const clock: Clock = {
    ...systemClock,
    after: (ms, call) =>
      ms === 0 ? systemClock.after(0, call) : (timers.add(call), () => void timers.delete(call)),
  };
  const real = directoryPlace(directory);
  let state!: Storage;
  const openState: StorePlace["openState"] = (...given) => {
    state = real.openState(...given);
    onState(state);
    return state;
  };
  const store = await openStoreAt({ place: { ...real, openState }, type: rows, signer, clock });
  const range = vi.spyOn(state.table("app/cells"), "range");
  const flush = vi.spyOn(state, "flush");
  return {
    store,
    state,
    clock,
    [Symbol.asyncDispose]: () => store.close(),
    write: (...drafts: Draft[]) =>
      store.methods.write({ changes: drafts.map((each) => changeOf({ kind: UPSERT, ...each })) }),
    scanCount: () =>
      range.mock.calls.filter(([given]) => given?.gte?.length === "t\0".length && !given.limit).length,
    async ids({ where = {}, orderBy = [], defaults = {} }: Query): Promise<string[]> {
      const query = { table: "t", where: JSON.stringify(where), orderBy, defaults: JSON.stringify(defaults) };
      const ids: string[] = [];
      for await (const { results, position } of store.methods.follow({ queries: [query] })) {
        ids.push(...results.flatMap((result) => result.rows.map(({ id }) => id)));
        if (position.length > 0) break;
      }
      return ids;
    },
    /** Starts a save in the background. The first round of timers may only find that there were writes. */
    idle(): void {
      flush.mockClear();
      for (let round = 0; round < 2; round++)
        for (const call of Array.from(timers)) if (timers.delete(call)) call();
    },
    flushed: () =>
      until(() => expect(flush.mock.settledResults.some(({ type }) => type !== "incomplete")).toBe(true)),
  };
}

async function withRows(count: number): Promise<string> {
  const directory = temporaryDirectory();
  await using app = await start(directory);
  await app.write(...Array.from({ length: count }, (_, n) => ({ id: `r${n}`, fields: { n, odd: n % 2 } })));
  return directory;
}

async function scansOfRun(directory: string, query: Query, expected: string): Promise<number> {
  await using app = await start(directory);
  expect((await app.ids(query)).slice(0, 3).join(" ")).toBe(expected);
  return app.scanCount();
}

test("a short program scans only for a column that no earlier run has used", async () => {
  const directory = await withRows(10);
  const scans = (query: Query, expected: string) => scansOfRun(directory, query, expected);
  expect([
    await scans({ orderBy: ["-n"] }, "r9 r8 r7"),
    await scans({ orderBy: ["-n"] }, "r9 r8 r7"),
  ]).toEqual([1, 0]);
  expect([
    await scans({ where: { odd: 1 } }, "r1 r3 r5"),
    await scans({ where: { odd: 0 } }, "r0 r2 r4"),
  ]).toEqual([1, 0]);
  {
    await using app = await start(directory);
    await app.write(
      { id: "r9", kind: DELETE },
      { id: "r0", fields: { n: 7.5 } },
      { id: "new", fields: { n: 99 } },
    );
  }
  expect([
    await scans({ orderBy: ["-n"] }, "new r8 r0"),
    await scans({ orderBy: ["-n"] }, "new r8 r0"),
  ]).toEqual([0, 0]);
});

test("a run that has only read saved columns writes nothing, and saving changes no digest", async () => {
  const directory = await withRows(10);
  const digests: string[] = [];
  const writeCounts: number[] = [];
  for (let run = 0; run < 2; run++) {
    const app = await start(directory);
    await app.ids({ orderBy: ["n"] });
    expect((await verifyStore(app.store)).problems).toEqual([]);
    digests.push(toHex(app.store.state!.digest()));
    const transaction = vi.spyOn(app.state, "transaction");
    await app.store.close();
    writeCounts.push(transaction.mock.calls.length);
  }
  expect([new Set(digests).size, writeCounts[0]! > 0, writeCounts[1]]).toEqual([1, true, 0]);
});

test("after many writes, the columns are saved again and the old ones deleted", async () => {
  const directory = await withRows(200);
  await using app = await start(directory);
  const savedText = (): string => Buffer.concat([...app.state.table("seen").range(SAVED)].flat()).toString();
  for (const text of ["first", "second"]) {
    await app.write(...Array.from({ length: 200 }, (_, n) => ({ id: `r${n}`, fields: { text } })));
    await app.ids({ orderBy: ["text"] });
    app.idle();
    await app.flushed();
    expect(savedText().match(/first|second/g)).toEqual([text]);
  }
});

test("a large column is saved compressed, and damage to it costs one scan", async () => {
  const directory = temporaryDirectory();
  const count = 5000;
  {
    await using app = await start(directory);
    for (let from = 0; from < count; from += 1000)
      await app.write(
        ...Array.from({ length: 1000 }, (_, at) => ({
          id: `r${from + at}`,
          fields: { text: `${from + at}`.padStart(60, "0") },
        })),
      );
  }
  const scans = () =>
    scansOfRun(directory, { where: { text: { lt: "1".padStart(58, "0").padEnd(60, "0") } } }, "r0 r1 r10");
  expect([await scans(), await scans()]).toEqual([1, 0]);
  {
    await using state = directoryPlace(directory).openState(stateTables(rows));
    const saved = [...state.table("seen").range(SAVED)];
    expect(Buffer.concat(saved.flat()).length).toBeLessThan(20 * count);
    const [key, bytes] = saved.find(([key]) => Buffer.from(key).toString().endsWith("\0z"))!;
    state.transaction((table) => table("seen").put(key, bytes.slice(0, 100)));
  }
  expect([await scans(), await scans()]).toEqual([1, 0]);
});

test("the columns of an idle program outlast a kill", async () => {
  const directory = await withRows(10);
  const program = spawn(process.execPath, [...PROGRAM, "stay", directory], {
    stdio: ["pipe", "pipe", "inherit"],
  });
  onTestFinished(() => void program.kill("SIGKILL"));
  await once(program.stdout, "data");
  program.kill("SIGKILL");
  await once(program, "exit");
  expect(await scansOfRun(directory, { orderBy: ["-n"] }, "r9 r8 r7")).toBe(0);
});

test.skipIf(!mayMount)("a close without room for the columns is clean and keeps all rows", async () => {
  const source = temporaryDirectory();
  const path = temporaryDirectory();
  {
    await using app = await start(source);
    const text = (n: number): string => toHex(sha256(utf8(String(n))));
    for (let at = 0; at < 10_000; at += 500)
      await app.write(
        ...Array.from({ length: 500 }, (_, n) => ({ id: `r${at + n}`, fields: { n: text(at + n) } })),
      );
  }
  const [program, ...args] = [...PROGRAM, "full", path, source];
  expect(onMount({ path, options: "size=48m", program, args })).toMatchObject({ code: 0, err: "" });
});

test.each([
  ["disk-full", "the rows", 0],
  ["internal", "the columns", 1],
  ["internal", "the file", 2],
] as const)("a close reports the error %s of %s", async (code, _, at) => {
  const app = await start(await withRows(10));
  await app.ids({ orderBy: ["n"] });
  let count = 0;
  for (const name of ["writeOut", "close"] as const) {
    const real = app.state[name]!.bind(app.state);
    app.state[name] = async () => {
      await real();
      if (count++ === at) throw new LatticeError(code, "the disk has failed");
    };
  }
  await expect(app.store.close()).rejects.toMatchObject({ code });
});

test("a close lets other work run while it saves", async () => {
  const app = await start(await withRows(10));
  await app.ids({ orderBy: ["n"] });
  const after = vi.spyOn(app.clock, "after");
  await app.store.close();
  expect(after).toHaveBeenCalledWith(0, expect.anything());
});

test("a rebuild saves nothing in the state that it deletes", async () => {
  const app = await start(await withRows(10));
  const { store, state } = app;
  await app.ids({ orderBy: ["n"] });
  const transaction = vi.spyOn(state, "transaction");
  await rebuildStore(store.place!, systemRandom, { live: { store, close: () => store.close() } });
  expect(transaction).not.toHaveBeenCalled();
});

test("columns are not trusted if all their rows are where release 0.5 lets a snapshot write", async () => {
  const directory = await withRows(10);
  await scansOfRun(directory, { orderBy: ["n"] }, "r0 r1 r2");
  {
    await using state = directoryPlace(directory).openState(stateTables(rows));
    state.transaction((table) => {
      for (const [key, root] of Array.from(table("meta").range(SAVED))) {
        table("seen").put(key, root);
        table("meta").delete(key);
      }
    });
  }
  expect(await scansOfRun(directory, { orderBy: ["n"] }, "r0 r1 r2")).toBe(1);
});

test("a summary that cannot be read counts as no save", async () => {
  const directory = await withRows(10);
  await scansOfRun(directory, { orderBy: ["n"] }, "r0 r1 r2");
  {
    await using state = directoryPlace(directory).openState(stateTables(rows));
    const [key, root] = [...state.table("meta").range(SAVED)][0]!;
    const summary = utf8("no JSON");
    const hash = sha256(summary);
    state.transaction((table) => {
      table("meta").put(key, concatBytes(root.subarray(0, -hash.length), hash));
      table("seen").put(concatBytes(key.subarray(0, -1), utf8("d"), hash, new Uint8Array(8)), summary);
    });
  }
  expect(await scansOfRun(directory, { orderBy: ["n"] }, "r0 r1 r2")).toBe(1);
});

test("a disk that refuses the columns of an idle store loses no row, and is not asked again", async () => {
  await using app = await start(await withRows(3));
  await app.write({ id: "new", fields: { n: 1.5 } });
  await app.ids({ orderBy: ["n"] });
  vi.mocked(app.state).flush.mockImplementationOnce(async () => {
    app.state.rollback();
    throw new LatticeError("disk-full", "the disk is full");
  });
  app.idle();
  await app.flushed();
  expect(await app.ids({ orderBy: ["n"] })).toEqual(["r0", "r1", "new", "r2"]);
  app.idle();
  await app.write({ id: "later" });
  expect([...app.state.table("seen").range(SAVED)]).toEqual([]);
});

test("the columns of format 1 are loaded, and the rows written since are read again", async () => {
  await using app = await start(savedStore("columns-1"));
  expect(await app.ids({ where: { odd: 1 }, orderBy: ["-n"] })).toEqual(["new", "r7", "r5", "r1", "r3"]);
  expect(await app.ids({ where: { text: "é" }, orderBy: ["text\x1fen"] })).toEqual(["r2"]);
  expect(app.scanCount()).toBe(0);
});

test.each([1, 256, 257, 65_537])("a part keeps %i ids, and as many distinct keys", (count) => {
  const ids = Array.from(
    { length: count },
    (_, n) => `${["é😀", "é😁", "long"][n % 3]!.repeat(n % 11)}${n}`,
  ).sort();
  const list = IdList.decode(encodeIds(ids), count);
  expect(ids.map((_, slot) => list.at(slot)).join()).toBe(ids.join());
  const ranking = rankKeys(ids.toReversed(), compareValues);
  let step = ranking.next();
  while (step.done !== true) step = ranking.next();
  const { values, codes } = decodeColumn(encodeColumn(step.value), count);
  expect([values.join(), Array.from(codes, (code) => values[code]).join()]).toEqual([
    ids.join(),
    ids.toReversed().join(),
  ]);
});

const LONG = "x".repeat(INDEXED_UNIT_COUNT_MAX - 1);
const texts = ["", "a", "B", 'a"\\', "é", "\ud83d", LONG, `${LONG}a`, `${LONG}😀`, `${LONG}ab`, `${LONG}\nb`];
const others = [null, true, -1.5, 0, 2, [], ["a", 1], [[1]], { a: 1 }, "y".repeat(RECORD_VALUE_BYTES_MAX)];
const value = fc.constantFrom<Json>(...texts, ...others);
const id = fc
  .tuple(fc.constantFrom("", "😀", "\uffff", `${LONG}y`), fc.nat(5))
  .map((parts) => parts.join(""));
const field = fc.constantFrom("p", "q", "s", "id");
const query = fc.record<Query>({
  where: fc.dictionary(
    field,
    fc.constantFrom<Where[string]>("a", null, { not: 2 }, { gte: "B" }, { has: "a" }),
    { maxKeys: 1 },
  ),
  orderBy: fc.array(
    fc
      .tuple(fc.constantFrom("", "-"), field, fc.constantFrom("", "", "\x1fen"))
      .map((parts) => parts.join("")),
    { maxLength: 2 },
  ),
  defaults: fc.constantFrom<Fields>({}, {}, { p: "a" }),
});
const step = fc.oneof(
  {
    weight: 5,
    arbitrary: fc.record({
      id,
      fields: fc.record({ p: value, q: value }, { requiredKeys: [] }),
      addsElement: fc.boolean(),
    }),
  },
  { weight: 1, arbitrary: fc.record({ deleted: id }) },
  { weight: 1, arbitrary: fc.record({ manyGet: fc.constantFrom("a", "B", 2) }) },
  { weight: 6, arbitrary: fc.record({ query }) },
  { weight: 2, arbitrary: fc.constant({ isIdle: true }) },
  {
    weight: 3,
    arbitrary: fc.record({ savedStepCount: fc.option(fc.nat(3)), damage: fc.option(fc.nat(), { freq: 2 }) }),
  },
);

test("queries give the plain rules' rows across starts, saves that end early, and damage", async () => {
  await fc.assert(
    fc.asyncProperty(fc.array(step, { minLength: 60, maxLength: 60 }), async (steps) => {
      const directory = temporaryDirectory();
      const model = new Map<string, Fields>();
      let app = await start(directory);
      const put = async (ids: string[], fields: Fields, addsElement = false): Promise<void> => {
        const sets = addsElement ? [{ field: "s", add: ['"a"'] }] : [];
        await app.write(...ids.map((id) => ({ id, fields, sets })));
        for (const id of ids)
          model.set(id, { ...model.get(id), id, ...fields, ...(addsElement && { s: ["a"] }) });
      };
      try {
        for (const each of steps) {
          if ("fields" in each) await put([each.id], each.fields, each.addsElement);
          else if ("manyGet" in each)
            await put(
              Array.from({ length: 140 }, (_, n) => `m${n}`),
              { q: each.manyGet },
            );
          else if ("query" in each) expect(await app.ids(each.query)).toEqual(plainIds(model, each.query));
          else if ("isIdle" in each) app.idle();
          else if ("deleted" in each) {
            if (model.delete(each.deleted)) await app.write({ id: each.deleted, kind: DELETE });
          } else {
            if (each.savedStepCount !== null) refuseTransactionsAfter(app.state, each.savedStepCount);
            await app.store.close();
            if (each.damage !== null) await damage(directory, each.damage);
            app = await start(directory);
          }
        }
      } finally {
        await app.store.close();
      }
    }),
    { numRuns: effort(6, 100) },
  );
});

function plainIds(model: Map<string, Fields>, { where = {}, orderBy = [], defaults }: Query): Json[] {
  return Array.from(
    model.values(),
    (row): FieldReader =>
      (name) =>
        ({ ...defaults, ...row })[name],
  )
    .filter((read) => matches(where, read))
    .sort((a, b) => compareRows(orderBy, a, b))
    .map((read) => read("id")!);
}

/** This leaves the disk as a kill at that point would. */
function refuseTransactionsAfter(state: Storage, count: number): void {
  const transaction = state.transaction.bind(state);
  let left = count;
  state.transaction = (body) => {
    if (left-- <= 0) throw new LatticeError("internal", "the program is killed");
    return transaction(body);
  };
}

/** Cuts one saved row short, or changes one of its bits. */
async function damage(directory: string, choice: number): Promise<void> {
  await using state = directoryPlace(directory).openState(stateTables(rows));
  const saved = ["meta", "seen"]
    .flatMap((name) => Array.from(state.table(name).range(SAVED), (row) => [...row, name] as const))
    .filter(([, bytes]) => bytes.length > 0);
  if (saved.length === 0) return;
  const [key, bytes, name] = saved[choice % saved.length]!;
  const at = (choice >> 8) % bytes.length;
  state.transaction((table) =>
    table(name).put(key, choice & 128 ? bytes.slice(0, at) : bytes.with(at, bytes[at]! ^ 1)),
  );
}

test("the save of a column also sorts it, if a query has sorted only its head", async () => {
  await using app = await start(await withRows(1000));
  await app.store.methods.list({ table: "t", orderBy: ["-n"], limit: 2 });
  using takeOrder = vi.spyOn(Column.prototype, "takeOrder");
  app.idle();
  await app.flushed();
  expect(takeOrder).toHaveBeenCalledOnce();
  expect(await app.ids({ orderBy: ["n"] })).toEqual(Array.from({ length: 1000 }, (_, n) => `r${n}`));
});
