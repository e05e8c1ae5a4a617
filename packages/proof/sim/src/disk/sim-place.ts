/** The files of a store on a simulated disk, for one process. */
import { formatStoreId, LatticeError, type StoreId } from "@lattice/model";
import { LOG_TABLES, type StorePlace } from "@lattice/kernel";
import type { SimDisk } from "./sim-disk.ts";

export interface SimPlaceOptions {
  readonly disk: SimDisk;
  /** Operations that a dead process had started must not change the disk. */
  readonly isAlive: () => boolean;
  readonly onDeleted?: (id: StoreId) => void;
}

export function simPlace({ disk: whole, isAlive, onDeleted }: SimPlaceOptions, id: StoreId): StorePlace {
  const name = formatStoreId(id);
  const log = `${name}/log`;
  const fresh = `${name}/log.new`;
  const state = `${name}/state`;
  const archive = `${name}/archive-`;
  const drafts = `${name}/draft`;
  const disk = (): SimDisk => {
    if (!isAlive()) throw new LatticeError("closed", "the process is dead");
    return whole;
  };
  return {
    name: log,
    exists: () => disk().has(log),
    openLog: () => disk().open(log, LOG_TABLES),
    openState: (tables) => disk().open(state, tables),
    removeState: () => disk().remove(state),
    remove: () => {
      for (const file of [
        state,
        log,
        ...disk()
          .list(archive)
          .map((each) => archive + each),
      ])
        disk().remove(file);
      onDeleted?.(id);
    },
    bootId: () => disk().bootId,
    openNewLog: () => {
      disk().remove(fresh);
      return disk().open(fresh, LOG_TABLES);
    },
    removeNewLog: () => disk().remove(fresh),
    removeLeftovers: () => {
      disk().remove(fresh);
      for (const suffix of disk().list(drafts)) disk().remove(drafts + suffix);
    },
    replaceLog: ({ keepOld }) => {
      if (keepOld) disk().rename(log, `${log}.damaged`);
      disk().rename(fresh, log);
    },
    archives: {
      list: () =>
        disk()
          .list(archive)
          .map(Number)
          .sort((a, b) => a - b),
      open: (each) => disk().open(archive + each, LOG_TABLES),
      remove: (each) => disk().remove(archive + each),
      replaceLog: async (each) => {
        await disk().sync();
        disk().rename(log, archive + each);
        disk().rename(fresh, log);
      },
    },
    bytes: () => disk().bytes(log) + disk().bytes(state),
    openDraftState: (tables) => {
      let draft = drafts;
      while (disk().has(draft)) draft += "+";
      const storage = disk().open(draft, tables);
      return {
        storage,
        // A simulated flush is durable, but the store must get time to write meanwhile.
        sync: () => disk().sync(),
        replaceState: () => disk().rename(draft, state),
        discard: async () => {
          // The file is removed, so writes that fail do not matter.
          await storage.close().catch(() => undefined);
          disk().remove(draft);
        },
      };
    },
  };
}
