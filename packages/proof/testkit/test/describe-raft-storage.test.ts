/**
 * Checks that the suite for Raft storage finds broken implementations. Correct ones are tested in the other
 * files of this folder.
 */
import { type Persisted, type RaftStorage, type RaftWrite } from "@lattice/raft";
import { MemoryRaftStorage, NOTHING_PERSISTED } from "@lattice/raft/testing";
import { raftStorageChecks } from "../src/raft-storage/describe-raft-storage.ts";
import { type RaftStorageUnderTest } from "@lattice/testkit";
import { expect, it } from "vitest";
import { altered } from "./altered.ts";

type Break = (storage: MemoryRaftStorage) => Partial<RaftStorage>;

/** Creates memory storages with one deliberate bug. */
function broken(change: Break): RaftStorageUnderTest {
  const originals = new WeakMap<RaftStorage, MemoryRaftStorage>();
  const open = (original: MemoryRaftStorage): RaftStorage => {
    const storage = altered<RaftStorage>(original, change(original));
    originals.set(storage, original);
    return storage;
  };
  return {
    open: async () => open(new MemoryRaftStorage()),
    reopen: async (storage) => {
      await storage.close();
      return open(originals.get(storage)!.crash());
    },
    crash: async (storage) => open(originals.get(storage)!.crash()),
    runs: 40,
  };
}

function withWrites(change: (write: RaftWrite, storage: MemoryRaftStorage) => RaftWrite | undefined): Break {
  return (storage) => ({
    write: async (write) => {
      const changed = change(write, storage);
      if (changed) await storage.write(changed);
    },
  });
}

function withPersisted(change: (persisted: Persisted) => Persisted): Break {
  return (storage) => ({ persisted: change(storage.persisted) });
}

/** Forgets the base of an empty log. */
const withoutBase = withPersisted((persisted) =>
  persisted.entries.length === 0 ? { ...persisted, base: NOTHING_PERSISTED.base } : persisted,
);

/** Splits a write into two. */
const inTwo: Break = (storage) => ({
  write: async ({ hardState, ...rest }) => {
    if (hardState) await storage.write({ hardState });
    await storage.write(rest);
  },
});

it.each<[string, Break]>([
  [
    "is empty at first",
    withPersisted((persisted) => ({ ...persisted, base: { ...persisted.base, index: 1 as never } })),
  ],
  ["keeps term, vote and commit", withWrites(({ hardState: _, ...rest }) => rest)],
  [
    "keeps entries of every kind and length",
    withWrites((write) => ({
      ...write,
      ...(write.entries && {
        entries: write.entries.map((entry) => ({ ...entry, data: new Uint8Array(0) })),
      }),
    })),
  ],
  [
    "replaces the entries from the index of a new one on",
    withWrites((write, { latest }) => {
      const last = latest.base.index + latest.entries.length;
      return {
        ...write,
        ...(write.entries && { entries: write.entries.filter(({ index }) => index > last) }),
      };
    }),
  ],
  [
    "begins after a snapshot that its entries do not match",
    withWrites((write, { latest }) => {
      const found = latest.entries.find(({ index }) => index === write.snapshot?.index);
      return found ? { ...write, snapshot: { ...write.snapshot!, term: found.term } } : write;
    }),
  ],
  ["begins after a snapshot that its entries do not reach", withoutBase],
  ["begins after the index to which it was compacted", withWrites(({ compactTo: _, ...rest }) => rest)],
  ["can be compacted up to its end", withoutBase],
  [
    "skips entries before its beginning",
    withWrites((write, { latest }) =>
      write.entries?.[0] && write.entries[0].index <= latest.base.index ? undefined : write,
    ),
  ],
  ["performs no part of a rejected write", inTwo],
  [
    "rejects entries with a gap before them",
    (storage) => ({ write: (write) => storage.write(write).catch(() => undefined) }),
  ],
  [
    "keeps completed writes in a crash",
    (storage) => ({
      write: async (write) => {
        storage.write(write).catch(() => undefined);
      },
    }),
  ],
  [
    "keeps a prefix of the pending writes in a crash",
    withPersisted((persisted) => ({ ...persisted, entries: persisted.entries.filter((_, at) => at !== 1) })),
  ],
  [
    "resolves writes in the order of their calls",
    (storage) => {
      let count = 0;
      return {
        write: async (write) => {
          const isSlow = count++ % 2 === 0;
          await storage.write(write);
          if (isSlow) await new Promise((resolve) => setImmediate(resolve));
        },
      };
    },
  ],
  ["waits for pending writes when it is closed", (storage) => ({ close: async () => void storage.crash() })],
  ["can be closed twice, and then rejects everything", () => ({ close: async () => {} })],
  [
    "behaves like a simple log for random operations",
    // Loses one entry if there are many.
    withPersisted((persisted) => ({ ...persisted, entries: persisted.entries.filter((_, at) => at !== 6) })),
  ],
  [
    "behaves like a simple log for random operations",
    withWrites((write) => {
      // Loses entries that are written together with a snapshot.
      return write.snapshot && write.entries ? { ...write, entries: [] } : write;
    }),
  ],
])("finds an implementation that breaks: %s", async (name, change) => {
  const check = raftStorageChecks[name]!;
  await expect(check(broken(change))).rejects.toThrow();
  await expect(check(broken(() => ({})))).resolves.toBeUndefined();
});
