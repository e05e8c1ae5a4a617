/**
 * Keeps room for a person's next recovery, by *retiring* unused devices: removing them without being asked (people.md
 * §4). Service.
 *
 * A recovery adds a device with the person's recovery phrase, and often leaves a dead one behind, such as a browser
 * whose data was cleared. Only `DEVICES_MAX` keys of a person get sessions, so a device beyond that limit cannot sync,
 * not even to remove another. Therefore each recovery makes room for the next ones, while the user has given the
 * phrase.
 *
 * The limit applies in each *root*: in each team, and in the *account*, which lists a person's teams and devices.
 *
 * This feature also warns a person who has many devices. And it tells admins when a removal has ended an invite with
 * several uses, which every removal does, because the removed member could return with it.
 */
import type { Store } from "@lattice/kernel";
import { advice, coded, equalBytes, reason, toHex, type PubKey, type Reason } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { DEVICES_MAX } from "@lattice/systemstore";
import { loadRoleChanges } from "#role-changes";
import type { Logged } from "../../../error-log.ts";
import type { NodeFeature } from "../../../feature.ts";
import { MANY_DEVICES, QUIET_DEVICES, RECENT_DEVICES, SPARE_PLACES } from "../../../limits.ts";
import { catchUp } from "../../copies/custody/catch-up.ts";
import { grantsOf, includesBytes } from "../members/key-checks.ts";
import { deviceAndDescendants } from "../members/rules/revocation-targets.ts";
import { timeOf } from "../members/revocations.ts";
import type { RoleChangesOptions } from "../members/role-changes.ts";
import { actorOf } from "../people/actor.ts";
import { endedGroupInviteWarnings } from "./ended-group-invites.ts";
import { freeDeviceSlots } from "../people/grants.ts";

export interface RetirementsOptions extends RoleChangesOptions {
  readonly account: RoleChangesOptions["account"] & { readonly root: Store | undefined };
  readonly logged: Logged;
}

interface Recovery {
  readonly phrase: string;
  readonly signal?: AbortSignal | undefined;
}

/** One call of `makeRoom`. */
interface Round {
  readonly phrase: string;
  readonly signal: AbortSignal;
  /** All roots that a removed device should leave. */
  readonly roots: readonly Store[];
  /**
   * The roots that have just synced. Only these lose a device, because a removal undoes the device's writes that this
   * node has not seen.
   */
  readonly syncedRoots: readonly Store[];
  /** What to tell the user about each removed device, by its key in hex. */
  readonly lineByDevice: Map<string, Reason>;
  /** Logs an error, so that the round goes on. If the caller has aborted, it throws instead. */
  readonly failed: (error: unknown) => undefined;
}

interface HeardDevice {
  readonly key: PubKey;
  /**
   * The latest of three times: its admission, its last write, and its last *receipt*, which confirms the writes that it
   * has.
   */
  readonly heardMs: number;
}

export class Retirements implements NodeFeature {
  readonly #options: RetirementsOptions;

  constructor(options: RetirementsOptions) {
    this.#options = options;
  }

  /**
   * Removes unused devices until each root has room. A device goes from all these roots together. Returns a line for
   * each removed device. A failure is only logged, and left to the next recovery.
   */
  async makeRoom(
    roots: readonly Store[],
    { phrase, signal = new AbortController().signal }: Recovery,
  ): Promise<Reason[]> {
    if (!roots.some(isCrowded)) return [];
    const failed = (error: unknown): undefined => {
      signal.throwIfAborted();
      this.#options.logged("remove an unused device")(error);
    };

    const areSynced = await Promise.all(
      roots.map((root) => catchUp(root, { ...this.#options, signal }).catch(failed)),
    );
    const syncedRoots = roots.filter((_, at) => areSynced[at]);

    const round = { phrase, signal, roots, syncedRoots, lineByDevice: new Map<string, Reason>(), failed };
    for (const root of syncedRoots) await this.#makeRoomIn(root, round).catch(failed);
    return [...round.lineByDevice.values()];
  }

  findings(root: Store): Reason[] {
    // Both warnings are about people. Only a root records those, and a root of an early release only after its upgrade.
    if (root.parent !== undefined || !root.system.hasPeople()) return [];
    return [...this.crowding(root), ...endedGroupInviteWarnings(root, this.#options.clock.now())];
  }

  /** Warns if this node's person has many devices in a root, and suggests one to remove. */
  crowding(root: Store): Reason[] {
    const devices = root.system.devicesOf(root.author);
    const count = devices.length;
    // A node that was removed, or is beyond the limit itself, could not sync a removal. It gets no warning.
    if (count < MANY_DEVICES || !root.system.isMember(root.author)) return [];

    // If a team has only devices of the account, the account's own warning is enough.
    const account = this.#options.account.root;
    const isInAccount = (key: PubKey): boolean => account?.system.isMember(key) === true;
    if (root !== account && devices.every(isInAccount)) return [];

    const others = this.#bySilence(root, devices);
    // Removing a device also removes the keys that it has added, so a device that has added none is the better
    // suggestion.
    const { key } = others.find((each) => !hasAddedKeys(root, each.key)) ?? others[0]!;
    const kind = isInAccount(key) ? "remove-from-account" : "remove-device";
    // The text subtracts one for the phrase, whose key also counts towards `DEVICES_MAX`.
    const outlook =
      freeDeviceSlots(root) > 0 ? `only ${DEVICES_MAX - 1} fit beside a phrase` : "a recovery has no room";
    const text = reason`you have ${String(count)} devices, and ${outlook}: for those that you no longer use, ${advice(kind, "remove the device", shortForm(key))}`;
    return [coded("many-devices", { count }, text)];
  }

  async #makeRoomIn(root: Store, round: Round): Promise<void> {
    const { phrase, signal, syncedRoots, lineByDevice, failed } = round;
    const { RoleChanges } = await loadRoleChanges();
    while (isCrowded(root)) {
      const member = this.#leastUsed(root, round);
      // If the device has a line already, this round has tried to remove it from all roots. It is still in this one, so
      // its removal here has failed, and is not repeated.
      if (member === undefined || lineByDevice.has(toHex(member))) return;

      const line = retirementNotice(root, member);
      // A file that the device has never sent would block the removal. The device is silent and cannot send it, so this
      // needs force. `device` removes only this device instead of its whole person. Its `keep` is empty, because the
      // device has added no keys that could stay.
      const request = { member, device: { keep: [] }, phrase, force: true, signal };
      const rootsWithDevice = syncedRoots.filter(({ system, author }) =>
        includesBytes(system.devicesOf(author), member),
      );
      for (const each of rootsWithDevice) {
        // A forced removal keeps no state in `RoleChanges`, so any instance will do.
        const outcome = await new RoleChanges(this.#options).remove(each, request).catch(failed);
        if (outcome) lineByDevice.set(toHex(member), line);
      }

      // If the removal has failed here, the next pass would choose the same device.
      if (root.system.isMember(member)) return;
    }
  }

  /** Chooses the device to remove. Undefined if all must stay. */
  #leastUsed(root: Store, { roots, phrase }: Round): PubKey | undefined {
    const { system, author } = root;
    const { clock, connector } = this.#options;
    // Only the devices that the phrase has admitted are considered. A thief cannot add those. Otherwise a thief could
    // add many devices, which would stay as the most recent, and the honest ones would go.
    const recoveryKey = actorOf(root, phrase, clock).key;
    const recovered = system
      .devicesOf(author)
      .filter((key) => equalBytes(grantsOf(system, key)[0]!.by, recoveryKey));

    // A device that may be in use stays: the most recently heard ones, and connected ones. So does one whose removal
    // would take other keys along in any root. Of the rest, only the longest silent are candidates.
    const isDispensable = ({ key }: HeardDevice): boolean =>
      connector.sessionsWith(key).length === 0 && !roots.some((each) => hasAddedKeys(each, key));
    const notRecent = this.#bySilence(root, recovered).slice(0, -RECENT_DEVICES);
    const candidates = notRecent.filter(isDispensable).slice(0, QUIET_DEVICES);

    // The candidate that was in use for the shortest time goes. A laptop that was used for a year is more likely to
    // return than a browser that was used once.
    const usedMs = ({ key, heardMs }: HeardDevice): number => heardMs - timeOf(system.admissionOf(key)!);
    return candidates.sort((a, b) => usedMs(a) - usedMs(b))[0]?.key;
  }

  /**
   * The devices except this node, the longest silent first. A device that only reads is heard too, because it signs
   * receipts. The root and all stores below it count, because a device may use only a child.
   */
  #bySilence(root: Store, devices: readonly PubKey[]): HeardDevice[] {
    const { catalog, receipts } = this.#options;
    const stores = [root, ...catalog.below(root)];
    const timesOf = (key: PubKey): number[] =>
      stores.flatMap((store) => {
        const receipt = receipts.of(store, key);
        const receiptTimes = receipt ? [receipts.signedMs(receipt)] : [];
        return [...receiptTimes, ...store.history.local.tips(key).map(({ id }) => timeOf(id))];
      });
    return devices
      .filter((key) => !equalBytes(key, root.author))
      .map((key) => ({ key, heardMs: Math.max(timeOf(root.system.admissionOf(key)!), ...timesOf(key)) }))
      .sort((a, b) => a.heardMs - b.heardMs);
  }
}

/** `SPARE_PLACES` is more than one, because some recoveries break off before they can remove a device. */
function isCrowded(root: Store): boolean {
  return root.isOpen && freeDeviceSlots(root) < SPARE_PLACES;
}

function retirementNotice({ system }: Store, key: PubKey): Reason {
  const device = system.deviceName(key) || shortForm(key);
  const text = `the long silent device ${device} was removed, to keep room for recoveries; what it has synced stays`;
  return coded("device-retired", { device }, text);
}

/** Whether the device has admitted keys that still have a role, directly or not. Removing it would remove them too. */
function hasAddedKeys({ system, roster }: Store, device: PubKey): boolean {
  // The list begins with the device itself.
  const [, ...added] = deviceAndDescendants(system, device, []);
  return added.some((key) => roster.can(key, "read"));
}
