/** Lattice: a key-value store on a complete node. */
import { setTimeout as delay } from "node:timers/promises";
import type { Store } from "@lattice/kernel";
import type { KvStoreClient } from "@lattice/kvstore";
import type { Runtime } from "@lattice/runtime";
import type { Contestant } from "./contestant.ts";
import { LOOPBACK } from "./loopback.ts";

const NAME = "entries";
const NONE: Uint8Array = new Uint8Array();

const TEAM = "team";
const DAY_MS = 86_400_000;

export const lattice: Contestant = contestant({ hasWindow: false });
/** The entries are in a child with a window. A checkpoint covers them all before the guest comes. */
export const latticeSnapshot: Contestant = contestant({ hasWindow: true });

function contestant({ hasWindow }: { hasWindow: boolean }): Contestant {
  return {
    durability: `signed; fdatasync before each write returns, so it survives a power failure${hasWindow ? "; syncs without its history" : ""}`,

    async openHost(directory) {
      const runtime = await open(directory);
      const { node, client } = runtime;
      const root = await node.createStore({ name: hasWindow ? TEAM : NAME, type: "", parent: undefined });
      if (hasWindow) await node.createStore({ name: NAME, type: "", parent: root.store, windowMs: DAY_MS });
      const { methods } = storeOf(runtime);
      return {
        write(entries) {
          const writes = entries.map(({ key, value }) => ({ key: Buffer.from(key), value }));
          return writes.length === 1 ? methods.put(writes[0]!) : methods.batch({ writes });
        },
        async serve() {
          if (hasWindow) await client.store.erase({ store: NAME });
          return { address: (await client.store.invite({ store: hasWindow ? TEAM : NAME })).token, id: NAME };
        },
      };
    },

    async openGuest(directory) {
      const runtime = await open(directory);
      return {
        async fetch({ address, count }) {
          for await (const _step of runtime.node.join(address));
          if (hasWindow) await syncChild(runtime);
          const shown = await storeOf(runtime).methods.count({ prefix: NONE });
          if (Number(shown.count) < count) throw new Error("the join ended before all entries were applied");
        },
        close: () => runtime.close(),
      };
    },

    async *readBack(directory) {
      const runtime = await open(directory);
      const all = { prefix: NONE, from: NONE, to: NONE, limit: 1000, reverse: false };
      let cursor = NONE;
      do {
        const { entries, next } = await storeOf(runtime).methods.list({ ...all, cursor });
        for (const { key, value } of entries) yield { key: Buffer.from(key).toString(), value };
        cursor = next;
      } while (cursor.length > 0);
      await runtime.close();
    },
  };
}

/** A join ends with the root. The node then finds its children. */
async function syncChild({ client }: Runtime): Promise<void> {
  while (!(await client.store.list({})).stores.some(({ name }) => name === NAME)) await delay(2);
  await client.store.sync({ store: NAME });
}

async function open(dataDirectory: string): Promise<Runtime> {
  // The processes of the other libraries do not load Lattice.
  const { openRuntime } = await import("@lattice/runtime");
  return openRuntime({ dataDirectory, listen: [{ host: LOOPBACK }], serve: false });
}

function storeOf({ node }: Runtime): Store<KvStoreClient> {
  return node.open(NAME) as Store<KvStoreClient>;
}
