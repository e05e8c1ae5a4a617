import type { ClusterClientOptions } from "../../client/index.ts";

export interface ImportOptions {
  /** The etcd. If it has users, this one needs the role root. */
  readonly source: ClusterClientOptions;
  /** A Lattice cluster that never had a key or an op of a store, or that is importing from this etcd. */
  readonly target: ClusterClientOptions;
  /** Once the cluster has caught up, stop writes to etcd and let the cluster serve. Otherwise, follow until aborted. */
  readonly switches?: boolean | undefined;
  readonly skipsHashCheck?: boolean | undefined;
  readonly onEvent?: ((event: ImportEvent) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
}

export type ImportEvent =
  | { readonly kind: "downloading"; readonly bytes: number }
  | { readonly kind: "copying" | "following"; readonly revision: number; readonly sourceRevision: number }
  | { readonly kind: "copied" | "caught-up" | "verified" | "fenced"; readonly revision: number }
  | { readonly kind: "warning"; readonly text: string };

export interface ImportResult {
  /** The last revision of etcd. The first write to the cluster gets the next one. */
  readonly revision: number;
}
