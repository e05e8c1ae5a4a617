/**
 * Spreads a change of a store's system table through the node. The order matters: sessions of removed members end and the
 * children judge their intentions again, then new children are created, and only then may features write in reply.
 *
 * A new child changes no member, so its siblings are left alone.
 */
import type { Store } from "@lattice/kernel";
import type { Hash } from "@lattice/model";
import type { Logged } from "../error-log.ts";
import type { Features, NodeFeature } from "../feature.ts";
import type { Inventory } from "./inventory.ts";
import type { Membership } from "./membership.ts";
import { rememberNames } from "./remember-names.ts";
import type { Entry, StoreCatalog } from "./store-catalog.ts";
import type { Adoption } from "./adoption.ts";

interface SystemChangesOptions {
  readonly catalog: StoreCatalog;
  readonly inventory: Inventory;
  readonly adoption: Adoption;
  readonly membership: Membership;
  readonly features: Features;
  readonly logged: Logged;
}

export class SystemChanges implements NodeFeature {
  readonly #options: SystemChangesOptions;

  constructor(options: SystemChangesOptions) {
    this.#options = options;
  }

  attach(store: Store): void {
    const failed = this.#options.logged("follow the system table");
    store.listen({
      systemChanged: (addedChildren) => {
        if (addedChildren !== undefined) return void this.#followChildren(store, addedChildren).catch(failed);
        rememberNames(store.id, this.#options);
        void this.#follow(store).catch(failed);
      },
      takenBack: () => void this.#enforce(store).catch(failed),
    });
  }

  /** While the store was closed, its children could not read their members, so they catch up now. */
  onReopened(store: Store): Promise<void> {
    return this.#follow(store);
  }

  async #follow(store: Store): Promise<void> {
    const { catalog, adoption, membership, features } = this.#options;
    await Promise.all([this.#enforce(store), membership.remember(store)]);
    await adoption.adoptChildren(store);
    for (const each of [store, ...catalog.below(store)]) void features.emit("onSystemChanged", each);
  }

  async #followChildren(parent: Store, hashes: readonly Hash[]): Promise<void> {
    const { catalog, adoption, features } = this.#options;
    const added = (): Entry[] => hashes.flatMap((hash) => catalog.byGenesis(hash) ?? []);
    rememberNames(parent.id, this.#options, added());
    await adoption.adoptChildren(parent);
    const below = added()
      .flatMap((entry) => catalog.subtree(entry))
      .flatMap(({ store }) => store ?? []);
    for (const each of [parent, ...below]) void features.emit("onSystemChanged", each);
  }

  /** This part works even if the disk is full. */
  async #enforce(store: Store): Promise<void> {
    void this.#options.features.emit("onMembersChanged", store);
    if (store.parent === undefined) await this.#reconsiderBelow(store);
  }

  async #reconsiderBelow(root: Store): Promise<void> {
    const { catalog, logged } = this.#options;
    const children = catalog.below(root);
    const pacer = root.pacer();
    const saving: Promise<void>[] = [];
    for (const child of children) {
      // A child that fails must not hold up the others.
      saving.push(child.reconsider({ rolesChanged: true }).catch(logged("judge a child store again")));
      if (children.length > 1) await pacer.pause();
    }
    await Promise.all(saving);
  }
}
