import { toHex, utf8 } from "@lattice/model";
import { fuzzRuns } from "@lattice/testkit";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  editedAndRemoved,
  get,
  inConflict,
  keys,
  put,
  remove,
  replica,
  text,
  type KvReplica,
} from "./replica.ts";

async function withKeys(...names: string[]): Promise<KvReplica> {
  const alice = replica("alice");
  for (const name of names) await put(alice, name, `value of ${name}`);
  return alice;
}

describe("get", () => {
  it("returns no value for an unknown key", async () => {
    const reply = await replica("alice").methods.get({ key: utf8("nothing") });
    expect(reply.value).toBeUndefined();
    expect(reply.conflicted).toBe(false);
  });

  it("returns a value whose writer had not seen a deletion, even a later one", async () => {
    for (const each of Object.values(await editedAndRemoved("plan"))) {
      const reply = await each.methods.get({ key: utf8("plan") });
      expect([text(reply.value), reply.conflicted]).toEqual(["edited", true]);
    }
  });

  it("returns the latest of several such values", async () => {
    const { alice, bob } = await editedAndRemoved("plan");
    const carol = replica("carol");
    carol.apply(alice.log[0]!);
    for (let count = 0; count < 9; count++) await put(carol, `${count}`, "makes time pass");
    await put(carol, "plan", "edited later");
    for (const each of [alice, bob]) {
      each.pull(carol);
      expect(await get(each, "plan")).toBe("edited later");
    }
  });

  it("refuses an invalid key", async () => {
    const { methods } = replica("alice");
    await expect(methods.get({})).rejects.toMatchObject({ code: "invalid-argument" });
    await expect(methods.get({ key: new Uint8Array(4097) })).rejects.toMatchObject({ code: "too-large" });
  });
});

describe("list", () => {
  it("returns keys and values in order", async () => {
    const { entries, next } = await (await withKeys("b", "a", "c")).methods.list({});
    expect(entries.map((entry) => [text(entry.key), text(entry.value)])).toEqual([
      ["a", "value of a"],
      ["b", "value of b"],
      ["c", "value of c"],
    ]);
    expect(next).toHaveLength(0);
  });

  it("can be limited to a prefix, a range, or both", async () => {
    const alice = await withKeys("a", "b1", "b2", "b3", "c");
    expect(await keys(alice, { prefix: utf8("b") })).toEqual(["b1", "b2", "b3"]);
    expect(await keys(alice, { from: utf8("b2"), to: utf8("c") })).toEqual(["b2", "b3"]);
    expect(await keys(alice, { prefix: utf8("b"), from: utf8("a"), to: utf8("b3") })).toEqual(["b1", "b2"]);
    expect(await keys(alice, { from: utf8("c"), to: utf8("b") })).toEqual([]);
    expect(await keys(alice, { prefix: utf8("b"), from: utf8("c") })).toEqual([]);
  });

  it("accepts a prefix that ends in byte 255", async () => {
    const alice = replica("alice");
    const prefix = new Uint8Array([0xff, 0xff]);
    await alice.methods.put({ key: new Uint8Array([0xff, 0xff, 1]), value: utf8("in") });
    await put(alice, "a", "out");
    expect((await alice.methods.list({ prefix })).entries).toHaveLength(1);
    expect((await alice.methods.count({ prefix })).count).toBe(1n);
  });

  it("does not modify the request, even if it contains a Buffer", async () => {
    const prefix = Buffer.from("b");
    await (await withKeys("b")).methods.list({ prefix });
    expect(prefix.toString()).toBe("b");
  });

  it("ends a page before the reply gets too large", async () => {
    const alice = replica("alice");
    const value = new Uint8Array(512 << 10);
    for (let index = 0; index < 10; index++) await alice.methods.put({ key: utf8(`${index}`), value });
    const { entries, next } = await alice.methods.list({});
    expect(entries.length).toBeLessThan(8);
    expect(text(next)).toBe(text(entries.at(-1)!.key));
  });

  it("returns every key in the range once, page by page and in either direction", async () => {
    const name = fc.stringMatching(/^[ab]{1,3}$/);
    const bound = fc.oneof(fc.constant(""), name);
    const request = fc.record({
      prefix: bound,
      from: bound,
      to: bound,
      reverse: fc.boolean(),
      limit: fc.integer({ min: 1, max: 4 }),
    });
    await fc.assert(
      fc.asyncProperty(fc.uniqueArray(name), fc.uniqueArray(name), request, async (names, removed, asked) => {
        const alice = await withKeys(...names);
        for (const each of removed) await remove(alice, each);
        const { prefix, from, to, reverse, limit } = asked;
        const expected = names
          .filter((each) => !removed.includes(each) && each.startsWith(prefix))
          .filter((each) => each >= from && (to === "" || each < to))
          .sort();
        if (reverse) expected.reverse();
        const found: string[] = [];
        let cursor: Uint8Array = new Uint8Array();
        do {
          const bounds = { prefix: utf8(prefix), from: utf8(from), to: utf8(to) };
          const page = await alice.methods.list({ ...bounds, reverse, limit, cursor });
          expect(page.entries.length).toBeLessThanOrEqual(limit);
          found.push(...page.entries.map((entry) => text(entry.key)));
          cursor = page.next;
        } while (cursor.length > 0);
        expect(found).toEqual(expected);
      }),
      fuzzRuns(200),
    );
  });
});

describe("a key that was deleted and edited concurrently", () => {
  it("is listed as conflicted in every page, range and direction", async () => {
    const { alice } = await editedAndRemoved("plan");
    await put(alice, "a", "1");
    const { entries } = await alice.methods.list({});
    expect(entries.map(({ key, value, conflicted }) => [text(key), text(value), conflicted])).toEqual([
      ["a", "1", false],
      ["later", "makes the removal the later one", false],
      ["plan", "edited", true],
    ]);
    expect(await keys(alice, { prefix: utf8("pl") })).toEqual(["plan"]);
    expect(await keys(alice, { reverse: true, limit: 1 })).toEqual(["plan"]);
    expect(await keys(alice, { cursor: utf8("later") })).toEqual(["plan"]);
  });

  it("is counted", async () => {
    const { alice } = await editedAndRemoved("plan");
    expect((await alice.methods.count({})).count).toBe(2n);
    expect((await alice.methods.count({ prefix: utf8("plan") })).count).toBe(1n);
  });
});

describe("conflicts", () => {
  async function inMany(names: readonly string[]): Promise<KvReplica> {
    const alice = replica("alice");
    const bob = replica("bob");
    for (const name of names) for (const [at, each] of [alice, bob].entries()) await put(each, name, `${at}`);
    alice.pull(bob);
    return alice;
  }

  async function found(on: KvReplica, request: Parameters<KvReplica["methods"]["conflicts"]>[0] = {}) {
    const { conflicts } = await on.methods.conflicts(request);
    return conflicts.map(({ key, heads, deleted }) => `${text(key)} ${heads}${deleted ? " deleted" : ""}`);
  }

  it("lists a key that was edited and deleted, but not one that was deleted twice", async () => {
    const { alice, bob } = await editedAndRemoved("plan");
    await put(alice, "both", "x");
    bob.pull(alice);
    for (const each of [alice, bob]) await remove(each, "both");
    alice.pull(bob);
    expect(await found(alice)).toEqual(["plan 2"]);
    expect(await keys(alice)).toEqual(["later", "plan"]);
  });

  it("can be read in pages and by prefix, without duplicates", async () => {
    const names = [...Array(10).keys()].map((digit) => `b${digit}`);
    const alice = await inMany(["a", ...names, "c"]);
    const all: string[] = [];
    let cursor: Uint8Array = new Uint8Array();
    do {
      const page = await alice.methods.conflicts({ prefix: utf8("b"), limit: 3, cursor });
      expect(page.conflicts.length).toBeLessThanOrEqual(3);
      all.push(...page.conflicts.map(({ key }) => text(key)));
      cursor = page.next;
    } while (cursor.length > 0);
    expect(all).toEqual(names);
  });

  it("does not list a key after a later write", async () => {
    const alice = await inMany(["a", "b", "c"]);
    await put(alice, "a", "agreed");
    await remove(alice, "b");
    expect(await found(alice)).toEqual(["c 2"]);
  });

  it("refuses an invalid prefix", async () => {
    const { methods } = replica("alice");
    await expect(methods.conflicts({ prefix: new Uint8Array(4097) })).rejects.toMatchObject({
      code: "too-large",
    });
  });
});

describe("count", () => {
  it("counts keys that have a value", async () => {
    const alice = await withKeys("a", "b1", "b2");
    await remove(alice, "b1");
    expect((await alice.methods.count({})).count).toBe(2n);
    expect((await alice.methods.count({ prefix: utf8("b") })).count).toBe(1n);
  });
});

describe("inspect", () => {
  it("lists the value that get returns first", async () => {
    const { alice } = await editedAndRemoved("plan");
    const { heads } = await alice.methods.inspect({ key: utf8("plan") });
    expect(heads.map((head) => text(head.value))).toEqual(["edited", undefined]);
  });

  it("lists every head, the winner first", async () => {
    const { alice, bob } = await inConflict("city");
    const { heads } = await alice.methods.inspect({ key: utf8("city") });
    expect(heads.map((head) => [toHex(head.author), text(head.value)])).toEqual([
      [toHex(bob.author), "of bob"],
      [toHex(alice.author), "of alice"],
    ]);
    expect(heads[0]!.timestamp).toBeGreaterThan(heads[1]!.timestamp);
  });

  it("lists a deletion as a head without a value", async () => {
    const alice = await withKeys("city");
    await remove(alice, "city");
    const { heads } = await alice.methods.inspect({ key: utf8("city") });
    expect(heads.map((head) => head.value)).toEqual([undefined]);
  });
});

describe("history", () => {
  it("returns all writes of a key, the latest first", async () => {
    const { alice, bob } = await inConflict("city");
    await put(alice, "unrelated", "x");
    await put(alice, "city", "agreed");
    await remove(alice, "city");
    bob.pull(alice);
    const { writes, next } = await bob.methods.history({ key: utf8("city") });
    expect(writes.map((write) => text(write.value))).toEqual([undefined, "agreed", "of bob", "of alice"]);
    expect(next).toHaveLength(0);
    expect((await bob.methods.history({ key: utf8("nothing") })).writes).toEqual([]);
  });

  it("returns the same writes for any page size", async () => {
    const { alice, bob } = await inConflict("city");
    for (const round of [1, 2, 3]) {
      await put(alice, "city", `alice ${round}`);
      await put(bob, "city", `bob ${round}`);
      alice.pull(bob);
      bob.pull(alice);
    }
    const whole = await alice.methods.history({ key: utf8("city") });
    expect(whole.writes).toHaveLength(8);
    for (const limit of [1, 2, 3]) {
      const found = [];
      let cursor: Uint8Array = new Uint8Array();
      do {
        const page = await alice.methods.history({ key: utf8("city"), limit, cursor });
        found.push(...page.writes);
        cursor = page.next;
      } while (cursor.length > 0);
      expect(found).toEqual(whole.writes);
    }
  });

  it("ignores writes of other keys that a forged op refers to", async () => {
    const alice = await withKeys("city", "other");
    const foreign = alice.log[1]!.op.id;
    const phantom = foreign.slice().fill(7, 8);
    alice.submit({ writes: [{ key: utf8("city"), value: utf8("forged"), supersedes: [foreign, phantom] }] });
    const { writes } = await alice.methods.history({ key: utf8("city") });
    expect(writes.map((write) => text(write.value))).toEqual(["forged", "value of city"]);
    expect(await get(alice, "other")).toBe("value of other");
  });

  it("refuses an invalid cursor", async () => {
    const alice = await withKeys("city");
    const cursor = new Uint8Array(39);
    await expect(alice.methods.history({ key: utf8("city"), cursor })).rejects.toMatchObject({
      code: "invalid-argument",
    });
  });

  it("includes every write, even concurrent ones", async () => {
    const steps = fc.array(fc.record({ by: fc.nat(2), pull: fc.nat(2), removal: fc.boolean() }), {
      maxLength: 25,
    });
    await fc.assert(
      fc.asyncProperty(steps, async (script) => {
        const all = ["a", "b", "c"].map(replica);
        for (const { by, pull, removal } of script) {
          all[by]!.pull(all[pull]!);
          await (removal ? remove(all[by]!, "k") : put(all[by]!, "k", "v"));
        }
        for (const other of all) all[0]!.pull(other);
        const { writes } = await all[0]!.methods.history({ key: utf8("k") });
        const expected = all[0]!.log.map((entry) => toHex(entry.op.hash)).sort();
        expect(writes.map((write) => toHex(write.hash)).sort()).toEqual(expected);
      }),
      fuzzRuns(150),
    );
  });
});
