/** What is read of an encrypted root store, whose system ops carry the keys and name the keepers. */
import type { Hash, IntentionId } from "@lattice/model";
import {
  isUncut,
  mayAdminister,
  roleOfSystemOp,
  type SystemOpAt,
  type SystemState,
} from "@lattice/systemstore";
import type { Store } from "./store.ts";

type Written = Pick<SystemOpAt, "id" | "author">;

export interface KeySource {
  readonly genesisHash: Hash;
  readonly system: SystemState;
  /** Changes whenever the system ops do. Undefined if the storage cannot tell. */
  version(): number | undefined;
  /** Whether the log has ops that `system` does not show yet, such as a removal. */
  isBehind(): boolean;
  isOnDisk(id: IntentionId): boolean;
  /** Whether its author had a role, and no revocation has cut it. A step down does not matter, because a thief can date one back. */
  isUncut(op: Written): boolean;
  /** Whether its author was an admin, and no revocation has cut it. */
  isByAdmin(op: Written): boolean;
  /** Resolves when all ops so far are folded and on disk. */
  settle(): Promise<void>;
}

/** Whether the author of a system op in a root was an admin, and no revocation has cut the op. */
export function isByAdmin({ system, replica }: Store, { id, author }: Written): boolean {
  const standing = system.standingOf(author);
  return !!standing && mayAdminister(roleOfSystemOp(standing, replica.projection.lineage.positionOf(id)));
}

export function keySourceOf(root: Store): KeySource {
  const { genesisHash, system, log, replica } = root;
  return {
    genesisHash,
    system,
    version: () => replica.projection.systemVersion(),
    isBehind: () => replica.projection.isSystemBehind,
    isOnDisk: (id) => (log.wseqOf(id) ?? Infinity) <= root.durableWseq,
    isUncut: ({ id, author }) =>
      isUncut(root.system.standingOf(author), replica.projection.lineage.positionOf(id)),
    isByAdmin: (op) => isByAdmin(root, op),
    async settle() {
      await root.state?.rebuilt();
      await root.reconsider();
    },
  };
}
