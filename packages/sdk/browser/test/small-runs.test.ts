/** With tiny limits, a few rows make many pages, chunks, runs and merges. */
import type { Storage } from "@lattice/storage";
import { describeStorage } from "@lattice/testkit";
import fc from "fast-check";
import { expect, it } from "vitest";
import { effort } from "../../../../test/harness/effort.ts";
import { fake, fullDisk, newDatabase, take, useFakeBrowser } from "./fake-browser.ts";

const TINY = {
  journalBytes: 60,
  journalBlockCount: 3,
  mergeRatio: 1,
  pageBytes: 40,
  chunkBytes: 200,
  blobBytes: 100,
  smallTableBytes: 20,
};

useFakeBrowser();

const origins = new WeakMap<Storage, Parameters<typeof open>>();

async function open(database: string, tables: readonly string[]): Promise<Storage> {
  const storage = (await take(database, TINY)).file.openDurable(tables);
  origins.set(storage, [database, tables]);
  return storage;
}

describeStorage("the storage of a page, in runs", {
  open: (tables) => open(newDatabase(), tables),
  reopen: (storage) => storage.close().then(() => open(...origins.get(storage)!)),
  crash: (storage) => open(...origins.get(storage)!),
  runs: 10,
});

const TABLES = ["a", "b"];
const KEYS = [0, 1, 127, 128, 255].flatMap((first) => [[first], [first, 0], [first, 7], [first, 255]]);

/** Rows by table and index into `KEYS`. */
type Model = ReadonlyMap<string, number[]>;

const write = fc.record({
  table: fc.constantFrom(...TABLES),
  key: fc.nat(KEYS.length - 1),
  value: fc.option(fc.array(fc.nat(255), { maxLength: 12 }), { nil: undefined, freq: 3 }),
});

const step = fc.record({
  writes: fc.array(write, { maxLength: 14, size: "max" }),
  /** The puts of IndexedDB that fail, counted from the start of this step. */
  failures: fc.oneof(
    { arbitrary: fc.constant<number[]>([]), weight: 2 },
    fc.array(fc.nat(8), { maxLength: 4 }),
  ),
  end: fc.constantFrom("flush", "flush", "flush", "save", "merge", "nothing", "throw", "rollback", "crash"),
});

function contentOf(storage: Storage): Model {
  const content = new Map<string, number[]>();
  for (const name of TABLES) {
    const table = storage.table(name);
    const rows = KEYS.flatMap((key, at) => {
      const value = table.get(Uint8Array.from(key));
      if (value !== undefined) content.set(`${name}${at}`, [...value]);
      return value === undefined ? [] : `${key.join()}=${value.join()}`;
    });
    const read = (reverse: boolean): string[] =>
      Array.from(table.range({ reverse }), ([key, value]) => `${key.join()}=${value.join()}`);
    expect([table.count(), ...read(false), ...read(true).reverse()].join(" ")).toBe(
      [rows.length, ...rows, ...rows].join(" "),
    );
  }
  return content;
}

const textOf = (model: Model): string => Array.from(model, String).sort().join(" ");

it.each(["openDurable", "openLazy"] as const)(
  "%s agrees with a map through merges, failed transactions and crashes",
  async (opener) => {
    const check = async (steps: (typeof step extends fc.Arbitrary<infer Step> ? Step : never)[]) => {
      const database = newDatabase();
      fake.onPut = () => {};
      let { file } = await take(database, TINY);
      let storage = file[opener](TABLES);
      let model: Model = new Map();
      /** The states that a crash may leave. The last one is that of the last flush. */
      let flushed = [model];
      for (const { writes, failures, end } of steps) {
        let putCount = 0;
        fake.onPut = ({ seq }) => void (seq !== undefined && failures.includes(putCount++) && fullDisk());
        const next = new Map(model);
        const transaction = (): void =>
          storage.transaction((tables) => {
            for (const { table, key, value } of writes) {
              const bytes = Uint8Array.from(KEYS[key]!);
              const name = `${table}${key}`;
              if (value === undefined) expect(tables(table).delete(bytes)).toBe(next.delete(name));
              else tables(table).put(bytes, Uint8Array.from(next.set(name, value).get(name)!));
            }
            if (end === "throw") throw new Error("refused");
            model = next;
          });
        if (end === "throw") expect(transaction).toThrow("refused");
        else transaction();
        if (end === "rollback") {
          storage.rollback();
          model = flushed.at(-1)!;
        } else if (end === "crash") {
          ({ file } = await take(database, TINY));
          storage = file[opener](TABLES);
          flushed = [(model = flushed.find((each) => textOf(each) === textOf(contentOf(storage)))!)];
        } else if (end !== "nothing") {
          await storage.flush().catch((error: unknown) => {
            expect([opener, error]).toMatchObject(["openDurable", { code: "disk-full" }]);
            model = flushed.at(-1)!;
          });
          if (end === "save") await file.save();
          if (end === "merge") await file.idle();
          const isSaved = opener === "openDurable" || (end === "save" && failures.length === 0);
          flushed = isSaved ? [model] : [...flushed, model];
        }
        expect(textOf(contentOf(storage))).toBe(textOf(model));
      }
      fake.onPut = () => {};
      await storage.close();
      await file.save();
      await file.idle();
      expect(textOf(contentOf((await take(database, TINY)).file[opener](TABLES)))).toBe(textOf(model));
    };
    await fc.assert(fc.asyncProperty(fc.array(step, { maxLength: 40, size: "max" }), check), {
      numRuns: effort(25, 500),
    });
  },
);
