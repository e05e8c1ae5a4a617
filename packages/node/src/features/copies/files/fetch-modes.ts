/** When this node fetches the files of each store. A store follows its parent unless it has a mode of its own. */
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
  readonly account: { readonly root: Store | undefined; teams(): Store[]; includes(root: Store): boolean };
}

export class FetchModes {
  readonly #options: FetchModesOptions;
  /** The roots of the account that have no keeper. Only its devices can outlast each other there, so they fetch all files. */
  readonly #unkept = new WeakSet<Store>();

  constructor(options: FetchModesOptions) {
    this.#options = options;
  }

  of(store: Store): FetchMode {
    const { catalog } = this.#options;
    for (let entry = catalog.entryOf(store); entry !== undefined; entry = catalog.parentOf(entry.row))
      if (entry.row.fetch !== undefined) return entry.row.fetch;
    return this.#unkept.has(catalog.rootOf(store)?.store ?? store) ? "always" : "on-demand";
  }

  /** To be called when the keepers of a root may have changed, or the teams that it lists as the account. */
  follow(root: Store): void {
    const { account, catalog, wakeFiles, membership, transport } = this.#options;
    if (root.parent !== undefined || !root.isOpen || transport.isPage === true) return;
    if (root === account.root) for (const team of account.teams()) this.follow(team);
    if (membership.keepersOf(root).length > 0 || !account.includes(root)) this.#unkept.delete(root);
    else if (!this.#unkept.has(root)) {
      this.#unkept.add(root);
      for (const each of [root, ...catalog.below(root)]) wakeFiles(each);
    }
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
