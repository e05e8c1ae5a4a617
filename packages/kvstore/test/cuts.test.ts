/** What a key shows when a revocation cuts some of its writes. */
import { toHex, utf8, type IntentionId } from "@lattice/model";
import { describe, expect, it } from "vitest";
import { get, keys, put, remove, replica, text, type KvReplica } from "./replica.ts";

/** Each author has seen the writes before its own. An undefined value is a removal. */
async function chain(...writes: readonly (readonly [author: string, value?: string])[]): Promise<KvReplica> {
  let last = replica("nobody");
  for (const [author, value] of writes) {
    const next = replica(author);
    next.pull(last);
    await (value === undefined ? remove(next, "k") : put(next, "k", value));
    last = next;
  }
  return last;
}

async function versions(on: KvReplica): Promise<(string | undefined)[]> {
  return (await on.methods.inspect({ key: utf8("k") })).heads.map(({ value }) => text(value));
}

async function history(on: KvReplica, limit = 0): Promise<string[]> {
  const all: string[] = [];
  let cursor: Uint8Array = new Uint8Array();
  do {
    const { writes, next } = await on.methods.history({ key: utf8("k"), limit, cursor });
    all.push(...writes.map(({ value, cut }) => `${text(value)}${cut ? " (cut)" : ""}`));
    cursor = next;
  } while (cursor.length > 0);
  return all;
}

function idsOf(on: KvReplica, author: string): IntentionId[] {
  const key = replica(author).author.join();
  return on.log.filter(({ op }) => op.author.join() === key).map(({ op }) => op.id);
}

function cutAfterwards(source: KvReplica): KvReplica {
  const on = source.reopen();
  on.reapply(idsOf(on, "d").map((id) => ({ id, role: "cut" })));
  return on;
}

function cutOnArrival(source: KvReplica): KvReplica {
  const on = replica("c");
  const cut = idsOf(source, "d");
  for (const entry of source.log) on.apply(cut.includes(entry.op.id) ? { ...entry, role: "cut" } : entry);
  return on;
}

describe.each([
  ["after its writes", cutAfterwards],
  ["before its writes", cutOnArrival],
])("if the revocation of D arrives %s", (_, withCut) => {
  it("the value that D replaced shows again", async () => {
    const on = withCut(await chain(["a", "v1"], ["d", "bad"]));
    expect(await get(on, "k")).toBe("v1");
    expect(await versions(on)).toEqual(["v1"]);
  });

  it("a key that D deleted exists again", async () => {
    const on = withCut(await chain(["a", "v1"], ["d"]));
    expect(await keys(on)).toEqual(["k"]);
    expect(await on.methods.count({})).toEqual({ count: 1n });
  });

  it("a key that only D wrote does not exist", async () => {
    const on = withCut(await chain(["d", "bad"]));
    expect(await keys(on)).toEqual([]);
    expect(await on.methods.count({})).toEqual({ count: 0n });
  });

  it("a value that replaced D's writes shows alone, without a conflict", async () => {
    const on = withCut(await chain(["a", "v1"], ["d", "bad"], ["d", "worse"], ["b", "v2"]));
    expect(await versions(on)).toEqual(["v2"]);
    expect((await on.methods.conflicts({})).conflicts).toEqual([]);
  });

  it("the history of the key marks D's write as cut, and leads past it", async () => {
    const on = withCut(await chain(["a", "v1"], ["d", "bad"], ["b", "v2"]));
    expect(await history(on)).toEqual(["v2", "bad (cut)", "v1"]);
  });

  it.each([1, 1000])("the history has cut writes that nobody has built on, in pages of %i", async (limit) => {
    const source = await chain(["a", "v1"], ["d", "one"], ["b", "v2"], ["d", "two"], ["d", "three"]);
    expect(await history(withCut(source), limit)).toEqual([
      "three (cut)",
      "two (cut)",
      "v2",
      "one (cut)",
      "v1",
    ]);
  });

  it("a key that only D wrote can be read and restored", async () => {
    const on = withCut(await chain(["d", "work"], ["d", "more work"]));
    const key = utf8("k");
    const version = toHex((await on.methods.history({ key })).writes[0]!.hash);
    expect(await on.methods.getVersion({ key, version })).toEqual({ value: utf8("more work"), cut: true });
    await on.methods.restore({ key, version });
    expect(await versions(on)).toEqual(["more work"]);
    expect(await history(on)).toEqual(["more work", "more work (cut)", "work (cut)"]);
  });

  it("D's value shows again if the cut is lifted", async () => {
    const source = await chain(["a", "v1"], ["d", "mine"]);
    const on = withCut(source);
    on.reapply(idsOf(on, "d").map((id) => ({ id, role: "writer" })));
    expect(on.state.dump()).toBe(source.state.dump());
  });
});
