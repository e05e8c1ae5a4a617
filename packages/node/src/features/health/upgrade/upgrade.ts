/**
 * Raises the schema on which the members of a store agree. For a user's own type an admin decides that, because some
 * members may have code that is too old. Stores of built-in types are migrated without being asked. Service.
 */
import { equalBytes, type PubKey } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { blockError, assertAdmin } from "@lattice/kernel/internal";
import type { Inventory } from "../../../stores/inventory.ts";
import type { Membership } from "../../../stores/membership.ts";
import type { NodeFeature } from "../../../feature.ts";
import type { SyncSession } from "@lattice/sync";

export interface MemberReadiness {
  readonly peer: PubKey;
  /**
   * `waiting`: the member's software is too old, so it shows old values until it is updated. `unknown`: the member has
   * not reported what it supports.
   */
  readonly readiness: "ready" | "waiting" | "unknown";
}

/** The schema that an upgrade raises, and how ready the other members are. */
export interface Upgrade {
  readonly schema: { readonly from: number; readonly to: number };
  /** All members except this node, and the keepers. */
  readonly members: readonly MemberReadiness[];
}

export interface UpgradesOptions {
  readonly self: PubKey;
  readonly membership: Membership;
  readonly inventory: Inventory;
}

export class Upgrades implements NodeFeature {
  readonly #options: UpgradesOptions;

  constructor(options: UpgradesOptions) {
    this.#options = options;
  }

  onHello({ store, peer, software }: SyncSession): void {
    this.#options.inventory.putSoftware(peer, store.type.type, software!);
  }

  /** Returns what an upgrade would raise, and which members would have to update. The step may be empty. */
  plan(store: Store): Upgrade {
    const { self, membership } = this.#options;
    const from = store.system.schemaNow();
    // The store may be ahead of this software.
    const to = Math.max(from, store.type.schema);
    const others = membership.holdersOf(store).filter(({ key }) => !equalBytes(key, self));
    const members = others.map(({ key: peer }) => ({ peer, readiness: this.#readiness(store, peer, to) }));
    return { schema: { from, to }, members };
  }

  /** Raises the schema to that of this node's type. This cannot be undone. Throws `permission-denied` or `unsupported-schema`. */
  async apply(store: Store): Promise<Upgrade> {
    assertAdmin(store, "upgrade the store");
    const block = store.gate.find("needs-update");
    if (block !== undefined) throw blockError(block);
    const upgrade = this.plan(store);
    const { from, to } = upgrade.schema;
    if (to > from) await store.raise({ schema: to });
    return upgrade;
  }

  /** Whether a peer's code for the store's type is known to be too old. */
  isOutdated(store: Store, peer: PubKey): boolean {
    return this.#readiness(store, peer, store.system.schemaNow()) === "waiting";
  }

  #readiness(store: Store, peer: PubKey, schema: number): MemberReadiness["readiness"] {
    const { membership, inventory } = this.#options;
    // A keeper needs no store types.
    if (membership.isKeeper(store, peer)) return "ready";
    const software = inventory.software(peer);
    if (software === undefined) return "unknown";
    const known = software.schemas[store.type.type] ?? 0;
    // A peer names its schema only in a session of that type, but every type began with 1.
    if (known === 0) return schema === 1 ? "ready" : "unknown";
    return known < schema ? "waiting" : "ready";
  }
}
