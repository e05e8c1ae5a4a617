/**
 * The interface between `openKeeper` and the *backend* in which a keeper has its teams. There are two:
 * `directoryBackend` for one process with its own directory, and `fleetBackend` for several processes that share
 * PostgreSQL and a bucket.
 *
 * A backend starts in two steps. Its function first checks the options and the directory, before any key is made, so
 * that a wrong setup gets no new identity. It returns a `StartBackend`, which runs once the keys and the transport
 * exist.
 */
import type { Metric } from "@lattice/http/metrics";
import type { BackupReport, Keeper, KeeperFigures, KeeperOptions } from "@lattice/keeper";
import type { Reason } from "@lattice/model";
import type { OpenedParts } from "../opened-parts.ts";
import type { KeeperKeys } from "./keeper-keys.ts";

export interface BackendOptions {
  /** The keeper's data directory, which this process has locked. */
  readonly directory: string;
  /** The backend adds what it opens. That is closed in reverse order when the keeper stops, or if its start fails. */
  readonly opened: OpenedParts;
  /** The backend adds the problems that do not prevent the start. */
  readonly warnings: Reason[];
  /**
   * A start that fails removes the directory and the keys that it has made. The backend calls this to prevent that, as
   * a fleet does before its database learns the keys.
   */
  readonly keepDirectory: () => void;
  /** Whether the path still leads to the directory that this process has locked. */
  readonly isInPlace: () => boolean;
}

export type StartBackend = (options: Omit<KeeperOptions, "disk">, keys: KeeperKeys) => Promise<Backend>;

/** A keeper that runs, with all that differs between the backends. */
export interface Backend {
  readonly keeper: Keeper;
  /** The counts for the metrics. In a fleet, the totals are those of all processes, unlike in `keeper.figures()`. */
  figures(): KeeperFigures;
  /** The free space on the local disk. */
  freeBytes(): number;
  /** Makes a backup now. Rejects if the keeper has no directory for backups. */
  backUp(how: { readonly isNew: boolean }): Promise<BackupReport>;
  /** Whether the backup could not be opened or written, and has not been complete since. */
  isBackupFailing?(): boolean;
  /**
   * Whether a proxy should send connections to this process. `outage` describes a failure of the database, the bucket
   * or another process. Default: it is ready, and nothing fails.
   */
  health?(): { readonly isReady: boolean; readonly outage: string | undefined };
  /** The metrics that only this backend has. */
  metrics(): Metric[];
  /**
   * `openKeeper` calls this when the whole start has succeeded. The backend then keeps what it has made outside the
   * data directory, such as the keys in a backup.
   */
  noteStarted?(): void;
}
