/**
 * Where one store keeps its log, which is the source of truth, and its state, which can be rebuilt from the
 * log: a directory (`directoryPlace`), or the disk of a simulation.
 */
import type { LatticeError } from "@lattice/model";
import type { Storage } from "@lattice/storage";

/** The storage of one store. */
export interface StorePlace {
  /** The name of the log in messages. */
  readonly name: string;
  /** Whether there is a store. */
  exists(): boolean;
  /** Opens the log with the tables `LOG_TABLES`, or creates it. Throws `corrupt` or `in-use`. */
  openLog(): Storage;
  /** Opens a scratch copy of what is left of a log that `openLog` finds damaged. `removeNewLog` and `replaceLog` remove it. */
  salvageLog?(): Promise<Storage>;
  /** Opens the state. If it is damaged, replaces it with an empty one, since it can be rebuilt. */
  openState(tables: readonly string[], options?: StateOptions): Storage;
  removeState(): void;
  /** Changes each time the machine starts. Unsynced data may then be lost. */
  bootId(): string;
  /** Creates an empty log for `replaceLog`. Its `close()` rejects if the log is incomplete. */
  openNewLog(): Storage;
  /** Removes the new log after a rebuild that failed. */
  removeNewLog(): void;
  /** Atomically replaces the log with the new one. Both must be closed. `keepOld` renames the old one. */
  replaceLog(options: { keepOld: boolean }): void;
  /** Without it, a store with a window cannot follow checkpoints. */
  readonly archives?: Archives;
  /** The disk space that the store uses. */
  bytes(): number;
  /** The sizes of the log and of the state, without opening them. Recent writes may be missing. */
  fileSizes?(): { readonly logBytes: number; readonly stateBytes: number };
  /** Creates an empty state beside the real one. Without this method, a verification builds its state in memory. */
  openDraftState?(tables: readonly string[]): DraftState;
  /** Moves the log and the state out of the way and keeps them, so that the place is empty. The store must be closed. */
  setAside?(): void;
  /** Removes all files. The store must be closed. */
  remove?(): void;
  /** Removes the new log and the drafts that a dead process left. Requires that the log is open. */
  removeLeftovers?(): void;
}

/** The logs that checkpoints have replaced. Each is named by the time of its switch, in milliseconds. */
export interface Archives {
  /** Oldest first. */
  list(): number[];
  open(name: number): Storage;
  bytes?(name: number): number;
  remove(name: number): void;
  /** Like `StorePlace.replaceLog`, but the old log becomes an archive, and no other file keeps any of it. */
  replaceLog(name: number): Promise<void>;
  /** Removes what rebuilds and restores have kept of damaged logs and states. */
  removeSetAside?(): void;
}

/** Options of `StorePlace.openState`. */
export interface StateOptions {
  /** Whether the store was not closed. Damage may have crashed the process, so the whole state is checked first. */
  readonly hasCrashed: boolean;
  /** Called if the open state turns out to be damaged. It is removed, so the error has `details.remedy`. */
  readonly onDamage: (error: LatticeError) => void;
}

/** A second state, which a verification or a rebuild projects. */
export interface DraftState {
  readonly storage: Storage;
  /** Resolves when everything that the storage has written to its file is on disk. */
  sync(): Promise<void>;
  /** Makes it the state of the store. It must be closed and synced, and the old state removed. */
  replaceState(): void;
  /** Closes and removes it. */
  discard(): Promise<void>;
}
