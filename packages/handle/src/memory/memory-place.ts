/** What a store's directory is on disk, in memory. It outlasts the store, so that another one can open it. */
import { LOG_TABLES, type StorePlace } from "@lattice/kernel";
import { MemoryStorage, type Storage } from "@lattice/storage";

/** An archive is named by its time. */
type FileName = "log" | "new log" | "state" | number;

export function memoryPlace(name: string): StorePlace {
  const files = new Map<FileName, MemoryStorage>();
  const remove = (file: FileName): void => void files.delete(file);
  const rename = (from: FileName, to: FileName): void => {
    files.set(to, files.get(from)!);
    remove(from);
  };
  const open = (file: FileName, tables: readonly string[] = LOG_TABLES): Storage => {
    // The earlier storage is closed, so its successor has all of its content.
    const storage = files.get(file)?.crash() ?? new MemoryStorage({ tables });
    files.set(file, storage);
    return storage;
  };
  return {
    name: `the copy of store ${name} in memory`,
    exists: () => files.has("log"),
    openLog: () => open("log"),
    openState: (tables) => open("state", tables),
    removeState: () => remove("state"),
    bootId: () => "",
    openNewLog: () => {
      remove("new log");
      return open("new log");
    },
    removeNewLog: () => remove("new log"),
    replaceLog: () => rename("new log", "log"),
    archives: {
      // A map keeps the order in which they were added.
      list: () => [...files.keys()].filter((file) => typeof file === "number"),
      open: (time) => open(time),
      remove,
      replaceLog: async (time) => {
        rename("log", time);
        rename("new log", "log");
      },
    },
    openDraftState: (tables) => {
      const storage = new MemoryStorage({ tables });
      return {
        storage,
        sync: async () => undefined,
        replaceState: () => void files.set("state", storage),
        discard: () => storage.close(),
      };
    },
    bytes: () => [...files.values()].reduce((sum, storage) => sum + storage.size().used, 0),
    remove: () => files.clear(),
  };
}
