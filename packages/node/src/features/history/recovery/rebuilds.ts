/**
 * Rebuilds a store, open or not, from the undamaged part of its log. An open store answers until the files are switched.
 * If no part is usable, the store starts again from a genesis that a link, a backup or its parent has.
 */
import { LatticeError, type Clock, type Hash, type PubKey, type Random, type StoreId } from "@lattice/model";
import {
  rebuildStore,
  type Offered,
  type RebuiltLog,
  type Store,
  type StorePlace,
  type UpkeepOptions,
} from "@lattice/kernel";
import type { Inventory, StoreRow } from "../../../stores/inventory.ts";
import type { Repairs } from "../../../stores/repairs.ts";
import type { Entry, StoreCatalog } from "../../../stores/store-catalog.ts";
import { advised, isDamage, type Stores } from "../../../stores/stores.ts";

interface RebuildsOptions {
  readonly placeOf: (id: StoreId) => StorePlace;
  readonly clock: Clock;
  readonly random: Random;
  readonly catalog: StoreCatalog;
  readonly inventory: Inventory;
  readonly stores: Stores;
  readonly repairs: Repairs;
}

export class Rebuilds {
  readonly #options: RebuildsOptions;

  constructor(options: RebuildsOptions) {
    this.#options = options;
  }

  async run({ row: { id } }: Entry, options: UpkeepOptions): Promise<{ entry: Entry; log: RebuiltLog }> {
    const { placeOf, catalog, stores, repairs } = this.#options;
    await stores.failedAreClosed();
    stores.assertOpen();
    if (repairs.of(id) !== undefined)
      throw new LatticeError("failed-precondition", "the store is being rebuilt");
    const { problem, isDamaged, waitsForRoot } = catalog.get(id)!;
    if (waitsForRoot) throw new LatticeError("failed-precondition", problem);
    // Opening the log would create an empty one, which overwrites the journal.
    if (isDamaged && !placeOf(id).exists()) throw new LatticeError("corrupt", problem);
    try {
      const log = await repairs.track(id, this.#rebuild(id, options, rebuildStore));
      return { entry: catalog.get(id)!, log };
    } catch (cause) {
      const error = advised(LatticeError.from(cause));
      const store = catalog.get(id)?.store;
      // Only a store that is closed can be restored.
      if (store && isDamage(error)) await stores.fail(store, error);
      throw error;
    }
  }

  /**
   * Opens a store that damage keeps closed, with as much of its log as is usable, and ignores any other store. The caller
   * brings the rest. The store returns like one on a lost disk, so it cannot fork this node's chain; see `Returns`.
   */
  async restore(hash: Hash, genesis: Offered, contact?: PubKey): Promise<void> {
    const { placeOf, catalog } = this.#options;
    const entry = catalog.byGenesis(hash);
    // A page has no place for the old files.
    if (entry?.isDamaged && placeOf(entry.row.id).setAside) await this.#restore(entry, genesis, contact);
  }

  /** Restores the damaged stores below a root. Each parent has the genesis of its children. */
  async restoreBelow(root: Entry): Promise<void> {
    const { catalog, stores } = this.#options;
    await stores.followRoot(root.row);
    for (const { row } of catalog.subtree(root)) {
      const listed = catalog.parentOf(row)?.store?.system.child(row.genesisHash);
      if (listed)
        await this.restore(row.genesisHash, { body: listed.genesisBody, signature: listed.genesisSignature });
    }
  }

  async #restore(entry: Entry, genesis: Offered, contact: PubKey | undefined): Promise<void> {
    const { placeOf, catalog, stores, repairs } = this.#options;
    const { id, inviter } = entry.row;
    await this.#change(id, { isReturning: true, isRestoring: true, inviter: contact ?? inviter });
    await this.run(entry, {}).catch((error: unknown) => {
      if (!isDamage(LatticeError.from(error))) throw error;
    });
    const now = catalog.get(id);
    if (!now?.isDamaged) return;
    placeOf(id).setAside!();
    this.#markRebuilding(id);
    await repairs.track(id, stores.reopen(now.row, genesis));
  }

  /** Like `run` for an open store, with another way to make the new files. The store has no other repair meanwhile. */
  replace(id: StoreId, options: UpkeepOptions, build: typeof rebuildStore): Promise<RebuiltLog> {
    return this.#options.repairs.track(id, this.#rebuild(id, options, build));
  }

  async #rebuild(id: StoreId, options: UpkeepOptions, build: typeof rebuildStore): Promise<RebuiltLog> {
    const { placeOf, random, clock, catalog, stores, repairs } = this.#options;
    const { row, store } = catalog.get(id)!;
    // The keys of an encrypted root are in its own state, so that is projected when it opens.
    const ofChild = row.parentHash && store?.type;
    // Set once the build has closed the open store. It lets the waiting calls continue.
    let endSwitch: (() => void) | undefined;
    const close = async (open: Store): Promise<void> => {
      endSwitch = repairs.beginSwitch(id);
      this.#markRebuilding(id);
      await Promise.all([stores.followRoot(row, { isBrief: true }), stores.discard(open)]);
    };
    if (store === undefined) this.#markRebuilding(id);
    try {
      return await build(placeOf(id), random, {
        ...options,
        clock,
        type: row.isEncrypted ? ofChild : stores.types.find(({ type }) => type === row.type),
        roles: stores.rolesFor(row),
        live: store && { store, close: () => close(store) },
        beforeReplace: (lost) => this.#noteLoss(id, lost),
      });
    } finally {
      if (store === undefined || endSwitch !== undefined) await stores.reopen(catalog.get(id)!.row);
      endSwitch?.();
    }
  }

  #markRebuilding(id: StoreId): void {
    const { catalog } = this.#options;
    const entry = catalog.get(id)!;
    let name = "";
    try {
      name = catalog.nameOf(entry);
    } catch {
      // A damaged state must not prevent its own repair.
    }
    catalog.put({ row: entry.row, name, store: undefined, problem: "it is being rebuilt" });
  }

  /**
   * This must be durable before the new log replaces the old one, because the new log does not show that
   * something is missing. If there are no other members, nobody can have the lost part.
   */
  async #noteLoss(id: StoreId, lost: readonly string[]): Promise<void> {
    const { catalog } = this.#options;
    const others = catalog.rootAbove(catalog.get(id)!.row)?.row.members ?? [];
    if (lost.length > 0 && others.length > 0) await this.#change(id, { isRecovering: true });
  }

  /** Changes the row of a store that is closed. Resolves when the row is durable. */
  async #change(id: StoreId, changes: Partial<StoreRow>): Promise<void> {
    const { catalog, inventory } = this.#options;
    const entry = catalog.get(id)!;
    const row = { ...entry.row, ...changes };
    catalog.put({ ...entry, row });
    await inventory.putStore(row);
  }
}
