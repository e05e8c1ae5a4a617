/**
 * Makes a new store, with all its content and children, appear at once or not at all. Service.
 *
 * Creating a root or a copy takes many writes. Until the last one, each new store is a *draft*: it has files and
 * is open, but users and peers cannot see it. If the process ends before that, the next start removes the drafts.
 *
 * Invariants
 *  1. The inventory marks a store as a draft before the store has files, and until they are removed or the store is complete.
 *  2. A draft has no row in the inventory, and the catalog neither lists nor resolves it.
 */
import { formatStoreId, LatticeError, type StoreId } from "@lattice/model";
import type { StorePlace } from "@lattice/kernel";
import type { Logged } from "../error-log.ts";
import type { NodeEvents } from "../events.ts";
import type { Inventory } from "./inventory.ts";
import type { Entry, StoreCatalog } from "./store-catalog.ts";
import type { Stores } from "./stores.ts";

export interface DraftsOptions {
  readonly placeOf: (id: StoreId) => StorePlace;
  readonly inventory: Inventory;
  readonly catalog: StoreCatalog;
  readonly stores: Stores;
  readonly events: NodeEvents;
  readonly logged: Logged;
}

/** Must be awaited before the store with this id begins. */
export type MarkDraft = (id: StoreId) => Promise<void>;

export class Drafts {
  readonly #options: DraftsOptions;

  constructor(options: DraftsOptions) {
    this.#options = options;
  }

  /** Publishes the stores that `build` has marked when it resolves, and removes them if it rejects. */
  async build<T>(build: (mark: MarkDraft) => Promise<T>): Promise<T> {
    const { inventory, catalog } = this.#options;
    const ids: StoreId[] = [];
    try {
      const built = await build((id) => {
        ids.push(id);
        catalog.setDraft(id, true);
        return inventory.putDraft(id);
      });
      await this.#publish(ids);
      return built;
    } catch (error) {
      // If this fails too, the next start repeats it.
      await this.#discard(ids).catch(this.#options.logged("remove a draft"));
      throw error;
    }
  }

  /** Removes the drafts of a process that has ended. Never rejects, because the next start tries again. */
  async removeLeftovers(ids: readonly StoreId[]): Promise<void> {
    await this.#erase(ids).catch(this.#options.logged("remove a draft"));
  }

  async #publish(ids: readonly StoreId[]): Promise<void> {
    const { inventory, catalog, events } = this.#options;
    const entries = this.#entriesOf(ids);
    const failed = entries.find(({ store }) => store === undefined);
    if (failed !== undefined) throw new LatticeError("failed-precondition", failed.problem);
    await inventory.endDrafts(
      ids,
      entries.map(({ row }) => row),
    );
    for (const id of ids) catalog.setDraft(id, false);
    for (const storeId of ids)
      events.publish({ kind: "store-opened", text: `store ${formatStoreId(storeId)} is open`, storeId });
  }

  async #discard(ids: readonly StoreId[]): Promise<void> {
    await this.#options.stores.remove(this.#entriesOf(ids)).catch((error: unknown) => {
      // If only the inventory has refused the write, the stores are closed, and removing them makes room.
      if (LatticeError.from(error).code !== "disk-full") throw error;
    });
    await this.#erase(ids);
  }

  async #erase(ids: readonly StoreId[]): Promise<void> {
    const { placeOf, inventory, catalog } = this.#options;
    for (const id of ids) {
      placeOf(id).remove?.();
      catalog.remove(id);
      catalog.setDraft(id, false);
    }
    await inventory.removeStores(ids);
    await inventory.endDrafts(ids, []);
  }

  #entriesOf(ids: readonly StoreId[]): Entry[] {
    return ids.flatMap((id) => this.#options.catalog.get(id) ?? []);
  }
}
