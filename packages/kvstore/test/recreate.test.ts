import { sha256, utf8 } from "@lattice/model";
import { expect, it } from "vitest";
import { BATCH_BYTES_MAX, kvstore, VALUE_BYTES_MAX, type kvstoreV1 } from "@lattice/kvstore";
import { editedAndRemoved, inConflict, keys, put, remove, replica, text, type KvReplica } from "./replica.ts";

function opsOf(from: KvReplica): kvstoreV1.KvOp[] {
  return [...kvstore.recreate!(from.state.reader)] as kvstoreV1.KvOp[];
}

function copyOf(from: KvReplica): KvReplica {
  const copy = replica("copy");
  for (const op of opsOf(from)) copy.submit(op);
  return copy;
}

async function headsOf(on: KvReplica, key: string): Promise<(string | undefined)[]> {
  return (await on.methods.inspect({ key: utf8(key) })).heads.map(({ value }) => text(value));
}

it("writes only what keys have now", async () => {
  const ann = replica("ann");
  const file = { size: 9n, hash: sha256(utf8("list")) };
  for (const key of ["changed", "deleted"]) await put(ann, key, "secret");
  await put(ann, "changed", "");
  await remove(ann, "deleted");
  await ann.methods.put({ key: utf8("photo"), file });
  const writes = opsOf(ann).flatMap((op) => op.writes);
  expect(writes.map((write) => [text(write.key), text(write.value), write.file?.size])).toEqual([
    ["changed", "", undefined],
    ["photo", "", 9n],
  ]);
});

it("keeps all sides of a conflict, and shows the same one", async () => {
  expect(await headsOf(copyOf((await inConflict("k")).alice), "k")).toEqual(["of bob", "of alice"]);
  expect(await headsOf(copyOf((await editedAndRemoved("k")).alice), "k")).toEqual(["edited", undefined]);
});

it("puts many keys into one op, within its limit", async () => {
  const ann = replica("ann");
  const writes = Array.from({ length: 1200 }, (_, at) => ({ key: utf8(`k${at}`), value: utf8("v") }));
  await ann.methods.batch({ writes });
  expect(opsOf(ann).map((op) => op.writes.length)).toEqual([500, 500, 200]);
  for (const author of ["a", "b", "c"]) {
    const other = replica(author);
    for (const key of ["large", author]) await put(other, key, author.repeat(VALUE_BYTES_MAX));
    ann.pull(other);
  }
  for (const op of opsOf(ann)) expect(kvstore.payload.toBinary(op).length).toBeLessThan(BATCH_BYTES_MAX);
  const copy = copyOf(ann);
  expect(await keys(copy, { limit: 2000 })).toEqual(await keys(ann, { limit: 2000 }));
  expect(await headsOf(copy, "large")).toEqual(await headsOf(ann, "large"));
});
