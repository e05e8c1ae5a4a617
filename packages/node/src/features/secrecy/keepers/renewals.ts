/**
 * Shows a keeper its token again when it refuses a root. Service.
 *
 * A keeper drops a team whose first sync does not come, and one that is restored from a backup lacks the newest teams. A page has
 * nobody who could add it again. If the token has expired, or another admin has it, the app is asked for a new one.
 */
import type { Store } from "@lattice/kernel";
import { Broadcast, LatticeError, steadyNow, toHex, type PubKey } from "@lattice/model";
import { OUTDATED, type SyncSession } from "@lattice/sync";
import type { NodeFeature } from "../../../feature.ts";
import { RENEWAL_PAUSE_MS, TOKEN_PAUSE_MS_MAX } from "../../../limits.ts";
import type { Connector } from "../../../sessions/connector.ts";
import { keeperKey, type Inventory } from "../../../stores/inventory.ts";
import type { Membership } from "../../../stores/membership.ts";
import { askKeeper, parseKeeperChoice, type AskPorts } from "./ask-keeper.ts";

export interface RenewalsOptions extends AskPorts {
  readonly inventory: Inventory;
  readonly membership: Membership;
  readonly connector: Connector;
  readonly account: { isGuest(root: Store, keeper: PubKey): boolean };
}

interface Loss {
  readonly root: Store;
  readonly keeper: PubKey;
  dueMs: number;
  pauseMs: number;
}

export class Renewals implements NodeFeature {
  readonly #options: RenewalsOptions;
  /** By the name of a token's setting. */
  readonly #askedMs = new Map<string, number>();
  readonly #losses = new Map<string, Loss>();
  readonly #changes = new Broadcast<"change">({ pendingMax: 1, gap: () => "change" });

  constructor(options: RenewalsOptions) {
    this.#options = options;
  }

  /** An empty token ends the renewals. */
  remember(root: Store, keeper: PubKey, token: string): Promise<void> {
    return this.#options.inventory.putSetting(settingOf(root, keeper), token);
  }

  /** Yields each root that needs a new token, again after growing pauses. Only one of several callers gets it. */
  async *lostRoots(signal: AbortSignal): AsyncIterable<Store> {
    const changes = this.#changes.subscribe(signal)[Symbol.asyncIterator]();
    for (let isOver = signal.aborted; !isOver;) {
      const change = changes.next();
      for (const loss of this.#losses.values()) {
        const nowMs = steadyNow(this.#options.clock);
        if (nowMs < loss.dueMs || !this.#needsToken(loss)) continue;
        loss.dueMs = nowMs + loss.pauseMs;
        loss.pauseMs = Math.min(2 * loss.pauseMs, TOKEN_PAUSE_MS_MAX);
        yield loss.root;
      }
      isOver = (await change).done === true;
    }
  }

  /** Unlike an addition, this writes nothing. So an app's server cannot give a team a keeper that no admin has chosen. */
  async renew(root: Store, token: string): Promise<void> {
    const { identity } = parseKeeperChoice({ token });
    const loss = this.#losses.get(settingOf(root, identity!));
    if (loss === undefined || !this.#needsToken(loss)) return;
    await this.remember(root, loss.keeper, (await askKeeper(root, { token }, this.#options)).token);
    this.#options.connector.retryNow(root);
  }

  onSessionSame({ store, peer }: SyncSession): void {
    if (this.#losses.size > 0) this.#losses.delete(settingOf(store, peer));
  }

  onTick(): void {
    if (this.#losses.size > 0) this.#changes.publish("change");
  }

  detach(store: Store): void {
    for (const [setting, { root }] of this.#losses) if (root === store) this.#losses.delete(setting);
  }

  stop(): void {
    this.#changes.close();
  }

  async onRefused({ store: root, peer: keeper }: SyncSession): Promise<void> {
    if (root.parent !== undefined || !this.#mayRenew(root, keeper)) return;
    const setting = settingOf(root, keeper);
    if (!this.#losses.has(setting))
      this.#losses.set(setting, { root, keeper, dueMs: -Infinity, pauseMs: RENEWAL_PAUSE_MS });
    await this.#showToken(root, keeper);
    this.#changes.publish("change");
  }

  #mayRenew(root: Store, keeper: PubKey): boolean {
    return (
      root.isOpen && this.#options.membership.isKeeper(root, keeper) && root.roster.can(root.author, "admin")
    );
  }

  #needsToken({ root, keeper }: Loss): boolean {
    const { inventory, connector, account } = this.#options;
    if (!this.#mayRenew(root, keeper) || inventory.setting(settingOf(root, keeper))) return false;
    const { failure } = connector.peeringWith(root, keeper);
    return failure?.kind === "refused" && failure.code !== OUTDATED && !account.isGuest(root, keeper);
  }

  async #showToken(root: Store, peer: PubKey): Promise<void> {
    const { clock, inventory, connector } = this.#options;
    const setting = settingOf(root, peer);
    const token = inventory.setting(setting);
    if (!token) return;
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
