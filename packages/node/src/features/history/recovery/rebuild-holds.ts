/**
 * Makes a store read-only after a rebuild that lost something, until a member has confirmed that everything
 * is back. Before that, this node might reuse a sequence number, which would fork its log. If a member is connected but
 * sends nothing of what is missing, the store becomes writable after a while: the member may be malicious, or everybody
 * may have lost it. If no member connects, only the user can end the wait.
 */
import type { Store } from "@lattice/kernel";
import type { SyncSession } from "@lattice/sync";
import type { NodeFeature } from "../../../feature.ts";
import type { Membership } from "../../../stores/membership.ts";
import type { StoreCatalog } from "../../../stores/store-catalog.ts";
import type { Stores } from "../../../stores/stores.ts";

interface RebuildHoldsOptions {
  readonly catalog: StoreCatalog;
  readonly stores: Stores;
  readonly membership: Membership;
}

export class RebuildHolds implements NodeFeature {
  readonly #options: RebuildHoldsOptions;

  constructor(options: RebuildHoldsOptions) {
    this.#options = options;
  }

  attach(store: Store): void {
    // After a rebuild with losses, the length of this node's chain is unknown, so the claim is the greatest possible.
    if (this.isHeld(store)) store.ownChain.claim("rebuild", Number.MAX_SAFE_INTEGER, { isCertain: true });
  }

  onSessionStarted({ store }: SyncSession): void {
    store.ownChain.limitClaim("rebuild");
  }

  async onSessionSame({ store }: SyncSession): Promise<void> {
    // If parents are still missing, another member may have them.
    if (!store.ownChain.waitsForParents) await this.end(store);
  }

  isHeld(store: Store): boolean {
    return this.#options.catalog.entryOf(store)?.row.isRecovering === true;
  }

  async end(store: Store): Promise<void> {
    const { catalog, stores, membership } = this.#options;
    if (!this.isHeld(store)) return;
    // A caller that has waited for this comparison may write at once. After a crash, the store only waits once more.
    store.ownChain.dropClaim("rebuild");
    await stores.putRow(store, { ...catalog.entryOf(store)!.row, isRecovering: false });
    await membership.remember(store);
  }
}
