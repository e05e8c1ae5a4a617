/** What a key shows when a revocation cuts some of its writes. */
import { utf8, type IntentionId } from "@lattice/model";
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
  const [on, cut] = [replica("c"), idsOf(source, "d")];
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

  it("the history of the key leads past D's write to the earlier ones", async () => {
    const on = withCut(await chain(["a", "v1"], ["d", "bad"], ["b", "v2"]));
    const { writes } = await on.methods.history({ key: utf8("k") });
    expect(writes.map(({ value }) => text(value))).toEqual(["v2", "v1"]);
  });

  it("D's value shows again if the cut is lifted", async () => {
    const source = await chain(["a", "v1"], ["d", "mine"]);
    const on = withCut(source);
    on.reapply(idsOf(on, "d").map((id) => ({ id, role: "writer" })));
    expect(on.state.dump()).toBe(source.state.dump());
  });
});
