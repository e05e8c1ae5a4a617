/** The port to where a keeper has its teams. */
import type { BlobStorage } from "@lattice/files";
import type { StorePlace } from "@lattice/kernel";
import type { StoreId } from "@lattice/model";
import { INVENTORY_TABLES } from "@lattice/node";
import type { Storage } from "@lattice/storage";
import type { TeamRecord } from "./team-record.ts";

export const DEPOSITS_TABLE = "deposits";
/** Those of `TeamDisk.inventory`. */
export const TEAM_TABLES: readonly string[] = [...INVENTORY_TABLES, DEPOSITS_TABLE];

export interface KeeperDisk {
  records(): TeamRecord[];
  /** Also true for a team whose record is unusable. */
  has(id: string): boolean;
  /** Creates the team if necessary. Resolves when the record is durable. Calls for one team must not overlap. */
  write(record: TeamRecord): Promise<void>;
  open(id: string): TeamDisk;
  /** The team must be closed. Its backup stays. */
  remove(id: string): Promise<void>;
  /** Undefined if the keeper makes no backups. */
  readonly backup?: Backup | undefined;
}

export interface TeamDisk {
  readonly inventory: Storage;
  readonly placeOf: (id: StoreId) => StorePlace;
  readonly blobsOf: (id: StoreId) => BlobStorage;
}

export interface Backup {
  /** Whether the team has not been open since its last copy. */
  has(id: string): boolean;
  /** The team must be closed. A crash leaves the old copy or the new one. */
  copy(id: string): Promise<void>;
  remove(id: string): Promise<void>;
}
