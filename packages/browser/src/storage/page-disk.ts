/** What a data directory is to a node: the inventory, and the log, state and files of each store. */
import { LOG_TABLES, type StorePlace } from "@lattice/kernel";
import { formatStoreId, LatticeError, type StoreId } from "@lattice/model";
import { INVENTORY_TABLES } from "@lattice/node";
import type { Storage } from "@lattice/storage";
import { blobRange } from "./blob-keys.ts";
import type { Block } from "./block.ts";
import { resultOf } from "./indexed-db.ts";
import type { Lease } from "./lease.ts";
import { SavedTables } from "./saved-tables.ts";

export class PageDisk {
  readonly #lease: Lease;
  readonly #files = new Map<string, SavedTables>();
  #removingBlobs: Promise<void> | undefined;

  constructor(lease: Lease, blocks: readonly Block[]) {
    this.#lease = lease;
    for (const [name, own] of Map.groupBy(blocks, ({ file }) => file))
      this.#files.set(name, new SavedTables(lease, name, own));
  }

  openInventory(): Storage {
    return this.#file("inventory").openDurable(INVENTORY_TABLES);
  }

  async hasBlobs(): Promise<boolean> {
    return (await this.#lease.read(({ meta }) => resultOf(meta.getKey(blobRange())))) !== undefined;
  }

  placeOf(id: StoreId): StorePlace {
    const text = formatStoreId(id);
    const [log, state] = [this.#file(`${text}/log`), this.#file(`${text}/state`)];
    return {
      name: `the browser's copy of store ${text}`,
      exists: () => !log.isEmpty,
      openLog: () => log.openDurable(LOG_TABLES),
      openState: (tables) => state.openLazy(tables),
      removeState: () => state.remove(),
      // No crash can tear the state, so the log need not note who has opened it.
      bootId: () => "",
      openNewLog: refuseRebuild,
      removeNewLog: () => undefined,
      replaceLog: refuseRebuild,
      bytes: () => log.bytes + state.bytes,
      remove: () => {
        state.remove();
        log.remove();
        // Transactions end in order, so the last one stands for all.
        this.#removingBlobs = this.#lease
          .write("relaxed", ({ meta }) => void meta.delete(blobRange(text)))
          .catch(() => undefined);
      },
    };
  }

  /** Resolves when the states are saved and removed files are gone, as far as there is room. */
  async save(): Promise<void> {
    await Promise.all([...this.#files.values()].map((file) => file.save()));
    await this.#removingBlobs;
  }

  #file(name: string): SavedTables {
    if (!this.#files.has(name)) this.#files.set(name, new SavedTables(this.#lease, name, []));
    return this.#files.get(name)!;
  }
}

function refuseRebuild(): never {
  throw new LatticeError("unimplemented", "a page cannot rebuild its log: forget the store and join again");
}
