import { LatticeError, utf8 } from "@lattice/model";
import { mapOf, type Live } from "@lattice/kvstore";
import { afterEach, describe, expect, it, vi } from "vitest";
import { put, remove, replica, type KvReplica } from "./replica.ts";

type Texts = Record<string, string>;

let stops: (() => void)[] = [];
afterEach(() => {
  for (const stop of stops) stop();
  stops = [];
  vi.useRealTimers();
});

/** Records each call of a listener. */
async function follow(live: Live<ReadonlyMap<string, string>>) {
  const calls: Texts[] = [];
  const now = (): Texts => Object.fromEntries(live.getSnapshot().value);
  await live.ready();
  stops.push(live.subscribe(() => calls.push(now())));
  const notified = (isReached: (texts: Texts) => boolean): Promise<void> =>
    new Promise((resolve) => {
      const check = (): void => void (isReached(now()) && resolve());
      stops.push(live.subscribe(check));
      check();
    });
  return { calls, now, notified };
}

function batch(on: KvReplica, texts: Texts) {
  const writes = Object.entries(texts).map(([key, value]) => ({ key: utf8(key), value: utf8(value) }));
  return on.methods.batch({ writes });
}

describe("a live map", () => {
  it("is empty until it is ready, and then has the texts under its prefix", async () => {
    const alice = replica("alice");
    await batch(alice, { "a/1": "one", "b/1": "other" });
    await alice.methods.put({ key: utf8("a/bytes"), value: Uint8Array.of(0xff) });
    const map = mapOf(alice.methods);
    const live = map.live({ prefix: "a/" });
    expect(live.getSnapshot()).toEqual({ value: new Map(), isReady: false, error: undefined });
    expect(await live.ready()).toEqual(new Map([["a/1", "one"]]));
    expect(map.live({ prefix: "a/" })).toBe(live);
    expect(() => map.live({ prefix: 1 as never })).toThrow("live: prefix must be a string");
  });

  it("calls once for each write, also for one that needs several messages", async () => {
    const alice = replica("alice");
    const { calls, notified } = await follow(mapOf(alice.methods).live());
    await batch(alice, Object.fromEntries(Array.from({ length: 1500 }, (_, at) => [`${at}`, "x"])));
    await remove(alice, "7");
    await notified((texts) => "8" in texts && !("7" in texts));
    expect(calls.map((texts) => Object.keys(texts).length)).toEqual([1500, 1499]);
  });

  it("shows own writes in the same turn, and never an earlier one again", async () => {
    const alice = replica("alice");
    await put(alice, "k", "a");
    const map = mapOf(alice.methods);
    const { calls, now, notified } = await follow(map.live());
    alice.holdsChanges = true;
    const writes: Promise<unknown>[] = [map.set("k", "b")];
    expect(now()).toEqual({ k: "b" });
    writes.push(map.delete("k"), map.set("k", "a"), map.delete("absent"));
    await Promise.all(writes);
    alice.holdsChanges = false;
    alice.flush();
    await batch(alice, { k: "of another", absent: "no more" });
    await notified(({ absent, k }) => absent === "no more" && k === "of another");
    expect(calls).toEqual([{ k: "b" }, {}, { k: "a" }, { k: "of another", absent: "no more" }]);
  });

  it("rolls back a write that fails", async () => {
    const alice = replica("alice");
    await put(alice, "k", "kept");
    const refuse = () => Promise.reject(new LatticeError("permission-denied", "readers cannot write"));
    const map = mapOf({ ...alice.methods, put: refuse });
    const { now } = await follow(map.live());
    const written = map.set("k", "new");
    expect(now()).toEqual({ k: "new" });
    await expect(written).rejects.toMatchObject({ code: "permission-denied" });
    expect(now()).toEqual({ k: "kept" });
  });

  it("drops the keys that were deleted during a gap", async () => {
    const alice = replica("alice");
    await put(alice, "gone", "x");
    const { now, notified } = await follow(mapOf(alice.methods).live());
    alice.holdsChanges = true;
    for (let count = 0; count < 1100; count++) await put(alice, `${count % 50}`, "x");
    await remove(alice, "gone");
    await put(alice, "last", "x");
    alice.flush();
    await notified((texts) => "last" in texts);
    expect(Object.keys(now())).toHaveLength(51);
  });

  it("works with a node that does not know batches", async () => {
    const alice = replica("alice");
    await batch(alice, { a: "1", b: "2" });
    const watch: KvReplica["methods"]["watch"] = (request, options) =>
      alice.methods.watch({ ...request, batched: false }, options);
    const { now, notified } = await follow(mapOf({ ...alice.methods, watch }).live());
    await remove(alice, "a");
    await notified((texts) => !("a" in texts));
    expect(now()).toEqual({ b: "2" });
  });

  it("reports a broken stream, tries again, and ends the stream a while after its last use", async () => {
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    const alice = replica("alice");
    await put(alice, "a", "1");
    const signals: AbortSignal[] = [];
    const watch: KvReplica["methods"]["watch"] = (request, options) => {
      if (signals.push(options!.signal!) === 1) throw new LatticeError("failed-precondition", "archived");
      return alice.methods.watch(request, options);
    };
    const live = mapOf({ ...alice.methods, watch }).live();
    await expect(live.ready()).rejects.toThrow("archived");
    await vi.advanceTimersByTimeAsync(1_000);
    expect(live.getSnapshot()).toEqual({ value: new Map([["a", "1"]]), isReady: true, error: undefined });
    await vi.advanceTimersByTimeAsync(5_000);
    expect(signals.map(({ aborted }) => aborted)).toEqual([true, true]);
    await put(alice, "a", "2");
    expect(await live.ready()).toEqual(new Map([["a", "2"]]));
  });
});
