/**
 * When this node fetches the files of each store. A store follows its parent unless it has a mode of its own.
 *
 * Without a keeper, the devices are each other's only backup, so each fetches all files by default. A page has too little room.
 */
import type { FetchMode } from "@lattice/files";
import type { Store } from "@lattice/kernel";
import type { Transport } from "@lattice/net";
import type { Membership } from "../../../stores/membership.ts";
import type { StoreCatalog } from "../../../stores/store-catalog.ts";
import type { Stores } from "../../../stores/stores.ts";

export interface FetchModesOptions {
  readonly catalog: StoreCatalog;
  readonly stores: Stores;
  /** Makes the files of a store follow its new mode. */
  readonly wakeFiles: (store: Store) => void;
  readonly membership: Membership;
  readonly transport: Transport;
}

export class FetchModes {
  readonly #options: FetchModesOptions;
  /** The roots that had a keeper when `follow` last looked. */
  readonly #kept = new WeakSet<Store>();

  constructor(options: FetchModesOptions) {
    this.#options = options;
  }

  of(store: Store): FetchMode {
    const { catalog, membership, transport } = this.#options;
    for (let entry = catalog.entryOf(store); entry !== undefined; entry = catalog.parentOf(entry.row))
      if (entry.row.fetch !== undefined) return entry.row.fetch;
    return transport.isPage === true || membership.keepersOf(store).length > 0 ? "on-demand" : "always";
  }

  /** To be called when a root may have lost its last keeper. */
  follow(root: Store): void {
    const { catalog, wakeFiles, membership } = this.#options;
    if (root.parent !== undefined || !root.isOpen) return;
    if (membership.keepersOf(root).length > 0) this.#kept.add(root);
    else if (this.#kept.delete(root)) for (const each of [root, ...catalog.below(root)]) wakeFiles(each);
  }

  /** Also sets it for all stores below, except with `keepsBelow` for those that have a mode of their own. */
  async set(store: Store, fetch: FetchMode, { keepsBelow = false } = {}): Promise<void> {
    const { catalog, stores, wakeFiles } = this.#options;
    const below = catalog.below(store);
    const put = (each: Store, mode: FetchMode | undefined): Promise<void> | undefined => {
      const row = catalog.entryOf(each)?.row;
      return row === undefined || row.fetch === mode
        ? undefined
        : stores.putRow(each, { ...row, fetch: mode });
    };
    await Promise.all(
      [store, ...(keepsBelow ? [] : below)].map(async (each) =>
        put(each, each === store ? fetch : undefined),
      ),
    );
    for (const each of [store, ...below]) wakeFiles(each);
  }
}
