/**
 * Shows a keeper its token again when it refuses a root. Service.
 *
 * A keeper drops a team whose first sync does not come, and one that is restored from a backup lacks the newest teams. A page has
 * nobody who could add it again.
 */
import type { Store } from "@lattice/kernel";
import { LatticeError, steadyNow, toHex, type PubKey } from "@lattice/model";
import type { SyncSession } from "@lattice/sync";
import type { NodeFeature } from "../../../feature.ts";
import { RENEWAL_PAUSE_MS } from "../../../limits.ts";
import type { Connector } from "../../../sessions/connector.ts";
import { keeperKey, type Inventory } from "../../../stores/inventory.ts";
import type { Membership } from "../../../stores/membership.ts";
import { askKeeper, type AskPorts } from "./ask-keeper.ts";

export interface RenewalsOptions extends AskPorts {
  readonly inventory: Inventory;
  readonly membership: Membership;
  readonly connector: Connector;
}

export class Renewals implements NodeFeature {
  readonly #options: RenewalsOptions;
  /** By the name of a token's setting. */
  readonly #askedMs = new Map<string, number>();

  constructor(options: RenewalsOptions) {
    this.#options = options;
  }

  /** An empty token ends the renewals. */
  remember(root: Store, keeper: PubKey, token: string): Promise<void> {
    return this.#options.inventory.putSetting(settingOf(root, keeper), token);
  }

  async onRefused({ store: root, peer }: SyncSession): Promise<void> {
    const { clock, inventory, membership, connector } = this.#options;
    const setting = settingOf(root, peer);
    const token = inventory.setting(setting);
    if (!token || !membership.isKeeper(root, peer) || !root.roster.can(root.author, "admin")) return;
    if (steadyNow(clock) - (this.#askedMs.get(setting) ?? -Infinity) < RENEWAL_PAUSE_MS) return;
    this.#askedMs.set(setting, steadyNow(clock));
    try {
      await askKeeper(root, { token }, this.#options);
      connector.retryNow(root);
    } catch (error) {
      // The token has expired or was voided. A finding asks an admin to add the keeper again.
      if (LatticeError.from(error).code !== "permission-denied") throw error;
      if (inventory.setting(setting) === token) await this.remember(root, peer, "");
    }
  }
}

function settingOf({ id }: Store, keeper: PubKey): string {
  return keeperKey(id) + toHex(keeper);
}
