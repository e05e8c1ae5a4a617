/** What a caller says about a store that it wants to create. `StoreFactory` creates it. */
import type { Store } from "@lattice/kernel";

export interface NewStore {
  readonly name: string;
  /** The name of a store type. If it is empty, the store gets the node's default. */
  readonly type: string;
  /** Undefined for a root store. */
  readonly parent: Store | undefined;
  /** How long a child keeps its writes before a checkpoint may replace them. Default: for ever. */
  readonly windowMs?: number | undefined;
  /** For a root. A child is encrypted if its root is. Default: false. */
  readonly isEncrypted?: boolean | undefined;
}
