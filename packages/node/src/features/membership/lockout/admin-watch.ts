/**
 * Warns if a shared team could lose its last admin, or seems to have lost them. Service.
 *
 * An admin who finds nothing new signs no new receipt. So silence counts only from the first write that no admin has confirmed.
 */
import type { Store } from "@lattice/kernel";
import { askAdmin } from "@lattice/kernel/internal";
import {
  advice,
  coded,
  hlcToMs,
  idText,
  idTimestamp,
  reason,
  type Clock,
  type PubKey,
  type Reason,
} from "@lattice/model";
import { DAY_MS } from "@lattice/model/internal/time-units";
import type { SyncSession } from "@lattice/sync";
import type { NodeFeature } from "../../../feature.ts";
import { ADMIN_ABSENT_DAYS } from "../../../limits.ts";
import type { Connector } from "../../../sessions/connector.ts";
import type { Inventory } from "../../../stores/inventory.ts";
import type { StoreCatalog } from "../../../stores/store-catalog.ts";
import { teamName } from "../../../stores/store-name.ts";
import type { Holdings } from "../../copies/receipts/holdings.ts";
import { dataChildOf } from "../account/data-store.ts";
import { devicelessPeople } from "./deviceless-people.ts";
import type { SoleKeys } from "./sole-keys.ts";

interface AdminWatchPorts {
  readonly clock: Clock;
  readonly catalog: StoreCatalog;
  readonly connector: Connector;
  readonly holdings: Holdings;
  readonly inventory: Inventory;
  readonly soleKeys: SoleKeys;
}

export class AdminWatch implements NodeFeature {
  readonly #ports: AdminWatchPorts;

  constructor(ports: AdminWatchPorts) {
    this.#ports = ports;
  }

  findings(root: Store): Reason[] {
    if (!this.#isTeam(root)) return [];
    return root.roster.can(root.author, "admin")
      ? [...this.#ofAdmin(root), ...devicelessPeople(root, this.#ports.clock.now())]
      : this.#ofMember(root);
  }

  /** Later writes replace the tips, so the start of a silence is saved. */
  onSessionSame({ store: root }: SyncSession): Promise<void> | undefined {
    const { inventory } = this.#ports;
    if (!this.#isTeam(root) || root.roster.can(root.author, "admin")) return undefined;
    const sinceMs = this.#silentSinceMs(root);
    if (sinceMs === Infinity || inventory.setting(settingOf(root)) === String(sinceMs)) return undefined;
    return inventory.putSetting(settingOf(root), String(sinceMs));
  }

  /** Other stores often link the machines of one operator, who backs up their identities. */
  #isTeam(root: Store): boolean {
    const { catalog } = this.#ports;
    const entry = root.parent === undefined && root.isOpen ? catalog.entryOf(root) : undefined;
    if (entry?.row.isEncrypted !== true || !root.system.isMember(root.author)) return false;
    return !root.gate.check("use") && dataChildOf(catalog, entry) !== undefined;
  }

  #ofAdmin(root: Store): Reason[] {
    const { soleKeys } = this.#ports;
    const { system, author } = root;
    if (system.memberKeys().length === system.devicesOf(author).length) return [];
    if (soleKeys.outlastsDevice(root, adminsAmong(root, [...system.memberKeys(), ...system.recoveryKeys()])))
      return [];
    const phrase =
      soleKeys.unsavedKeys(root).length > 0
        ? reason`the phrase is only here, so ${advice("confirm-phrase", "write it down and type it back")}`
        : advice("create-phrase", "set a recovery phrase");
    const text = reason`without this device, nobody could invite or remove members: ${phrase}, or choose a member as a second admin and ${advice("change-role", "change its role")}`;
    return [coded("only-admin", { team: teamName(root) }, text)];
  }

  #ofMember(root: Store): Reason[] {
    const { clock, connector } = this.#ports;
    // A device that has not synced knows nothing about the others.
    if (!connector.sessions(root).some(({ isSame }) => isSame)) return [];
    const days = Math.floor((clock.now() - this.#silentSinceMs(root)) / DAY_MS);
    if (days < ADMIN_ABSENT_DAYS) return [];
    const text = reason`no admin was seen for ${days} days, and only admins can invite or remove members: ${askAdmin("an admin to go online")}`;
    return [coded("admins-absent", { team: teamName(root), days }, text)];
  }

  /** The time of the first known write after the last sign of an admin. Infinity if there is none, or if that sign is recent. */
  #silentSinceMs(root: Store): number {
    const { catalog, clock, holdings, inventory } = this.#ports;
    const stores = [root, ...catalog.below(root)];
    let activeMs = 0;
    for (const admin of adminsAmong(root, root.system.memberKeys()))
      for (const store of stores) {
        activeMs = Math.max(activeMs, holdings.activeMs(store, admin));
        if (clock.now() - activeMs < DAY_MS) return Infinity;
      }
    const written = stores.flatMap(({ history }) => history.tips().map(({ id }) => hlcToMs(idTimestamp(id))));
    return [Number(inventory.setting(settingOf(root))), ...written]
      .filter((ms) => ms > activeMs)
      .reduce((first, ms) => Math.min(first, ms), Infinity);
  }
}

function adminsAmong({ roster }: Store, keys: readonly PubKey[]): PubKey[] {
  return keys.filter((key) => roster.can(key, "admin"));
}

function settingOf({ id }: Store): string {
  return `admins-silent/${idText(id)}`;
}
