/** A store in a directory: `intentions/log.db` and `state/state.db`. */
import { close, existsSync, linkSync, openSync, readdirSync, rmSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { advice, LatticeError, reason, systemRandom, toHex, type Random } from "@lattice/model";
import {
  makeDirectory,
  openLmdbStorage,
  removeLmdbJournal,
  removeLmdbStorage,
  renameDurably,
  salvageLmdbStorage,
  syncInBackground,
  type Storage,
} from "@lattice/storage";
import { system } from "@lattice/system";
import { SYSTEM_TABLES } from "@lattice/systemstore";
import type { DraftState, StateOptions, StorePlace } from "../base/place.ts";
import { LOG_TABLES } from "../base/tables.ts";

/** Keys of the state arrive in random order, so larger merges touch fewer pages. */
const STATE_OVERLAY_BYTES = 3 << 20;
/** A node often reads names, members, invites, tips and progress in all its stores, which must not open their files. */
const WHEN_IDLE = { closesIdleFile: true, residentTables: [...SYSTEM_TABLES, "tips", "meta"] };
/** Checking a larger state would delay the opening. Its rows are checked as they are read. */
const VERIFIED_BYTES_MAX = 2 << 20;
const DRAFT_PREFIX = "draft-";
const ARCHIVE = /^archive-(\d+)\.db$/;
const SET_ASIDE = /^((log|archive-\d+)\.db\.)?damaged-\d+$/;
/** Smaller files are freed at once. */
const LARGE_FILE_BYTES = 16 << 20;

export interface StorePaths {
  readonly log: string;
  readonly state: string;
}

/** Returns the database files of a store in `directory`. */
export function storePaths(directory: string): StorePaths {
  const folders = { intentions: join(directory, "intentions"), state: join(directory, "state") };
  return { log: join(folders.intentions, "log.db"), state: join(folders.state, "state.db") };
}

/** Removes the log and the state, and leaves the other files of the directory. */
export function removeStoreIn(directory: string): void {
  const { log, state } = storePaths(directory);
  for (const path of [state, log]) remove(path);
}

export interface DirectoryPlaceOptions {
  /** Called after each write of the log to disk, with its duration in milliseconds. */
  readonly onFlush?: ((durationMs: number) => void) | undefined;
  /** Gives the log checksums, and is called if a read finds damage in it. Nothing then works until a rebuild. */
  readonly onLogDamage?: (error: LatticeError) => void;
  /** The directory of an earlier copy, from which a rebuild takes the records on damaged pages. No write may have been redated since. */
  readonly backup?: string | undefined;
  /** Instead of `backup`: copies its log to this path, if it can. */
  readonly fetchBackup?: ((path: string) => Promise<void>) | undefined;
  /** The database of a node that lists the store. If that is deleted or replaced, the log takes no more writes. */
  readonly listedIn?: string;
  /** Called if a state is replaced at opening because it is damaged. */
  readonly onRepair?: (text: string) => void;
}

/** Returns the place of a store in a directory. Opening the log creates the directory. */
export function directoryPlace(
  directory: string,
  random: Random = systemRandom,
  { onFlush, onLogDamage, onRepair, backup, fetchBackup, listedIn }: DirectoryPlaceOptions = {},
): StorePlace {
  const paths = storePaths(directory);
  const fresh = `${paths.log}.new.db`;
  const salvaged = `${paths.log}.salvaged.db`;
  const openLog = (path: string, { isMovedAfterClose = false } = {}): Storage => {
    for (const name of ["intentions", "state"]) {
      makeDirectory(join(directory, name));
    }
    const tables = [...LOG_TABLES];
    return openLmdbStorage({
      path,
      tables,
      durability: "journal",
      isMovedAfterClose,
      ...WHEN_IDLE,
      ...(onFlush && { onFlush }),
      ...(listedIn !== undefined && { listedIn }),
      ...(onLogDamage && { checksums: true, onDamage: onLogDamage }),
    });
  };
  return {
    name: paths.log,
    exists: () => (statSync(paths.log, { throwIfNoEntry: false })?.size ?? 0) > 0,
    openLog: () => {
      removeUnfinishedArchive(paths.log);
      try {
        return openLog(paths.log);
      } catch (cause) {
        const { code, message, details } = LatticeError.from(cause);
        if (code !== "corrupt" || details["part"] === undefined) throw cause;
        const rebuild = advice("rebuild", "rebuild the store");
        throw new LatticeError(
          code,
          reason`${message}; ${rebuild} to keep the intact part and fetch the rest from other members`,
          { cause, details },
        );
      }
    },
    salvageLog: async () => {
      remove(salvaged);
      const copy = openLmdbStorage({
        path: salvaged,
        tables: [...LOG_TABLES],
        durability: "lazy",
        syncsOnClose: false,
      });
      const fetched = `${paths.log}.earlier.new.db`;
      try {
        await fetchBackup?.(fetched);
        const earlier = {
          path: backup === undefined ? fetched : storePaths(backup).log,
          tables: ["witness", "snapshot"],
        };
        await salvageLmdbStorage(copy, {
          path: paths.log,
          tables: LOG_TABLES,
          selfChecked: ["witness"],
          earlier,
        });
        return copy;
      } catch (error) {
        // The file is removed, so writes that fail do not matter.
        await copy.close().catch(() => undefined);
        remove(salvaged);
        throw error;
      } finally {
        remove(fetched);
      }
    },
    openState: (tables, given) => openState(paths.state, tables, { ...given, onRepair }),
    removeState: () => remove(paths.state),
    // Without an id, each start counts as one of the machine.
    bootId: () => system.bootId() ?? `unknown-${toHex(random.bytes(8))}`,
    openNewLog: () => {
      remove(fresh);
      return openLog(fresh, { isMovedAfterClose: true });
    },
    removeNewLog: () => [fresh, salvaged].forEach(remove),
    replaceLog: ({ keepOld }) => {
      if (keepOld) linkSync(paths.log, unusedName(`${paths.log}.damaged`));
      // Closing the new log merged its journal, so it is a single file, and a log exists at every moment. The
      // old journal does not match the new file and is ignored.
      freeInBackground(paths.log, () => renameDurably(fresh, paths.log));
      removeLmdbStorage(fresh);
      remove(salvaged);
    },
    archives: {
      list: () => archiveNames(paths.log),
      open: (name) => openLog(archivePath(paths.log, name)),
      bytes: (name) => sizeOf(archivePath(paths.log, name)),
      remove: (name) => remove(archivePath(paths.log, name)),
      replaceLog: async (name) => {
        // This merges the journal, which would otherwise keep old writes beside the new log.
        await openLog(paths.log, { isMovedAfterClose: true }).close();
        removeLmdbJournal(paths.log);
        linkSync(paths.log, archivePath(paths.log, name));
        renameDurably(fresh, paths.log);
        removeLmdbStorage(fresh);
      },
      removeSetAside: () => {
        for (const folder of [directory, dirname(paths.log)])
          for (const name of readdirSync(folder).filter((each) => SET_ASIDE.test(each)))
            rmSync(join(folder, name), { recursive: true, force: true });
      },
    },
    bytes: () => directoryBytes(directory),
    fileSizes: () => ({ logBytes: sizeOf(paths.log), stateBytes: sizeOf(paths.state) }),
    openDraftState: (tables) => openDraftState(paths.state, tables),
    setAside: () => {
      // Without a log, the state may be the only copy of the data. The folder of the log also has its journal.
      const folders = [paths.state, paths.log]
        .map((path) => dirname(path))
        .filter((each) => existsSync(each));
      if (folders.length === 0) return;
      const aside = unusedName(join(directory, "damaged"));
      makeDirectory(aside);
      for (const folder of folders) renameDurably(folder, join(aside, basename(folder)));
    },
    remove: () => {
      for (const path of [paths.state, paths.log]) remove(path);
      rmSync(directory, { recursive: true, force: true });
    },
    removeLeftovers: () => {
      [fresh, salvaged].forEach(remove);
      const folder = dirname(paths.state);
      for (const name of readdirSync(folder).filter((each) => each.startsWith(DRAFT_PREFIX))) {
        const path = join(folder, name);
        freeInBackground(path, () => rmSync(path, { force: true }));
      }
    },
  };
}

function archivePath(log: string, name: number): string {
  return join(dirname(log), `archive-${name}.db`);
}

function archiveNames(log: string): number[] {
  const names = existsSync(dirname(log)) ? readdirSync(dirname(log)) : [];
  return names
    .flatMap((name) => ARCHIVE.exec(name)?.[1] ?? [])
    .map(Number)
    .sort((a, b) => a - b);
}

/** A crash in the middle of a switch leaves the log with a second name. Windows cannot remove that while the log is open. */
function removeUnfinishedArchive(log: string): void {
  const name = archiveNames(log).at(-1);
  if (name === undefined || !existsSync(log)) return;
  const inodeOf = (path: string): bigint => statSync(path, { bigint: true }).ino;
  if (inodeOf(archivePath(log, name)) === inodeOf(log)) rmSync(archivePath(log, name));
}

function openDraftState(state: string, tables: readonly string[]): DraftState {
  const path = join(dirname(state), `${DRAFT_PREFIX}${toHex(systemRandom.bytes(6))}.db`);
  const storage = openLmdbStorage({
    path,
    tables,
    durability: "lazy",
    checksums: true,
    overlayBytesMax: STATE_OVERLAY_BYTES,
    syncsOnClose: false,
  });
  return {
    storage,
    sync: () => syncInBackground(path),
    replaceState: () => {
      renameDurably(path, state);
      remove(path);
    },
    discard: async () => {
      // The file is removed, so writes that fail do not matter.
      await storage.close().catch(() => undefined);
      remove(path);
    },
  };
}

function remove(path: string): void {
  freeInBackground(path, () => removeLmdbStorage(path));
}

/** Freeing a large file takes long. It happens when the last descriptor is closed, which another thread does. */
function freeInBackground(path: string, unlink: () => void): void {
  if (!system.replacesOpenFiles || sizeOf(path) < LARGE_FILE_BYTES) return unlink();
  const fd = openSync(path, "r");
  try {
    unlink();
  } finally {
    close(fd, () => undefined);
  }
}

function openState(
  path: string,
  tables: readonly string[],
  options: Partial<StateOptions> & { readonly onRepair: DirectoryPlaceOptions["onRepair"] },
): Storage {
  const open = () =>
    openLmdbStorage({
      path,
      tables: [...tables],
      durability: "lazy",
      checksums: true,
      verifiedBytesMax: options.hasCrashed === true ? Infinity : VERIFIED_BYTES_MAX,
      remedy: "it is rebuilt from the log when the store opens again",
      removesDamagedFile: true,
      ...(options.onDamage && { onDamage: options.onDamage }),
      overlayBytesMax: STATE_OVERLAY_BYTES,
      ...WHEN_IDLE,
    });
  try {
    return open();
  } catch (error) {
    const { code, message } = LatticeError.from(error);
    if (code !== "corrupt") throw error;
    options.onRepair?.(`${message}; it is rebuilt from the log`);
    removeLmdbStorage(path);
    return open();
  }
}

/** Adds the first number that is free. */
function unusedName(path: string): string {
  let copy = 1;
  while (existsSync(`${path}-${copy}`)) copy += 1;
  return `${path}-${copy}`;
}

function sizeOf(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.size ?? 0;
}

function directoryBytes(directory: string): number {
  const files = readdirSync(directory, { recursive: true, withFileTypes: true }).filter((entry) =>
    entry.isFile(),
  );
  // Chunks of files come and go meanwhile.
  return files.reduce((sum, file) => sum + sizeOf(join(file.parentPath, file.name)), 0);
}
