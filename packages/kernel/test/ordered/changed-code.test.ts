import { toHex, utf8 } from "@lattice/model";
import { weaver } from "@lattice/proto";
import { defineJsonStore, defineOrderedStore, jsonClient, Refusal, type JsonStoreType } from "@lattice/store";
import { Role } from "@lattice/systemstore";
import { describe, expect, it } from "vitest";
import { StoreHolder } from "../../../../test/harness/stores/store-holder.ts";
import { logOf } from "../../../../test/harness/stores/team.ts";
import { memoryLog, memoryState, World } from "../../../../test/harness/stores/world.ts";
import { ALWAYS_CHECKED_COUNT_MAX } from "../../src/base/limits.ts";
import { syncStores, verifyStore, writeCut, type Store } from "../../src/index.ts";
import { agreementOps } from "../../src/internal.ts";
import { anyOp, ben as writer, OrderedTeam, receive } from "./ordered-team.ts";

const ADVICE =
  "test:seats: this code gives earlier writes other results: restore it, and put the change into a new version; to accept the new results instead, rebuild the store, or for all members upgrade it with acceptChanges";
const PAUSED = { code: "unsupported-schema", message: ADVICE, details: { block: "needs-update" } };

interface Code {
  readonly limit: number;
  readonly schema?: number;
  readonly layout?: number;
  readonly build?: JsonStoreType["build"];
  readonly define?: typeof defineJsonStore;
  readonly onApply?: () => void;
}

/** Books seats up to a limit for each booking. Each layout keeps the total under another key. */
function seats({ limit, build, define, onApply, ...numbers }: Code): JsonStoreType {
  const key = `total ${numbers.layout ?? 1}`;
  const type = (define ?? (defineOrderedStore as typeof defineJsonStore))({
    type: "test:seats",
    ...numbers,
    op: anyOp,
    apply(state, op) {
      const { count } = op as { count: number };
      onApply?.();
      if (count > limit) throw new Refusal("too many seats");
      state.set(key, (state.get(key) ?? 0) + count);
    },
    read: (state): number => state.get(key) ?? 0,
  });
  return Object.assign(type, { build }) as JsonStoreType;
}

function clientOf(store: Store): { submit(op: object): Promise<unknown>; read(): Promise<unknown> } {
  return jsonClient(store.type as JsonStoreType, store.methods as never);
}

const book = (store: Store, count: number): Promise<unknown> => clientOf(store).submit({ count });
const totalOf = (store: Store): Promise<unknown> => clientOf(store).read();
const staleTotalOf = (store: Store): Promise<object> => store.state!.call("read", {}, { stale: true });

async function reopen(device: StoreHolder, store: Store, code: Code | JsonStoreType): Promise<Store> {
  const [genesis] = logOf(store);
  await store.close();
  return await device.openChild("limit" in code ? seats(code) : code, genesis!);
}

/** Ann's child store, with bookings of 4 and 1 seats. */
async function hall({ isEncrypted = false, ...code }: Partial<Code> & { isEncrypted?: boolean } = {}) {
  const ann = await StoreHolder.found("ann", { isEncrypted });
  const store: Store = await ann.createChild(seats({ limit: 4, ...code }));
  await book(store, 4);
  await book(store, 1);
  return { ann, store };
}

async function team(role = Role.WRITER) {
  const { ann, store: hers } = await hall();
  const ben = await ann.admit("ben", role);
  const his: Store = await ben.openChild(seats({ limit: 4 }), logOf(hers)[0]!);
  await syncStores(hers, his);
  return { ann, ben, hers, his };
}

async function pull(to: Store, from: Store): Promise<void> {
  await to.ingest(logOf(from).slice(1));
  await to.state!.rebuilt();
}

/** Removes a member in the root, with a cut of all its writes in the child. */
async function remove(admin: StoreHolder, removed: StoreHolder, child: Store): Promise<void> {
  await admin.remove(removed);
  await child.reconsider({ rolesChanged: true });
  const member = removed.signer.publicKey;
  const [revocation] = admin.root.system.standingOf(member)!.terms[0]!.revocations;
  await writeCut(child, { revocation: revocation!.name, member, tips: [] });
}

describe("code that gives earlier writes other results", () => {
  it.each<[string, Partial<Code>, Parameters<typeof hall>[0]]>([
    ["no number", {}, {}],
    ["a schema", { schema: 2 }, {}],
    ["a layout", { layout: 2 }, {}],
    ["no order", { define: defineJsonStore }, { define: defineJsonStore }],
    ["no order and a layout", { define: defineJsonStore, layout: 2 }, { define: defineJsonStore }],
    ["encryption", {}, { isEncrypted: true }],
  ])("pauses the store until it is restored, with %s", async (_, change, first) => {
    const { ann, store } = await hall(first);
    const digest = toHex(store.state!.digest());
    let changed = store;
    for (let opening = 0; opening < 2; opening++) {
      changed = await reopen(ann, changed, { limit: 2, ...change });
      await expect(totalOf(changed)).rejects.toMatchObject(PAUSED);
      await expect(book(changed, 1)).rejects.toMatchObject(PAUSED);
      await expect(changed.submit({ op: "{}" })).rejects.toMatchObject(PAUSED);
    }
    const { isEncrypted: _isEncrypted, ...code } = first!;
    const restored = await reopen(ann, changed, { limit: 4, ...code });
    expect([await totalOf(restored), toHex(restored.state!.digest())]).toEqual([5, digest]);
  });

  it("shows the earlier results on request, unless it would misread their layout", async () => {
    const { ann, store } = await hall();
    const changed = await reopen(ann, store, { limit: 2 });
    expect(await staleTotalOf(changed)).toMatchObject({ value: "5" });
    expect((await verifyStore(changed)).problems).toEqual([ADVICE]);
    const reshaped = await reopen(ann, changed, { limit: 2, layout: 2 });
    await expect(staleTotalOf(reshaped)).rejects.toMatchObject(PAUSED);
  });

  it("keeps syncing, and leaves new writes and a removal to the restored code", async () => {
    const { ann, ben, hers, his } = await team();
    await book(his, 3);
    await pull(hers, his);
    let changed = await reopen(ann, hers, { limit: 2, schema: 2 });
    await book(his, 2);
    await pull(changed, his);
    expect(changed.log.head.wseq).toBe(his.log.head.wseq);
    await remove(ann, ben, changed);
    changed = await reopen(ann, changed, { limit: 2, schema: 2 });
    await expect(totalOf(changed)).rejects.toMatchObject(PAUSED);
    const restored = await reopen(ann, changed, { limit: 4 });
    expect(await totalOf(restored)).toBe(5);
    expect((await verifyStore(restored)).problems).toEqual([]);
  });

  it("is accepted by a rebuild", async () => {
    const { ann, store } = await hall();
    const changed = await reopen(ann, store, { limit: 2 });
    await changed.rebuild();
    expect(await totalOf(changed)).toBe(1);
    expect(await totalOf(await reopen(ann, changed, { limit: 2 }))).toBe(1);
  });

  it("is accepted in development, but only for one person", async () => {
    const code = { limit: 2, build: { id: "", isInDevelopment: true } };
    const alone = await hall();
    expect(await totalOf(await reopen(alone.ann, alone.store, code))).toBe(1);
    const { ann, hers } = await team();
    await expect(totalOf(await reopen(ann, hers, code))).rejects.toMatchObject(PAUSED);
  });
});

describe("code that keeps the results of earlier writes", () => {
  it.each<Code>([{ limit: 9 }, { limit: 4, schema: 2 }, { limit: 4, layout: 2 }])(
    "continues with %o",
    async (code) => {
      const { ann, store } = await hall();
      expect(await totalOf(await reopen(ann, store, code))).toBe(5);
    },
  );

  it("continues a state that was closed in the middle of its work", async () => {
    const forger = new OrderedTeam(seats({ limit: 4 }));
    const { world } = forger;
    const disk = { log: memoryLog(world), state: memoryState(world.type) };
    const writes = Array.from({ length: 500 }, (_, ms) => forger.write(writer, { count: 1 }, ms));
    receive(world.replica({ log: disk.log }), [...forger.founding, ...writes]);
    world.replicaBeforeCatchUp(disk).catchUp();
    expect(await totalOf(await world.store(disk))).toBe(500);
  });

  it("continues after a removal that the root has learned while the store was closed", async () => {
    const { ann, ben, hers, his } = await team();
    await book(his, 3);
    await pull(hers, his);
    await remove(ann, ben, hers);
    await pull(his, hers);
    expect(await totalOf(his)).toBe(8);
    const [genesis] = logOf(his);
    await his.close();
    await ben.pull(ann);
    expect(await totalOf(await ben.openChild(seats({ limit: 4 }), genesis!))).toBe(5);
  });

  it("continues after the key of a write has arrived while the store was closed", async () => {
    const { ann, store: hers } = await hall({ isEncrypted: true });
    const ben = await ann.admit("ben");
    const [genesis] = logOf(hers);
    const his: Store = await ben.openChild(seats({ limit: 4 }), genesis!);
    await pull(his, hers);
    expect(his.status().poisonCount).toBe(2);
    await his.close();
    await ann.cipher.passKeysOn();
    await ben.pull(ann);
    expect((await ben.openChild(seats({ limit: 4 }), genesis!)).gate.find("needs-update")).toBeUndefined();
  });
});

describe("an admin who accepts changes", () => {
  const next = { limit: 2, schema: 2 };

  it("ends the pause of members who have updated", async () => {
    const { ann, ben, hers, his } = await team();
    const admin = await reopen(ann, hers, next);
    const member = await reopen(ben, his, next);
    await expect(member.acceptChanges()).rejects.toMatchObject({ code: "permission-denied" });
    await admin.acceptChanges();
    await pull(member, admin);
    expect([await totalOf(admin), await totalOf(member)]).toEqual([1, 1]);
  });

  it("pauses the others until they update, before any new write", async () => {
    const { ann, ben, hers, his } = await team();
    const admin = await reopen(ann, hers, next);
    await admin.acceptChanges();
    await pull(his, admin);
    await expect(totalOf(his)).rejects.toMatchObject({ details: { block: "needs-update", needed: "2" } });
    const member = await reopen(ben, his, next);
    expect(await totalOf(member)).toBe(1);
    await expect(totalOf(await reopen(ben, member, { ...next, limit: 0 }))).rejects.toMatchObject(PAUSED);
  });

  it("must say so, even after a plain raise, and a writer cannot", async () => {
    const { ann, ben, hers, his } = await team();
    const admin = await reopen(ann, hers, next);
    await expect(admin.raise({ schema: 2 })).rejects.toMatchObject(PAUSED);
    await admin.rebuild();
    await admin.raise({ schema: 2 });
    await pull(his, admin);
    await his.submitSystem({ oneofKind: "setSchema", setSchema: { schema: 2, acceptsChanges: true } });
    const member = await reopen(ben, his, next);
    await expect(totalOf(member)).rejects.toMatchObject(PAUSED);
    await admin.acceptChanges();
    await pull(member, admin);
    expect(await totalOf(member)).toBe(1);
  });

  it("needs a new version, unless nobody else is a member", async () => {
    const { ann, hers } = await team();
    await expect((await reopen(ann, hers, { limit: 2 })).acceptChanges()).rejects.toThrow(
      "test:seats still has version 1, and a team can only accept a new version: give the changed code a higher one",
    );
    const alone = await hall();
    const changed = await reopen(alone.ann, alone.store, { limit: 2 });
    await changed.acceptChanges();
    expect(await totalOf(changed)).toBe(1);
  });

  it("writes the mark last, where release 0.6 keeps an unknown field", () => {
    const [op] = agreementOps({ schema: 2, acceptsChanges: true });
    if (op?.oneofKind !== "system" || op.system.op.oneofKind !== "setSchema") throw new Error("not a raise");
    expect(toHex(weaver.SetSchema.toBinary(op.system.op.setSchema))).toBe("08021001");
  });
});

describe("a second version with a lower limit", () => {
  /** `firstLimit` is the limit in the code of the first version. */
  function second(firstLimit: number): JsonStoreType {
    return defineOrderedStore({
      previous: seats({ limit: firstLimit }),
      apply(state, op) {
        const { count } = op as { count: number };
        if (count > 2) throw new Refusal("too many seats");
        state.set("total 1", (state.get("total 1") ?? 0) + count);
      },
    }) as JsonStoreType;
  }

  it("pauses if the limit has changed inside previous, before and after the raise", async () => {
    const { ann, ben, hers, his } = await team();
    const edited = await reopen(ann, hers, second(2));
    await expect(totalOf(edited)).rejects.toMatchObject(PAUSED);
    const admin = await reopen(ann, edited, second(4));
    await admin.raise({ schema: 2 });
    await book(admin, 2);
    await pull(his, admin);
    const member = await reopen(ben, his, second(2));
    await expect(totalOf(member)).rejects.toMatchObject(PAUSED);
    const restored = await reopen(ben, member, second(4));
    expect([await totalOf(restored), restored.state!.digest()]).toEqual([7, admin.state!.digest()]);
    await expect(totalOf(await reopen(ben, restored, second(2)))).rejects.toMatchObject(PAUSED);
  });

  it("gives the whole team the new results if an admin accepts them", async () => {
    const { ann, ben, hers, his } = await team();
    const admin = await reopen(ann, hers, second(2));
    await admin.acceptChanges();
    await pull(his, admin);
    const member = await reopen(ben, his, second(2));
    expect([await totalOf(member), member.state!.digest()]).toEqual([1, admin.state!.digest()]);
  });
});

describe("a long log", () => {
  async function longHall(code: Partial<Code> = {}) {
    const { ann, store } = await hall(code);
    const payload = (store.type as JsonStoreType).json.encode({ count: 0 });
    await Promise.all(Array.from({ length: ALWAYS_CHECKED_COUNT_MAX }, () => store.submit(payload)));
    return { ann, store };
  }

  it("is replayed only for another build, in steps that let other work run", async () => {
    const { ann, store } = await longHall({ build: { id: "a" } });
    let applyCount = 0;
    const onApply = (): void => void (applyCount += 1);
    const same = await reopen(ann, store, { limit: 4, build: { id: "a" }, onApply });
    expect(applyCount).toBe(0);
    // Each reading of the clock costs time, so that each step uses up a turn.
    let steadyMs = 0;
    ann.clock.steadyMs = () => (steadyMs += 10);
    const counts = new Set<number>();
    const after = ann.clock.after.bind(ann.clock);
    ann.clock.after = (ms, callback) => {
      counts.add(applyCount);
      return after(ms, callback);
    };
    const changed = await reopen(ann, same, { limit: 2, build: { id: "b" }, onApply });
    await expect(totalOf(changed)).rejects.toMatchObject(PAUSED);
    expect(counts.size).toBeGreaterThan(4);
    expect(await totalOf(await reopen(ann, changed, { limit: 4, build: { id: "a" } }))).toBe(5);
  });

  it("is replayed when syncStores finds another state, and only the changed copy pauses", async () => {
    const { ann, store } = await longHall();
    const ben = await ann.admit("ben");
    const his: Store = await ben.openChild(seats({ limit: 4 }), logOf(store)[0]!);
    await syncStores(store, his);
    const changed = await reopen(ann, store, { limit: 2 });
    await book(his, 3);
    await expect(syncStores(his, changed)).rejects.toThrow("a different state");
    await expect(totalOf(changed)).rejects.toMatchObject(PAUSED);
    expect(await totalOf(his)).toBe(8);
  });

  it("is replayed once on request, and a pause outlasts the opening", async () => {
    const { ann, store } = await longHall();
    let applyCount = 0;
    const same = await reopen(ann, store, { limit: 4, onApply: () => void (applyCount += 1) });
    await same.checkCode();
    await same.checkCode();
    expect(applyCount).toBe(ALWAYS_CHECKED_COUNT_MAX + 2);
    const changed = await reopen(ann, same, { limit: 2 });
    const told: string[] = [];
    changed.listen({ projectionPaused: (reason) => told.push(reason) });
    await changed.checkCode();
    expect(told).toEqual([ADVICE]);
    const again = await reopen(ann, changed, { limit: 2 });
    await expect(totalOf(again)).rejects.toMatchObject(PAUSED);
    expect(await totalOf(await reopen(ann, again, { limit: 4 }))).toBe(5);
  });
});

describe("the note of the code", () => {
  const KEY = utf8("code");

  it("is missing in a state of release 0.6, which is rebuilt once with a warning if it differs", async () => {
    const world = new World(seats({ limit: 4, build: { id: "a" } }));
    const disk = { log: memoryLog(world), state: memoryState(world.type) };
    const open = (code: Code): Promise<Store> => world.store({ ...disk, type: seats(code) });
    await book(await world.store(disk), 4);
    expect(disk.state.table("meta").get(KEY)).toEqual(utf8("build a"));
    disk.state.transaction((table) => table("meta").delete(KEY));
    await expect(totalOf(await open({ limit: 2, schema: 2 }))).rejects.toMatchObject(PAUSED);
    const rebuilt = await open({ limit: 2 });
    expect(await totalOf(rebuilt)).toBe(0);
    expect(rebuilt.openingWarning).toContain("was rebuilt with this code: check the data");
    expect((await open({ limit: 2 })).openingWarning).toBeUndefined();
    await expect(totalOf(await open({ limit: 4 }))).rejects.toMatchObject(PAUSED);
    expect(disk.state.table("meta").get(KEY)).toEqual(utf8("differs"));
  });

  it("is not kept for a built-in type, whose log is never replayed", async () => {
    const world = new World();
    const disk = { log: memoryLog(world), state: memoryState(world.type) };
    await (await world.store(disk)).methods.put({ key: utf8("k"), value: utf8("v") });
    const type = { ...world.type, apply: () => expect.unreachable() };
    const again = await world.store({ ...disk, type });
    await again.checkCode();
    expect([disk.state.table("meta").has(KEY), again.gate.blocks()]).toEqual([false, []]);
  });
});
