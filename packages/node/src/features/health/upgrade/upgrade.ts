/**
 * Upgrades what the members of a store agree to need: the schema of its type, and its level (see
 * `STORE_LEVEL`). An admin raises both, but some members may have software that is too old. Service.
 */
import { reason, advice, equalBytes, LatticeError, type PubKey } from "@lattice/model";
import { assertMayUseSchema, STORE_LEVEL, type Store } from "@lattice/kernel";
import { cipherOf, blockError, assertAdmin } from "@lattice/kernel/internal";
import type { StoreType } from "@lattice/store";
import { PEOPLE_LEVEL, REVOCATION_LEVEL, TICKET_LEVEL } from "@lattice/systemstore";
import type { Inventory } from "../../../stores/inventory.ts";
import type { Membership } from "../../../stores/membership.ts";
import type { StoreCatalog } from "../../../stores/store-catalog.ts";
import { isRelease01 } from "../../../compat/old-releases.ts";
import type { NodeFeature } from "../../../feature.ts";
import type { SyncSession } from "@lattice/sync";

export interface Step {
  readonly from: number;
  readonly to: number;
}

export interface MemberReadiness {
  readonly peer: PubKey;
  /**
   * `waiting`: the member's software is too old, so it shows old values until it is updated. `unknown`: the member has
   * not reported what it supports.
   */
  readonly readiness: "ready" | "waiting" | "unknown";
}

/** The versions that an upgrade raises, and how ready the other members are. */
export interface Upgrade {
  readonly schema: Step;
  readonly level: Step;
  /** All members except this node, and the keepers. */
  readonly members: readonly MemberReadiness[];
}

export interface UpgradeLimit {
  /** The level rises no higher, so that members with an older release can go on. */
  readonly levelMax?: number | undefined;
}

export interface UpgradesOptions {
  readonly self: PubKey;
  readonly catalog: StoreCatalog;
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

  onTick(): Promise<void> {
    return this.followRoots();
  }

  /** Returns what an upgrade would raise, and which members would have to update. Either step may be empty. */
  plan(store: Store, { levelMax = STORE_LEVEL }: UpgradeLimit = {}): Upgrade {
    const { self } = this.#options;
    // Older members could not read the snapshots of a new layout.
    const schema = stepTo(
      store.system.schemaNow(),
      store.type.layoutOf && levelMax < STORE_LEVEL ? 1 : store.type.schema,
    );
    // Only a root has people, so a child would pause older members for nothing.
    const level = stepTo(
      store.system.levelNow(),
      Math.min(levelMax, store.parent === undefined ? STORE_LEVEL : this.fenceOf(store)),
    );
    const others = this.#options.membership.holdersOf(store).filter(({ key }) => !equalBytes(key, self));
    const readiness = (peer: PubKey) => this.#readiness(store, peer, { schema: schema.to, level: level.to });
    return { schema, level, members: others.map(({ key }) => ({ peer: key, readiness: readiness(key) })) };
  }

  /**
   * Raises the schema and level of a store to what this software supports. This cannot be undone. It also
   * raises the level of all stores below, which have the same members, and the schema of their tables. Throws `permission-denied` or
   * `unsupported-schema`.
   */
  async apply(store: Store, limit?: UpgradeLimit): Promise<Upgrade> {
    this.#assertMayUpgrade(store);
    const upgrade = this.plan(store, limit);
    const { schema, level } = upgrade;
    await store.raise({
      ...(schema.to > schema.from && { schema: schema.to }),
      ...(level.to > level.from && { level: level.to }),
    });
    for (const child of this.#options.catalog.below(store)) {
      await this.raiseLevel(child, level.to);
      await this.allowFiles(child);
      // All software with this level has the layouts of the built-in types.
      if (level.to === STORE_LEVEL && hasBuiltInType(child)) await this.raiseLayout(child);
    }
    return upgrade;
  }

  /** Raises the schema of a store whose type has a layout for each. */
  async raiseLayout(store: Store): Promise<void> {
    const { schema, layoutOf } = store.type;
    if (layoutOf !== undefined && store.system.schemaNow() < schema) await store.raise({ schema });
  }

  /** Whether a new child must keep the first layout of its type, because a member is known to lack the newest. */
  needsFirstLayout(parent: Store, { type, schema, layoutOf }: StoreType): boolean {
    const { membership, inventory } = this.#options;
    const lacks = (peer: PubKey): boolean => {
      const software = inventory.software(peer);
      if (software === undefined || membership.isKeeper(parent, peer)) return false;
      return (software.schemas[type] ?? (software.level < STORE_LEVEL ? 1 : schema)) < schema;
    };
    return layoutOf !== undefined && membership.peersOf(parent).some(lacks);
  }

  /**
   * Raises a store to the schema that its files need, if this node is an admin and all members support it. Writers can then
   * store files while no admin is online. `newcomer` has not told its schemas yet, but has the built-in types. Never rejects.
   */
  async allowFiles(store: Store, { newcomer }: { newcomer?: PubKey } = {}): Promise<void> {
    const { self, catalog, membership } = this.#options;
    try {
      const schema = store.type.files?.schema ?? 1;
      if (store.system.schemaNow() >= schema || !store.roster.can(self, "admin")) return;
      // Its members may meet only a keeper, and all software with encryption has files in its built-in types.
      const isKnown = cipherOf(store) !== undefined && hasBuiltInType(store);
      // A store with one member needs nothing here, because its first file raises the schema.
      if ((!isKnown && membership.of(store).memberCount() < 2) || store.gate.check("use")) return;
      const root = catalog.rootOf(store)?.store;
      const isAgreed = root?.type === store.type && root.system.schemaNow() >= schema;
      const isReady = (peer: PubKey): boolean =>
        (newcomer !== undefined && equalBytes(peer, newcomer) && hasBuiltInType(store)) ||
        this.#readiness(store, peer, { schema, level: 0 }) === "ready";
      // `raise` would date it ahead, and this node's next writes would win against later ones of others.
      if (isKnown || isAgreed || membership.peersOf(store).every(isReady))
        await store.submitSystem({ oneofKind: "setSchema", setSchema: { schema } });
    } catch {
      // The store cannot be written now. The next sync or upload tries again.
    }
  }

  /** Throws `failed-precondition` if a first file would pause a member that no admin has decided about. */
  async assertMayUseFiles(store: Store, { isFirst }: { isFirst: () => boolean }): Promise<void> {
    const { membership } = this.#options;
    const schema = store.type.files?.schema ?? 1;
    await this.allowFiles(store);
    const isAgreed = store.system.schemaNow() >= schema;
    if (isAgreed && store.system.levelNow() > 0) return;
    const old = membership.peersOf(store).filter((peer) => {
      if (schema > 1 && isRelease01(this.#options.inventory.software(peer))) return true;
      return this.#readiness(store, peer, { schema, level: 0 }) === "waiting";
    });
    if (old.length === 0 || (isAgreed && !isFirst()))
      return assertMayUseSchema(store, store.type.type, schema);
    const names = old.map((peer) => membership.labelOf(store, peer)).join(", ");
    throw new LatticeError(
      "failed-precondition",
      reason`files need a newer Lattice on ${names}: update it there, or an admin can ${advice("upgrade", "upgrade the store")} to go on without`,
    );
  }

  /** Raises the level of stores that were created while another admin upgraded their root. */
  async followRoots(): Promise<void> {
    for (const store of this.#options.catalog.open())
      if (!store.gate.check("automatic-write")) await this.followRoot(store);
  }

  /** Raises a store to the level of its root, if this node is an admin. */
  async followRoot(store: Store): Promise<void> {
    const { self, membership } = this.#options;
    const level = membership.of(store).levelNow();
    if (level <= STORE_LEVEL && store.roster.can(self, "admin")) await this.raiseLevel(store, level);
  }

  /** Raises only the level, of a root store and all below it, so that older software pauses instead of ignoring revocations. */
  async raiseFence(root: Store, level = this.fenceOf(root)): Promise<void> {
    const stores = [root, ...this.#options.catalog.below(root)];
    // A child that cannot be written now follows later.
    const [first] = await Promise.allSettled(stores.map((store) => this.raiseLevel(store, level)));
    if (first?.status === "rejected") throw LatticeError.from(first.reason);
  }

  /** Whether a peer's software knows a level; by default, that of revocations, steps down and archives. */
  levelOf(peer: PubKey, needed: number = REVOCATION_LEVEL): MemberReadiness["readiness"] {
    const level = this.#options.inventory.software(peer)?.level;
    if (level === undefined) return "unknown";
    return level < needed ? "waiting" : "ready";
  }

  /** The level that a revocation in this store needs. */
  fenceOf(store: Store): number {
    const members = this.#options.membership.of(store);
    if (members.hasTickets()) return TICKET_LEVEL;
    return members.hasPeople() ? PEOPLE_LEVEL : REVOCATION_LEVEL;
  }

  /** Whether a peer's software is known to be too old for the store. */
  isOutdated(store: Store, peer: PubKey): boolean {
    const level = this.#options.membership.of(store).hasLevelOps() ? this.fenceOf(store) : 0;
    const needed = { schema: store.system.schemaNow(), level: Math.max(level, store.system.levelNow()) };
    return this.#readiness(store, peer, needed) === "waiting";
  }

  async raiseLevel(store: Store, level: number): Promise<void> {
    if (store.system.levelNow() < level) await store.raise({ level });
  }

  #readiness(
    store: Store,
    peer: PubKey,
    needed: { schema: number; level: number },
  ): MemberReadiness["readiness"] {
    // A keeper needs no store types, and every one has level 3.
    if (this.#options.membership.isKeeper(store, peer))
      return needed.level <= PEOPLE_LEVEL ? "ready" : this.levelOf(peer, needed.level);
    const software = this.#options.inventory.software(peer);
    if (software === undefined) return "unknown";
    if (software.level < needed.level) return "waiting";
    const known = software.schemas[store.type.type] ?? 0;
    // Release 0.1 does not tell its schemas, but every type began with 1.
    if (known === 0) return needed.schema === 1 ? "ready" : "unknown";
    return known < needed.schema ? "waiting" : "ready";
  }

  #assertMayUpgrade(store: Store): void {
    assertAdmin(store, "upgrade the store");
    const block = store.gate.find("needs-update");
    if (block !== undefined) throw blockError(block);
  }
}

/** Never lowers a number, even if the store is ahead of this software. */
function stepTo(from: number, known: number): Step {
  return { from, to: Math.max(from, known) };
}

function hasBuiltInType({ type }: Store): boolean {
  return type.type.startsWith("core:");
}
