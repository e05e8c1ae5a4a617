/** Which files a keeper takes, and when it frees them (encryption.md §6). */
import { fileKeyOf } from "@lattice/files";
import type { Store } from "@lattice/kernel";
import {
  encodeFileRef,
  hlcFromMs,
  makeId,
  sha256,
  u64be,
  utf8,
  type FileRef,
  type PubKey,
  type StoreId,
} from "@lattice/model";
import { weaver } from "@lattice/proto";
import { MemoryStorage } from "@lattice/storage";
import { FakeClock } from "@lattice/testkit";
import { expect, it } from "vitest";
import { partOf } from "../../../../test/harness/part-of.ts";
import { TEAM_TABLES } from "../../src/keeper-disk.ts";
import {
  ASKED_TOLERANCE_MS,
  FILE_EXTRA_BYTES,
  FILE_GRACE_MS,
  SWEEP_MS,
  WRITE_LAG_MS,
} from "../../src/limits.ts";
import { Registry } from "../../src/accounts/registry.ts";
import { Deposits } from "../../src/team/deposits.ts";
import { Quota } from "../../src/team/quota.ts";
import { DepositTable } from "../../src/team/deposit-table.ts";
import { GRANT, recordOf } from "./records.ts";

const WRITER = utf8("writer") as PubKey;
const READER = utf8("reader") as PubKey;
const ID = utf8("store") as StoreId;
const fileOf = (size: number): FileRef => ({ hash: sha256(utf8(String(size))), size: BigInt(size) });
const FILE = fileOf(1_000);

interface List {
  readonly files?: readonly FileRef[];
  readonly listedMs?: number;
  readonly checkpointMs?: number;
  readonly counts?: boolean;
}

function newKeeper(storage = new MemoryStorage({ tables: TEAM_TABLES })) {
  const registry = new Registry();
  const clock = new FakeClock();
  registry.put(recordOf("team"));
  const disk = { delivered: [FILE], archives: [] as number[], freeCount: 0, isRecentlyDamaged: false };
  const damage: string[] = [];
  const files = {
    entrusted: async () => disk.delivered.map((file) => ({ file })),
    status: async () => ({ files: [true, false, false].map((isHere) => ({ isHere })) }),
    free: async () => (disk.freeCount += 1),
  };
  const writes: object[] = [];
  const history: { snapshot?: object; local: object } = { local: { inIdOrder: () => [writes] } };
  const roster = { can: (peer: PubKey, right: string) => peer === WRITER && right === "write" };
  const store = partOf<Store>({
    id: ID,
    isOpen: true,
    history,
    roster,
    place: { archives: { list: () => disk.archives } },
  });
  const pruning = { checkpoint: (): object | undefined => undefined };
  const deposits = new Deposits(
    partOf({
      clock,
      pruning,
      catalog: { open: () => [store] },
      files: { of: async () => files },
    }),
    {
      storage,
      quota: new Quota("team", { registry, clock }),
      onDamage: (text) => damage.push(text),
      isRecentlyDamaged: () => disk.isRecentlyDamaged,
    },
  );
  const host = deposits.hostOf(store);
  return {
    ...{ clock, damage, deposits, disk, host, store, storage },
    bytes: () => registry.get("team")!.bytes,
    take: (file = FILE, peer = WRITER) => host.take!(peer, file),
    /** One that the snapshot does not cover, at a time from now. */
    write: (ms: number) =>
      writes.push({
        timestamp: hlcFromMs(clock.now() + ms),
        ops: weaver.Ops.toBinary({ op: { oneofKind: "app", app: { schema: 1, payload: utf8("x") } } }),
      }),
    isKept: () => host.references!().has(fileKeyOf(FILE)),
    tickAfter: (ms: number) => {
      clock.jump(ms);
      return deposits.onTick();
    },
    /** Follows a checkpoint. Its times count from now. */
    follow: ({ files: listed = [], listedMs = 0, checkpointMs = listedMs, counts = true }: List) => {
      const keys = [...listed.map(encodeFileRef), u64be(clock.now() + listedMs)];
      history.snapshot = { ref: {}, rowsOf: () => keys.map((key) => [key]) };
      const id = makeId(hlcFromMs(clock.now() + checkpointMs), sha256(ID));
      pruning.checkpoint = () => ({ id, counts });
    },
  };
}

it("takes a file from a writer if it fits, counts it at once, and still has it after a crash", async () => {
  const { take, bytes, storage, host } = newKeeper();
  const rest = GRANT.quotaBytes - 1_000 - 2 * FILE_EXTRA_BYTES;
  expect([await take(FILE, READER), await take(), bytes()]).toEqual([false, true, 1_000 + FILE_EXTRA_BYTES]);
  expect([await take(fileOf(rest + 1)), await take(fileOf(rest))]).toEqual([false, true]);
  expect([await take(FILE, READER), await take(), bytes()]).toEqual([true, true, GRANT.quotaBytes]);
  expect([host.fetchMode!(), host.isSettled!(), newKeeper(storage.crash()).bytes()]).toEqual([
    "always",
    true,
    GRANT.quotaBytes,
  ]);
});

it.each<[string, List, boolean]>([
  ["frees a file that a list lacks over a week after the request", { listedMs: FILE_GRACE_MS + 1 }, false],
  ["keeps it within that week", { listedMs: FILE_GRACE_MS }, true],
  ["keeps a file that is listed", { listedMs: 2 * FILE_GRACE_MS, files: [fileOf(1), FILE] }, true],
  ["frees it beside others that are listed", { listedMs: 2 * FILE_GRACE_MS, files: [fileOf(1)] }, false],
  [
    "believes no list that is dated after its checkpoint",
    { listedMs: 2 * FILE_GRACE_MS, checkpointMs: 0 },
    true,
  ],
  ["goes by the list's date if that is earlier", { checkpointMs: 2 * FILE_GRACE_MS }, true],
  ["believes no checkpoint that is cut", { listedMs: 2 * FILE_GRACE_MS, counts: false }, true],
])("%s", async (_, list, isKept) => {
  const keeper = newKeeper();
  await keeper.take();
  keeper.follow(list);
  await keeper.tickAfter(0);
  expect([keeper.isKept(), keeper.disk.freeCount]).toEqual([isKept, Number(!isKept)]);
  expect(newKeeper(keeper.storage.crash()).isKept()).toBe(isKept);
});

it("keeps an unlisted file while an older archive is left, or when a writer asks again", async () => {
  const { take, follow, tickAfter, isKept, disk, clock, host, storage } = newKeeper();
  const isFreeing = () => host.isFreeing!(fileKeyOf(FILE));
  expect(isFreeing()).toBe(false);
  await take();
  disk.archives = [clock.now() + 2 * FILE_GRACE_MS];
  follow({ listedMs: 2 * FILE_GRACE_MS });
  await tickAfter(2 * FILE_GRACE_MS);
  expect([isKept(), isFreeing()]).toEqual([true, true]);
  await take();
  expect([isFreeing(), newKeeper(storage.crash()).host.isFreeing!(fileKeyOf(FILE))]).toEqual([false, false]);
});

it("frees an unlisted file once the older archives are gone, unless the checkpoint goes back", async () => {
  const { take, follow, tickAfter, isKept, disk, clock, host } = newKeeper();
  await take();
  disk.archives = [clock.now()];
  for (const [listedMs, isFreeing] of [
    [2 * FILE_GRACE_MS, true],
    [-2 * SWEEP_MS, false],
    [2 * FILE_GRACE_MS, true],
  ] as const) {
    const before = host.references!();
    follow({ listedMs });
    await tickAfter(SWEEP_MS);
    expect(host.references!() === before).toBe(false);
    expect(host.isFreeing!(fileKeyOf(FILE))).toBe(isFreeing);
  }
  disk.archives = [clock.now() + 1];
  await tickAfter(SWEEP_MS - 1);
  expect(isKept()).toBe(true);
  await tickAfter(1);
  expect(isKept()).toBe(false);
});

it("forgets a file whose content has not come within a week, but not while its store is closed", async () => {
  const { take, tickAfter, isKept, disk, store } = newKeeper();
  disk.delivered = [];
  await take();
  await tickAfter(FILE_GRACE_MS);
  Object.assign(store, { isOpen: false });
  await tickAfter(SWEEP_MS);
  expect(isKept()).toBe(true);
  Object.assign(store, { isOpen: true });
  await tickAfter(SWEEP_MS);
  expect(isKept()).toBe(false);
});

it("goes on counting a file that is listed, or that a writer asked for after the list", async () => {
  for (const list of [{ listedMs: 1, files: [FILE] }, { listedMs: 0 }]) {
    const keeper = newKeeper();
    await keeper.take();
    keeper.follow(list);
    keeper.write(WRITE_LAG_MS + 1);
    await keeper.tickAfter(2 * FILE_GRACE_MS);
    expect([keeper.isKept(), keeper.bytes()]).toEqual([true, 1_000 + FILE_EXTRA_BYTES]);
  }
});

it("stops counting a file that a list lacks, and deletes it a week later unless a write may need it", async () => {
  for (const [writtenMs, isKept] of [
    [WRITE_LAG_MS, true],
    [WRITE_LAG_MS + 1, false],
  ] as const) {
    const keeper = newKeeper();
    await keeper.take();
    keeper.write(writtenMs);
    keeper.follow({ listedMs: 1 });
    await keeper.tickAfter(FILE_GRACE_MS);
    expect([keeper.isKept(), keeper.bytes()]).toEqual([true, 0]);
    await keeper.tickAfter(SWEEP_MS);
    expect(keeper.isKept()).toBe(isKept);
  }
});

it("frees nothing after damage, and maintains its files at once after a switch", async () => {
  const { take, follow, isKept, deposits, damage, disk, host, store, bytes } = newKeeper();
  await take();
  expect(deposits.hasLeftovers).toBe(false);
  host.onDamage!();
  disk.isRecentlyDamaged = true;
  follow({ listedMs: 2 * FILE_GRACE_MS });
  await deposits.onReopened(store);
  expect(damage).toEqual([expect.stringContaining("is damaged or gone")]);
  expect([isKept(), host.isSettled!(), deposits.hasLeftovers]).toEqual([true, false, true]);
  disk.isRecentlyDamaged = false;
  await deposits.onReopened(store);
  expect([isKept(), deposits.hasLeftovers, bytes()]).toEqual([false, false, 0]);
});

it("counts the files whose content is missing, in stores that have any", async () => {
  const { take, deposits } = newKeeper();
  expect(await deposits.lackedCount()).toBe(0);
  await take();
  expect(await deposits.lackedCount()).toBe(2);
});

it("counts an unlisted file again when a writer asks for it", async () => {
  const { take, follow, tickAfter, bytes } = newKeeper();
  await take();
  follow({ listedMs: 1 });
  await tickAfter(SWEEP_MS);
  expect(bytes()).toBe(0);
  await take();
  expect(bytes()).toBe(1_000 + FILE_EXTRA_BYTES);
});

it("saves a repeated request only after a while, but goes by it at once", async () => {
  const { take, follow, tickAfter, bytes, clock, storage } = newKeeper();
  const savedMs = (): number => new DepositTable(storage, ID).files.get(fileKeyOf(FILE))!.askedMs;
  const firstMs = clock.now();
  await take();
  follow({ listedMs: 1 });
  clock.jump(ASKED_TOLERANCE_MS - 1);
  await take();
  await tickAfter(0);
  expect([savedMs(), bytes()]).toEqual([firstMs, 1_000 + FILE_EXTRA_BYTES]);
  clock.jump(1);
  await take();
  expect(savedMs()).toBe(firstMs + ASKED_TOLERANCE_MS);
});

it("a table of deposits has the files of its own store, in a new map whenever one comes or goes", async () => {
  const storage = new MemoryStorage({ tables: TEAM_TABLES });
  const deposit = { file: FILE, names: [], askedMs: 1, unlistedMs: 2 };
  for (const name of ["a", "z"])
    new DepositTable(storage, utf8(name) as StoreId).put({ ...deposit, file: fileOf(5) });
  const table = new DepositTable(storage, ID);
  const maps = new Set([table.files]);
  for (const askedMs of [0, 1]) maps.add((table.put({ ...deposit, askedMs }), table.files));
  table.remove(fileOf(5));
  expect([maps.add(table.files).size, table.bytes]).toEqual([2, 1_000 + FILE_EXTRA_BYTES]);
  expect([...new DepositTable(storage, ID).files.values()]).toEqual([deposit]);
  table.remove(FILE);
  expect([maps.add(table.files).size, table.bytes]).toEqual([3, 0]);
});

it("a table of deposits forgets the deposits that a failed flush has lost", async () => {
  const storage = new MemoryStorage({ tables: TEAM_TABLES });
  const table = new DepositTable(storage, ID);
  for (const file of [FILE, fileOf(5)]) table.put({ file, names: [], askedMs: 1 });
  new DepositTable(storage, ID).remove(fileOf(5));
  storage.flush = () => Promise.reject(new Error("the disk is full"));
  await expect(table.flush()).rejects.toThrow("full");
  expect([...table.files.keys()]).toEqual([fileKeyOf(FILE)]);
});
