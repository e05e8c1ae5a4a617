/**
 * Checks that the suite for storages finds broken implementations. Correct ones are tested in the other files
 * of this folder.
 */
import { type Storage, type Table, type TableReader } from "@lattice/storage";
import { MemoryStorage } from "@lattice/testkit";
import { storageChecks } from "../src/storage/describe-storage.ts";
import { type StorageUnderTest } from "../src/storage/storage-under-test.ts";
import { expect, it } from "vitest";
import { altered } from "./altered.ts";

type Break = (storage: MemoryStorage) => Partial<Storage>;

/** Creates memory storages with one deliberate bug. */
function broken(change: Break, under: Partial<StorageUnderTest> = {}): StorageUnderTest {
  const originals = new WeakMap<Storage, MemoryStorage>();
  const open = (original: MemoryStorage): Storage => {
    const storage = altered<Storage>(original, change(original));
    originals.set(storage, original);
    return storage;
  };
  return {
    open: async (tables) => open(new MemoryStorage({ tables })),
    reopen: async (storage) => {
      await storage.close();
      return open(originals.get(storage)!.crash());
    },
    crash: async (storage) => open(originals.get(storage)!.crash()),
    runs: 20,
    ...under,
  };
}

function withTables(change: (table: Table) => Partial<Table>): Break {
  const changed = <T extends TableReader>(table: T): T =>
    altered<T>(table, change(table as never) as Partial<T>);
  return (storage) => ({
    table: (name) => changed(storage.table(name)),
    transaction: (body) => storage.transaction((table) => body((name) => changed(table(name)))),
  });
}

it.each<[string, Break]>([
  [
    "rolls back a transaction that throws",
    (storage) => ({
      transaction(body) {
        let failure: unknown;
        const result = storage.transaction((table) => {
          try {
            return body(table);
          } catch (error) {
            failure = error;
            return undefined;
          }
        });
        if (failure instanceof Error) throw failure;
        return result as never;
      },
    }),
  ],
  [
    "orders keys by their unsigned bytes",
    withTables((table) => ({ range: (range) => [...table.range(range)].toReversed() })),
  ],
  [
    "supports every combination of bounds, in both directions",
    withTables((table) => ({ range: () => table.range() })),
  ],
  ["does not return deleted rows", withTables(() => ({ delete: () => true }))],
  ["returns from a delete whether there was a row", withTables(() => ({ delete: () => true }))],
  ["keeps flushed writes in a crash", () => ({ flush: () => Promise.resolve() })],
  [
    "rolls back to the state that a crash would leave, and continues from there",
    () => ({ rollback: () => undefined }),
  ],
  ["can be closed twice, and then rejects everything", (storage) => ({ close: () => storage.flush() })],
  [
    "behaves like sorted arrays for random operations",
    withTables((table) => ({
      // Loses one row if there are many.
      range: (range) => [...table.range(range)].filter((_, index) => index !== 3),
    })),
  ],
])("finds an implementation that breaks: %s", async (name, change) => {
  // A search ends at its first failure. With few runs, it would sometimes miss the bug.
  const under = broken(change, { runs: 5_000 });
  await expect(storageChecks(under)[name]!(under)).rejects.toThrow();
  const sound = broken(() => ({}));
  await expect(storageChecks(sound)[name]!(sound)).resolves.toBeUndefined();
});

it("does not check whether flushes survive a crash if the storage is not durable", () => {
  const names = (isDurable: boolean) => Object.keys(storageChecks({ isDurable }));
  expect(names(true).filter((name) => !names(false).includes(name))).toEqual([
    "keeps flushed writes in a crash",
  ]);
});
