/** The port to where a keeper has its teams. */
import type { BlobStorage } from "@lattice/files";
import type { StorePlace } from "@lattice/kernel";
import type { LatticeError, StoreId } from "@lattice/model";
import { INVENTORY_TABLES } from "@lattice/node";
import type { Storage } from "@lattice/storage";
import type { Terms } from "./accounts/customers.ts";
import type { TeamRecord } from "./team-record.ts";
import type { Bar } from "./team/bars.ts";

export const DEPOSITS_TABLE = "deposits";
/** Those of `TeamDisk.inventory`. */
export const TEAM_TABLES: readonly string[] = [...INVENTORY_TABLES, DEPOSITS_TABLE];

export interface KeeperDisk {
  records(onUnusable?: (id: string) => void): TeamRecord[];
  /** Also true for a team whose record is unusable, or that is missing. */
  has(id: string): boolean;
  /** Whether all files of a team are gone, although it was never removed. */
  isMissing?(id: string): boolean;
  /** An error while the place of all teams is gone. The disk then counts as full, and calls that use it throw this. */
  loss?(): LatticeError | undefined;
  /** Whether the disk has refused a write as read-only, and still does. It then counts as full. */
  isReadOnly?(): boolean;
  /** Creates the team if necessary. Resolves when the record is durable. Calls for one team must not overlap. */
  write(record: TeamRecord): Promise<void>;
  /** Comes before each `open` and `barsOf`, for a disk that must fetch the team first. */
  load?(id: string): Promise<void>;
  /** Whether the team has recently begun again without its logs, so that it has only what members have sent since. */
  hasLostLogs?(id: string): boolean;
  /** `onDamage` is called if a read finds any. The team must then close. */
  open(id: string, onDamage: (error: LatticeError) => void): TeamDisk;
  /** The team must be closed. Its backup stays. */
  remove(id: string): Promise<void>;
  /**
   * Returns one line for each damaged file. With `repairs`, the team must be closed, and its next opening keeps what is sound.
   * Without it, the team may be in use, and a line may then be wrong.
   */
  check(id: string, how: Checking & { readonly repairs: boolean }): Promise<string[]>;
  /** What must not go back in time. A write reaches all backups at once. Writes of one kind must not overlap. */
  barsOf(id: string): Lasting<Bar>;
  /** The same. A `Fleet` of several processes keeps them itself. */
  readonly terms?: Lasting<Terms>;
  freeBytes(): number;
  /** Undefined if the keeper makes no backups. */
  readonly backup?: Backup | undefined;
  /** Undefined unless the data has gone back in time. The keeper reads it at each join. */
  readonly restored?: Restored | undefined;
}

export interface Restored {
  /** The time of the backup. Later writes may be missing. */
  readonly fromMs: number;
  /** When a keeper first ran on it. */
  readonly atMs: number;
}

export interface Checking {
  readonly withFiles: boolean;
  /** Called if a read of a file was wrong and the next one right. */
  readonly onMisread?: ((path: string) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface Lasting<Item> {
  read(): Item[];
  /** `onSaved` is called before the backups get it, which can take long. */
  write(items: readonly Item[], onSaved?: () => void): Promise<void>;
}

export interface TeamDisk {
  readonly inventory: Storage;
  readonly placeOf: (id: StoreId) => StorePlace;
  readonly blobsOf: (id: StoreId) => BlobStorage;
  /** Removes what repairs have kept of the team's own files. The place of a store does that for its files. */
  readonly removeSetAside?: () => void;
}

export interface Backup {
  /** Whether its disk hangs, or has not been usable since. Calls then fail at once, and removals follow later. */
  readonly isStalled?: boolean;
  /** Whether it still lacks a removal or a decision of the operator, which a restore would undo. */
  readonly isBehind?: boolean;
  /** Whether the team has not been open since its last copy. */
  has(id: string): Promise<boolean>;
  /** The team may be open, but must not open or close meanwhile. A crash leaves the old copy, and so does damage, for which it throws `corrupt`. */
  copy(id: string, how: { readonly sharesNothing: boolean }): Promise<void>;
  copyTerms(): Promise<void>;
  /** Lists the teams that it has, and those whose copy has `failed`, so that a check of the backup notices if one is missing. */
  noteTeams(failed: readonly string[]): Promise<void>;
  /** Notes that the copies have all writes from before this time. */
  noteComplete(sinceMs: number): Promise<void>;
  /** Returns one line for each damaged file of the newest copy. A line may be wrong if that is replaced meanwhile. */
  check(id: string, signal: AbortSignal): Promise<string[]>;
  teams(): Promise<string[]>;
  /** Gives a closed team the databases and the parts of files that are missing. */
  refill(id: string): Promise<void>;
  /** Also from the earlier generations. */
  remove(id: string): Promise<void>;
  /** When the newest generation was made; 0 if there is none. */
  generationMs(): Promise<number>;
  /** Keeps the present copies as a generation, and deletes the oldest. Returns its directory. */
  addGeneration(nowMs: number): Promise<string>;
}
