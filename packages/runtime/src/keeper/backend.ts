/** The seam between a complete keeper and where it has its teams: in its directory, or in the engines of several machines. */
import type { Metric } from "@lattice/http/metrics";
import type { BackupReport, Keeper, KeeperFigures, KeeperOptions } from "@lattice/keeper";
import type { Reason } from "@lattice/model";
import type { OpenedParts } from "../opened-parts.ts";
import type { KeeperKeys } from "./keeper-keys.ts";

export interface BackendOptions {
  readonly directory: string;
  readonly opened: OpenedParts;
  readonly warnings: Reason[];
  /** Without this, a start that fails removes the directory and the keys that it has made. */
  readonly keepDirectory: () => void;
}

/** A startBackend is checked before any key is made, and then starts the keeper. */
export type StartBackend = (options: Omit<KeeperOptions, "disk">, keys: KeeperKeys) => Promise<Backend>;

export interface Backend {
  readonly keeper: Keeper;
  figures(): KeeperFigures;
  freeBytes(): number;
  backUp(): Promise<BackupReport>;
  state?(): { readonly isReady: boolean; readonly outage: string | undefined };
  metrics?(): Metric[];
  /** Called when the start has succeeded. */
  keep?(): void;
}
