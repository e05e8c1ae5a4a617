import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { hlcFromMs, LatticeError, systemRandom, utf8, type Clock } from "@lattice/model";
import { kvstore, type KvStoreClient } from "@lattice/kvstore";
import { MemoryStorage } from "@lattice/storage";
import { Role } from "@lattice/systemstore";
import { weaver } from "@lattice/proto";
import { FakeClock, signerNamed } from "@lattice/testkit";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { admitOps, putOps } from "../../../test/harness/stores/ops.ts";
import { picture } from "../../../test/harness/stores/picture.ts";
import { memoryLog, START_MS, World } from "../../../test/harness/stores/world.ts";
import { temporaryDirectory } from "../../../test/harness/temporary-directory.ts";
import {
  directoryPlace,
  LOG_TABLES,
  openStore,
  openStoreAt,
  rebuildStore,
  verifyStore,
  type RebuildOptions,
  type RebuiltLog,
  type Store,
  type StorePlace,
} from "../src/index.ts";
import { PROJECT_COUNT_MAX } from "../src/base/limits.ts";

type KvStore = Store<KvStoreClient>;

/** Enough data for many steps, and too much to verify in memory. */
/** The genesis, the raise of the level, and its fence. */
const FIRST_COUNT = 3;
const KEY_COUNT = 60;
const VALUE = new Uint8Array(20_000);
const HOUR_MS = 3_600_000;

async function open(directory: string, clock: Clock = new FakeClock()): Promise<KvStore> {
  const store = await openStore({ directory, type: kvstore, clock, rebuildsInBackground: true });
  onTestFinished(() => store.close());
  return store;
}

async function filled({ aheadMs = 0 } = {}): Promise<{ store: KvStore; directory: string }> {
  const directory = temporaryDirectory();
  const clock = new FakeClock();
  const store = await open(directory, clock);
  clock.jump(aheadMs);
  await Promise.all(
    Array.from({ length: KEY_COUNT }, (_, n) => store.methods.put({ key: utf8(`k${n}`), value: VALUE })),
  );
  return { store, directory };
}

function temporaryFiles(directory: string): string[] {
  return readdirSync(directory, { recursive: true, encoding: "utf8" }).filter((name) =>
    /draft|new/.test(name),
  );
}

function rebuildLive(
  store: Store,
  options: RebuildOptions,
  place: StorePlace = store.place!,
): Promise<RebuiltLog> {
  return rebuildStore(place, systemRandom, {
    type: kvstore,
    live: { store, close: () => store.close() },
    ...options,
  });
}

/** Returns a callback that redates all writes once half of them are done. */
function redatingHalfway(store: Store): RebuildOptions["onProgress"] {
  return ({ done }) => {
    if (done > KEY_COUNT / 2 && store.isOpen)
      void store.history.unsent.redate({ after: hlcFromMs(START_MS + 1000), shift: hlcFromMs(HOUR_MS) });
  };
}

describe("a verification", () => {
  it("describes the store at its start, although rows change after every step", async () => {
    const { store, directory } = await filled();
    const digest = store.state!.digest();
    const writes: Promise<unknown>[] = [];
    const files = new Map<string, boolean>();
    const write = (): void => {
      const key = utf8(`k${(writes.length * 7) % 90}`);
      writes.push(
        writes.length % 3 === 0 ? store.methods.delete({ key }) : store.methods.put({ key, value: VALUE }),
      );
    };
    const verification = await verifyStore(store, {
      onProgress: ({ stage }) => {
        files.set(stage, temporaryFiles(directory).length > 0);
        write();
      },
    });
    await Promise.all(writes);
    expect(verification).toEqual({
      intentionCount: FIRST_COUNT + KEY_COUNT,
      stateDigest: digest,
      rebuiltDigest: digest,
      problems: [],
      reasons: [],
    });
    expect(Object.fromEntries(files)).toEqual({ "check-log": false, "check-state": false, replay: true });
    expect(temporaryFiles(directory)).toEqual([]);
  });

  it("starts again if writes are redated", async () => {
    const { store } = await filled({ aheadMs: HOUR_MS });
    const before = store.state!.digest();
    const verification = await verifyStore(store, { onProgress: redatingHalfway(store) });
    expect(store.state!.digest()).not.toEqual(before);
    expect(verification).toMatchObject({ rebuiltDigest: store.state!.digest(), problems: [] });
  });

  it("removes its file if it is cancelled", async () => {
    const { store, directory } = await filled();
    const stop = new AbortController();
    const verifying = verifyStore(store, {
      signal: stop.signal,
      onProgress: ({ stage }) => stage === "replay" && stop.abort(),
    });
    await expect(verifying).rejects.toThrow("aborted");
    expect(temporaryFiles(directory)).toEqual([]);
  });
});

describe("a rebuild of an open store", () => {
  it("keeps the writes made meanwhile, and leaves nothing to project", async () => {
    const { store, directory } = await filled();
    const writes: Promise<unknown>[] = [];
    const onProgress = (): void => {
      if (store.isOpen) writes.push(store.methods.put({ key: utf8(`more${writes.length}`), value: VALUE }));
    };
    const rebuilt = await rebuildLive(store, { onProgress });
    expect((await Promise.all(writes)).length).toBeGreaterThan(10);
    expect(rebuilt).toEqual({ intentionCount: FIRST_COUNT + KEY_COUNT + writes.length, lost: [] });
    expect(temporaryFiles(directory)).toEqual([]);
    const apply = vi.fn<typeof kvstore.apply>();
    await using again = await openStore({ directory, type: { ...kvstore, apply } });
    expect(again.state!.digest()).toEqual(store.state!.digest());
    expect(apply).not.toHaveBeenCalled();
  });

  it("starts again if writes are redated", async () => {
    const { store, directory } = await filled({ aheadMs: HOUR_MS });
    const before = store.log.head.setSum.encode();
    expect((await rebuildLive(store, { onProgress: redatingHalfway(store) })).lost).toEqual([]);
    const after = (await open(directory)).log.head.setSum.encode();
    expect(after).not.toEqual(before);
    expect(after).toEqual(store.log.head.setSum.encode());
  });

  it("leaves the store open and removes its files if it is cancelled or the disk is full", async () => {
    const { store, directory } = await filled();
    const stop = new AbortController();
    await expect(rebuildLive(store, { signal: stop.signal, onProgress: () => stop.abort() })).rejects.toThrow(
      "aborted",
    );
    const disk = (): Promise<void> => Promise.reject(new LatticeError("disk-full", "the disk is full"));
    const full = { ...store.place!, openNewLog: () => new MemoryStorage({ tables: LOG_TABLES, disk }) };
    await expect(rebuildLive(store, {}, full)).rejects.toMatchObject({ code: "disk-full" });
    expect(temporaryFiles(directory)).toEqual([]);
    await store.methods.put({ key: utf8("k"), value: VALUE });
  });
});

it("opening after a crash removes temporary files, and leaves a long replay to the background", async () => {
  const { store, directory } = await filled();
  await store.submitSystem({ oneofKind: "setName", setName: { name: "last" } });
  await store.close();
  directoryPlace(directory).removeState();
  for (const name of ["state/draft-1.db", "intentions/log.db.new.db"])
    writeFileSync(join(directory, name), "half");
  let nowMs = 0;
  const slow = Object.assign(new FakeClock(), { steadyMs: () => (nowMs += 200) });
  const again = await open(directory, slow);
  expect([
    again.gate.find("rebuilding") !== undefined,
    again.system.name(),
    temporaryFiles(directory),
  ]).toEqual([true, "last", []]);
  await again.state!.rebuilt();
  expect(again.state!.digest()).toEqual(store.state!.digest());
});

it.each([true, false])(
  "a store opens on a full disk if its state is a few steps behind; in the background: %s",
  async (rebuildsInBackground) => {
    const { store, directory } = await filled();
    await store.close();
    const openState = (tables: readonly string[]) => {
      const state = new MemoryStorage({ tables });
      state.flush = () => {
        state.rollback();
        return Promise.reject(new LatticeError("disk-full", "no space left"));
      };
      return state;
    };
    const place = { ...directoryPlace(directory), openState };
    await using again = await openStoreAt({
      place,
      type: kvstore,
      signer: signerNamed("reader"),
      rebuildsInBackground,
    });
    expect((await again.methods.get({ key: utf8(`k${KEY_COUNT - 1}`) })).value).toEqual(VALUE);
  },
);

it("a state that is ahead of a long log after a rollback knows the members at once, and the rest in steps", async () => {
  const world = new World();
  const log = memoryLog(world);
  const replica = world.replica({ log, signer: world.owner });
  const submit = (ops: Uint8Array): unknown => replica.submit(weaver.Ops.fromBinary(ops), { sign: false });
  const kept = signerNamed("kept");
  const lost = signerNamed("lost");
  submit(admitOps(kept));
  for (let n = 0; n < PROJECT_COUNT_MAX; n++) submit(putOps(`k${n}`, "v"));
  replica.seal();
  await log.flush();
  const want = picture(replica);
  submit(admitOps(lost));
  submit(putOps("lost", "v"));
  log.rollback();
  replica.reload();
  replica.project();
  expect(replica.projection.cursor.wseq).toBe(0);
  expect([kept, lost].map(({ publicKey }) => replica.system.roleNow(publicKey))).toEqual([
    Role.WRITER,
    Role.UNSPECIFIED,
  ]);
  while (replica.catchUp().more);
  expect(picture(replica)).toEqual(want);
});
