/**
 * Raises the schema on which the members of a store agree. For a user's own type that must wait, because some members may
 * have code that is too old: an admin decides it, or `Migration` does it once all members have reported the version. Stores of
 * built-in types are migrated without being asked. Service.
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
  /** The version that a member's latest receipt names. */
  readonly schemaByReceipt: (store: Store, member: PubKey) => number | undefined;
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
    // A check of the code may still be running, and a raise cannot be undone.
    if (store.gate.find("rebuilding") !== undefined) await store.state?.rebuilt();
    const block = store.gate.find("needs-update");
    if (block !== undefined) throw blockError(block);
    const upgrade = this.plan(store);
    const { from, to } = upgrade.schema;
    if (to > from) await store.raise({ schema: to });
    return upgrade;
  }

  /**
   * Returns the newest version that all members have reported, if the store has not reached it. Only the earlier writes of a
   * type with `previous` are sure to keep their meaning. A member without others raises by writing, and can go back until then.
   */
  dueSchema(store: Store): number | undefined {
    const { self, membership } = this.#options;
    const { type, system, roster } = store;
    if (type.oldestSchema === undefined || system.schemaNow() >= type.schema) return undefined;
    // A check of the new code may still be running.
    if (store.gate.find("rebuilding") !== undefined) return undefined;
    const reported = roster
      .members()
      .filter(({ key }) => !equalBytes(key, self) && !membership.isKeeper(store, key))
      .map(({ key }) => this.#reportedSchema(store, key) ?? 0);
    const schema = reported.reduce((least, each) => Math.min(least, each), type.schema);
    return reported.length > 0 && schema > system.schemaNow() ? schema : undefined;
  }

  /** Whether a peer's code for the store's type is known to be too old. */
  isOutdated(store: Store, peer: PubKey): boolean {
    return this.#readiness(store, peer, store.system.schemaNow()) === "waiting";
  }

  #readiness(store: Store, peer: PubKey, schema: number): MemberReadiness["readiness"] {
    const { membership, inventory } = this.#options;
    // A keeper needs no store types.
    if (membership.isKeeper(store, peer)) return "ready";
    const known = this.#reportedSchema(store, peer) ?? 0;
    // A peer names its schema only for a store of that type, but every type began with 1.
    if (known === 0) return schema === 1 && inventory.software(peer) !== undefined ? "ready" : "unknown";
    return known < schema ? "waiting" : "ready";
  }

  /** A receipt comes first. Each session begins with a new one, and it also arrives through a keeper. */
  #reportedSchema(store: Store, peer: PubKey): number | undefined {
    const { inventory, schemaByReceipt } = this.#options;
    return schemaByReceipt(store, peer) ?? inventory.software(peer)?.schemas[store.type.type];
  }
}
