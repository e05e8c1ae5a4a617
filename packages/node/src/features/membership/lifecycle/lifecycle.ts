/**
 * Archives, unarchives, destroys and deletes stores, and chooses the children that this node keeps (weaver.md §7).
 * Service.
 *
 * Archiving and destroying set a *status*, which holds for all members. An admin can unarchive a store, but destruction
 * is final. Deleting removes only this node's copy.
 *
 * The *root*, the top store of a team, records the status of all stores below it. So members learn it even for children
 * that they do not hold. An archived or destroyed store refuses all calls but still syncs. So members that were offline
 * hear of it, and their last writes are not lost.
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
import { isWanted, parsePattern } from "../../../stores/children/child-pattern.ts";
import type { CopyGuard } from "../../copies/custody/copy-guard.ts";
import { risksText } from "../../copies/custody/risk.ts";
import type { LifecycleStatus } from "../../../stores/children/child-stores.ts";
import type { StoreRow } from "../../../stores/inventory.ts";
import { roleWithArticle } from "../people/role-words.ts";
import { cutCreation, type CutCreation } from "../members/cut-creation.ts";
import type { Membership } from "../../../stores/membership.ts";
import type { Holdings } from "../../copies/receipts/holdings.ts";
import { isOnlyImported, type Entry, type StoreCatalog } from "../../../stores/store-catalog.ts";
import type { Adoption } from "../../../stores/adoption.ts";
import type { Stores } from "../../../stores/stores.ts";
import type { NodeFeature } from "../../../feature.ts";

/** Why a store is not in use. */
export interface Closure {
  /**
   * `cut`: an admin has created the store, but was later removed or demoted as of an earlier time. That has undone the
   * creation. The parent no longer lists the store, so it counts as archived.
   */
  readonly kind: "archived" | "destroyed" | "cut";
  /** The store that has this status: the store itself, or one above it. */
  readonly origin: Entry;
  /** The member that has set the status, or has created the `cut` store. */
  readonly by: PubKey;
}

/** A child that a store lists. A pattern of names chooses the children that this node wants to have. */
export interface ChildChoice {
  readonly genesisHash: Hash;
  /** Its present name if this node holds it, and otherwise `firstName`. A pattern may match either. */
  readonly name: string;
  /** The name that it was created with. Only the child itself records a later one. */
  readonly firstName: string;
  /** Whether the pattern matches. */
  readonly isWanted: boolean;
  /** Whether this node has a copy. */
  readonly isHere: boolean;
}

export interface LifecycleOptions {
  readonly catalog: StoreCatalog;
  readonly stores: Stores;
  readonly adoption: Adoption;
  readonly membership: Membership;
  readonly holdings: Holdings;
  readonly copyGuard: CopyGuard;
  /** `isOutside` says whether this node has left a root, or was removed from it. */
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

  /**
   * Undefined if the store is in use. A destruction of this store or of one above it comes first. Otherwise the closure
   * nearest to the root counts, because the stores below cannot be used before it is undone.
   */
  closureOf(entry: Entry): Closure | undefined {
    const { catalog } = this.#options;
    const rootSystem = catalog.rootAbove(entry.row)?.store?.system;
    if (rootSystem === undefined) return undefined;

    let found: Closure | undefined;
    for (let origin: Entry | undefined = entry; origin !== undefined; origin = catalog.parentOf(origin.row)) {
      const row = rootSystem.statusOf(origin.row.genesisHash);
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

  /** Whether the root of the store is archived, and names a *successor*: the root that its team has moved to. */
  hasMoved(entry: Entry): boolean {
    return this.blockOf(entry)?.movedTo !== undefined;
  }

  /**
   * A store's *gate* refuses calls while it has a *block*, a reason why. This returns the block of a store that is not
   * in use. This works for a store that is not open, too. The block's kind is `archived` for all three kinds of
   * `Closure`.
   */
  blockOf(entry: Entry): BlockOf<"archived"> | undefined {
    const closure = this.closureOf(entry);
    if (closure === undefined) return undefined;

    const { catalog } = this.#options;
    const { kind: cause, origin, by } = closure;
    // There is a closure only if the root is open.
    const root = catalog.rootAbove(entry.row)!.store!;
    const byName = root.system.memberName(by);
    const above = origin.row === entry.row ? undefined : catalog.nameOf(origin);
    const movedTo = cause === "archived" ? successorOf(root, origin) : undefined;
    return { kind: "archived", cause, by, byName, above, ...(movedTo && { movedTo }) };
  }

  /**
   * The node also calls this when a status has changed. A status applies to the stores below too, so their blocks are
   * set again.
   */
  onMembersChanged(store: Store): void {
    for (const each of [store, ...this.#options.catalog.below(store)]) this.attach(each);
  }

  attach(store: Store): void {
    const entry = this.#options.catalog.entryOf(store);
    if (entry === undefined) return;
    // Every read asks the gate, so the block is computed once here, and not at each question.
    const block = this.blockOf(entry);
    store.gate.set("archived", block && (() => block));
  }

  /**
   * Changes the status of a store and those below it, for all members. Resolves when that is on disk. An archived root
   * can name a `successor`, which is the root that its team has moved to. Callers pass one only with the status
   * `archived`.
   */
  async setStatus(entry: Entry, status: LifecycleStatus, successor?: Entry): Promise<void> {
    const root = this.#options.catalog.openRootAbove(entry.row);
    assertMaySet(root, status);
    if (successor) assertMayMove(entry, successor);

    const closure = this.closureOf(entry);
    const isDestroyed = closure?.kind === "destroyed";
    if (isDestroyed && status === "destroyed") return;
    // Destruction is final, and a store cannot be in use while one above it is not.
    const isInherited = closure !== undefined && closure.origin.row !== entry.row;
    if (isDestroyed || (isInherited && status === "active")) throw blockError(this.blockOf(entry)!);
    // Unarchiving a store whose creation was undone creates it again in its parent.
    if (closure?.kind === "cut" && status === "active") await this.#addAgain(entry.row);

    const { genesisHash } = entry.row;
    const present = root.system.statusOf(genesisHash)?.status ?? STATUS.active;
    // A store that is archived already gets another op if it is given a successor, because only the op can name that.
    if (present === STATUS[status] && !successor) return;
    const setStatus = {
      genesisHash,
      status: STATUS[status],
      ...(successor && { successor: successor.row.genesisHash }),
    };
    const submitted = await root.submitSystem({ oneofKind: "setStatus", setStatus });
    assertEffect(root, submitted);
  }

  /**
   * Removes this node's copy of a store and of those below it. Without `force`, other members must confirm that they
   * hold its writes and files.
   */
  async delete(entry: Entry, { force, signal }: { force: boolean; signal?: AbortSignal }): Promise<void> {
    const { catalog, stores, copyGuard, departures } = this.#options;
    const root = catalog.openRootAbove(entry.row);
    const isDestroyed = this.isDestroyed(entry);
    if (!isDestroyed) this.#assertUnused(entry, root);

    // The `copyGuard` asks the members to confirm that they hold all that this node has. That is needless if they did
    // so when this node began to leave (`isHandedOver`), or if the store is destroyed and nobody may use its data.
    const isHandedOver = catalog.entryOf(root)!.row.leaving?.isHandedOver === true;
    // The guard calls this if no write would be lost, or if it is forced. Otherwise it returns the risks.
    const letGo = async (): Promise<void> => {
      // This check comes after the guard's. Its error advises force, and nobody should force a deletion without having
      // seen the risks. It reads the row again, which may have changed during the wait.
      if (!force) this.#assertAnnounced(catalog.get(entry.row.id) ?? entry, root);
      await stores.remove(catalog.subtree(entry));
    };
    const risks = await copyGuard.release(entry, {
      letGo,
      force: force || isDestroyed || isHandedOver,
      signal,
    });
    if (risks.length === 0) return;

    const remedy =
      departures.isOutside(root) || isOnlyImported(entry)
        ? reason`this node is not a member, so it cannot ask: ${advice("export", "export them")}`
        : reason`let a member that is online keep the store (see ${advice("show-children", "its chosen children")}) and ${advice("await-copy", "wait for a second copy")}, ${advice("export", "export them")}`;
    throw new LatticeError(
      "failed-precondition",
      reason`${risksText(risks)} may exist only on this node; ${remedy}, or ${advice("force", "force it")}`,
    );
  }

  /**
   * Throws if this node still needs the store. It needs a root while it is a member that is not leaving. A root that
   * `isOnlyImported` came from a file, and never had this node as a member. The node needs a child while the parent's
   * pattern matches, because it would fetch the child again. Even `force` does not skip this check.
   */
  #assertUnused(entry: Entry, root: Store): void {
    const isRoot = entry.store === root;
    // A partly imported root takes no write, so it can neither be left nor destroyed.
    if (isRoot && entry.row.partial === "import") return;
    const isUnused = isRoot
      ? entry.row.leaving !== undefined || this.#options.departures.isOutside(root) || isOnlyImported(entry)
      : !this.#isWanted(entry.row);
    if (isUnused) return;

    const first = isRoot
      ? advice("end-root", "leave or destroy it")
      : advice("end-child", "destroy it, or stop syncing it in its parent,");
    throw new LatticeError("failed-precondition", reason`the store is in use: ${first} first`);
  }

  /**
   * Refuses to delete a root while no other member knows that it is destroyed, or that this node has left it. The op
   * that says so may exist only in this copy.
   */
  #assertAnnounced({ row, store }: Entry, root: Store): void {
    if (store !== root) return;
    const { membership, holdings } = this.#options;

    const ending = root.system.statusOf(row.genesisHash);
    if (ending?.status === STATUS.destroyed) {
      // The holders are the members, including this node, and the keepers, which are servers with a copy.
      // `hasUnsentWrites` says that some of this node's writes are not known to be with any other holder. The op that
      // has destroyed the store may be among them.
      const hasOtherHolders = membership.holdersOf(root).length > 1;
      if (!hasOtherHolders || !holdings.hasUnsentWrites(root)) return;
      const problem = equalBytes(ending.by, root.author)
        ? "no other member knows yet that the store is destroyed"
        : "no other copy is known to have this node's last writes";
      throw new LatticeError(
        "failed-precondition",
        reason`${problem}: let it sync first, or ${advice("force", "force it")} if the others have deleted their copies`,
      );
    }

    // `leftMs` is set once a member has confirmed that this node leaves.
    const isLeavingUnconfirmed = row.leaving !== undefined && row.leaving.leftMs === undefined;
    if (isLeavingUnconfirmed)
      throw new LatticeError(
        "failed-precondition",
        reason`no member has confirmed yet that this node leaves: let it sync first, or ${advice("force", "force it")}`,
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
    const { row } = catalog.entryOf(store)!;
    return store.system.children().map(({ alias: firstName, genesisHash }) => {
      const entry = catalog.byGenesis(genesisHash);
      const name = entry === undefined ? firstName : catalog.nameOf(entry);
      return { genesisHash, name, firstName, isWanted: isWanted(row, firstName, name), isHere: !!entry };
    });
  }

  /**
   * Whether the parent lists this child, and the parent's pattern matches. While the parent is not open, that cannot be
   * known, so the child counts as wanted.
   */
  #isWanted(row: StoreRow): boolean {
    const { catalog } = this.#options;
    const parent = catalog.parentOf(row);
    const firstName = parent?.store?.system.child(row.genesisHash)?.alias;
    const name = catalog.nameOf(catalog.get(row.id)!);
    if (parent?.store === undefined) return true;
    return firstName !== undefined && isWanted(parent.row, firstName, name);
  }

  /**
   * Finds the op that has added a child to its parent, if a removal or demotion of its author has undone that op. A
   * child that its parent does not list for another reason, such as a restored backup, stays in use.
   */
  #cutCreation(row: StoreRow): CutCreation | undefined {
    const system = this.#options.catalog.parentOf(row)?.store?.system;
    return system && cutCreation(system, row.genesisHash);
  }

  /** Repeats the op that was undone, so that the parent lists the child again. */
  async #addAgain(row: StoreRow): Promise<void> {
    const parent = this.#options.catalog.parentOf(row)!.store!;
    const { childAdd: cut } = this.#cutCreation(row)!;
    // In an encrypted store, the old op has the name in encrypted form, but a new op is given it in plain text.
    const childAdd = { ...cut, alias: parent.system.openName(cut.alias) };
    const submitted = await parent.submitSystem({ oneofKind: "childAdd", childAdd });
    assertEffect(parent, submitted);
  }
}

/**
 * The id of the root that a team has moved to. Only the op that has archived the store names it, not the entry for the
 * status in the system table.
 */
function successorOf({ system }: Store, archived: Entry): string | undefined {
  const id = system.statusOf(archived.row.genesisHash)?.id;
  // `system.op` returns the table's record. Its `op` is the message, whose own `op` is the variant.
  const op = id && system.op(id as IntentionId)?.op?.op;
  const successor = op?.oneofKind === "setStatus" ? op.setStatus.successor : undefined;
  return successor && isHash(successor) ? formatStoreId(storeIdOf(successor)) : undefined;
}

function assertMayMove(entry: Entry, successor: Entry): void {
  const areRoots = [entry, successor].every(({ row }) => row.parentHash === undefined);
  if (!areRoots || successor.row.id === entry.row.id)
    throw new LatticeError("invalid-argument", "a team moves from one root store to another root store");
}

function assertMaySet({ roster, author }: Store, status: LifecycleStatus): void {
  const needsOwner = status === "destroyed";
  if (roster.can(author, needsOwner ? "own" : "admin")) return;

  const verb = { active: "unarchive", archived: "archive", destroyed: "destroy" }[status];
  const who = needsOwner ? "an owner" : "an admin or an owner";
  throw new LatticeError(
    "permission-denied",
    `${roleWithArticle(roster.roleOf(author))} cannot ${verb} a store: ask ${who}`,
  );
}
