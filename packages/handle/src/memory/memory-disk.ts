/** What a data directory is to a node, in memory. It outlasts the node, so that another one can open it. */
import type { BlobStorage } from "@lattice/files";
import { LOG_TABLES, type StorePlace } from "@lattice/kernel";
import { formatStoreId, LatticeError, type StoreId } from "@lattice/model";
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
    const [log, state] = [`${name}/log`, `${name}/state`];
    return {
      name: `the copy of store ${name} in memory`,
      exists: () => this.#storages.has(log),
      openLog: () => this.#open(log, LOG_TABLES),
      openState: (tables) => this.#open(state, tables),
      removeState: () => void this.#storages.delete(state),
      bootId: () => "",
      openNewLog: refuseRebuild,
      removeNewLog: () => undefined,
      replaceLog: refuseRebuild,
      bytes: () => [log, state].reduce((sum, each) => sum + (this.#storages.get(each)?.size().used ?? 0), 0),
      remove: () => {
        for (const each of [log, state]) this.#storages.delete(each);
        this.#blobs.delete(name);
      },
    };
  }

  blobsOf(id: StoreId): BlobStorage {
    const name = formatStoreId(id);
    if (!this.#blobs.has(name)) this.#blobs.set(name, memoryBlobs());
    return this.#blobs.get(name)!;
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

function refuseRebuild(): never {
  throw new LatticeError("unimplemented", "a device in memory cannot rebuild its log");
}
