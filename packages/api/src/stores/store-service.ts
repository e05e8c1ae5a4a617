/** Implements `StoreService`. */
import { stateOf } from "@lattice/kernel/internal";
import { LatticeError } from "@lattice/model";
import { markKeysOf, renameStore, type Node } from "@lattice/node";
import { daemon, StoreServiceClient } from "@lattice/proto";
import type { ServiceHandlers } from "@lattice/rpc";
import { implementService } from "@lattice/rpc/serving";
import { listActivity } from "../activity/list-activity.ts";
import { listHolders } from "../activity/list-holders.ts";
import { backupHandlers } from "../files/backup-handlers.ts";
import { creationHandlers } from "./creation-handlers.ts";
import { explain } from "./explain.ts";
import { fileHandlers } from "../files/file-handlers.ts";
import { lifecycleHandlers } from "./lifecycle-handlers.ts";
import { logHandlers } from "./log-handlers.ts";
import { watchNotices } from "../notices/notice-handlers.ts";
import { OF_STORES, operationHandlers } from "../operations/run-operation.ts";
import { listPeers, why } from "../members/peers.ts";
import { callAt, restoreStore, revertWrites } from "../calls/past-handlers.ts";
import { pipeline } from "../calls/pipeline.ts";
import { pruningHandlers } from "./pruning-handlers.ts";
import { receiptsReply } from "../members/receipts-reply.ts";
import { openBoth } from "../teams/resolve-team.ts";
import { listStores } from "./list-stores.ts";
import { toStore } from "./store-message.ts";
import { statusOf } from "./store-status.ts";
import { syncStore } from "./sync-store.ts";
import { upgradeStore } from "./upgrade-store.ts";
import { verifyFamily } from "./verify-store.ts";
import { waitForMembers } from "../members/wait-for-members.ts";

export function storeService(node: Node): ServiceHandlers<StoreServiceClient> {
  return implementService(StoreServiceClient, {
    ...creationHandlers(node),
    pipeline: (request, { signal }) => pipeline(node, request, signal),
    callAt: (request, { signal }) => callAt(node, request, signal),
    restore: (request, { signal }) => restoreStore(node, request, signal),
    revert: (request, { signal }) => revertWrites(node, request, signal),
    ...backupHandlers(node),
    ...fileHandlers(node),
    ...operationHandlers(node, OF_STORES),
    ...lifecycleHandlers(node),
    ...pruningHandlers(node),
    ...logHandlers(node),
    list: async (request) => listStores(node, request),
    resolve: async ({ store }) => toStore(node, node.resolve(store)),
    status: async ({ store }) => {
      await node.noticeClock();
      return statusOf(node, store, await receiptsReply(node, node.open(store)));
    },
    setName: async ({ store, name }) => {
      const opened = node.open(store);
      if (opened.parent === undefined && name !== opened.system.name() && node.hasAccount)
        (await node.account()).assertNameIsFree(name);
      await renameStore(opened, name);
      return { warnings: node.nameClashes.of(node.entryOf(opened)) };
    },
    sync: ({ store }, { signal }) => syncStore(node, store, signal),
    verify: async ({ store }, { signal }) => verifyFamily(node, node.open(store), signal),
    listTasks: async () => ({
      tasks: node.tasks().map((task) => ({
        ...task,
        storeId: node.teamOfData(task.storeId)?.row.id ?? task.storeId,
        done: BigInt(task.done),
        total: BigInt(task.total),
      })),
    }),
    rebuild: ({ store }, { signal }) => rebuildBoth(node, store, signal),
    upgrade: async (request) => upgradeStore(node, openBoth(node, request.store), request),
    activity: (request, { signal }) => listActivity(node, request, signal),
    holders: (request, { signal }) => listHolders(node, request, signal),
    digest: async ({ store }, { signal }) => {
      const opened = node.open(store);
      const state = stateOf(opened);
      const read = (): daemon.DigestReply => {
        const { count, fingerprint } = opened.history.local.summary();
        return {
          digest: state.digest(),
          tables: state.tableSums().map(({ table, sum }) => ({ table, rowCount: sum.count, sum: sum.sum() })),
          intentionCount: BigInt(count),
          fingerprint,
        };
      };
      return await state.readComplete(read, { signal });
    },
    explain: async ({ store, subject }) => explain(node, node.open(store), subject),
    markKeys: async ({ store, ...table }) => {
      const opened = node.open(store);
      return { keys: await markKeysOf(node.rootOf(opened), { ...table, storeId: opened.id }) };
    },
    why: (request, { signal }) => why(node, request, signal),
    listPeers: async ({ store, ...paging }) => listPeers(node, node.open(store), paging),
    receipts: async ({ store, awayMs, refresh, brief, member }) => {
      if (refresh) await node.custody.refresh(node.open(store));
      await node.whenSwitched(store);
      if (brief) return daemon.ReceiptsReply.create();
      return await receiptsReply(node, node.open(store), { awayMs: Number(awayMs), member });
    },
    watchNotices: (request, { signal }) => watchNotices(node, request, signal),
    wait: (request, { signal }) => waitForMembers(node, request, signal),
    resumeWrites: async ({ store }) => ({ storeCount: await node.returns.resume(node.open(store)) }),
  });
}

/** The root comes first, because only an open root says which child has the data. */
async function rebuildBoth(node: Node, text: string, signal: AbortSignal): Promise<daemon.RebuildReply> {
  const root = await node.rebuild(node.resolve(text), { signal });
  const data = node.dataChildOf(root.entry);
  const results = data === undefined ? [root] : [root, await node.rebuild(data, { signal })];
  const stores = results.map(({ entry }) => {
    if (entry.store === undefined) throw new LatticeError("failed-precondition", entry.problem);
    return entry.store;
  });
  return {
    intentionCount: BigInt(stores.reduce((sum, { history }) => sum + history.local.summary().count, 0)),
    stateDigest: stateOf(stores.at(-1)!).digest(),
    lost: results.flatMap((rebuild) => rebuild.log.lost),
  };
}
