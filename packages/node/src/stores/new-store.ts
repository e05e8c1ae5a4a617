import type { Store } from "@lattice/kernel";

export interface NewStore {
  readonly name: string;
  readonly type: string;
  /** Undefined for a root store. */
  readonly parent: Store | undefined;
  /** How long a child keeps its writes before a checkpoint may replace them. Default: for ever. */
  readonly windowMs?: number | undefined;
  /** For a root. A child is encrypted if its root is. Default: false. */
  readonly isEncrypted?: boolean | undefined;
}
