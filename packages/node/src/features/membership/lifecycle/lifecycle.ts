/**
 * Archives, restores, destroys and deletes stores, and chooses the children that this node keeps (weaver.md §7). Service.
 *
 * The root records the status of all stores below it, so members learn it even for children that they do not hold. An
 * archived or destroyed store refuses all calls but still syncs. So members that were offline hear of it, and their last
 * writes are not lost.
 */
import {
  advice,
  equalBytes,
  formatStoreId,
  isHash,
  LatticeError,
  reason,
  storeIdOf,
  type Hash,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import { assertEffect, type Store } from "@lattice/kernel";
import { blockError, type BlockOf } from "@lattice/kernel/internal";
import { weaver } from "@lattice/proto";
import { isWanted, parsePattern } from "../../../stores/child-pattern.ts";
import type { CopyGuard } from "../../copies/custody/copy-guard.ts";
import { risksText } from "../../copies/custody/risk.ts";
import type { LifecycleStatus } from "../../../stores/child-stores.ts";
import type { StoreRow } from "../../../stores/inventory.ts";
import { oneOf } from "../people/role-words.ts";
import { cutCreation, type CutCreation } from "../members/cut-creation.ts";
import type { Membership } from "../../../stores/membership.ts";
import type { Holdings } from "../../copies/receipts/holdings.ts";
import type { Entry, StoreCatalog } from "../../../stores/store-catalog.ts";
import type { Adoption } from "../../../stores/adoption.ts";
import type { Stores } from "../../../stores/stores.ts";
import type { NodeFeature } from "../../../feature.ts";

/** Why a store is not in use. */
export interface Closure {
  /** `cut`: an admin created it beyond the cut of its revocation. */
  readonly kind: "archived" | "destroyed" | "cut";
  /** The store itself, or one above it. */
  readonly origin: Entry;
  readonly by: PubKey;
}

export interface ChildChoice {
  readonly genesisHash: Hash;
  /** Its present name if this node holds it, and otherwise `firstName`. A pattern may match either. */
  readonly name: string;
  /** The name that it was created with. Only the child itself records a later one. */
  readonly firstName: string;
  readonly isWanted: boolean;
  readonly isHere: boolean;
}

export interface LifecycleOptions {
  readonly catalog: StoreCatalog;
  readonly stores: Stores;
  readonly adoption: Adoption;
  readonly membership: Membership;
  readonly holdings: Holdings;
  readonly copyGuard: CopyGuard;
  readonly departures: { isOutside(root: Store): boolean };
}

const STATUS = {
  active: weaver.Status.UNSPECIFIED,
  archived: weaver.Status.ARCHIVED,
  destroyed: weaver.Status.DESTROYED,
} as const;

export class Lifecycle implements NodeFeature {
  readonly #options: LifecycleOptions;

  constructor(options: LifecycleOptions) {
    this.#options = options;
  }

  /** Undefined if the store is in use. Destruction comes before the other reasons. */
  closureOf(entry: Entry): Closure | undefined {
    const { catalog } = this.#options;
    const members = catalog.rootAbove(entry.row)?.store?.system;
    if (members?.hasLevelOps() !== true) return undefined;
    let found: Closure | undefined;
    for (let origin: Entry | undefined = entry; origin !== undefined; origin = catalog.parentOf(origin.row)) {
      const row = members.statusOf(origin.row.genesisHash);
      if (row?.status === STATUS.destroyed) return { kind: "destroyed", origin, by: row.by as PubKey };
      if (row?.status === STATUS.archived) found = { kind: "archived", origin, by: row.by as PubKey };
      const cut = this.#cutCreation(origin.row);
      if (cut !== undefined) found = { kind: "cut", origin, by: cut.author };
    }
    return found;
  }

  isDestroyed(entry: Entry): boolean {
    return this.closureOf(entry)?.kind === "destroyed";
  }

  /** Works for a store that is not open, too. */
  blockOf(entry: Entry): BlockOf<"archived"> | undefined {
    const closure = this.closureOf(entry);
    if (closure === undefined) return undefined;
    const { catalog } = this.#options;
    const { kind: cause, origin, by } = closure;
    const byName = catalog.rootAbove(entry.row)!.store!.system.memberName(by);
    const above = origin.row === entry.row ? undefined : catalog.nameOf(origin);
    const { system } = catalog.rootAbove(entry.row)!.store!;
    const id = cause === "archived" ? system.statusOf(origin.row.genesisHash)?.id : undefined;
    const op = id && system.op(id as IntentionId)?.op?.op;
    const successor = op?.oneofKind === "setStatus" ? op.setStatus.successor : undefined;
    const movedTo = successor && isHash(successor) ? formatStoreId(storeIdOf(successor)) : undefined;
    return { kind: "archived", cause, by, byName, above, ...(movedTo && { movedTo }) };
  }

  onMembersChanged(store: Store): void {
    for (const each of [store, ...this.#options.catalog.below(store)]) this.attach(each);
  }

  attach(store: Store): void {
    const entry = this.#options.catalog.entryOf(store);
    if (entry === undefined) return;
    // Every read asks the gate, so the block is computed here.
    const block = this.blockOf(entry);
    store.gate.set("archived", block && (() => block));
  }

  /** Changes the status of a store and those below it, for all members. Resolves when that is on disk. */
  async setStatus(entry: Entry, status: LifecycleStatus, successor?: Entry): Promise<void> {
    const { catalog } = this.#options;
    const root = catalog.openRootAbove(entry.row);
    assertMaySet(root, status);
    if (
      successor &&
      (successor.row.id === entry.row.id || [entry, successor].some(({ row }) => row.parentHash))
    )
      throw new LatticeError("invalid-argument", "a team moves from one root store to another root store");
    const closure = this.closureOf(entry);
    const isOwn = closure?.origin.row === entry.row;
    if (closure?.kind === "destroyed" && status === "destroyed") return;
    if (closure?.kind === "destroyed" || (closure !== undefined && !isOwn && status === "active"))
      throw blockError(this.blockOf(entry)!);
    if (closure?.kind === "cut" && status === "active") await this.#addAgain(entry.row);
    const { genesisHash } = entry.row;
    if ((root.system.statusOf(genesisHash)?.status ?? STATUS.active) === STATUS[status] && !successor) return;
    const setStatus = {
      genesisHash,
      status: STATUS[status],
      ...(successor && { successor: successor.row.genesisHash }),
    };
    assertEffect(root, await root.submitSystem({ oneofKind: "setStatus", setStatus }));
  }

  /** Removes this node's copy of a store and of those below it. Without `force`, members must confirm that they hold it. */
  async delete(entry: Entry, { force, signal }: { force: boolean; signal?: AbortSignal }): Promise<void> {
    const { catalog, stores, copyGuard, departures } = this.#options;
    const root = catalog.openRootAbove(entry.row);
    const isDestroyed = this.isDestroyed(entry);
    if (!isDestroyed) this.#assertUnused(entry, root);
    const isHandedOver = catalog.entryOf(root)!.row.leaving?.isHandedOver === true;
    const letGo = async (): Promise<void> => {
      // This comes last, so that nobody adds `--force` without having seen the risks.
      if (!force) this.#assertAnnounced(catalog.get(entry.row.id) ?? entry, root);
      await stores.remove(catalog.subtree(entry));
    };
    const risks = await copyGuard.release(entry, {
      letGo,
      force: force || isDestroyed || isHandedOver,
      signal,
    });
    if (risks.length === 0) return;
    const remedy = departures.isOutside(root)
      ? reason`this node is no longer a member, so it cannot ask: ${advice("export", "export them")}`
      : reason`let a member that is online keep the store (see ${advice("show-children", "its chosen children")}) and ${advice("await-copy", "wait for a second copy")}, ${advice("export", "export them")}`;
    throw new LatticeError(
      "failed-precondition",
      reason`${risksText(risks)} may exist only on this node; ${remedy}, or ${advice("force", "force it")}`,
    );
  }

  #assertUnused(entry: Entry, root: Store): void {
    const isRoot = entry.store === root;
    if (
      isRoot
        ? entry.row.leaving !== undefined || this.#options.departures.isOutside(root)
        : !this.#isWanted(entry.row)
    )
      return;
    const first = isRoot
      ? advice("end-root", "leave or destroy it")
      : advice("end-child", "destroy it, or stop syncing it in its parent,");
    throw new LatticeError("failed-precondition", reason`the store is in use: ${first} first`);
  }

  /** Refuses to delete a root while no other member knows that it is destroyed, or that this node has left it. */
  #assertAnnounced({ row, store }: Entry, root: Store): void {
    if (store !== root) return;
    const ending = root.system.statusOf(row.genesisHash);
    const isDestroyed = ending?.status === STATUS.destroyed;
    const isUnannounced = isDestroyed
      ? this.#options.membership.holdersOf(root).length > 1 && this.#options.holdings.hasUnsentWrites(root)
      : row.leaving !== undefined && row.leaving.leftMs === undefined;
    if (!isUnannounced) return;
    const news = !isDestroyed
      ? "no member has confirmed yet that this node leaves"
      : equalBytes(ending.by, root.author)
        ? "no other member knows yet that the store is destroyed"
        : "no other copy is known to have this node's last writes";
    throw new LatticeError(
      "failed-precondition",
      reason`${news}: let it sync first, or ${advice("force", "force it")}${isDestroyed ? " if the others have deleted their copies" : ""}`,
    );
  }

  /** Chooses the children of a store that this node fetches. Copies that are here already stay. */
  async syncChildren(store: Store, pattern: string): Promise<void> {
    const { catalog, stores, adoption } = this.#options;
    await stores.putRow(store, { ...catalog.entryOf(store)!.row, children: parsePattern(pattern) });
    await adoption.adoptChildren(store);
  }

  childrenOf(store: Store): ChildChoice[] {
    const { catalog } = this.#options;
    const { children } = catalog.entryOf(store)!.row;
    return store.system.children().map(({ alias: firstName, genesisHash }) => {
      const entry = catalog.byGenesis(genesisHash);
      const name = entry === undefined ? firstName : catalog.nameOf(entry);
      return { genesisHash, name, firstName, isWanted: isWanted(children, firstName, name), isHere: !!entry };
    });
  }

  #isWanted(row: StoreRow): boolean {
    const parent = this.#options.catalog.parentOf(row);
    const alias = parent?.store?.system.child(row.genesisHash)?.alias;
    const name = this.#options.catalog.nameOf(this.#options.catalog.get(row.id)!);
    return parent?.store === undefined || (alias !== undefined && isWanted(parent.row.children, alias, name));
  }

  /** A child that its parent does not list for another reason, such as a restored backup, stays in use. */
  #cutCreation(row: StoreRow): CutCreation | undefined {
    const system = this.#options.catalog.parentOf(row)?.store?.system;
    return system && cutCreation(system, row.genesisHash);
  }

  async #addAgain(row: StoreRow): Promise<void> {
    const parent = this.#options.catalog.parentOf(row)!.store!;
    const { childAdd: cut } = this.#cutCreation(row)!;
    const childAdd = { ...cut, alias: parent.system.openName(cut.alias) };
    assertEffect(parent, await parent.submitSystem({ oneofKind: "childAdd", childAdd }));
  }
}

function assertMaySet({ roster, author }: Store, status: LifecycleStatus): void {
  if (roster.can(author, status === "destroyed" ? "own" : "admin")) return;
  const [verb, who] =
    status === "destroyed"
      ? ["destroy", "an owner"]
      : [status === "active" ? "unarchive" : "archive", "an admin or an owner"];
  throw new LatticeError(
    "permission-denied",
    `${oneOf(roster.roleOf(author))} cannot ${verb} a store: ask ${who}`,
  );
}
