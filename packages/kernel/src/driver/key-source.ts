/** What is read of an encrypted root store, whose system ops carry the keys and name the keepers. */
import type { Hash, IntentionId } from "@lattice/model";
import { mayAdminister, roleOfSystemOp, type SystemOpAt, type SystemState } from "@lattice/systemstore";
import type { Store } from "./store.ts";

export interface KeySource {
  readonly genesisHash: Hash;
  readonly system: SystemState;
  /** Changes whenever the system ops do. Undefined if the storage cannot tell. */
  version(): number | undefined;
  /** Whether the log has ops that `system` does not show yet, such as a removal. */
  isBehind(): boolean;
  isOnDisk(id: IntentionId): boolean;
  /** Resolves when all ops so far are folded and on disk. */
  settle(): Promise<void>;
}

/** Whether the author of a system op in a root was an admin, and no revocation has cut the op. */
export function isByAdmin({ system, replica }: Store, { id, author }: SystemOpAt): boolean {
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
    async settle() {
      await root.state?.rebuilt();
      await root.reconsider();
    },
  };
}
