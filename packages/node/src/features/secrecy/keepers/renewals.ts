/**
 * Shows a keeper its token again when it refuses a root, and after the first sync. Service.
 *
 * A keeper drops a team whose first sync does not come, and one that is restored from a backup lacks the newest teams. A page has
 * nobody who could add it again. A keeper also ignores the token of an admin that its copy does not show yet.
 */
import type { Store } from "@lattice/kernel";
import {
  advice,
  LatticeError,
  reason,
  reasonOf,
  steadyNow,
  toHex,
  withOutcome,
  type PubKey,
} from "@lattice/model";
import type { SyncSession } from "@lattice/sync";
import type { NodeFeature } from "../../../feature.ts";
import { RENEWAL_PAUSE_MS } from "../../../limits.ts";
import type { Connector } from "../../../sessions/connector.ts";
import { keeperKey, type Inventory } from "../../../stores/inventory.ts";
import type { Membership } from "../../../stores/membership.ts";
import { askKeeper, type AskPorts, type KeeperChoice } from "./ask-keeper.ts";

export interface RenewalsOptions extends AskPorts {
  readonly inventory: Inventory;
  readonly membership: Membership;
  readonly connector: Connector;
}

const UNSYNCED = "/unsynced";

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

  /** For a keeper that has just synced the root. */
  async repeat(root: Store, choice: KeeperChoice): Promise<void> {
    await askKeeper(root, choice, this.#options).catch((cause: unknown) => {
      const text = reason`the keeper is added, but may still use an older token (${reasonOf(cause)}): ${advice("add-keeper", "add it again")}`;
      throw withOutcome(cause, "written", text);
    });
  }

  repeatAfterSync(root: Store, keeper: PubKey): Promise<void> {
    return this.#options.inventory.putSetting(settingOf(root, keeper) + UNSYNCED, "true");
  }

  async onSessionSame(session: SyncSession): Promise<void> {
    const { inventory } = this.#options;
    const setting = settingOf(session.store, session.peer) + UNSYNCED;
    if (!inventory.setting(setting)) return;
    await inventory.putSetting(setting, "");
    await this.#showToken(session);
  }

  async onRefused(session: SyncSession): Promise<void> {
    const { clock, inventory, connector } = this.#options;
    const setting = settingOf(session.store, session.peer);
    if (!inventory.setting(setting)) return;
    if (steadyNow(clock) - (this.#askedMs.get(setting) ?? -Infinity) < RENEWAL_PAUSE_MS) return;
    this.#askedMs.set(setting, steadyNow(clock));
    if (await this.#showToken(session)) connector.retryNow(session.store);
  }

  /** Resolves with whether the keeper has accepted it. */
  async #showToken({ store: root, peer }: SyncSession): Promise<boolean> {
    const { inventory, membership } = this.#options;
    const setting = settingOf(root, peer);
    const token = inventory.setting(setting);
    if (!token || !membership.isKeeper(root, peer) || !root.roster.can(root.author, "admin")) return false;
    try {
      await askKeeper(root, { token }, this.#options);
      return true;
    } catch (error) {
      // The token has expired or was voided. A finding asks an admin to add the keeper again.
      if (LatticeError.from(error).code !== "permission-denied") throw error;
      if (inventory.setting(setting) === token) await this.remember(root, peer, "");
      return false;
    }
  }
}

function settingOf({ id }: Store, keeper: PubKey): string {
  return keeperKey(id) + toHex(keeper);
}
