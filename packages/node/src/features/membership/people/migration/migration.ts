/**
 * Updates the stores that an earlier release has made, so that they follow the same rules as new ones (weaver.md §9).
 * It runs by itself on each admin's node after a software update. Service.
 *
 * The node raises each store's *level* and *schema*, which are its versions of the protocol and of its type. A raise
 * pauses outdated software, so an app's own type rises only to a schema that all members support (`dueSchema`).
 *
 * In a *root*, the store that holds the members, the node also withdraws old invites, because anybody who has seen one
 * could take its user's place. And it promotes invited writers whom a non-admin could let in only as readers.
 *
 * Each step follows from the store's state, so a crash loses nothing, and admins can migrate while apart.
 *
 * The data directory may be an old copy, which lacks some of this node's own writes. A new write would conflict with
 * those. So a store that others hold waits for a sync, or until this node writes to it anyway. It is then *released*.
 */
import type { Store } from "@lattice/kernel";
import { isNewest, raiseToNewest } from "@lattice/kernel/internal";
import type { Clock, Reason } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import type { SyncSession } from "@lattice/sync";
import type { Logged } from "../../../../error-log.ts";
import type { NodeFeature } from "../../../../feature.ts";
import type { Membership } from "../../../../stores/membership.ts";
import type { Startup } from "../../../../stores/startup.ts";
import type { StoreCatalog } from "../../../../stores/store-catalog.ts";
import type { Holdings } from "../../../copies/receipts/holdings.ts";
import { withdrawnInviteWarnings, oldInviteWithdrawals } from "./old-invites.ts";
import { redeemedAdmissions } from "./redeemed-admissions.ts";

interface MigrationOptions {
  readonly clock: Clock;
  readonly catalog: StoreCatalog;
  readonly membership: Membership;
  readonly holdings: Holdings;
  readonly startup: Startup;
  readonly upgrades: { dueSchema(store: Store): number | undefined };
  readonly logged: Logged;
}

/**
 * The action that a store's *gate*, which decides whether the store may be used now, must allow. It is `system-write`
 * if the user is about to change the store anyway.
 */
type Write = "automatic-write" | "system-write";

export class Migration implements NodeFeature {
  readonly #options: MigrationOptions;
  /** The stores that no longer wait for a sync. */
  readonly #released = new WeakSet<Store>();
  /** The stores whose attempt runs or has failed. Their own writes must not start another one. */
  #attempted = new WeakSet<Store>();

  constructor(options: MigrationOptions) {
    this.#options = options;
  }

  /** Migrates a store and those below it at once, because a request of the user needs that. */
  async now(store: Store, action: Write): Promise<void> {
    const children = this.#options.catalog.below(store);
    for (const each of [store, ...children]) this.#released.add(each);
    // A child that cannot be written must not fail the request. The next tick tries it again, and logs its error.
    const following = Promise.allSettled(children.map((child) => this.#migrate(child, "automatic-write")));
    await Promise.all([this.#migrate(store, action), following]);
  }

  attach(store: Store): void {
    const ownSeq = (): number => store.history.local.ownTip().seq;
    const seqAtOpening = ownSeq();
    const stopListening = store.listen({
      witnessed: () => {
        // After a new write of this node, any conflict has happened already, so waiting protects nothing. A new write
        // is *unsent*: no peer has seen it. Any other write of its own has come from a peer, or has gone to one. The
        // sync with that peer then releases the store.
        if (ownSeq() === seqAtOpening || store.history.unsent.isEmpty) return;
        stopListening();
        // A listener must not write, because the store is still reporting the last write.
        queueMicrotask(() => void this.#release(store).catch(this.#options.logged("migrate a store")));
      },
    });
  }

  findings(store: Store): Reason[] {
    return withdrawnInviteWarnings(store, this.#options.clock.now());
  }

  onStarted(): Promise<unknown> {
    return Promise.all(this.#options.catalog.open().map((store) => this.#migrateIfReleased(store)));
  }

  /** Runs regularly, and tries failed migrations again. */
  onTick(): Promise<unknown> {
    this.#attempted = new WeakSet();
    return this.onStarted();
  }

  /** A peer has turned out to hold the same writes as this node. */
  onSessionSame({ store }: SyncSession): Promise<void> {
    return this.#release(store);
  }

  onSystemChanged(store: Store): Promise<void> {
    return this.#migrateIfReleased(store);
  }

  #release(store: Store): Promise<void> {
    this.#released.add(store);
    return this.#migrateIfReleased(store);
  }

  async #migrateIfReleased(store: Store): Promise<void> {
    const { startup, membership } = this.#options;
    if (!startup.isDone || !store.isOpen || this.#attempted.has(store)) return;
    const needsNoSync = this.#released.has(store) || membership.peersOf(store).length === 0;
    if (needsNoSync) await this.#migrate(store, "automatic-write");
  }

  async #migrate(store: Store, action: Write): Promise<void> {
    const isAdmin = store.roster.can(store.author, "admin");
    if (!isAdmin || !this.#isDue(store) || !this.#mayWrite(store, action)) return;
    this.#attempted.add(store);
    const schema = this.#options.upgrades.dueSchema(store);
    await Promise.all([
      raiseToNewest(store),
      schema !== undefined && store.raise({ schema }),
      ...this.#dueOps(store).map((op) => store.submitSystem(op)),
    ]);
    if (store.isOpen && !this.#isDue(store)) this.#attempted.delete(store);
  }

  #isDue(store: Store): boolean {
    return (
      !isNewest(store) ||
      this.#dueOps(store).length > 0 ||
      this.#options.upgrades.dueSchema(store) !== undefined
    );
  }

  #dueOps(store: Store): weaver.SystemOp["op"][] {
    if (store.parent !== undefined) return [];
    return [...oldInviteWithdrawals(store, this.#options.clock.now()), ...redeemedAdmissions(store)];
  }

  /**
   * A store waits while it is archived (`use`), while this node is leaving it, and while its state is incomplete for
   * lack of newer software. A *draft* is a store that is still being created, and its creator raises it. A child store
   * that `isBehind` still lacks the writes of its peers, who may have migrated it already.
   */
  #mayWrite(store: Store, action: Write): boolean {
    const { catalog, holdings } = this.#options;
    const { gate } = store;
    const block =
      gate.check(action) ?? gate.check("use") ?? gate.find("leaving") ?? gate.find("needs-update");
    return block === undefined && !catalog.isDraft(store.id) && !holdings.isBehind(store);
  }
}
