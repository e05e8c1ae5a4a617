/**
 * The logs, states and archives of one store, and which of them count.
 *
 * IndexedDB cannot rename records without copying them. So a new log or state is a file with a new name, and one record says
 * which names count. Writing it replaces them all at once. Any other file of the store is a leftover.
 */
import { LOG_TABLES, type StorePlace } from "@lattice/kernel";
import { LatticeError, systemRandom, toHex } from "@lattice/model";
import type { FileNames } from "./file-record.ts";
import type { Lease } from "./lease.ts";
import type { SavedTables } from "./saved-tables.ts";

export interface StorePlaceOptions {
  readonly lease: Lease;
  /** The id of the store. The names of its files start with it. */
  readonly store: string;
  /** Undefined until its first switch. */
  readonly saved: FileNames | undefined;
  /** Returns a file, which is empty if it is new. */
  readonly file: (name: string) => SavedTables;
  /** Deletes the files of the store that pass the test. */
  readonly removeFiles: (test: (name: string) => boolean) => void;
  /** Deletes the content that its writes refer to. */
  readonly removeBlobs: () => void;
}

export function storePlace({
  lease,
  store,
  saved,
  file,
  removeFiles,
  removeBlobs,
}: StorePlaceOptions): StorePlace {
  const first: FileNames = {
    file: store,
    seq: "names",
    logFile: `${store}/log`,
    state: `${store}/state`,
    archives: [],
  };
  let names = saved ?? first;
  let newLog = "";
  const newName = (kind: "log" | "state"): string => `${store}/${toHex(systemRandom.bytes(6))}/${kind}`;
  const removeFile = (name: string): void => removeFiles((each) => each === name);
  const archiveOf = (time: number): string => names.archives.find(([each]) => each === time)![1];
  const archives = (): FileNames["archives"] => names.archives.filter(([, name]) => file(name).bytes > 0);
  const counting = (): string[] => [names.logFile, names.state, ...archives().map(([, name]) => name)];
  const save = (next: FileNames): Promise<void> =>
    lease.write("strict", ({ blocks }) => void blocks.put(next));
  return {
    name: `the browser's copy of store ${store}`,
    exists: () => file(names.logFile).bytes > 0,
    openLog: () => file(names.logFile).openDurable(LOG_TABLES),
    openState: (tables, options) => file(names.state).openLazy(tables, options?.onDamage),
    removeState: () => removeFile(names.state),
    // No crash can tear the state, so the log need not note who has opened it.
    bootId: () => "",
    openNewLog() {
      removeFile(newLog);
      return file((newLog = newName("log"))).openDurable(LOG_TABLES);
    },
    removeNewLog: () => removeFile(newLog),
    replaceLog() {
      throw new LatticeError(
        "unimplemented",
        "a page cannot rebuild its log: forget the store and join again",
      );
    },
    archives: {
      list: () => archives().map(([time]) => time),
      open: (time) => file(archiveOf(time)).openDurable(LOG_TABLES),
      remove: (time) => removeFile(archiveOf(time)),
      async replaceLog(time) {
        // The old state may not be deleted yet, and must never pass for that of the new log.
        const state = newName("state");
        const next: FileNames = {
          ...first,
          logFile: newLog,
          state,
          archives: [...archives(), [time, names.logFile]],
        };
        await save(next);
        names = next;
        newLog = "";
      },
    },
    openDraftState(tables) {
      const state = newName("state");
      const storage = file(state).openLazy(tables);
      return {
        storage,
        sync: () => file(state).save(),
        replaceState() {
          // If this is not saved, the next start finds no state, and projects one from the log.
          save((names = { ...names, state })).catch(() => undefined);
        },
        async discard() {
          // The file is removed, so writes that fail do not matter.
          await storage.close().catch(() => undefined);
          removeFile(state);
        },
      };
    },
    bytes: () => counting().reduce((sum, name) => sum + file(name).bytes, 0),
    // The names stay, so that a later copy uses the same ones whether or not these removals succeed.
    remove() {
      removeFiles(() => true);
      removeBlobs();
    },
    removeLeftovers: () => removeFiles((name) => !counting().includes(name) && file(name).bytes > 0),
  };
}
