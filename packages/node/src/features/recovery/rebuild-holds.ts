/**
 * Makes a store read-only after a rebuild that lost something, until a member has confirmed that everything
 * is back. Before that, this node might reuse a sequence number, which would fork its log. If a member is connected but
 * sends nothing of what is missing, the store becomes writable after a while: the member may be malicious, or everybody
 * may have lost it.
 */
import type { NodeFeature } from "../../feature.ts";
import type { Membership } from "../../stores/membership.ts";
import type { StoreCatalog } from "../../stores/store-catalog.ts";
import type { Stores } from "../../stores/stores.ts";

interface RebuildHoldsOptions {
  readonly catalog: StoreCatalog;
  readonly stores: Stores;
  readonly membership: Membership;
}

export function rebuildHolds({ catalog, stores, membership }: RebuildHoldsOptions): NodeFeature {
  return {
    attach: (store) => {
      // After a rebuild with losses, the length of this node's chain is unknown, so the claim is the greatest possible.
      if (catalog.entryOf(store)?.row.isRecovering === true)
        store.ownChain.claim("rebuild", Number.MAX_SAFE_INTEGER, { isCertain: true });
    },
    onSessionStarted: ({ store }) => store.ownChain.limitClaim("rebuild"),
    onSessionSame: async ({ store }) => {
      const row = catalog.entryOf(store)?.row;
      // If parents are still missing, another member may have them.
      if (row?.isRecovering !== true || store.ownChain.waitsForParents) return;
      await stores.putRow(store, { ...row, isRecovering: false });
      store.ownChain.dropClaim("rebuild");
      await membership.remember(store);
    },
  };
}
