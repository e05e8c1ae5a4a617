import {
  CONDITION_COUNT_MAX,
  FUTURE_MS_MAX,
  hlcFromMs,
  LatticeError,
  toHex,
  utf8,
  type IntentionId,
  type Signer,
} from "@lattice/model";
import { kvstore, type KvStoreClient } from "@lattice/kvstore";
import { weaver } from "@lattice/proto";
import { type MemoryStorage } from "@lattice/storage";
import type { StoreType, StreamContext } from "@lattice/store";
import { Role } from "@lattice/systemstore";
import { FakeClock, signerNamed } from "@lattice/testkit";
import { describe, expect, it, vi } from "vitest";
import { putOps, setSchemaOps } from "../../../test/harness/stores/ops.ts";
import { picture } from "../../../test/harness/stores/picture.ts";
import { memoryLog, memoryState, START_MS, World } from "../../../test/harness/stores/world.ts";
import { type Store, toBatches, type PipelinedCall, type StoreListener } from "../src/index.ts";
import { OWN_CHAIN_CLAIM_MS_MAX, PIPELINE_STEP_COUNT } from "../src/base/limits.ts";
import { kvstore1, kvstore3 } from "./oracle.ts";
import { encodeLogHead, HEAD_KEY } from "../src/log/records.ts";

const world = new World();
const { owner, first } = world;

/** A disk that completes writes at once or on request. */
class Disk {
  held = false;
  fault: LatticeError | undefined;
  failsOnce = false;
  flushes = 0;
  #waiting: (() => void)[] = [];

  readonly sync = async (): Promise<void> => {
    this.flushes += 1;
    if (this.held) await new Promise<void>((resolve) => this.#waiting.push(resolve));
    const { fault } = this;
    if (this.failsOnce) this.fault = undefined;
    if (fault !== undefined) throw fault;
  };

  release(): void {
    for (const resolve of this.#waiting.splice(0)) resolve();
  }
}

const full = new LatticeError("disk-full", "no room");

interface Parts {
  logDisk: Disk;
  stateDisk: Disk;
  log: MemoryStorage;
  state: MemoryStorage;
  signer: Signer;
  type: StoreType<KvStoreClient>;
}

async function open(given: Partial<Parts> = {}) {
  const logDisk = given.logDisk ?? new Disk();
  const stateDisk = given.stateDisk ?? new Disk();
  const type = given.type ?? kvstore;
  const { log = memoryLog(world, logDisk.sync), state = memoryState(type, stateDisk.sync) } = given;
  const clock = new FakeClock();
  const store = await world.store({ log, state, type, signer: given.signer ?? owner, clock });
  await settle();
  return { store, log, state, logDisk, stateDisk, clock };
}

/** Records everything that a listener is told. */
function heard(store: Store<KvStoreClient>): string[] {
  const told: string[] = [];
  const listener: StoreListener = {
    witnessed: (wseq) => told.push(`witnessed ${wseq}`),
    systemChanged: () => told.push("system"),
    forked: (author) => told.push(`forked ${toHex(author).slice(0, 4)}`),
    projectionPaused: (reason) => told.push(reason === "" ? "goes on" : "paused"),
    diskFull: () => told.push("full"),
    diskRecovered: () => told.push("room"),
    failed: ({ code }) => told.push(`failed ${code}`),
  };
  store.listen(listener);
  return told;
}

const key = utf8("k");
const put1 = (store: Store<KvStoreClient>, value: string) => store.methods.put({ key, value: utf8(value) });

async function valueOf(store: Store<KvStoreClient>): Promise<string | undefined> {
  const { value } = await store.methods.get({ key });
  return value && new TextDecoder().decode(value);
}

/** Runs everything that is ready. */
async function settle(): Promise<void> {
  for (let n = 0; n < 200; n++) await Promise.resolve();
}

describe("a batch that the store already has", () => {
  it("does not touch the disk, but waits while its first copy is on the way there", async () => {
    const source = await open();
    await put1(source.store, "one");
    const [batch] = toBatches(source.store.log, [2]);
    const { store, logDisk } = await open({ signer: signerNamed("other") });
    logDisk.held = true;
    const ingesting = store.ingest(batch!.items);
    const repeated = store.ingest(batch!.items).then(() => store.durableWseq);
    await settle();
    logDisk.held = false;
    logDisk.release();
    await ingesting;
    expect(await repeated).toBe(2);
    const { flushes } = logDisk;
    expect((await store.ingest(batch!.items)).duplicateCount).toBe(1);
    expect(logDisk.flushes).toBe(flushes);
  });
});

describe("an acknowledged write", () => {
  it("is on disk, and is not reported to anyone before that", async () => {
    const { store, log, logDisk } = await open();
    const told = heard(store);
    const stream = store.methods.watch({})[Symbol.asyncIterator]();
    expect((await stream.next()).value!.kind).toBe(3);
    logDisk.held = true;
    let isDone = false;
    let hasTold = false;
    const writing = put1(store, "one").then(() => (isDone = true));
    const telling = stream.next().then(() => (hasTold = true));
    await settle();
    expect([isDone, hasTold, told, store.durableWseq]).toEqual([false, false, [], 1]);
    logDisk.held = false;
    logDisk.release();
    await Promise.all([writing, telling]);
    expect([told, store.durableWseq]).toEqual([["witnessed 2"], 2]);
    const again = await open({ log: log.crash() });
    expect(await valueOf(again.store)).toBe("one");
  });

  it("survives a crash at any point between writes of the log and the state", async () => {
    const { store, log, state, logDisk, stateDisk } = await open();
    await put1(store, "one");
    await settle();
    stateDisk.held = true;
    await put1(store, "two");
    logDisk.held = true;
    void put1(store, "three").catch(() => undefined);
    await settle();
    logDisk.held = stateDisk.held = false;
    const after = await open({ log: log.crash(), state: state.crash() });
    expect(await valueOf(after.store)).toBe("two");
    expect(after.store.log.head.wseq).toBe(3);
    logDisk.release();
    stateDisk.release();
  });
});

describe("concurrent writes", () => {
  it("share one flush and very few signatures, and all can be verified", async () => {
    let signatures = 0;
    const sign = (message: Uint8Array) => {
      signatures += 1;
      return owner.sign(message);
    };
    const signer = { publicKey: owner.publicKey, sign };
    const { store, logDisk } = await open({ signer });
    const before = logDisk.flushes;
    await Promise.all([...Array(64).keys()].map((n) => store.methods.put({ key: utf8(`${n}`), value: key })));
    expect(logDisk.flushes - before).toBe(1);
    expect(signatures).toBeLessThanOrEqual(2);
    const other = world.replica();
    for (const { items } of toBatches(store.log, store.log.records({ from: 2 }))) other.ingest(items);
    expect(picture(other)).toEqual(picture(store.replica));
    expect(other.log.head.wseq).toBe(65);
  });

  it("share the next flush if one is in progress", async () => {
    const { store, logDisk } = await open();
    logDisk.held = true;
    const one = put1(store, "one");
    await settle();
    const more = [put1(store, "two"), put1(store, "three")];
    await settle();
    const before = logDisk.flushes;
    logDisk.held = false;
    logDisk.release();
    await Promise.all([one, ...more]);
    expect(logDisk.flushes - before).toBe(1);
  });

  it("are all flushed, however they are timed", async () => {
    const { store } = await open();
    for (let delay = 0; delay < 60; delay++) {
      await put1(store, `first ${delay}`);
      for (let n = 0; n < delay; n++) await Promise.resolve();
      await put1(store, `second ${delay}`);
    }
    expect(store.durableWseq).toBe(121);
  });
});

describe("a full disk", () => {
  it("rolls back the failed write, is reported, and does not block later writes", async () => {
    const { store, log, logDisk } = await open();
    await put1(store, "kept");
    const told = heard(store);
    const before = picture(store.replica);
    logDisk.fault = full;
    await expect(put1(store, "lost")).rejects.toMatchObject({ code: "disk-full" });
    expect(picture(store.replica)).toEqual(before);
    expect(await valueOf(store)).toBe("kept");
    expect([store.gate.find("disk-full") !== undefined, told]).toEqual([true, ["full"]]);
    logDisk.fault = undefined;
    await put1(store, "later");
    await settle();
    expect([store.gate.find("disk-full") !== undefined, told]).toEqual([
      false,
      ["full", "witnessed 3", "room"],
    ]);
    const want = picture(store.replica);
    const after = await open({ log: log.crash() });
    expect(await valueOf(after.store)).toBe("later");
    expect(picture(after.store.replica)).toEqual(want);
  });

  it("rejects writes made during the failed flush, but not those made after its error", async () => {
    const { store, logDisk } = await open();
    logDisk.held = true;
    logDisk.fault = full;
    logDisk.failsOnce = true;
    const one = put1(store, "one");
    await settle();
    const two = put1(store, "two");
    const retry = one.catch(() => put1(store, "retry"));
    logDisk.held = false;
    logDisk.release();
    await expect(two).rejects.toMatchObject({ code: "disk-full" });
    await retry;
    expect(await valueOf(store)).toBe("retry");
    expect(store.log.head.wseq).toBe(2);
  });

  it("rolls back writes of peers, which can then be sent again", async () => {
    const { store, logDisk } = await open();
    const alice = signerNamed("alice");
    const items = [world.admit(alice), world.forge(alice, first)];
    const before = picture(store.replica);
    logDisk.fault = full;
    await expect(store.ingest(items)).rejects.toMatchObject({ code: "disk-full" });
    expect(picture(store.replica)).toEqual(before);
    logDisk.fault = undefined;
    expect((await store.ingest(items)).witnessed).toHaveLength(2);
  });

  it("sends streams a gap, since they may have read lost data", async () => {
    const { store, logDisk } = await open();
    const stream = store.methods.watch({})[Symbol.asyncIterator]();
    expect((await stream.next()).value!.kind).toBe(3);
    logDisk.fault = full;
    await expect(put1(store, "lost")).rejects.toMatchObject({ code: "disk-full" });
    // A gap, then the whole state, which is empty.
    expect([(await stream.next()).value!.kind, (await stream.next()).value!.kind]).toEqual([4, 3]);
  });

  /** The storage rolls back some turns before the store gets the error. This writes in each of these turns. */
  it.each(["log", "state"] as const)(
    "is handled before another write builds on the failed one: %s",
    async (which) => {
      for (let turns = 0; turns < 12; turns++) {
        const { store, log, logDisk, stateDisk } = await open();
        const disk = which === "log" ? logDisk : stateDisk;
        Object.assign(disk, { held: true, fault: full, failsOnce: true });
        const first = Promise.allSettled([put1(store, "first")]);
        await settle();
        disk.held = false;
        disk.release();
        for (let turn = 0; turn < turns; turn++) await Promise.resolve();
        const outcomes = [...(await Promise.allSettled([put1(store, "second")])), ...(await first)];
        await settle();
        const taken = outcomes.filter(({ status }) => status === "fulfilled").length;
        expect(store.log.head.wseq).toBe(1 + taken);
        const want = picture(store.replica);
        const after = await open({ log: log.crash() });
        expect(picture(after.store.replica)).toEqual(want);
        expect(after.store.state!.digest()).toEqual(store.state!.digest());
      }
    },
  );

  it("loses no writes if only the state is affected", async () => {
    const { store, log, stateDisk } = await open();
    stateDisk.fault = full;
    await put1(store, "one");
    await put1(store, "two");
    await settle();
    expect(await valueOf(store)).toBe("two");
    expect(store.gate.find("disk-full")).toBeDefined();
    stateDisk.fault = undefined;
    await put1(store, "three");
    await settle();
    expect(store.gate.find("disk-full")).toBeUndefined();
    const want = picture(store.replica);
    const after = await open({ log: log.crash() });
    expect(picture(after.store.replica)).toEqual(want);
  });
});

describe("an unexpected error", () => {
  const broken = new LatticeError("internal", "input/output error");

  it("of the log closes the store, and the writer gets the reason", async () => {
    const { store, logDisk } = await open();
    const told = heard(store);
    logDisk.fault = broken;
    await expect(put1(store, "one")).rejects.toMatchObject({ code: "internal" });
    await expect(put1(store, "two")).rejects.toMatchObject({ code: "internal" });
    expect(told).toEqual(["failed internal"]);
  });

  it("in the head of the log is damage if a rollback reads it", async () => {
    const { store } = await open();
    const stale = encodeLogHead(store.log.head);
    await put1(store, "one");
    store.log.write((writer) => writer.table("meta").put(HEAD_KEY, stale));
    expect(() => store.replica.reload()).toThrow(expect.objectContaining({ code: "corrupt" }));
  });

  it("of the state closes the store, but keeps acknowledged writes", async () => {
    const { store, log, stateDisk } = await open();
    const told = heard(store);
    stateDisk.fault = broken;
    await put1(store, "one");
    await settle();
    expect(told).toEqual(["witnessed 2", "failed internal"]);
    await expect(put1(store, "two")).rejects.toMatchObject({ code: "internal" });
    const after = await open({ log: log.crash() });
    expect(await valueOf(after.store)).toBe("one");
  });

  it("of a listener does not leave a writer waiting forever", async () => {
    const { store } = await open();
    store.listen({
      witnessed: () => {
        throw new Error("a listener");
      },
    });
    await put1(store, "one");
    await settle();
    await expect(put1(store, "two")).rejects.toMatchObject({ code: "internal" });
  });

  it("while the state is closed does not keep the log open", async () => {
    const { store, log, stateDisk } = await open();
    stateDisk.fault = broken;
    await expect(store.close()).rejects.toMatchObject({ code: "internal" });
    await expect(log.flush()).rejects.toMatchObject({ code: "closed" });
  });
});

describe("streams", () => {
  type Context = StreamContext<unknown, unknown>;

  /** A kvstore whose `watch` exposes its context. */
  function shown(onContext: (context: Context) => void): StoreType<KvStoreClient> {
    const watch = kvstore.methods.get("watch")!;
    if (watch.kind !== "stream") throw new Error("watch is a stream");
    const run: typeof watch.run = (context, request, signal) => {
      onContext(context);
      return watch.run(context, request, signal);
    };
    return { ...kvstore, methods: new Map([...kvstore.methods, ["watch", { ...watch, run }]]) };
  }

  /** Returns a store and the context of its streams. */
  async function raw(given: { log?: MemoryStorage; state?: MemoryStorage } = {}) {
    const contexts: Context[] = [];
    const opened = await open({ ...given, type: shown((context) => contexts.push(context)) });
    await opened.store.methods.watch({})[Symbol.asyncIterator]().next();
    return { ...opened, context: contexts[0]! };
  }

  it("report a gap if they are too far behind", async () => {
    const { store, context } = await raw();
    const changes = context.changes(new AbortController().signal)[Symbol.asyncIterator]();
    await Promise.all(
      [...Array(1030).keys()].map((n) => store.methods.put({ key: utf8(`${n}`), value: key })),
    );
    let last = (await changes.next()).value!;
    expect(last.kind).toBe("gap");
    while (last.position[15] !== (store.log.head.wseq & 0xff)) last = (await changes.next()).value!;
    expect(last.position).toEqual(context.position());
  });

  it("continue from a position, even after a restart, but not in another copy", async () => {
    const { store, context, log, state } = await raw();
    await put1(store, "one");
    const position = context.position();
    await put1(store, "two");
    expect([...context.opsSince(position)!]).toHaveLength(1);
    expect([...context.opsSince(context.position())!]).toEqual([]);
    for (const foreign of [
      new Uint8Array(16),
      new Uint8Array(0),
      position.with(0, position[0]! ^ 1),
      position.with(15, 99),
    ]) {
      expect(context.opsSince(foreign)).toBeUndefined();
    }
    await settle();
    const again = await raw({ log: log.crash(), state: state.crash() });
    expect([...again.context.opsSince(position)!]).toHaveLength(1);
  });

  it("do not continue from a position that a crash has undone, even if other writes took its place", async () => {
    const { store, context, log, logDisk } = await raw();
    await put1(store, "one");
    logDisk.held = true;
    void put1(store, "lost").catch(() => undefined);
    const position = context.position();
    logDisk.held = false;
    const again = await open({ log: log.crash() });
    await put1(again.store, "instead");
    await put1(again.store, "more");
    expect((await raw({ log: again.log })).context.opsSince(position)).toBeUndefined();
    logDisk.release();
  });

  it("end when they are cancelled or the store is closed", async () => {
    const { store } = await open();
    const one = store.methods.watch({})[Symbol.asyncIterator]();
    await one.next();
    const stop = new AbortController();
    const two = store.methods.watch({}, { signal: stop.signal })[Symbol.asyncIterator]();
    await two.next();
    const pending = [one.next(), two.next()];
    stop.abort();
    expect((await pending[1]!).done).toBe(true);
    await store.close();
    expect((await pending[0]!).done).toBe(true);
    await store.close();
    await expect(put1(store, "late")).rejects.toMatchObject({ code: "closed" });
    expect(() => store.state!.subscribe("watch", {})).toThrow(/closed/);
  });
});

describe("an only member's log from release 0.5", () => {
  it("stays offered after a session without writes, at the cost of one flush", async () => {
    const old = await open();
    old.store.replica.withheld.countSession(1);
    await old.store.history.unsent.release();
    await put1(old.store, "sent");
    const sent = old.store.ownChain.tip();
    // That release leaves no such row.
    old.log.transaction((table) => table("meta").delete(utf8("exported")));
    await old.log.flush();
    const upgraded = await open({ log: old.log.crash() });
    upgraded.store.replica.withheld.countSession(1);
    await upgraded.store.history.unsent.release();
    const flush = vi.spyOn(upgraded.log, "flush");
    await upgraded.store.history.unsent.release();
    expect(flush).not.toHaveBeenCalled();
    const { store } = await open({ log: upgraded.log.crash() });
    await put1(store, "offline");
    expect(store.history.tips()).toEqual([sent]);
  });
});

describe("a restored backup", () => {
  it("cannot write until it has all its own writes again, and creates no fork", async () => {
    const { store } = await open();
    const peer = signerNamed("peer").publicKey;
    const ahead = [1, 2].reduce<ReturnType<World["forge"]>[]>(
      (chain) => [
        ...chain,
        world.forge(owner, chain.at(-1)?.intention ?? first, { ops: putOps("k", "ahead") }),
      ],
      [],
    );
    store.replica.ownChain.claim(peer, 2);
    await expect(put1(store, "fork")).rejects.toMatchObject({ code: "unavailable", retry: true });
    await store.ingest([ahead[0]!]);
    await expect(put1(store, "fork")).rejects.toMatchObject({ code: "unavailable" });
    await store.ingest([ahead[1]!]);
    await put1(store, "after");
    expect(store.log.forkCount()).toBe(0);
    expect(store.replica.ownChain.tip().seq).toBe(3);
  });

  it("is not blocked by a peer that is gone or claims writes that it does not have", async () => {
    const { store } = await open();
    const peer = signerNamed("peer").publicKey;
    store.replica.ownChain.claim(peer, 1000);
    await expect(put1(store, "no")).rejects.toMatchObject({ code: "unavailable" });
    store.replica.ownChain.dropClaim(peer);
    await put1(store, "yes");
  });

  it("waits for a member for as long as none is connected, and then for a limited time", async () => {
    const { store, clock } = await open();
    const unknown = signerNamed("unknown").publicKey;
    store.replica.ownChain.claim(unknown, 1000, { isCertain: true });
    clock.advance(10 * OWN_CHAIN_CLAIM_MS_MAX);
    store.replica.ownChain.limitClaim(unknown);
    await expect(put1(store, "no")).rejects.toMatchObject({ code: "unavailable" });
    clock.advance(OWN_CHAIN_CLAIM_MS_MAX / 2);
    store.replica.ownChain.limitClaim(unknown);
    await expect(put1(store, "no")).rejects.toMatchObject({ code: "unavailable" });
    clock.advance(OWN_CHAIN_CLAIM_MS_MAX / 2);
    await put1(store, "yes");
  });

  it("still waits after its clock was corrected", async () => {
    const { store, clock } = await open();
    let steadyMs = 0;
    Object.assign(clock, { steadyMs: () => steadyMs });
    store.replica.ownChain.claim(signerNamed("peer").publicKey, 2);
    clock.advance(2 * OWN_CHAIN_CLAIM_MS_MAX);
    await expect(put1(store, "no")).rejects.toMatchObject({ code: "unavailable" });
    steadyMs += OWN_CHAIN_CLAIM_MS_MAX;
    await put1(store, "yes");
  });

  it("waits for missing parents of its own floating writes, but not forever", async () => {
    const { store, clock } = await open();
    const lost = world.forge(owner, first, { ops: putOps("k", "lost") });
    const left = world.forge(owner, lost.intention, { ops: putOps("k", "left") });
    clock.advance(OWN_CHAIN_CLAIM_MS_MAX);
    await store.ingest([left]);
    await expect(put1(store, "no")).rejects.toMatchObject({ code: "unavailable" });
    clock.advance(OWN_CHAIN_CLAIM_MS_MAX);
    await put1(store, "yes");
    await store.ingest([lost]);
    expect(store.replica.floating.count).toBe(0);
    expect(store.log.forkCount()).toBe(1);
  });

  it("accepts its own writes from before its clock was set back, and continues after them", async () => {
    const { store, clock } = await open();
    const lost = world.forge(owner, first, { ops: putOps("k", "lost") });
    clock.jump(-2 * FUTURE_MS_MAX);
    await store.ingest([lost]);
    expect(store.replica.floating.count).toBe(0);
    await put1(store, "next");
    expect(store.log.forkCount()).toBe(0);
    expect(store.replica.ownChain.tip().seq).toBe(2);
  });

  it("merges both branches of its own fork, even if that arises during a write", async () => {
    const { store } = await open();
    const told = heard(store);
    const elsewhere = world.forge(owner, first, { timestamp: hlcFromMs(START_MS + 60_000) });
    await Promise.all([put1(store, "here"), store.ingest([elsewhere])]);
    expect(told).toContain(`forked ${toHex(owner.publicKey).slice(0, 4)}`);
    expect(
      store.log.tipsOf(owner.publicKey).every(({ id }) => store.log.get(id)!.signature !== undefined),
    ).toBe(true);
    await put1(store, "merged");
    expect(store.log.heads()).toHaveLength(1);
    const other = world.replica();
    for (const { items } of toBatches(store.log, store.log.records({ from: 2 }))) {
      expect(other.ingest(items).report.rejectedByReason.size).toBe(0);
    }
    expect(picture(other)).toEqual(picture(store.replica));
  });
});

describe("a store", () => {
  it("reports that it waits for an update, and continues after it", async () => {
    const { store, log, state } = await open({ type: kvstore1 });
    const told = heard(store);
    const raise = world.forge(owner, first, { ops: setSchemaOps(2) });
    await store.ingest([raise, world.forge(owner, raise.intention, { ops: putOps("k", "new", 2) })]);
    expect(told).toContain("paused");
    const updated = await open({ log: log.crash(), state: state.crash(), type: kvstore3 });
    expect(await valueOf(updated.store)).toBe("new");
  });

  it("writes with the agreed schema, not with the latest that it knows", async () => {
    const { store } = await open({ type: kvstore3 });
    await put1(store, "one");
    expect(store.replica.projection.poisonCount()).toBe(0);
    await store.submitSystem({ oneofKind: "setSchema", setSchema: { schema: 2 } });
    await put1(store, "two");
    expect(await valueOf(store)).toBe("two");
    expect(store.replica.projection.poisonCount()).toBe(0);
  });

  it("rejects writes that are too large or by a reader, and stays unchanged", async () => {
    const { store } = await open({ signer: signerNamed("reader") });
    const before = picture(store.replica);
    await store.ingest([world.admit(signerNamed("reader"), Role.READER)]);
    await expect(put1(store, "v")).rejects.toMatchObject({ code: "permission-denied" });
    const own = await open();
    const writes = [{ key, value: new Uint8Array(1 << 20), supersedes: [] }];
    await expect(own.store.submit({ writes })).rejects.toMatchObject({ code: "too-large" });
    expect(picture(own.store.replica)).toEqual(before);
  });

  it("refuses a write that cites more than fits, and changes nothing", async () => {
    const { store } = await open();
    const submit = (cites: IntentionId[]) =>
      store.replica.submit(weaver.Ops.fromBinary(putOps("k", "v")), { sign: true, cites }).intention;
    const ids = Array.from({ length: CONDITION_COUNT_MAX + 2 }, () => submit([]).id);
    const before = picture(store.replica);
    expect(() => submit(ids)).toThrow(expect.objectContaining({ code: "too-large" }));
    expect(picture(store.replica)).toEqual(before);
    // The previous write takes no place.
    expect(submit(ids.slice(1)).condition).toHaveLength(CONDITION_COUNT_MAX);
  });

  it("counts rejected intentions", async () => {
    const { store } = await open();
    await store.ingest([{ body: new Uint8Array(3), signature: undefined }]);
    await store.ingest([{ body: world.forge(owner, first).body, signature: undefined }]);
    expect(Object.fromEntries(store.rejectedByReason)).toEqual({ length: 1, "batch-rule": 1 });
  });
});

describe("a pipeline", () => {
  const putCall = (value: string, conditions: string[] = []): PipelinedCall<string> => ({
    name: "put",
    request: { key, value: utf8(value), if: conditions },
    toReply: () => value,
  });

  it("shares one flush, and stops at the first error", async () => {
    const { store, logDisk } = await open();
    const before = logDisk.flushes;
    const { replies, error } = await store.state!.pipeline([
      putCall("1"),
      putCall("2"),
      putCall("3", ["none"]),
      putCall("4"),
    ]);
    expect([replies, error?.code, await valueOf(store)]).toEqual([["1", "2"], "conflict", "2"]);
    expect(logDisk.flushes - before).toBe(1);
    expect(store.durableWseq).toBe(store.log.head.wseq);
  });

  it("confirms and keeps nothing from the first write that the disk refuses", async () => {
    const { store, logDisk } = await open();
    function* calls(): Iterable<PipelinedCall<string>> {
      for (let count = 1; count <= 3 * PIPELINE_STEP_COUNT; count++) {
        if (count === PIPELINE_STEP_COUNT + 2) Object.assign(logDisk, { fault: full, failsOnce: true });
        yield putCall(String(count));
      }
    }
    const { replies, error } = await store.state!.pipeline(calls());
    expect([replies.length, error?.code]).toEqual([PIPELINE_STEP_COUNT, "disk-full"]);
    expect(await valueOf(store)).toBe(replies.at(-1));
  });
});
