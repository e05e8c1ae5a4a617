import { kvstore, type KvStoreClient } from "@lattice/kvstore";
import { utf8 } from "@lattice/model";
import type { Cache, QueryContext, StoreMethod, StoreType } from "@lattice/store";
import { expect, it } from "vitest";
import { temporaryDirectory } from "../../../../test/harness/temporary-directory.ts";
import { admit, openStore, syncStores, writeRevocation } from "../../src/index.ts";

it("a cached value is built once, follows the writes, and is built again after a cut", async () => {
  const calls: string[] = [];
  const count = kvstore.methods.get("count") as StoreMethod & { kind: "query" };
  const keys: Cache<object, { count: bigint }> = {
    build: (read) => {
      calls.push("build");
      const context = { read } as QueryContext<object>;
      return { ...(count.run(context, count.info.I.create()) as { count: bigint }) };
    },
    update: (value) => {
      calls.push("update");
      value.count += 1n;
    },
  };
  const cachedCount = { ...count, run: ({ cached }: QueryContext<object>) => ({ ...cached(keys) }) };
  const methods = new Map([...kvstore.methods, ["count", cachedCount]]);
  const type = Object.assign({ ...kvstore }, { methods }) as StoreType<KvStoreClient>;
  await using ann = await openStore({ directory: temporaryDirectory(), type });
  await using ben = await openStore({ directory: temporaryDirectory(), type, copyOf: ann });
  const counted = async () => [(await ann.methods.count({})).count, ...calls.splice(0)];
  await admit(ann, ben.author);
  await syncStores(ann, ben);
  expect(await counted()).toEqual([0n, "build"]);
  expect(await counted()).toEqual([0n]);
  await ann.methods.put({ key: utf8("a"), value: utf8("") });
  expect(await counted()).toEqual([1n, "update"]);
  await ben.methods.put({ key: utf8("b"), value: utf8("") });
  await syncStores(ann, ben);
  expect(await counted()).toEqual([2n, "update"]);
  await writeRevocation(ann, {
    member: ben.author,
    role: 0,
    nonce: new Uint8Array(16),
    children: [],
    sinceMs: 1,
  });
  expect(await counted()).toEqual([1n, "build"]);
});
