/**
 * Creates a team: an encrypted root, a child for its data, and a keeper. Service.
 *
 * The stores are drafts until the keeper has accepted the token and the root names it. So a refusal or a crash leaves nothing.
 */
import type { Store } from "@lattice/kernel";
import type { Features } from "../../../feature.ts";
import type { Entry, StoreCatalog } from "../../../stores/store-catalog.ts";
import type { NewStore } from "../../../stores/new-store.ts";
import type { KeeperChoice } from "./ask-keeper.ts";
import type { Keepers } from "./keepers.ts";

export interface TeamFounderOptions {
  readonly catalog: StoreCatalog;
  readonly features: Features;
  readonly factory: {
    draft<T>(build: (create: (wanted: NewStore) => Promise<Entry>) => Promise<T>): Promise<T>;
  };
}

/** Gives a new root its data and its children, while it is a draft. */
export type FillTeam = (root: Store, create: (wanted: NewStore) => Promise<Entry>) => Promise<void>;

export interface NewTeam extends Pick<NewStore, "name" | "type"> {
  /** Default: true. No keeper takes a plain team. */
  readonly isEncrypted?: boolean | undefined;
  readonly child?: Pick<NewStore, "name" | "type" | "windowMs">;
  /** For a copy, in place of the empty child. */
  readonly fill?: FillTeam | undefined;
  readonly keeper: KeeperChoice | undefined;
  /** Is called last, while the team is still a draft. */
  readonly onDrafted?: (root: Store) => Promise<void>;
}

export class TeamFounder {
  readonly #options: TeamFounderOptions;
  readonly #keepers: Keepers;

  constructor(options: TeamFounderOptions, keepers: Keepers) {
    this.#options = options;
    this.#keepers = keepers;
  }

  /** Resolves with the root. If the first sync fails, it continues in the background. */
  async create({ name, type, isEncrypted = true, child, fill, keeper, onDrafted }: NewTeam): Promise<Entry> {
    const { catalog, features, factory } = this.#options;
    if (keeper !== undefined) this.#keepers.check(keeper);
    const root = await factory.draft(async (create) => {
      const made = (await create({ name, type, parent: undefined, isEncrypted })).store!;
      await features.emit("onCreated", made);
      // A cut spares only the first writes of a team, and a copy makes many; see `cutTimeAfterFounding`.
      if (fill !== undefined && keeper !== undefined) await this.#keepers.propose(made, keeper);
      if (fill !== undefined) await fill(made, create);
      else if (child !== undefined)
        await features.emit("onCreated", (await create({ ...child, parent: made })).store!);
      if (keeper !== undefined) await this.#keepers.name(made, keeper);
      keeper?.signal?.throwIfAborted();
      await onDrafted?.(made);
      return made;
    });
    await features.emit("onStoresChanged");
    await this.#keepers.tell(root);
    return catalog.entryOf(root)!;
  }
}
