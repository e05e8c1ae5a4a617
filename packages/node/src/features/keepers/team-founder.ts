/**
 * Creates a team: an encrypted root, a child for its data, and a keeper. Service.
 *
 * Invariants
 *  1. The stores are drafts until the keeper has accepted the token and the root names it. So a refusal or a crash leaves nothing.
 *  2. A keeper drops a team whose first sync does not come. So the inventory has the token until then, and this node asks again.
 */
import type { Store } from "@lattice/kernel";
import { LatticeError, toHex } from "@lattice/model";
import type { Features, NodeFeature } from "../../feature.ts";
import type { Inventory } from "../../stores/inventory.ts";
import type { Entry, StoreCatalog } from "../../stores/store-catalog.ts";
import type { NewStore } from "../../stores/new-store.ts";
import type { KeeperChoice } from "./ask-keeper.ts";
import type { Keepers } from "./keepers.ts";

export interface TeamFounderOptions {
  readonly catalog: StoreCatalog;
  readonly inventory: Inventory;
  readonly features: Features;
  readonly factory: {
    draft<T>(build: (create: (wanted: NewStore) => Promise<Entry>) => Promise<T>): Promise<T>;
  };
}

export interface NewTeam extends Pick<NewStore, "name" | "type"> {
  readonly child: Pick<NewStore, "name" | "type" | "windowMs">;
  readonly keeper: KeeperChoice;
}

export class TeamFounder implements NodeFeature {
  readonly #options: TeamFounderOptions;
  readonly #keepers: Keepers;
  /** The roots whose first sync is running. */
  readonly #busy = new WeakSet<Store>();

  constructor(options: TeamFounderOptions, keepers: Keepers) {
    this.#options = options;
    this.#keepers = keepers;
  }

  /** Resolves with the root. If the first sync fails, it continues in the background. */
  async create({ name, type, child, keeper }: NewTeam): Promise<Entry> {
    const { catalog, inventory, features, factory } = this.#options;
    const { address, token, signal } = keeper;
    this.#keepers.check(keeper);
    const root = await factory.draft(async (create) => {
      const made = (await create({ name, type, parent: undefined, isEncrypted: true })).store!;
      this.#busy.add(made);
      await features.emit("onCreated", made);
      await features.emit("onCreated", (await create({ ...child, parent: made })).store!);
      await this.#keepers.name(made, keeper);
      signal?.throwIfAborted();
      await inventory.putSetting(settingOf(made), JSON.stringify({ address, token }));
      return made;
    });
    try {
      await features.emit("onStoresChanged");
      if (await this.#keepers.tell(root)) await inventory.putSetting(settingOf(root), "");
    } finally {
      this.#busy.delete(root);
    }
    return catalog.entryOf(root)!;
  }

  onStarted(): Promise<unknown> {
    return this.onTick();
  }

  onTick(): Promise<unknown> {
    return Promise.all(this.#options.catalog.open().map((store) => this.#finish(store)));
  }

  async #finish(root: Store): Promise<void> {
    const { inventory } = this.#options;
    const saved = inventory.setting(settingOf(root));
    if (!saved || this.#busy.has(root)) return;
    this.#busy.add(root);
    try {
      if (!(await this.#keepers.tell(root))) await this.#keepers.add(root, JSON.parse(saved) as KeeperChoice);
    } catch (error) {
      // The next tick tries again. After a refusal, the findings ask an admin to add the keeper with another token.
      if (["unavailable", "closed"].includes(LatticeError.from(error).code)) return;
    } finally {
      this.#busy.delete(root);
    }
    await inventory.putSetting(settingOf(root), "");
  }
}

function settingOf({ id }: Store): string {
  return `first-keeper/${toHex(id)}`;
}
