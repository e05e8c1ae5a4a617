/** What a data directory is to a node, in memory. It outlasts the node, so that another one can open it. */
import type { BlobStorage } from "@lattice/files";
import { LOG_TABLES, type StorePlace } from "@lattice/kernel";
import { formatStoreId, type StoreId } from "@lattice/model";
import { INVENTORY_TABLES } from "@lattice/node";
import { MemoryStorage, type Storage } from "@lattice/storage";

export class MemoryDisk {
  readonly #storages = new Map<string, MemoryStorage>();
  readonly #blobs = new Map<string, BlobStorage>();

  openInventory(): Storage {
    return this.#open("inventory", INVENTORY_TABLES);
  }

  placeOf(id: StoreId): StorePlace {
    const name = formatStoreId(id);
    const [log, fresh, state] = [`${name}/log`, `${name}/log.new`, `${name}/state`];
    const archive = `${name}/archive-`;
    const remove = (each: string): void => void this.#storages.delete(each);
    return {
      name: `the copy of store ${name} in memory`,
      exists: () => this.#storages.has(log),
      openLog: () => this.#open(log, LOG_TABLES),
      openState: (tables) => this.#open(state, tables),
      removeState: () => remove(state),
      bootId: () => "",
      openNewLog: () => {
        remove(fresh);
        return this.#open(fresh, LOG_TABLES);
      },
      removeNewLog: () => remove(fresh),
      replaceLog: () => this.#rename(fresh, log),
      archives: {
        // A map keeps the order in which they were added.
        list: () => this.#namesWith(archive).map((each) => Number(each.slice(archive.length))),
        open: (time) => this.#open(archive + time, LOG_TABLES),
        remove: (time) => remove(archive + time),
        replaceLog: async (time) => {
          this.#rename(log, archive + time);
          this.#rename(fresh, log);
        },
      },
      openDraftState: (tables) => {
        const storage = new MemoryStorage({ tables });
        return {
          storage,
          sync: async () => undefined,
          replaceState: () => void this.#storages.set(state, storage),
          discard: () => storage.close(),
        };
      },
      bytes: () =>
        this.#namesWith(name).reduce((sum, each) => sum + this.#storages.get(each)!.size().used, 0),
      remove: () => {
        for (const each of this.#namesWith(name)) remove(each);
        this.#blobs.delete(name);
      },
    };
  }

  blobsOf(id: StoreId): BlobStorage {
    const name = formatStoreId(id);
    if (!this.#blobs.has(name)) this.#blobs.set(name, memoryBlobs());
    return this.#blobs.get(name)!;
  }

  #namesWith(prefix: string): string[] {
    return [...this.#storages.keys()].filter((name) => name.startsWith(prefix));
  }

  #rename(from: string, to: string): void {
    this.#storages.set(to, this.#storages.get(from)!);
    this.#storages.delete(from);
  }

  #open(name: string, tables: readonly string[]): Storage {
    // The earlier storage is closed, so its successor has all of its content.
    const storage = this.#storages.get(name)?.crash() ?? new MemoryStorage({ tables });
    this.#storages.set(name, storage);
    return storage;
  }
}

function memoryBlobs(): BlobStorage {
  const blobs = new Map<string, Uint8Array>();
  let notes: string | undefined;
  return {
    open: async () => new Map([...blobs].map(([name, { length }]) => [name, length])),
    read: async (name) => blobs.get(name)?.slice(),
    write: async (name, bytes) => void blobs.set(name, new Uint8Array(bytes)),
    remove: async (name) => void blobs.delete(name),
    flush: async () => undefined,
    roomBytes: async () => Infinity,
    readNotes: async () => notes,
    writeNotes: async (text) => void (notes = text),
  };
}
