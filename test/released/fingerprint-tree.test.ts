/** Release 0.1 neither writes nor updates the fingerprint tree. */
import { expect, it } from "vitest";
import type { Store } from "../../packages/kernel/src/index.ts";
import { INDEX_STEP_COUNT } from "../../packages/kernel/src/base/limits.ts";
import { idHash, SetSum, toHex, utf8 } from "../../packages/model/src/index.ts";
import { openRuntime, type Runtime } from "../../packages/runtime/src/index.ts";
import { KeyValues, newNode, temporaryDirectory } from "../harness/daemons/index.ts";

function open(dataDirectory: string): Promise<Runtime> {
  return openRuntime({ dataDirectory, listen: [{ host: "127.0.0.1" }], serve: false });
}

async function expectRightTree(store: Store): Promise<void> {
  await store.readOfferedIds((tree) => {
    const ids = [...store.log.ids()];
    expect([...tree.ids(undefined, undefined)].map((id) => toHex(id))).toEqual(ids.map((id) => toHex(id)));
    for (let from = 0; from < ids.length; from += 199) {
      const sum = new SetSum();
      for (const id of ids.slice(from, from + 500)) sum.add(idHash(id));
      expect(tree.sum(ids[from], ids[from + 500]).encode()).toEqual(sum.encode());
    }
  });
}

it("a store of release 0.1 gets its tree while it answers, and keeps it right if that release writes again", async () => {
  const directory = temporaryDirectory();
  const released = newNode({ directory, release: "0.1" });
  await released.start();
  await released.answer("store", "create", "notes", "--root");
  {
    await using values = await KeyValues.connect(released);
    await values.putMany(INDEX_STEP_COUNT + 100);
  }
  await released.kill();

  let count = 0;
  {
    await using host = await open(directory);
    await using guest = await open(temporaryDirectory());
    const store = host.node.open("notes");
    const hasTree = (): boolean => store.logRows.table("fingerprints").count() > 0;
    expect(hasTree()).toBe(false);
    // Only a store with a peer needs a tree.
    const { token } = await host.client.store.invite({ store: "notes" });
    const joining = (async () => {
      for await (const _step of guest.node.join(token));
    })();
    const writes: Promise<object>[] = [];
    while (store.replica.offeredIds.isFarBehind) {
      if (hasTree()) {
        expect(await store.call("get", { key: utf8("many-1") })).toMatchObject({
          value: utf8("1".repeat(20)),
        });
        if (writes.length === 0) writes.push(store.call("put", { key: utf8("meanwhile"), value: utf8("v") }));
      }
      await store.turn();
    }
    expect(await Promise.all(writes)).toHaveLength(1);
    await joining;
    await expectRightTree(store);
    await guest.close();
    count = store.log.head.wseq;
  }

  await released.answer("--embedded", "put", "later", "v");
  await using host = await open(directory);
  expect(host.node.open("notes").log.head.wseq).toBe(count + 1);
  await expectRightTree(host.node.open("notes"));
});
