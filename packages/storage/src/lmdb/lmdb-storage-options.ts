import type { LatticeError } from "@lattice/model";
import type { Storage } from "../storage.ts";

/** Options of `openLmdbStorage`. */
export interface LmdbStorageOptions {
  /** The database file, beside which are its lock and journal. Its directory is created if necessary. */
  readonly path: string;
  /** All tables. Names must not start with "@". */
  readonly tables: readonly string[];
  readonly durability: "journal" | "lazy" | "checkpoint";
  /**
   * Keeps a checksum of each row, and adds them to a file that has none. A read then throws `corrupt` instead of returning
   * something wrong, and so does every use after it. Default: false.
   */
  readonly checksums?: boolean;
  /**
   * Opening verifies a file up to this size completely. With a journal, it verifies any file that was not closed, or is known to be
   * damaged. Default: 2 MiB with a journal, and otherwise any size with checksums.
   */
  readonly verifiedBytesMax?: number;
  /** Called once if an open storage with checksums finds damage, just before the error is thrown. */
  readonly onDamage?: (error: LatticeError) => void;
  /** Deletes a file that has shown such damage when it is closed. Windows cannot do that earlier. Default: false. */
  readonly removesDamagedFile?: boolean;
  /** What the owner does about such damage. It ends the message, and is `details.remedy`. */
  readonly remedy?: string;
  /** The overlay is merged when it takes about this much memory. */
  readonly overlayBytesMax?: number;
  /** The overlay is also merged when the journal exceeds this size. */
  readonly journalBytesMax?: number;
  /** Larger flushes are merged at once, because their data would otherwise be written twice. */
  readonly frameBytesMax?: number;
  /** After merges of this total size, another thread does them. See also `THREAD_START_FACTOR`. */
  readonly inPlaceBytesMax?: number;
  /** The file is mapped with this much address space beyond its size. It can grow further. */
  readonly spareMapBytes?: number;
  /**
   * Lets a process with hundreds of such storages close the file while it is unused, and open it again when it is needed. The
   * file must stay at its path. The storage stays locked. Default: false.
   */
  readonly closesIdleFile?: boolean;
  /** Small tables that stay in memory while the file is closed, so that reading them does not open it. Default: none. */
  readonly residentTables?: readonly string[];
  /**
   * Set if the file will be moved without its journal. `close()` then rejects if the disk is too full to
   * merge the journal. Default: false.
   */
  readonly isMovedAfterClose?: boolean;
  /** Whether `close()` waits until the file of a lazy storage is on disk. Default: true. */
  readonly syncsOnClose?: boolean;
  /** The path of another storage, without which nobody finds this one. While that is open, a flush needs it in place too. */
  readonly listedIn?: string;
  /** Called after each write that a flush waited for, with its duration in milliseconds. */
  readonly onFlush?: (durationMs: number) => void;
}

/** A storage over an LMDB file. */
export interface LmdbStorage extends Storage {
  /** The approximate size of the next merge. A lazy storage would lose this much in a crash. */
  bytesPending(): number;
}
