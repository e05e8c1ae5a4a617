/** What a data directory is to a node, in memory. It outlasts the node, so that another one can open it. */
import type { BlobStorage } from "@lattice/files";
import type { StorePlace } from "@lattice/kernel";
import { formatStoreId, type StoreId } from "@lattice/model";
import { INVENTORY_TABLES } from "@lattice/node";
import { MemoryStorage, type Storage } from "@lattice/storage";
import { memoryPlace } from "./memory-place.ts";

export class MemoryDisk {
  #inventory: MemoryStorage | undefined;
  readonly #places = new Map<string, StorePlace>();
  readonly #blobs = new Map<string, BlobStorage>();

  openInventory(): Storage {
    // The earlier storage is closed, so its successor has all of its content.
    this.#inventory = this.#inventory?.crash() ?? new MemoryStorage({ tables: INVENTORY_TABLES });
    return this.#inventory;
  }

  placeOf(id: StoreId): StorePlace {
    const name = formatStoreId(id);
    const place = this.#places.get(name) ?? memoryPlace(name);
    this.#places.set(name, place);
    const remove = (): void => {
      place.remove?.();
      this.#blobs.delete(name);
    };
    return { ...place, remove };
  }

  blobsOf(id: StoreId): BlobStorage {
    const name = formatStoreId(id);
    if (!this.#blobs.has(name)) this.#blobs.set(name, memoryBlobs());
    return this.#blobs.get(name)!;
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
