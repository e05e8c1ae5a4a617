/** Implements the methods of `StoreService` that archive or destroy a store, or remove it from this node. */
import { storeIdOf } from "@lattice/model";
import type { Entry, LifecycleStatus, Node } from "@lattice/node";
import type { daemon, StoreServiceClient } from "@lattice/proto";
import type { Handlers, WithReasons } from "@lattice/rpc";
import { assertNoLateWrites } from "./late-writes.ts";
import { toStore } from "./store-message.ts";

type LifecycleHandlers = Pick<
  Handlers<StoreServiceClient>,
  "announceMove" | "archive" | "unarchive" | "destroy" | "delete" | "syncChildren"
>;

export function lifecycleHandlers(node: Node): LifecycleHandlers {
  return {
    announceMove: async ({ store, to, force }) => {
      if (force !== true) assertNoLateWrites(node, node.open(store), node.open(to));
      return await setStatus(node, store, "archived", node.resolve(to));
    },
    archive: ({ store }) => setStatus(node, store, "archived"),
    unarchive: ({ store }) => setStatus(node, store, "active"),
    destroy: async ({ store }, { signal }) => {
      const opened = node.open(store);
      const entry = node.entryOf(opened);
      const isTeam = opened.parent === undefined && !node.isOfAccount(entry);
      // Only an account has a list to take the team off.
      if (!isTeam || !node.hasAccount) return await setStatus(node, store, "destroyed");
      const warnings = await (await node.account()).destroyTeam(opened.genesisHash, signal);
      return { store: { ...toStore(node, entry), warnings } };
    },
    delete: async ({ store, force }, { signal }) => {
      await node.lifecycle.delete(node.resolve(store), { force, signal });
      return {};
    },
    syncChildren: async ({ store, pattern }) => {
      const opened = node.open(store);
      if (pattern !== "") await node.lifecycle.syncChildren(opened, pattern);
      const children = node.lifecycle
        .childrenOf(opened)
        .filter(({ genesisHash }) => node.teamOfData(storeIdOf(genesisHash)) === undefined);
      return {
        pattern: node.entryOf(opened).row.children ?? "all",
        children: children.map(({ name, firstName, isWanted, isHere, genesisHash }) => ({
          name,
          firstName,
          wanted: isWanted,
          here: isHere,
          storeId: storeIdOf(genesisHash),
        })),
      };
    },
  };
}

async function setStatus(
  node: Node,
  text: string,
  status: LifecycleStatus,
  successor?: Entry,
): Promise<WithReasons<daemon.ArchiveReply>> {
  const store = node.open(text);
  await node.lifecycle.setStatus(node.entryOf(store), status, successor);
  return { store: toStore(node, node.entryOf(store)) };
}
