/**
 * Where one store keeps its files while a process of a fleet owns its team: a `StorePlace` in the team's local cache.
 *
 * The store's logs must outlast the cache. So each write, rename and removal of a log is also *recorded*: it goes into
 * the *frames*, the lists of changes that the owner commits to PostgreSQL. The store's state follows from its log, so
 * it stays in the cache alone. The `fence` is this process's right to change the team. When it ends, the cache is
 * deleted.
 */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { directoryPlace, type StorePlace } from "@lattice/kernel";
import { encodeChange, type FileChange } from "../frames/frame.ts";
import { RecordedStorage, type Recording } from "./recorded-storage.ts";

const ARCHIVE = /archive-(\d+)\.db$/;
/** Matches the damaged logs that a repair has kept. They are numbered, and recorded like any other log. */
const SET_ASIDE = /damaged-\d+$/;

/** `onRemove` is called when the store is removed, and must free its chunks in the bucket. */
export function recordedPlace(store: string, recording: Recording, onRemove: () => void): StorePlace {
  const { databases } = recording;
  const directory = join(databases.directory, "stores", store);
  // The ordinary place serves all that is not recorded: the state and the sizes. It has all optional methods, so each
  // `!` on one is safe.
  const local = directoryPlace(directory);

  // These paths are relative to the team's directory, as they are in frames. They must be those that `directoryPlace`
  // uses, because `local` measures the files, and an export gives them to an ordinary keeper.
  const logFolder = `stores/${store}/intentions/`;
  const logPath = `${logFolder}log.db`;
  const newLogPath = `${logFolder}log.db.new.db`;
  const archivePath = (name: number): string => `${logFolder}archive-${name}.db`;
  const allPaths = (): string[] => [...databases.paths].filter((path) => path.startsWith(logFolder));
  const pathsLike = (pattern: RegExp): string[] => allPaths().filter((path) => pattern.test(path));

  const remove = (path: string): void => applyAndRecord(recording, ["remove", path]);
  const rename = (path: string, target: string): void => applyAndRecord(recording, ["rename", path, target]);
  const setLogAside = (): void => rename(logPath, `${logPath}.damaged-${pathsLike(SET_ASIDE).length + 1}`);

  return {
    name: local.name,
    openState: (...given) => local.openState(...given),
    openDraftState: (tables) => local.openDraftState!(tables),
    removeState: () => local.removeState(),
    bytes: () => local.bytes(),
    fileSizes: () => local.fileSizes!(),
    // A new boot id shows a store that its machine has restarted. No cache outlasts a restart, so a constant will do.
    bootId: () => "cache",
    exists: () => databases.paths.has(logPath),
    openLog() {
      // The ordinary `openLog` also creates the folder for the state, so this one does too. A load leaves it out,
      // because frames have only logs.
      mkdirSync(join(directory, "state"), { recursive: true, mode: 0o700 });
      return new RecordedStorage(logPath, recording);
    },
    // A *new log* is one that a rebuild or a switch fills, before it replaces the log. It must begin empty.
    openNewLog() {
      remove(newLogPath);
      return new RecordedStorage(newLogPath, recording);
    },
    removeNewLog: () => remove(newLogPath),
    // The ordinary place also removes unfinished states here. Those of a dead process went with its cache, so only a
    // new log can be left.
    removeLeftovers: () => remove(newLogPath),
    // A rebuild calls this. It must be synchronous, so unlike `archives.replaceLog` it cannot wait for the commit.
    replaceLog({ keepOld }) {
      if (keepOld) setLogAside();
      rename(newLogPath, logPath);
    },
    setAside() {
      setLogAside();
      local.removeState();
    },
    remove() {
      allPaths().forEach(remove);
      local.remove!();
      onRemove();
    },
    archives: {
      list: () =>
        pathsLike(ARCHIVE)
          .map((path) => Number(ARCHIVE.exec(path)![1]))
          .sort((a, b) => a - b),
      open: (name) => new RecordedStorage(archivePath(name), recording),
      bytes: (name) => local.archives!.bytes!(name),
      remove: (name) => remove(archivePath(name)),
      removeSetAside: () => pathsLike(SET_ASIDE).forEach(remove),
      async replaceLog(name) {
        // No `await` separates the renames, so they are in one frame, and no crash leaves the store without a log.
        rename(logPath, archivePath(name));
        rename(newLogPath, logPath);
        await recording.frames.flush();
      },
    },
  };
}

/**
 * Renames or removes a database in the cache, and records that. Does nothing if there is no such database. Any error
 * ends the fence, so that the team is loaded again.
 */
function applyAndRecord({ databases, frames, fence }: Recording, change: FileChange): void {
  const [kind, path] = change;
  if (!databases.paths.has(path)) return;

  try {
    databases.applyFileChange(change);
  } catch (error) {
    throw fence.end(error);
  }

  // Earlier frames still have the rows of a removed log. `isErasing` asks for a new snapshot, which drops them.
  frames.append([encodeChange(change)], { isErasing: kind === "remove" });
  // The commit starts now, because the store may never flush a log afterwards. Most callers are synchronous, and cannot
  // wait for it. A commit that fails ends the fence by itself.
  frames.flush().catch(() => undefined);
}
