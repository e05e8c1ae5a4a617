/** Implements the methods of `StoreService` that archive or destroy a store, or remove it from this node. */
import { storeIdOf } from "@lattice/model";
import type { Entry, LifecycleStatus, Node } from "@lattice/node";
import type { daemon, StoreServiceClient } from "@lattice/proto";
import type { Handlers, WithReasons } from "@lattice/rpc";
import { toReadiness } from "../members/role-reply.ts";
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
    destroy: ({ store }) => setStatus(node, store, "destroyed"),
    delete: async ({ store, force }, { signal }) => {
      await node.lifecycle.delete(node.resolve(store), { force, signal });
      return {};
    },
    syncChildren: async ({ store, pattern }) => {
      const opened = node.open(store);
      if (pattern !== "") await node.lifecycle.syncChildren(opened, pattern);
      const children = node.lifecycle.childrenOf(opened);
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
  const members = node.membersOf(store);
  const outdated = members.memberKeys().filter((peer) => node.isOutdated(peer));
  return {
    store: toStore(node, node.entryOf(store)),
    outdated: outdated.map((peer) => toReadiness(members, { peer, readiness: "waiting" })),
  };
}
