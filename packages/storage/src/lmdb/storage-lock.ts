/**
 * Ensures that only one storage is open on a file, across processes, containers and programs.
 *
 *  1. The journal is locked from before the first read until everything is closed. Without a journal, the
 *     owner of the directory must ensure this.
 *  2. Other programs that use LMDB do not check that lock. But LMDB takes a shared lock on the first byte of its
 *     lock file in each process that has the file open. This class takes an exclusive lock on the same
 *     byte. That fails if another program has the file open, and programs that open it later wait in LMDB
 *     until this storage is closed.
 */
import { closeSync, existsSync, fstatSync, openSync, rmSync } from "node:fs";
import { dirname } from "node:path";
import { LatticeError } from "@lattice/model";
import { system } from "@lattice/system";
import { makeDirectory } from "../durable-files.ts";
import { isAt, openLocked } from "../locked-file.ts";
import { refuseNetworkDisk } from "../mounts/network-disk.ts";
import { toLatticeError } from "./fault.ts";

export interface StorageLockOptions {
  /** The LMDB file, which need not exist. */
  readonly path: string;
  /** The journal, if the storage has one. */
  readonly journal: string | undefined;
}

export class StorageLock {
  readonly #options: StorageLockOptions;
  readonly #journal: number | undefined;
  /** The descriptor of LMDB's lock file. */
  #shared: number | undefined;

  /** Throws `in-use`, or an error if a storage is impossible here. */
  constructor(options: StorageLockOptions) {
    const { path, journal } = options;
    this.#options = options;
    try {
      refuseNetworkDisk(dirname(path));
      makeDirectory(dirname(path));
      if (journal !== undefined) {
        this.#journal = openLocked(journal);
        if (this.#journal === undefined) throw inUse(path);
      }
      if (isOpenElsewhere(path)) throw inUse(path);
    } catch (error) {
      this.release();
      throw toLatticeError(error, { file: path });
    }
  }

  /** The descriptor of the locked journal, which stays open until `release`. */
  get journal(): number | undefined {
    return this.#journal;
  }

  /** Must be called each time after LMDB opens the file, or closes it for a while. Throws `in-use`. */
  opened(): void {
    const { path } = this.#options;
    if (this.#shared !== undefined && !isAt(lmdbLockPath(path), this.#shared)) {
      // `prepareLmdbLock` has replaced the file.
      closeSync(this.#shared);
      this.#shared = undefined;
    }
    this.#shared ??= openSync(lmdbLockPath(path), "r+");
    if (!system.lockLmdb(this.#shared)) throw inUse(path);
  }

  /** Must be called after LMDB has closed the file, because this also ends LMDB's own lock. */
  release(): void {
    if (this.#shared !== undefined) closeSync(this.#shared);
    if (this.#journal === undefined) return;
    // An empty journal was only created for the lock.
    const path = this.#options.journal!;
    if (fstatSync(this.#journal).size === 0 && isAt(path, this.#journal)) rmSync(path, { force: true });
    closeSync(this.#journal);
  }
}

/** Whether another process has an LMDB file open. This process must not have it open. */
function isOpenElsewhere(path: string): boolean {
  if (!existsSync(lmdbLockPath(path))) return false;
  const fd = openSync(lmdbLockPath(path), "r+");
  try {
    return !system.lockLmdb(fd);
  } finally {
    closeSync(fd);
  }
}

function lmdbLockPath(path: string): string {
  return `${path}-lock`;
}

function inUse(path: string): LatticeError {
  return new LatticeError("in-use", `${path} is in use by another process: stop that process first`, {
    details: { file: path },
  });
}
