/** What tests of old data share: they connect two recorded nodes, and wait for the migration. */
import { expect } from "vitest";
import { toHex } from "../../packages/model/src/index.ts";
import type { Daemon } from "../harness/daemons/index.ts";
import { until } from "../harness/until.ts";

const NEWEST_SCHEMAS: Readonly<Record<string, number>> = {
  "core:kvstore": 2,
  "core:logstore": 2,
  "core:rows": 2,
};

/** Both have other ports than they had then. */
export async function connect(node: Daemon, other: Daemon): Promise<void> {
  const { addresses } = await other.json<{ addresses: string[] }>("node", "status");
  await node.answer("peer", "connect", `127.0.0.1:${addresses.at(-1)!.split("/")[4]}`);
}

/** Waits until each store of the first node has the newest level and schema, on all nodes that have it. */
export async function untilMigrated(...nodes: readonly Daemon[]): Promise<void> {
  // The other nodes may have stores of their own, whose members are offline.
  let ids: ReadonlySet<string> | undefined;
  for (const node of nodes) {
    await using client = await node.connect();
    await until(async () => {
      const { stores } = await client.store.list({});
      ids ??= new Set(stores.map(({ id }) => toHex(id)));
      for (const { id, name, type } of stores.filter((each) => ids!.has(toHex(each.id)))) {
        const { level, schema, forkCount } = await client.store.status({ store: toHex(id) });
        const newest = { name, level: 4, schema: NEWEST_SCHEMAS[type] ?? 1, forkCount: 0 };
        expect({ name, level, schema, forkCount }).toEqual(newest);
      }
    });
  }
}
