/** What the methods show after a checkpoint. */
import { kvstore } from "@lattice/kvstore";
import { toHex, utf8 } from "@lattice/model";
import { MemoryReplica } from "@lattice/testkit";
import { expect, it } from "vitest";
import { get, put, remove, text, type KvReplica } from "./replica.ts";

const key = utf8("k");

function replica(author: string, timeMs = 1n): KvReplica {
  return new MemoryReplica(kvstore, { author, hasWindow: true, clock: timeMs << 16n });
}

/** Reads one write for each page, so that cursors have to name covered heads. */
async function historyOf({ methods }: KvReplica): Promise<string[]> {
  const lines: string[] = [];
  let cursor: Uint8Array = new Uint8Array();
  do {
    const { writes, next } = await methods.history({ key, limit: 1, cursor });
    lines.push(...writes.map(({ value, cut }) => `${text(value)}${cut ? " cut" : ""}`));
    cursor = next;
  } while (cursor.length > 0);
  return lines;
}

it("history, getVersion, restore and explain find covered heads", async () => {
  const ann = replica("ann");
  const ben = replica("ben", 2n);
  const cara = replica("cara", 3n);
  const replaced = await put(ann, "k", "replaced");
  const { hash } = await put(ann, "k", "ann");
  await put(ben, "k", "ben");
  await put(cara, "k", "cara");
  ann.pull(ben);
  ann.prune();
  ann.pull(cara);
  expect(await historyOf(ann)).toEqual(["cara", "ben", "ann"]);
  const { heads } = kvstore.explain!(ann.queryContext(), key);
  expect(heads.map(({ author }) => author)).toEqual([cara.author, ben.author, ann.author]);
  const version = toHex(hash);
  expect(text((await ann.methods.getVersion({ key, version })).value)).toBe("ann");
  await ann.methods.restore({ key, version });
  expect(await ann.methods.get({ key })).toEqual({ value: utf8("ann"), conflicted: false });
  for (const method of ["getVersion", "restore"] as const)
    await expect(ann.methods[method]({ key, version: toHex(replaced.hash) })).rejects.toThrow(
      "or a checkpoint has pruned it",
    );
});

it("history lists a late cut write that is older than a covered one", async () => {
  const ann = replica("ann");
  const ben = replica("ben", 2n);
  const cara = replica("cara", 3n);
  for (const [on, value] of [
    [ann, "ann"],
    [ben, "ben"],
    [cara, "cara"],
  ] as const)
    await put(on, "k", value);
  ann.apply({ ...cara.log[0]!, role: "cut" });
  ann.prune();
  ann.apply({ ...ben.log[0]!, role: "cut" });
  expect(await historyOf(ann)).toEqual(["ben cut", "ann"]);
});

it("leaves no row of a deleted key, and a late value then is not a conflict", async () => {
  const ann = replica("ann", 9n);
  const ben = replica("ben");
  const cara = replica("cara");
  await put(ann, "k", "first");
  for (const other of [ben, cara]) other.pull(ann);
  await put(ben, "k", "late");
  await put(cara, "k", "second");
  await put(ann, "k", "third");
  ann.pull(cara);
  await remove(ann, "k");
  expect(ann.state.table("keys-graves").count()).toBe(1);
  ann.prune();
  expect(ann.state.rows()).toEqual([]);
  ann.pull(ben);
  expect(await ann.methods.get({ key })).toEqual({ value: utf8("late"), conflicted: false });
});

it("keeps a covered cut write, so that a late write that builds on it still replaces the value", async () => {
  const ann = replica("ann");
  const thief = replica("thief");
  const ben = replica("ben");
  await put(ann, "k", "first");
  thief.pull(ann);
  await put(thief, "k", "cut");
  ben.pull(thief);
  await remove(ben, "k");
  ann.apply({ ...thief.log[1]!, role: "cut" });
  ann.prune();
  expect(await get(ann, "k")).toBe("first");
  ann.pull(ben);
  expect(await get(ann, "k")).toBeUndefined();
});
