import { LatticeError, toHex, utf8, type Hlc } from "@lattice/model";
import { kvstore, kvstoreV1, type KvStoreClient } from "@lattice/kvstore";
import type { Storage } from "@lattice/storage";
import type { StoreType } from "@lattice/store";
import { LEVEL_BASE, Role, STORE_LEVEL } from "@lattice/systemstore";
import { FakeClock, signerNamed } from "@lattice/testkit";
import { describe, expect, it } from "vitest";
import { app, kvPayload, putOps, setSchemaOps } from "../../../test/harness/stores/ops.ts";
import { picture } from "../../../test/harness/stores/picture.ts";
import { memoryLog, memoryState, World, type Forged } from "../../../test/harness/stores/world.ts";
import { type Replica, type Store } from "../src/index.ts";
import { kvstore1 } from "./oracle.ts";

const world = new World();
const { owner, first } = world;
const alice = signerNamed("alice");
const admitAlice = world.admit(alice);

type Kv = StoreType<KvStoreClient>;

/** A later version of the store type, which supports schema 2 and tells which ops need it. */
const newer: Kv = {
  ...kvstore,
  schema: 2,
  schemaOf: ({ writes }: { writes: { value?: Uint8Array }[] }) =>
    writes.some(({ value }) => value !== undefined && value[0] === 0x32) ? 2 : 1,
};

async function open(given: { type?: Kv; log?: Storage; state?: Storage; clock?: FakeClock } = {}) {
  const { type = kvstore1, clock = new FakeClock() } = given;
  const { log = memoryLog(world), state = memoryState(type) } = given;
  return { store: world.storeBeforeCatchUp({ log, state, type, clock }), log, state };
}

const write = (store: Store<KvStoreClient>, key: string, value: string) =>
  store.methods.put({ key: utf8(key), value: utf8(value) });

async function read(store: Store<KvStoreClient>, key: string, options = {}): Promise<string | undefined> {
  const { value } = await store.methods.get({ key: utf8(key) }, options);
  return value && new TextDecoder().decode(value);
}

const fence = (level: number, prev: Forged): Forged[] => {
  const raise = world.forge(owner, prev.intention, { ops: setSchemaOps(LEVEL_BASE + level) });
  const empty = app(new Uint8Array(0), LEVEL_BASE + level);
  return [raise, world.forge(owner, raise.intention, { ops: empty })];
};

describe("the level of a store", () => {
  it("rises independently of the schema of its type", () => {
    const made = world.replica({ type: newer });
    const fenced = fence(STORE_LEVEL, admitAlice);
    const raise = world.forge(owner, fenced[1]!.intention, { ops: setSchemaOps(2) });
    made.ingest([
      admitAlice,
      ...fenced,
      raise,
      world.forge(owner, raise.intention, { ops: putOps("k", "2", 2) }),
    ]);
    expect([made.system.levelNow(), made.system.schemaNow()]).toEqual([STORE_LEVEL, 2]);
    expect([made.projection.paused, made.projection.poisonCount()]).toEqual(["", 0]);
  });

  it("pauses the store if this software does not know it, but members can still be admitted", () => {
    const made = world.replica();
    const fenced = fence(STORE_LEVEL + 1, admitAlice);
    const bob = signerNamed("bob");
    made.ingest([admitAlice, ...fenced, world.admit(bob, Role.WRITER, fenced[1]!.intention)]);
    expect(made.projection.paused).toBe("the store needs a newer Lattice: update this node");
    expect(made.system.roleNow(bob.publicKey)).toBe(Role.WRITER);
  });

  it("cannot be used by a writer to pause others: operations above it are refused", () => {
    const made = world.replica();
    const above = [LEVEL_BASE + 9, 5].map((schema) =>
      world.forge(alice, first, { ops: app(kvPayload([]), schema) }),
    );
    made.ingest([admitAlice, ...fence(STORE_LEVEL, admitAlice), ...above]);
    expect(made.projection.paused).toBe("");
    expect(above.map(({ intention }) => made.projection.poisonReason(intention.id))).toEqual(
      above.map(() => "schema above the agreed one"),
    );
  });

  it("falls again if the member who raised it in a child store had no right to do so", () => {
    let role = Role.OWNER;
    const roles = { roleAt: () => role, roleNow: () => role };
    const replica = world.replica({ type: kvstore, signer: alice, roles });
    const [raise, empty] = fence(STORE_LEVEL, { intention: first } as Forged);
    replica.ingest([raise!, empty!]);
    expect([replica.system.levelNow(), replica.projection.poisonCount()]).toEqual([STORE_LEVEL, 0]);
    role = Role.UNSPECIFIED;
    replica.rolesChanged();
    while (replica.catchUp().more);
    expect(replica.system.levelNow()).toBe(0);
    expect(replica.projection.poisonReason(empty!.intention.id)).toBe("schema above the agreed one");
  });

  it("results in the same state however late the raise arrives", () => {
    const fenced = fence(STORE_LEVEL, admitAlice);
    const early = world.forge(alice, first, { ops: app(new Uint8Array(0), LEVEL_BASE + STORE_LEVEL) });
    const items = [...fenced, early, world.forge(alice, early.intention)];
    const pictures = [items, items.toReversed()].map((order) => {
      const made = world.replica();
      made.ingest([admitAlice]);
      for (const item of order) made.ingest([item]);
      return picture(made);
    });
    expect(pictures[1]).toEqual(pictures[0]);
    expect(pictures[0]!.poison).not.toContain("schema above the agreed one");
  });
});

describe("a schema raise that arrives after later writes", () => {
  it("rebuilds nothing if all of them stay valid or invalid", () => {
    const made = world.replica({ type: newer });
    const raise = world.forge(owner, admitAlice.intention, { ops: setSchemaOps(2) });
    made.ingest([admitAlice, world.forge(alice, first)]);
    expect(made.ingest([raise]).projected.map(({ restarted }) => restarted)).toEqual([false]);
  });

  it("makes calls wait for the rebuild, and streams read again", async () => {
    const { store } = await open({ type: newer });
    await store.catchUp();
    const raise = world.forge(owner, admitAlice.intention, { ops: setSchemaOps(2) });
    const early = world.forge(alice, first, { ops: putOps("k", "2", 2) });
    await store.ingest([admitAlice, early]);
    expect(await read(store, "k")).toBeUndefined();
    const events = store.methods.watch({ key: utf8("k") })[Symbol.asyncIterator]();
    expect((await events.next()).value).toMatchObject({ kind: 3 });
    const ingesting = store.ingest([raise]);
    expect(store.gate.find("rebuilding")).toBeDefined();
    expect(await read(store, "k")).toBe("2");
    await ingesting;
    const told = [(await events.next()).value, (await events.next()).value];
    expect(told.map((event) => event!.value && new TextDecoder().decode(event!.value))).toContain("2");
    await store.close();
  });
});

describe("an operation", () => {
  it("names the schema it needs, and is rejected if the members have not agreed on that", async () => {
    const { store } = await open({ type: newer });
    await store.catchUp();
    await store.ingest([admitAlice]);
    await write(store, "k", "1");
    await expect(write(store, "k", "2")).rejects.toMatchObject({
      code: "failed-precondition",
      message: expect.stringContaining("needs version 2 of core:kvstore") as string,
    });
    expect(await read(store, "k")).toBe("1");
    // Older software still reads everything.
    expect(copyOf(store).projection.paused).toBe("");
    await store.raise({ schema: 2 });
    await write(store, "k", "2");
    expect(await read(store, "k")).toBe("2");
  });

  it.each([
    { kind: "leaving" },
    { kind: "returning", waitsFor: "whole-copy", holders: [] },
    { kind: "not-writer", cause: "removed" },
    { kind: "missing-own-writes", cause: "backup" },
  ] as const)("is refused because of the block $kind, not its schema, and raises none", async (block) => {
    const { store } = await open({ type: newer });
    await store.catchUp();
    store.gate.set(block.kind, () => block);
    await expect(write(store, "k", "2")).rejects.toMatchObject({ details: { block: block.kind } });
    expect(store.system.schemaNow()).toBe(1);
    await store.ingest([admitAlice]);
    await expect(write(store, "k", "2")).rejects.toMatchObject({ details: { block: block.kind } });
  });

  it("raises the schema by itself in a store without other members", async () => {
    const { store } = await open({ type: newer });
    await store.catchUp();
    await write(store, "k", "2");
    expect([store.system.schemaNow(), await read(store, "k")]).toEqual([2, "2"]);
  });
});

/** Returns the copy of a peer with the older store type. */
function copyOf(store: Store<KvStoreClient>): Replica {
  const copy = world.replica();
  const items = [...store.log.records({ from: 2 })];
  copy.ingest(items.map(({ intention: { body }, signature }) => ({ body, signature })));
  return copy;
}

describe("a store that waits for newer software", () => {
  it("rejects reads and writes, but returns its old state if stale data is requested", async () => {
    const { store } = await open();
    await store.catchUp();
    await write(store, "k", "old");
    const events = store.methods.watch({ key: utf8("k") })[Symbol.asyncIterator]();
    await events.next();
    await events.next();
    const raise = world.forge(owner, store.log.get(store.replica.ownChain.tip().id)!.intention, {
      ops: setSchemaOps(2),
      timestamp: (store.replica.log.head.maxTimestamp + 1n) as Hlc,
    });
    await store.ingest([
      raise,
      world.forge(owner, raise.intention, {
        ops: putOps("k", "new", 2),
        timestamp: (raise.intention.timestamp + 1n) as Hlc,
      }),
    ]);
    const refusal = {
      code: "unsupported-schema",
      message: expect.stringContaining("update this node") as string,
    };
    await expect(read(store, "k")).rejects.toMatchObject(refusal);
    await expect(write(store, "k", "x")).rejects.toMatchObject(refusal);
    await expect(events.next()).rejects.toMatchObject(refusal);
    expect(await read(store, "k", { stale: true })).toBe("old");
    // As after a write that failed because the disk was full.
    store.replica.reload();
    await expect(write(store, "k", "x")).rejects.toMatchObject(refusal);
    await store.close();
  });
});

describe("a state that was written by other code", () => {
  /** Writes each value twice, as if `apply` had changed. */
  const changed: Kv = {
    ...kvstore,
    layout: 2,
    apply: (tx, op) =>
      kvstore.apply(tx, {
        ...op,
        payload: {
          writes: op.payload.writes.map((each: { value: Uint8Array }) => ({
            ...each,
            value: utf8(new TextDecoder().decode(each.value).repeat(2)),
          })),
        },
      }),
  };

  it("is rebuilt after an update that raises the layout, and after a downgrade, while calls wait", async () => {
    const { store, log, state } = await open();
    await store.catchUp();
    for (let n = 0; n < 50; n++) await write(store, `k${n}`, `${n}`);
    const before = toHex(store.state!.digest());
    const updated = await open({ type: changed, log, state });
    expect(updated.store.gate.find("rebuilding")).toBeDefined();
    updated.store.rebuildInBackground();
    expect(await read(updated.store, "k7")).toBe("77");
    const scratch = world.replica({ log, type: changed });
    expect(toHex(updated.store.state!.digest())).toBe(toHex(scratch.projection.digest()));
    const back = await open({ log, state });
    expect(await read(back.store, "k7")).toBe("7");
    expect(toHex(back.store.state!.digest())).toBe(before);
  });

  it("is rebuilt completely if a crash interrupts the rebuild at any point", async () => {
    const log = memoryLog(world);
    const state = memoryState(kvstore);
    const one = world.replica({ log, state });
    one.ingest([
      admitAlice,
      ...Array.from({ length: 20 }, (_, n) => world.forge(alice, first, { ops: putOps(`${n}`, "v") })),
    ]);
    await Promise.all([log.flush(), state.flush()]);
    const want = picture(world.replica({ log, type: changed }));
    for (let steps = 0; steps < 8; steps++) {
      const disk = state.crash();
      const cut = world.replicaBeforeCatchUp({ log, state: disk, type: changed, signer: owner });
      for (let step = 0; step < steps; step++) cut.projection.advance(3);
      await disk.flush();
      expect(picture(world.replica({ log, state: disk.crash(), type: changed }))).toEqual(want);
    }
  });

  it("makes calls report the progress if the rebuild takes too long", async () => {
    const clock = new FakeClock();
    const { store, log, state } = await open();
    await store.catchUp();
    await write(store, "k", "v");
    const waits: (() => void)[] = [];
    clock.after = (ms, callback) => {
      if (ms > 0) waits.push(callback);
      return () => {};
    };
    const updated = await open({ type: changed, log, state, clock });
    const reading = read(updated.store, "k");
    for (const end of waits) end();
    await expect(reading).rejects.toMatchObject({
      code: "unavailable",
      message: "the state of the store is being rebuilt, 0 of 2 writes so far: try again soon",
    });
    expect(LatticeError.from(await reading.catch((error: unknown) => error)).retry).toBe(true);
  });
});

it("ignores a file in a write of schema 1, as release 0.1 does", () => {
  const write = { key: utf8("k"), value: utf8("v"), supersedes: [] };
  const file = kvstoreV1.File.create({ hash: new Uint8Array(32) });
  const forged = world.forge(owner, first, {
    ops: app(kvstoreV1.KvOp.toBinary({ writes: [{ ...write, file }] })),
  });
  const replica = world.replica();
  replica.ingest([forged]);
  expect(replica.projection.poisonReason(forged.intention.id)).toBeUndefined();
  expect(replica.projection.app.table("keys").count()).toBe(1);
});
