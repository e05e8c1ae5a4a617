import { logstore, logstoreV1 } from "@lattice/logstore";
import { hlcFromMs, utf8 } from "@lattice/model";
import { MemoryReplica } from "@lattice/testkit";
import { expect, it } from "vitest";
import { append, contents, replica, type LogReplica } from "./replica.ts";

const DAY_MS = 86_400_000;

function admin(author = "ann", day = 1): LogReplica {
  return new MemoryReplica(logstore, {
    author,
    role: "admin",
    hasWindow: true,
    clock: hlcFromMs(day * DAY_MS),
  });
}

async function appendAll(on: LogReplica, texts: string): Promise<void> {
  for (const text of texts) await append(on, text);
}

it("keeps the last entries at each checkpoint, and shows a late one until the next", async () => {
  const ann = admin();
  const ben = replica("ben");
  await append(ben, "late");
  await ann.methods.retain({ last: 2 });
  await appendAll(ann, "abcd");
  expect(await contents(ann)).toEqual(["a", "b", "c", "d"]);
  ann.prune();
  ann.pull(ben);
  expect(await contents(ann)).toEqual(["late", "c", "d"]);
  await append(ann, "e");
  ann.prune();
  expect(await contents(ann)).toEqual(["d", "e"]);
  expect(await ann.methods.retention({})).toEqual({ keeps: "the last 2 entries", last: 2 });
});

it("counts days back from the last entry, or from a later rule", async () => {
  const ann = admin();
  await ann.methods.retain({ days: 7 });
  for (const day of [2, 4, 10]) {
    const writer = replica(`writer ${day}`, day * DAY_MS);
    await append(writer, `day ${day}`);
    ann.pull(writer);
  }
  ann.prune();
  expect(await contents(ann)).toEqual(["day 4", "day 10"]);
  const later = admin("ben", 18);
  await later.methods.retain({ days: 7 });
  ann.pull(later);
  ann.prune();
  expect(await contents(ann)).toEqual([]);
  expect(ann.state.rows()).toHaveLength(1);
});

it("follows the latest rule that is not cut, and none of a writer", async () => {
  const ann = admin();
  const ben = replica("ben", 9 * DAY_MS);
  await appendAll(ann, "abc");
  await ann.methods.retain({ last: 1 });
  await ann.methods.retain({ all: true });
  await ann.methods.retain({ last: 2 });
  ann.reapply([{ id: ann.log.at(-1)!.op.id, role: "cut" }]);
  ben.submit({ keep: { last: 1 } });
  ann.pull(ben);
  ann.prune();
  expect([...ann.refused.values()]).toEqual(["only admins may set what a log keeps"]);
  expect(await ann.methods.retention({})).toEqual({ keeps: "all entries" });
  expect(await contents(ann)).toEqual(["a", "b", "c"]);
});

it("keeps the entries of a fork together", async () => {
  const ann = admin();
  const copy = admin();
  await append(ann, "a");
  await append(copy, "b");
  ann.pull(copy);
  await ann.methods.retain({ last: 1 });
  ann.prune();
  expect((await contents(ann)).toSorted()).toEqual(["a", "b"]);
});

it("shows no rule as an entry, and a copy warns of it", async () => {
  const ann = admin();
  await ann.methods.retain({ last: 5 });
  await append(ann, "a");
  const cursor = new Uint8Array(48);
  for (const request of [{}, { reverse: true }, { tail: 9 }, { cursor }])
    expect(await contents(ann, request)).toEqual(["a"]);
  expect(await contents(ann, { cursor: cursor.with(8, 0xff), reverse: true })).toEqual([]);
  expect(await ann.methods.count({})).toEqual({ count: 1n });
  const warnings: string[] = [];
  expect([...logstore.recreate!(ann.state.reader, (text) => warnings.push(text))]).toEqual([
    { content: utf8("a") },
  ]);
  expect(warnings).toEqual([
    "the copy keeps all entries, and not only the last 5 entries: set that again with retain",
  ]);
});

it("refuses an unclear rule, and any rule without a window", async () => {
  const { methods } = admin();
  for (const request of [{}, { last: 1, days: 1 }, { days: 1, all: true }])
    await expect(methods.retain(request)).rejects.toThrow("exactly one of last, days and all");
  await expect(methods.retain({ last: 100_001 })).rejects.toThrow("use days to keep more");
  await expect(replica("ben").methods.retain({ last: 1 })).rejects.toThrow("this log has no window");
});

it("reads a rule in an operation of schema 1 as older code does", () => {
  const op = { content: utf8("a"), keep: { last: 1, days: 0 } };
  expect([op, { content: op.content }].map(logstore.schemaOf!)).toEqual([2, 1]);
  expect(logstore.payloadOf!(1).fromBinary(logstoreV1.LogOp.toBinary(op))).not.toHaveProperty("keep");
});
