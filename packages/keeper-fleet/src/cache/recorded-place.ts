/** The place of a store in the cache. Its logs go into the frames of its team, and its state stays here. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { directoryPlace, type StorePlace } from "@lattice/kernel";
import { encodeChange } from "../frames/frame.ts";
import type { TeamDatabases } from "../frames/team-databases.ts";
import { RecordedStorage, type Recording } from "./recorded-storage.ts";

const ARCHIVE = /archive-(\d+)\.db$/;
const SET_ASIDE = /damaged-\d+$/;

/** `onRemove` frees the store's files. */
export function recordedPlace(store: string, recording: Recording, onRemove: () => void): StorePlace {
  const { databases } = recording;
  const directory = join(databases.directory, "stores", store);
  const folder = `stores/${store}/intentions/`;
  const local = directoryPlace(directory);
  const log = `${folder}log.db`;
  const fresh = `${folder}log.db.new.db`;
  const archive = (name: number): string => `${folder}archive-${name}.db`;
  const paths = (pattern = /./): string[] =>
    [...databases.paths].filter((path) => path.startsWith(folder) && pattern.test(path));
  const remove = (path: string): void => move(recording, ["remove", path]);
  const setAside = (): void =>
    move(recording, ["rename", log, `${log}.damaged-${paths(SET_ASIDE).length + 1}`]);
  return {
    name: local.name,
    openState: (...given) => local.openState(...given),
    openDraftState: (tables) => local.openDraftState!(tables),
    removeState: () => local.removeState(),
    bytes: () => local.bytes(),
    fileSizes: () => local.fileSizes!(),
    // A cache does not outlast its process.
    bootId: () => "cache",
    exists: () => databases.paths.has(log),
    openLog() {
      mkdirSync(join(directory, "state"), { recursive: true, mode: 0o700 });
      return new RecordedStorage(log, recording);
    },
    openNewLog() {
      remove(fresh);
      return new RecordedStorage(fresh, recording);
    },
    removeNewLog: () => remove(fresh),
    removeLeftovers: () => remove(fresh),
    replaceLog({ keepOld }) {
      if (keepOld) setAside();
      move(recording, ["rename", fresh, log]);
    },
    setAside() {
      setAside();
      local.removeState();
    },
    remove() {
      paths().forEach(remove);
      local.remove!();
      onRemove();
    },
    archives: {
      list: () =>
        paths(ARCHIVE)
          .map((path) => Number(ARCHIVE.exec(path)![1]))
          .sort((a, b) => a - b),
      open: (name) => new RecordedStorage(archive(name), recording),
      bytes: (name) => local.archives!.bytes!(name),
      remove: (name) => remove(archive(name)),
      removeSetAside: () => paths(SET_ASIDE).forEach(remove),
      async replaceLog(name) {
        move(recording, ["rename", log, archive(name)]);
        move(recording, ["rename", fresh, log]);
        await recording.frames.flush();
      },
    },
  };
}

function move({ databases, frames, fence }: Recording, change: Parameters<TeamDatabases["move"]>[0]): void {
  if (!databases.paths.has(change[1])) return;
  try {
    databases.move(change);
  } catch (error) {
    throw fence.end(error);
  }
  frames.append([encodeChange(change)], { isErasing: change[0] === "remove" });
  // An error ends the fence.
  frames.flush().catch(() => undefined);
}
