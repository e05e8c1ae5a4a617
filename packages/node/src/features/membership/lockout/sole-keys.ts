/**
 * Knows the teams in which this device has its person's only key. Service.
 *
 * A person stays in a team through their devices and their recovery phrase. Without a second device or a saved phrase,
 * giving up this device's key locks them out. An app asks here before a sign-out gives up that key. `AdminWatch` asks
 * whether any admin's key would outlast this device.
 */
import type { Store } from "@lattice/kernel";
import { idText, toHex, type PubKey } from "@lattice/model";
import type { Logged } from "../../../error-log.ts";
import type { NodeFeature } from "../../../feature.ts";
import type { Inventory } from "../../../stores/inventory.ts";
import type { Entry } from "../../../stores/store-catalog.ts";
import type { Receipts } from "../../copies/receipts/receipts.ts";
import type { Account } from "../account/account.ts";
import type { Lifecycle } from "../lifecycle/lifecycle.ts";
import type { Departures } from "../members/departures.ts";
import { includesBytes } from "../members/key-checks.ts";
import type { People } from "../people/people.ts";
import { recoveryKeysFor } from "../people/add-phrase.ts";

interface SoleKeysPorts {
  readonly self: PubKey;
  readonly account: Account;
  readonly departures: Departures;
  readonly inventory: Inventory;
  readonly lifecycle: Lifecycle;
  readonly people: People;
  readonly receipts: Receipts;
  readonly logged: Logged;
}

export class SoleKeys implements NodeFeature {
  readonly #ports: SoleKeysPorts;
  /** The setting behind `forgotten`. Its name has this node's key, so that a new identity starts with an empty list. */
  readonly #setting: string;

  constructor(ports: SoleKeysPorts) {
    this.#ports = ports;
    this.#setting = `forgotten/${toHex(ports.self)}`;
  }

  /**
   * Whether the person is in the team, and would be locked out without this device. The *account*, the store that lists
   * their teams, is exempt, because a sign-out has a check of its own for it. A team that is destroyed, or that this
   * node is out of, leaves no access to lose. One that is not open is skipped, because its members are unknown.
   */
  isOnlyKey(root: Entry): boolean {
    const { self, account, lifecycle, departures } = this.#ports;
    const { store } = root;
    if (store?.system.isMember(self) !== true || account.isRoot(store)) return false;
    if (lifecycle.isDestroyed(root) || departures.isOutside(store)) return false;
    const ownKeys = [...store.system.devicesOf(self), ...store.system.recoveryKeysOf(self)];
    return !this.outlastsDevice(store, ownKeys);
  }

  /**
   * Whether one of these keys would work after the loss of this device. Another device that has deleted its copy does
   * not count, because it may have signed out and given up its key.
   */
  outlastsDevice(root: Store, keys: readonly PubKey[]): boolean {
    const { self, account, receipts } = this.#ports;
    // `lostPhrases` are the keys of the person's earlier phrases whose words nobody has any more.
    const lost = [self, ...this.unsavedKeys(root), ...account.lostPhrases(root)];
    return keys.some((key) => !includesBytes(lost, key) && !receipts.isCertainlyAbsent(root, key));
  }

  /** The recovery keys of a phrase that the user has not saved yet, and that would be lost with this device. */
  unsavedKeys(root: Store): readonly PubKey[] {
    const { account, people } = this.#ports;
    const phraseKey = account.unsavedPhrase === undefined ? undefined : people.phraseKey;
    return phraseKey === undefined ? [] : recoveryKeysFor(root, phraseKey);
  }

  /**
   * To *forget* a team is to delete its copy without leaving. These teams were forgotten while this device had the only
   * key. The device can still join them again, so a sign-out, which gives the key up, must name them. They are given by
   * id, because their names were deleted with the copies.
   */
  forgotten(): string[] {
    return (this.#ports.inventory.setting(this.#setting) ?? "").split(" ").filter(Boolean);
  }

  /** The caller asks `isOnlyKey` before it deletes a team's copy, and calls this afterwards if the answer was yes. */
  noteForgotten({ row }: Entry): Promise<void> {
    return this.#save([...this.forgotten(), idText(row.id)]);
  }

  /** A team that opens again leaves the list, because `isOnlyKey` can judge it again. */
  attach(store: Store): void {
    const ids = new Set(this.forgotten());
    const wasForgotten = ids.delete(idText(store.id));
    if (wasForgotten) this.#save([...ids]).catch(this.#ports.logged("note that a team is back"));
  }

  async #save(ids: readonly string[]): Promise<void> {
    await this.#ports.inventory.putSetting(this.#setting, ids.join(" "));
  }
}
