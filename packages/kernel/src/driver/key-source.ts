/** What a keyring reads of a root store, whose system ops carry the keys. */
import type { Hash, IntentionId } from "@lattice/model";
import type { SystemState } from "@lattice/systemstore";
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
