/**
 * An *ending* says that a store was destroyed, or that the team has removed this keeper. Core.
 *
 * Endings are saved with the bars, outside the log. The device that made one often deletes its copy, so after a restore
 * nobody may be left to send the op again.
 */
import type { Store } from "@lattice/kernel";
import { fromHex, toHex, type IntentionId, type PubKey } from "@lattice/model";
import type { KeeperList } from "@lattice/node/internal/keeper";
import { weaver } from "@lattice/proto";

export interface Ending {
  readonly ended: "store" | "keeper";
  /** The genesis hash of the store, or the identity of the keeper, in hex. */
  readonly key: string;
  readonly opId: string;
  /** When the op has arrived here. */
  readonly sinceMs: number;
  readonly by?: Author;
}

/** In hex. */
interface Author {
  readonly key: string;
  /** The op that has given the key its role. */
  readonly changeId: string;
}

export interface RootLog {
  readonly root: Store;
  readonly keepers: KeeperList;
}

/**
 * Whether the log lacks the op. In case that is lost for good, a later change of the keepers overrides a removal, and a
 * revocation of the author overrides any ending.
 */
export function isAhead({ ended, opId, by }: Ending, { root, keepers }: RootLog): boolean {
  const id = fromHex(opId) as IntentionId;
  if (root.history.has(id) || root.system.op(id) !== undefined) return false;
  if (by !== undefined && isRevoked(root, by)) return false;
  const changeId = ended === "keeper" ? keepers.changeId() : undefined;
  return changeId === undefined || toHex(changeId) < opId;
}

/** Such a revocation has cut the op, because the log would have the op if the revoker had seen it. */
function isRevoked({ system }: Store, { key, changeId }: Author): boolean {
  const change = system.lastChangeOf(fromHex(key) as PubKey);
  return change?.kind === "cut" || (change?.kind === "revocation" && toHex(change.id) > changeId);
}

/** Those that the log shows. One that a revocation has cut is not among them. */
export function endingsIn({ root, keepers }: RootLog, self: PubKey, nowMs: number): Ending[] {
  const ending = (ended: Ending["ended"], key: Uint8Array, id: Uint8Array): Ending => ({
    ended,
    key: toHex(key),
    opId: toHex(id),
    sinceMs: root.history.local.get(id as IntentionId)?.wallMs ?? nowMs,
    ...authorOf(root, id as IntentionId),
  });

  const endings = root.system
    .statuses()
    .filter(({ status }) => status === weaver.Status.DESTROYED)
    .map(({ genesisHash, id }) => ending("store", genesisHash, id));
  const removalId = keepers.isFormer(self) ? keepers.changeId() : undefined;
  return removalId === undefined ? endings : [...endings, ending("keeper", self, removalId)];
}

function authorOf({ system }: Store, opId: IntentionId): Pick<Ending, "by"> {
  const author = system.op(opId)?.author as PubKey | undefined;
  const change = author && system.lastChangeOf(author);
  return change === undefined ? {} : { by: { key: toHex(author!), changeId: toHex(change.id) } };
}
