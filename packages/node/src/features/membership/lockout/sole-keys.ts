/** Knows the teams in which nothing could replace this device's key. Service. */
import type { Store } from "@lattice/kernel";
import { equalBytes, idText, toHex, type PubKey } from "@lattice/model";
import type { Logged } from "../../../error-log.ts";
import type { NodeFeature } from "../../../feature.ts";
import type { Inventory } from "../../../stores/inventory.ts";
import type { Entry } from "../../../stores/store-catalog.ts";
import type { Receipts } from "../../copies/receipts/receipts.ts";
import type { Account } from "../account/account.ts";
import type { Lifecycle } from "../lifecycle/lifecycle.ts";
import type { Departures } from "../members/departures.ts";
import type { People } from "../people/people.ts";
import { recoveryKeysFor } from "../people/phrases.ts";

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
  readonly #setting: string;

  constructor(ports: SoleKeysPorts) {
    this.#ports = ports;
    this.#setting = `forgotten/${toHex(ports.self)}`;
  }

  /** Whether the person is in the team, and would be out without this device. */
  isOnlyKey(root: Entry): boolean {
    const { self, account, lifecycle, departures } = this.#ports;
    const { store } = root;
    if (store?.system.isMember(self) !== true || account.isRoot(store)) return false;
    if (lifecycle.isDestroyed(root) || departures.isOutside(store)) return false;
    return !this.outlastsDevice(store, [
      ...store.system.devicesOf(self),
      ...store.system.recoveryKeysOf(self),
    ]);
  }

  /** Whether one of these keys would work after the loss of this device. A device that has deleted its copy may have signed out. */
  outlastsDevice(root: Store, keys: readonly PubKey[]): boolean {
    const { self, receipts } = this.#ports;
    const lost = [self, ...this.unsavedKeys(root)];
    return keys.some(
      (key) => !lost.some((each) => equalBytes(each, key)) && !receipts.isCertainlyAbsent(root, key),
    );
  }

  /** The recovery keys of a phrase that is only on this device. */
  unsavedKeys(root: Store): readonly PubKey[] {
    const { account, people } = this.#ports;
    const phraseKey = account.unsavedPhrase === undefined ? undefined : people.newcomer.phraseKey;
    return phraseKey === undefined ? [] : recoveryKeysFor(root, phraseKey);
  }

  /** The ids of the teams whose copies were deleted while this device had the only key. Their names go with the copies. */
  forgotten(): string[] {
    return (this.#ports.inventory.setting(this.#setting) ?? "").split(" ").filter(Boolean);
  }

  noteForgotten({ row }: Entry): Promise<void> {
    return this.#save([...this.forgotten(), idText(row.id)]);
  }

  attach(store: Store): void {
    const ids = new Set(this.forgotten());
    if (ids.delete(idText(store.id)))
      this.#save([...ids]).catch(this.#ports.logged("note that a team is back"));
  }

  async #save(ids: readonly string[]): Promise<void> {
    await this.#ports.inventory.putSetting(this.#setting, ids.join(" "));
  }
}
