/**
 * Keeps room for a person's next recovery (people.md §4). Service.
 *
 * Each recovery may leave a dead device, and one beyond the limit cannot sync to make room. So the recoveries before it do that.
 */
import type { Store } from "@lattice/kernel";
import { advice, coded, equalBytes, reason, toHex, type PubKey, type Reason } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { DEVICES_MAX } from "@lattice/systemstore";
import type { Logged } from "../../../error-log.ts";
import type { NodeFeature } from "../../../feature.ts";
import { MANY_DEVICES, QUIET_DEVICES, RECENT_DEVICES, SPARE_PLACES } from "../../../limits.ts";
import { catchUp } from "../../copies/custody/catch-up.ts";
import { deviceAndOffspring } from "../members/revocation-plan.ts";
import { timeOf } from "../members/revocations.ts";
import { RoleChanges, type RoleChangesOptions } from "../members/role-changes.ts";
import { actorOf } from "../people/actor.ts";
import { endedLinks } from "./ended-links.ts";
import { freePlaces } from "../people/grants.ts";

export interface RetirementsOptions extends RoleChangesOptions {
  readonly account: RoleChangesOptions["account"] & { readonly root: Store | undefined };
  readonly logged: Logged;
}

interface Recovery {
  readonly phrase: string;
  readonly signal?: AbortSignal | undefined;
}

export class Retirements implements NodeFeature {
  readonly #options: RetirementsOptions;

  constructor(options: RetirementsOptions) {
    this.#options = options;
  }

  /** A device goes from all these roots together. Returns a line for each. A failure is left to the next recovery. */
  async makeRoom(
    roots: readonly Store[],
    { phrase, signal = new AbortController().signal }: Recovery,
  ): Promise<Reason[]> {
    const isCrowded = (root: Store): boolean => root.isOpen && freePlaces(root) < SPARE_PLACES;
    if (!roots.some(isCrowded)) return [];
    const failed = (error: unknown): undefined => {
      signal.throwIfAborted();
      this.#options.logged("remove an unused device")(error);
    };
    // A removal cuts the writes that this node has not seen.
    const areCurrent = await Promise.all(
      roots.map((root) => catchUp(root, { ...this.#options, signal }).catch(failed)),
    );
    const current = roots.filter((_, at) => areCurrent[at]);
    const lines = new Map<string, Reason>();
    const retireIn = async (root: Store): Promise<void> => {
      while (isCrowded(root)) {
        const member = this.#leastUsed(root, roots, phrase);
        if (member === undefined || lines.has(toHex(member))) return;
        const line = retired(root, member);
        // The device cannot hand over a file that it has never sent, so this needs force.
        const request = { member, device: { keep: [] }, phrase, force: true, signal };
        for (const each of current.filter((other) => isOwnDevice(other, member)))
          if (await new RoleChanges(this.#options).remove(each, request).catch(failed))
            lines.set(toHex(member), line);
        if (root.system.isMember(member)) return;
      }
    };
    for (const root of current) await retireIn(root).catch(failed);
    return [...lines.values()];
  }

  findings(root: Store): Reason[] {
    if (root.parent !== undefined || !root.system.hasPeople()) return [];
    return [...this.crowding(root), ...endedLinks(root, this.#options.clock.now())];
  }

  /** An account warns for all its teams. */
  crowding(root: Store): Reason[] {
    const devices = root.system.devicesOf(root.author);
    const count = devices.length;
    if (count < MANY_DEVICES || !root.system.isMember(root.author)) return [];
    const account = this.#options.account.root;
    const isInAccount = (key: PubKey): boolean => account?.system.isMember(key) === true;
    if (root !== account && devices.every(isInAccount)) return [];
    const quiet = this.#bySilence(root, devices);
    const { key } = quiet.find((each) => !hasAddedKeys(root, each.key)) ?? quiet[0]!;
    const kind = isInAccount(key) ? "remove-from-account" : "remove-device";
    const outlook =
      freePlaces(root) > 0 ? `only ${DEVICES_MAX - 1} fit beside a phrase` : "a recovery has no room";
    const text = reason`you have ${String(count)} devices, and ${outlook}: for those that you no longer use, ${advice(kind, "remove the device", shortForm(key))}`;
    return [coded("many-devices", { count }, text)];
  }

  /** Only the devices that the phrase has admitted count, or a thief's flood would push the honest ones out. */
  #leastUsed(root: Store, roots: readonly Store[], phrase: string): PubKey | undefined {
    const { system, author } = root;
    const { clock, connector } = this.#options;
    const phraseKey = actorOf(root, phrase, clock).key;
    const recovered = system
      .devicesOf(author)
      .filter((key) => equalBytes(system.standingOf(key)!.terms[0]!.by, phraseKey));
    const isIdle = (key: PubKey): boolean =>
      connector.sessionsWith(key).length === 0 && !roots.some((each) => hasAddedKeys(each, key));
    // A laptop that was used for a year is more likely to return than a browser that was used once.
    return this.#bySilence(root, recovered)
      .slice(0, -RECENT_DEVICES)
      .filter(({ key }) => isIdle(key))
      .slice(0, QUIET_DEVICES)
      .map(({ key, heardMs }) => ({ key, usedMs: heardMs - timeOf(system.admissionOf(key)!) }))
      .sort((a, b) => a.usedMs - b.usedMs)[0]?.key;
  }

  /** The other devices, the longest silent first. One that only reads still signs receipts. */
  #bySilence(root: Store, devices: readonly PubKey[]): { key: PubKey; heardMs: number }[] {
    const { catalog, receipts } = this.#options;
    const stores = [root, ...catalog.below(root)];
    const timesOf = (key: PubKey): number[] =>
      stores.flatMap((store) => {
        const receipt = receipts.of(store, key);
        return [
          receipt ? receipts.signedMs(receipt) : 0,
          ...store.history.local.tips(key).map(({ id }) => timeOf(id)),
        ];
      });
    return devices
      .filter((key) => !equalBytes(key, root.author))
      .map((key) => ({ key, heardMs: Math.max(timeOf(root.system.admissionOf(key)!), ...timesOf(key)) }))
      .sort((a, b) => a.heardMs - b.heardMs);
  }
}

function retired({ system }: Store, key: PubKey): Reason {
  const device = system.deviceName(key) || shortForm(key);
  const text = `the long silent device ${device} was removed, to keep room for recoveries; what it has synced stays`;
  return coded("device-retired", { device }, text);
}

function isOwnDevice({ system, author }: Store, key: PubKey): boolean {
  return system.devicesOf(author).some((each) => equalBytes(each, key));
}

/** Those would go with it. */
function hasAddedKeys({ system, roster }: Store, device: PubKey): boolean {
  return deviceAndOffspring(system, device, [])
    .slice(1)
    .some((key) => roster.can(key, "read"));
}
