/**
 * Warns if a team could lose its last admin, or seems to have lost all of them. Service.
 *
 * Only admins can invite and remove members, and no server can appoint a new one. So an admin is warned while its
 * device has the only admin's key. Other members are warned when no admin has been seen for `ADMIN_ABSENT_DAYS`.
 *
 * The signs of an admin are its sessions, its writes and its *receipts*, which confirm the writes that it has. An admin
 * who finds nothing new signs no new receipt, so in an idle team it would only seem absent. Silence therefore counts
 * from the first write after the last sign. Say Ann, the only admin, is last seen in March, and Ben writes next in
 * June. Her silence counts from June.
 */
import type { Store } from "@lattice/kernel";
import { askAdmin } from "@lattice/kernel/internal";
import { advice, coded, idText, reason, type Clock, type PubKey, type Reason } from "@lattice/model";
import { DAY_MS } from "@lattice/model/internal/time-units";
import type { SyncSession } from "@lattice/sync";
import type { NodeFeature } from "../../../feature.ts";
import { ADMIN_ABSENT_DAYS } from "../../../limits.ts";
import type { Connector } from "../../../sessions/connector.ts";
import type { Inventory } from "../../../stores/inventory.ts";
import type { StoreCatalog } from "../../../stores/store-catalog.ts";
import { teamName } from "../../../stores/store-name.ts";
import type { Holdings } from "../../copies/receipts/holdings.ts";
import type { Account } from "../account/account.ts";
import { dataChildOf } from "../account/data-store.ts";
import { timeOf } from "../members/revocations.ts";
import { devicelessPeople } from "./deviceless-people.ts";
import type { SoleKeys } from "./sole-keys.ts";

interface AdminWatchPorts {
  readonly account: Pick<Account, "lostPhrases">;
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
    if (!root.roster.can(root.author, "admin")) return this.#absentAdminsWarning(root);
    // `devicelessPeople` names those whose last device has just left, but who could return with a phrase. Only an admin
    // can remove them for good.
    const { account, clock } = this.#ports;
    return [
      ...this.#onlyAdminWarning(root),
      ...devicelessPeople(root, clock.now(), account.lostPhrases(root)),
    ];
  }

  /**
   * Saves when the admins' silence began, whenever a session is in sync. `#silentSinceMs` sees only each author's
   * latest write, so without the saved time, each further write would move the start of the silence.
   */
  onSessionSame({ store: root }: SyncSession): Promise<void> | undefined {
    const { inventory } = this.#ports;
    if (!this.#isTeam(root) || root.roster.can(root.author, "admin")) return undefined;
    const sinceMs = this.#silentSinceMs(root);
    if (sinceMs === undefined || inventory.setting(settingOf(root)) === String(sinceMs)) return undefined;
    return inventory.putSetting(settingOf(root), String(sinceMs));
  }

  /**
   * Whether this is a usable team that this node is a member of: an encrypted root with a child for its data. Other
   * stores get no warning, because they often link the machines of one operator, who backs up their identities.
   */
  #isTeam(root: Store): boolean {
    const { catalog } = this.#ports;
    const entry = root.parent === undefined && root.isOpen ? catalog.entryOf(root) : undefined;
    if (entry?.row.isEncrypted !== true || !root.system.isMember(root.author)) return false;
    // `check` returns a block if the store is archived or destroyed.
    return !root.gate.check("use") && dataChildOf(catalog, entry) !== undefined;
  }

  /** Warns an admin if the loss of this device would leave other people in a team that nobody can administer. */
  #onlyAdminWarning(root: Store): Reason[] {
    const { soleKeys } = this.#ports;
    const { system, author } = root;
    const hasOtherPeople = system.memberKeys().length !== system.devicesOf(author).length;
    if (!hasOtherPeople) return [];
    const adminKeys = adminsAmong(root, [...system.memberKeys(), ...system.recoveryKeys()]);
    // Another admin's device, or a saved recovery phrase with that role, would still work.
    if (soleKeys.outlastsDevice(root, adminKeys)) return [];

    const remedy =
      soleKeys.unsavedKeys(root).length > 0
        ? reason`the phrase is only here, so ${advice("confirm-phrase", "write it down and type it back")}`
        : advice("create-phrase", "set a recovery phrase");
    const text = reason`without this device, nobody could invite or remove members: ${remedy}, or choose a member as a second admin and ${advice("change-role", "change its role")}`;
    return [coded("only-admin", { team: teamName(root) }, text)];
  }

  /** Warns a member that is not an admin if all admins have been silent for long. */
  #absentAdminsWarning(root: Store): Reason[] {
    const { clock, connector } = this.#ports;
    // A device that is in sync with no peer (`isSame`) may only have missed the admins' signs.
    if (!connector.sessions(root).some(({ isSame }) => isSame)) return [];
    const nowMs = clock.now();
    const sinceMs = this.#silentSinceMs(root);
    if (sinceMs === undefined) return [];
    const days = Math.floor((nowMs - sinceMs) / DAY_MS);
    if (days < ADMIN_ABSENT_DAYS) return [];
    const text = reason`no admin was seen for ${days} days, and only admins can invite or remove members: ${askAdmin("an admin to go online")}`;
    return [coded("admins-absent", { team: teamName(root), days }, text)];
  }

  /**
   * The time of the first known write after the last sign of an admin. Undefined if there is no such write, or if that
   * sign is less than a day old.
   */
  #silentSinceMs(root: Store): number | undefined {
    const { catalog, clock, holdings, inventory } = this.#ports;
    const stores = [root, ...catalog.below(root)];
    let activeMs = 0;
    for (const admin of adminsAmong(root, root.system.memberKeys()))
      for (const store of stores) {
        activeMs = Math.max(activeMs, holdings.activeMs(store, admin));
        // Such a recent sign rules out a warning. So the other admins and stores need not be read, and `onSessionSame`
        // need not save a new time after each sign.
        if (clock.now() - activeMs < DAY_MS) return undefined;
      }

    // A *tip* is the latest write of one author.
    const writeTimes = stores.flatMap(({ history }) => history.tips().map(({ id }) => timeOf(id)));
    const savedMs = inventory.setting(settingOf(root));
    if (savedMs !== undefined) writeTimes.push(Number(savedMs));
    // This also drops a saved time once an admin has given a later sign, so the setting is never cleared.
    const laterTimes = writeTimes.filter((ms) => ms > activeMs);
    return laterTimes.length === 0 ? undefined : laterTimes.reduce((first, ms) => Math.min(first, ms));
  }
}

function adminsAmong({ roster }: Store, keys: readonly PubKey[]): PubKey[] {
  return keys.filter((key) => roster.can(key, "admin"));
}

/** The name of the setting with the time at which the admins' silence began. */
function settingOf({ id }: Store): string {
  return `admins-silent/${idText(id)}`;
}
