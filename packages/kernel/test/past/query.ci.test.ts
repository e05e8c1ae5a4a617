import { kvstore } from "@lattice/kvstore";
import { hlcToMs, utf8, type Intention } from "@lattice/model";
import { fuzzRuns } from "@lattice/testkit";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { ann, ben, cat } from "../../../../test/harness/stores/team.ts";
import { START_MS } from "../../../../test/harness/stores/world.ts";
import { Past } from "../../src/internal.ts";
import { at, listed, NOW, textOf, Timeline, type Change } from "./timeline.ts";

describe("a query at a time", () => {
  it("shows the writes dated up to that millisecond", async () => {
    const line = new Timeline();
    const first = line.write(ann, 10, ["a", "1"], ["b", "1"]);
    const second = line.write(ann, 20, ["a", "2", first]);
    line.write(ben, 25, ["a", "3", first]);
    line.write(ann, 30, ["a", undefined, second], ["b", undefined, first]);
    await using store = await line.open();
    const lists = await Promise.all([0, 9, 10, 19, 20, 25, 30, NOW].map((time) => listed(at(store, time))));
    expect(lists.map((list) => list.join(" "))).toEqual([
      "",
      "",
      "a=1 b=1",
      "a=1 b=1",
      "a=2 b=1",
      "a=3! b=1",
      "a=3!",
      "a=3!",
    ]);
    const { writes } = await at(store, 20).history({ key: utf8("a") });
    expect(writes.map(({ value }) => textOf(value!))).toEqual(["2", "1"]);
  });

  it("changes when a late write or a cut arrives", async () => {
    const line = new Timeline();
    line.write(ann, 10, ["a", "1"]);
    line.write(ann, 50, ["z", "later"]);
    await using store = await line.open();
    const then = at(store, 10, { past: new Past() });
    expect(await listed(then)).toEqual(["a=1"]);
    line.write(ben, 5, ["b", "late"]);
    await store.ingest(line.all);
    expect(await listed(then)).toEqual(["a=1", "b=late"]);
    line.revoke(ann, 60);
    await store.ingest(line.all);
    expect(await listed(then)).toEqual(["b=late"]);
    expect((await then.get({ key: utf8("a") })).value).toBeUndefined();
  });

  it("sees through a cut write that was replaced only later, and skips a write that was replaced twice", async () => {
    const line = new Timeline();
    const first = line.write(ann, 10, ["a", "first"], ["b", "first"]);
    const cut = line.write(cat, 20, ["a", "cut", first]);
    const second = line.write(ann, 21, ["b", "second", first]);
    line.write(ann, 22, ["b", "third", second]);
    line.write(ben, 30, ["a", "on the cut one", cut], ["b", "offline", first]);
    line.write(ben, 35, ["c", "last"]);
    line.revoke(cat, 40);
    await using store = await line.open();
    const get = (key: string, time: number) => at(store, time).get({ key: utf8(key) });
    expect(await get("a", 25)).toEqual({ value: utf8("first"), conflicted: false });
    expect(await get("a", 30)).toEqual({ value: utf8("on the cut one"), conflicted: false });
    expect(await get("b", 25)).toEqual({ value: utf8("third"), conflicted: false });
  });

  it("knows that a write was replaced, whatever other way leads to it", async () => {
    const line = new Timeline();
    const first = line.write(ann, 10, ["a", "first"], ["b", "first"]);
    const cut = line.write(cat, 20, ["a", "cut", first], ["b", "cut", first]);
    line.write(ann, 21, ["a", "second", cut], ["b", "second", first]);
    line.write(ben, 30, ["a", "later", first], ["b", "later", cut]);
    line.revoke(cat, 40);
    await using store = await line.open();
    for (const key of ["a", "b"].map(utf8))
      expect(await at(store, 25).get({ key })).toEqual({ value: utf8("second"), conflicted: false });
  });

  it("refuses commands, streams, the future, and a time before the store", async () => {
    await using store = await new Timeline().open();
    const call = (name: string, time: number) =>
      new Past().query(store, {
        method: kvstore.methods.get(name)!,
        request: { key: utf8("a") },
        atMs: START_MS + time,
      });
    await expect(call("put", 0)).rejects.toThrow("Put is a command, and only queries can read the past");
    await expect(call("watch", 0)).rejects.toThrow("Watch is a stream");
    await expect(call("get", NOW + 1)).rejects.toThrow("2026-01-01T00:00:01.001Z is in the future");
    await expect(call("get", 1e17)).rejects.toThrow("invalid time");
    await expect(call("get", -1)).rejects.toMatchObject({
      code: "failed-precondition",
      details: { earliest: "2026-01-01T00:00:00.000Z" },
    });
    expect(await store.methods.count({})).toEqual({ count: 0n });
  });

  const KEYS = ["a", "b"];
  const change = fc.record({
    key: fc.constantFrom(...KEYS),
    value: fc.constantFrom("1", "2", "", undefined),
    /** Counts back from the latest write, which may be of another key. */
    replaced: fc.uniqueArray(fc.nat(4), { maxLength: 3 }),
  });
  const write = fc.record({ author: fc.nat(2), changes: fc.array(change, { minLength: 1, maxLength: 3 }) });
  const plan = fc.record({
    writes: fc.array(write, { minLength: 4, maxLength: 14 }),
    /** How many of Cat's writes a revocation leaves. */
    keptCount: fc.option(fc.nat(2), { freq: 3 }),
    arrivesByAuthor: fc.boolean(),
  });

  it("equals a store that has only the earlier writes and all cuts, with and without a replay", async () => {
    const property = fc.asyncProperty(plan, async ({ writes, keptCount, arrivesByAuthor }) => {
      const line = new Timeline();
      const written: Intention[] = [];
      for (const { author, changes } of writes) {
        const earlier = (backs: number[]): Intention[] =>
          backs.flatMap((back) => written.at(-1 - back) ?? []);
        const all = changes.map(({ key, value, replaced }): Change => [key, value, ...earlier(replaced)]);
        written.push(line.write([ann, ben, cat][author]!, written.length + 1, ...all));
      }
      const ofCat = written.filter((_, index) => writes[index]!.author === 2).slice(0, keptCount ?? Infinity);
      const before = [...line.all];
      if (keptCount !== null) line.revoke(cat, 100, ofCat.at(-1));
      const byAuthor = [...Map.groupBy(line.all, ({ intention }) => intention.author.join()).values()].flat();
      await using direct = await line.open({ writes: arrivesByAuthor ? byAuthor : line.all });
      await using replayed = await line.open({ type: { ...kvstore, past: undefined } });
      const past = new Past();
      for (let time = 0; time <= writes.length; time++) {
        const isEarlier = ({ timestamp }: Intention): boolean => hlcToMs(timestamp) <= START_MS + time;
        for (const key of KEYS.map(utf8))
          for (const name of ["get", "inspect"] as const)
            expect(await at(direct, time)[name]({ key })).toEqual(
              await at(replayed, time, { past })[name]({ key }),
            );
        // A revocation cannot arrive without the last write that it keeps.
        if (keptCount !== null && !ofCat.every(isEarlier)) continue;
        const kept = line.all.filter((each) => isEarlier(each.intention) || !before.includes(each));
        await using oracle = await line.open({ writes: kept });
        expect(await listed(at(direct, time))).toEqual(await listed(oracle.methods));
      }
    });
    await fc.assert(property, fuzzRuns(60));
  });

  it("needs no replay for one key, unless it has many concurrent writes", async () => {
    const line = new Timeline();
    for (let time = 1; time <= 70; time++) line.write(ann, time, ["crowded", `${time}`]);
    const first = line.write(ann, 80, ["a", "1"]);
    line.write(ann, 90, ["a", "2", first]);
    let applyCount = 0;
    const apply: typeof kvstore.apply = (tx, op) => {
      applyCount += 1;
      return kvstore.apply(tx, op);
    };
    await using store = await line.open({ type: { ...kvstore, apply } });
    applyCount = 0;
    expect(await at(store, 85).get({ key: utf8("a") })).toEqual({ value: utf8("1"), conflicted: false });
    expect(applyCount).toBe(0);
    expect(await at(store, 3).get({ key: utf8("crowded") })).toEqual({ value: utf8("3"), conflicted: true });
    expect(applyCount).toBe(3);
  });
});
