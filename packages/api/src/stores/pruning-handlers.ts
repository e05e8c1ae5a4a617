/** Implements the methods of `StoreService` for stores with a window. */
import { LatticeError } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { stateOf } from "@lattice/kernel/internal";
import type { Node } from "@lattice/node";
import type { daemon } from "@lattice/proto";

type Handler<Request> = (request: Request, options: { signal: AbortSignal }) => Promise<daemon.Window>;

export interface PruningHandlers {
  readonly prune: Handler<daemon.PruneRequest>;
  readonly erase: Handler<daemon.EraseRequest>;
  readonly keepArchives: Handler<daemon.KeepArchivesRequest>;
}

export function pruningHandlers(node: Node): PruningHandlers {
  return {
    prune: async ({ store, from, replace, force }, { signal }) =>
      toWindow(
        node,
        await node.pruning.prune(node.open(store), {
          from: from || undefined,
          replace: replace || undefined,
          force,
          signal,
        }),
      )!,
    erase: async ({ store, key, force }, { signal }) => {
      const opened = node.open(store);
      const before = key && deleting(opened, key);
      const erased = await node.pruning.erase(opened, { before, force, signal });
      node.assertErased(erased.store);
      return { ...toWindow(node, erased.store)!, warnings: erased.warnings };
    },
    keepArchives: async ({ store, keepMs, forever }) => {
      await node.pruning.keepArchives(
        node.open(store),
        forever ? Infinity : keepMs === undefined ? undefined : Number(keepMs),
      );
      return toWindow(node, await node.pruning.settled(node.open(store)))!;
    },
  };
}

/** Undefined for a store without a window. */
export function toWindow(node: Node, store: Store): daemon.Window | undefined {
  const status = node.pruning.status(store);
  if (status === undefined) return undefined;
  const {
    windowMs,
    checkpoint,
    checkpointMs,
    checkpointer,
    coveredCount,
    archiveCount,
    keepMs,
    erasedUntilMs,
  } = status;
  return {
    windowMs: BigInt(windowMs),
    checkpoint,
    checkpointMs: BigInt(checkpointMs),
    checkpointer: checkpointer ?? new Uint8Array(0),
    checkpointerName: checkpointer === undefined ? "" : node.membersOf(store).memberName(checkpointer),
    coveredCount: BigInt(coveredCount),
    archiveCount,
    ...(keepMs !== undefined && keepMs !== Infinity && { keepMs: BigInt(keepMs) }),
    keepsForever: keepMs === Infinity,
    erasedUntilMs: BigInt(erasedUntilMs ?? 0),
    isErasureHeld: status.isErasureHeld,
    warnings: [],
  };
}

function deleting({ type }: Store, key: Uint8Array): (store: Store) => Promise<unknown> {
  if (type.methods.get("delete")?.info.I.fields.some(({ name }) => name === "key") !== true)
    throw new LatticeError(
      "invalid-argument",
      `a ${type.type} has no keys: delete or overwrite the data first, then erase without a key`,
    );
  return (store) => stateOf(store).call("delete", { key });
}
