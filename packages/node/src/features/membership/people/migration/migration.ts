/**
 * Brings the stores of earlier releases to the form in which new stores start (weaver.md §9). Service.
 *
 * An admin's node raises the level and the schema of each store. In a root, it also withdraws the open invites that are
 * not tickets, and completes the admissions that writers have begun. Nothing records the progress: each step follows from
 * the store's state. So a crash loses nothing, admins can migrate while apart, and an old invite that arrives late is
 * withdrawn too.
 *
 * The data directory may be an old copy, in which a write would fork this node's chain. So a store that others hold
 * waits for a sync, or until this node writes to it anyway.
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
import { inviteAgain, oldInviteWithdrawals } from "./old-invites.ts";
import { redeemedAdmissions } from "./redeemed-admissions.ts";

interface MigrationOptions {
  readonly clock: Clock;
  readonly catalog: StoreCatalog;
  readonly membership: Membership;
  readonly holdings: Holdings;
  readonly startup: Startup;
  readonly logged: Logged;
}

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

  /** Migrates a store and those below it for a request of the user. With `system-write`, that writes to the store anyway. */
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
        // An own write that is not unsent has come from a peer, or has gone to one, whose sync follows.
        if (ownSeq() === seqAtOpening || store.history.unsent.isEmpty) return;
        stopListening();
        // A listener must not write, because the store is still reporting its flush.
        queueMicrotask(() => void this.#release(store).catch(this.#options.logged("migrate a store")));
      },
    });
  }

  findings(store: Store): Reason[] {
    return inviteAgain(store, this.#options.clock.now());
  }

  onStarted(): Promise<unknown> {
    return Promise.all(this.#options.catalog.open().map((store) => this.#follow(store)));
  }

  onTick(): Promise<unknown> {
    this.#attempted = new WeakSet();
    return this.onStarted();
  }

  onSessionSame({ store }: SyncSession): Promise<void> {
    return this.#release(store);
  }

  onSystemChanged(store: Store): Promise<void> {
    return this.#follow(store);
  }

  #release(store: Store): Promise<void> {
    this.#released.add(store);
    return this.#follow(store);
  }

  async #follow(store: Store): Promise<void> {
    const { startup, membership } = this.#options;
    if (!startup.isDone || !store.isOpen || this.#attempted.has(store)) return;
    if (this.#released.has(store) || membership.peersOf(store).length === 0)
      await this.#migrate(store, "automatic-write");
  }

  async #migrate(store: Store, action: Write): Promise<void> {
    if (!store.roster.can(store.author, "admin") || !this.#isDue(store) || !this.#mayWrite(store, action))
      return;
    this.#attempted.add(store);
    await Promise.all([raiseToNewest(store), ...this.#dueOps(store).map((op) => store.submitSystem(op))]);
    if (store.isOpen && !this.#isDue(store)) this.#attempted.delete(store);
  }

  #isDue(store: Store): boolean {
    return !isNewest(store) || this.#dueOps(store).length > 0;
  }

  #dueOps(store: Store): weaver.SystemOp["op"][] {
    if (store.parent !== undefined) return [];
    return [...oldInviteWithdrawals(store, this.#options.clock.now()), ...redeemedAdmissions(store)];
  }

  /** The creator of a draft raises it. A child that has not arrived yet may be migrated already. */
  #mayWrite(store: Store, action: Write): boolean {
    const { catalog, holdings } = this.#options;
    const { gate } = store;
    const block =
      gate.check(action) ?? gate.check("use") ?? gate.find("leaving") ?? gate.find("needs-update");
    return block === undefined && !catalog.isDraft(store.id) && !holdings.isBehind(store);
  }
}
