/**
 * Keeps the user's name and recovery phrase the same in all teams of this node (people.md). Service.
 *
 * A team's top store, its *root*, knows a user as a *person*: a group of keys. Those are devices, invites, and the
 * *recovery keys* that a phrase opens. This file saves the name and the phrase's public key, but not the phrase. It
 * writes the name and a recovery key to each root that lacks them, so that the phrase can bring the user back after the
 * loss of all devices. Messages say that the phrase then *covers* the store.
 *
 * It also makes the invites that add a device, and starts the closing of invites that are over. A store of an earlier
 * release takes no new phrase or device until an admin's node has updated, or *migrated*, it.
 */
import type { Store } from "@lattice/kernel";
import {
  advice,
  coded,
  equalBytes,
  fromHex,
  LatticeError,
  reason,
  toHex,
  type Clock,
  type PubKey,
  type Random,
  type Signer,
  type Reason,
} from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import type { SyncSession } from "@lattice/sync";
import { DEVICE_INVITE_MS, DEVICES_MAX, KeyKind } from "@lattice/systemstore";
import type { NodeFeature } from "../../../feature.ts";
import { assertMigrated, isMigrated } from "./migration/assert-migrated.ts";
import { checkName, type NodeName } from "../../../stores/node-name.ts";
import type { Connector } from "../../../sessions/connector.ts";
import type { Membership } from "../../../stores/membership.ts";
import type { Inventory } from "../../../stores/inventory.ts";
import type { StoreCatalog } from "../../../stores/store-catalog.ts";
import type { MadeInvite, NewInvite } from "./invite-types.ts";
import { ownActor } from "./actor.ts";
import type { Newcomer } from "./enrolment.ts";
import { freeDeviceSlots } from "./grants.ts";
import { closeDueInvites } from "./close-due-invites.ts";
import { keysOfPhrase, newPhrase } from "./phrase/phrase.ts";
import { addPhrase, canRecoverWith, isKnownPhrase, recoveryKeysFor } from "./add-phrase.ts";
import { removalAdvice } from "./rank/seniors.ts";
import { suspectKeyWarnings } from "./migration/suspect-keys.ts";

export interface PeopleOptions {
  readonly signer: Signer;
  readonly clock: Clock;
  readonly random: Random;
  readonly inventory: Inventory;
  readonly name: NodeName;
  readonly catalog: StoreCatalog;
  readonly connector: Connector;
  readonly membership: Membership;
  readonly admissions: { invite(root: Store, invite: NewInvite): Promise<MadeInvite> };
  readonly account: { readonly exists: boolean; adoptPhrase(phrase: string, force?: boolean): Promise<void> };
}

export interface NewPerson {
  /** The words of the recovery phrase. */
  readonly phrase: string;
  readonly name?: string | undefined;
  /** Lets a node without an account take the phrase although it has another one. Its stores keep the other one. */
  readonly force?: boolean | undefined;
}

export class People implements NodeFeature {
  readonly #options: PeopleOptions;

  constructor(options: PeopleOptions) {
    this.#options = options;
  }

  /** The name of the person. Empty if none was set. */
  get name(): string {
    return this.#options.inventory.setting("person") ?? "";
  }

  /** The public key of the recovery phrase. Undefined if the node has no phrase. */
  get phraseKey(): Uint8Array | undefined {
    const hex = this.#options.inventory.setting("phrase-key");
    return hex ? fromHex(hex) : undefined;
  }

  get hasPhrase(): boolean {
    return this.phraseKey !== undefined;
  }

  /** What a store that this node creates or joins learns about it: its key, its names and its phrase's public key. */
  get profile(): Newcomer {
    const { signer, random, name } = this.#options;
    return { signer, random, name: name.value, personName: this.name, phraseKey: this.phraseKey };
  }

  /** Draws a phrase. The node does not use it until it is given to `create`. */
  async newPhrase(): Promise<string> {
    return newPhrase(this.#options.random);
  }

  /**
   * Makes this the node's phrase. It will cover the stores that the node creates or joins from now on. It also covers
   * the present stores that have no phrase, if they allow that, and returns those.
   */
  async create({ phrase, name, force }: NewPerson): Promise<Store[]> {
    if (name) checkName(name, "person");
    const { publicKey } = keysOfPhrase(phrase);
    // An account that the node has made unasked gives way to that of this phrase, so the checks below then pass. An
    // account that the user has chosen stays, and `assertMayUse` refuses.
    await this.#options.account.adoptPhrase(phrase, force);
    this.assertMayUse(publicKey);
    if (force !== true && this.#hasOtherPhrase(publicKey))
      throw new LatticeError(
        "failed-precondition",
        reason`this node has another recovery phrase, which its stores keep: ${advice("force", "force it")} to use the new one for new stores`,
      );

    await this.usePhrase(publicKey);
    if (name) await this.rename(name);

    const covered = [];
    for (const root of this.rootsWithoutPhrase()) {
      if (await this.addPhraseTo(root)) covered.push(root);
    }
    return covered;
  }

  /** The id of an account follows from its phrase, so a node with an account cannot take another phrase. */
  assertMayUse(phraseKey: Uint8Array): void {
    if (this.#options.account.exists && this.#hasOtherPhrase(phraseKey))
      throw new LatticeError(
        "failed-precondition",
        reason`the phrase of an account cannot be replaced in place: ${advice("new-phrase", "move to an account with a new phrase")}`,
      );
  }

  /**
   * Throws if this node has stores, but none has the phrase, and none is migrated and so could take it. The phrase
   * would only seem to protect the user.
   */
  assertUsableInSomeStore(phraseKey: Uint8Array): void {
    const roots = this.roots();
    if (roots.some((root) => isMigrated(root) || canRecoverWith(root, phraseKey))) return;
    // No root is migrated, so this throws with the advice to have an admin do that.
    if (roots[0] !== undefined) assertMigrated(roots[0]);
  }

  /** Saves the public key of the phrase, or forgets it. This changes no store. */
  usePhrase(phraseKey: Uint8Array | undefined): Promise<void> {
    return this.#options.inventory.putSetting("phrase-key", phraseKey ? toHex(phraseKey) : "");
  }

  /** Saves the name of the person. Unlike `rename`, this changes no store. */
  useName(name: string): Promise<void> {
    return this.#options.inventory.putSetting("person", name);
  }

  /** Adds this node's phrase, which must exist, to its person. Returns false if the store does not allow that. */
  async addPhraseTo(root: Store): Promise<boolean> {
    // The `gate` returns the reason, if any, why this node may not write now. A "device-write" is an op about this
    // node's own person, which even a reader may write.
    if (!isMigrated(root) || !root.system.isMember(root.author) || root.gate.check("device-write"))
      return false;
    await addPhrase(root, {
      actor: ownActor(root),
      phraseKey: this.phraseKey!,
      random: this.#options.random,
    });
    return true;
  }

  /** Whether a recovery key belongs to this node's phrase. Undefined if the node has no phrase. */
  isOwnPhrase(root: Store, key: PubKey): boolean | undefined {
    const phraseKey = this.phraseKey;
    return phraseKey && recoveryKeysFor(root, phraseKey).some((each) => equalBytes(each, key));
  }

  async rename(name: string): Promise<void> {
    checkName(name, "person");
    await this.useName(name);
    for (const root of this.roots()) await this.#publishName(root);
  }

  /** The root stores in which a phrase cannot bring this person back. */
  rootsWithoutPhrase(): Store[] {
    return this.roots().filter(({ system, author }) => system.recoveryKeyOf(author) === undefined);
  }

  /** The open root stores in which this node has a role. */
  roots(): Store[] {
    const isOwnRoot = ({ parent, roster, author }: Store): boolean =>
      parent === undefined && roster.can(author, "read");
    return this.#options.catalog.open().filter(isOwnRoot);
  }

  /** Makes an invite with which another device joins this node's person. */
  async addDevice(store: Store): Promise<MadeInvite> {
    const { catalog, admissions } = this.#options;
    const root = catalog.openRootOf(store);
    assertMayAddDevice(root);

    return await admissions.invite(root, {
      role: root.roster.roleOf(),
      expiresInMs: DEVICE_INVITE_MS,
      isForDevice: true,
    });
  }

  /** Whether this node can remove a device without a phrase. */
  mayRemove({ roster, author }: Store, device: PubKey): boolean {
    return roster.mayRevoke(author, device);
  }

  /** The warnings for the store's status. A store from before people existed has none. */
  findings(root: Store): Reason[] {
    if (!root.system.hasPeople()) return [];
    return [...suspectKeyWarnings(root), ...devicesWithLowerRole(root)];
  }

  /**
   * A newcomer may have used up an invite. If this node has made that invite, it closes it without a sync, because no
   * honest use is left to wait for.
   */
  onAdmitted(root: Store): Promise<unknown> {
    return this.#closeInvites(root, { isSynced: false });
  }

  /** A peer has turned out to hold the same writes as this node. */
  onSessionSame({ store }: SyncSession): Promise<unknown> {
    return this.#closeInvites(store, { isSynced: true });
  }

  async onSystemChanged(store: Store): Promise<void> {
    if (!mayWriteAutomatically(store)) return;

    // A store lacks the person's name if it had no people before, or if a revocation has undone the op that set it.
    // Both checks come before the first write. If one threw after a write had started, nothing would await that write.
    const lacksName = !store.system.isPersonNamed(store.author);
    const isPhraseDue = this.#isPhraseDue(store);
    await Promise.all([
      lacksName && this.#publishName(store),
      isPhraseDue && this.addPhraseTo(store),
      this.#closeInvites(store, { isSynced: false }),
    ]);
  }

  async #closeInvites(root: Store, when: { isSynced: boolean }): Promise<unknown> {
    return mayWriteAutomatically(root) && (await closeDueInvites(root, when, this.#options));
  }

  /**
   * Whether to add the phrase unasked, as after a migration. A removed phrase may have leaked. So this is false
   * if the person has ever had any phrase in the store, or if any person has ever had this one.
   */
  #isPhraseDue(root: Store): boolean {
    const { system, author } = root;
    const phraseKey = this.phraseKey;
    if (phraseKey === undefined) return false;
    const hasHadPhrase = system.keysOf(author).some((key) => system.kindOf(key) === KeyKind.RECOVERY);
    return !hasHadPhrase && !isKnownPhrase(root, phraseKey);
  }

  /** Writes the person's name to a store, unless the store has it already, or takes no name now. */
  async #publishName(root: Store): Promise<void> {
    const { system, gate } = root;
    const { name } = this;
    // A store without people has only names of devices.
    if (name === "" || !system.hasPeople() || gate.check("device-write") || hasName(root, name)) return;
    await root.submitSystem({ oneofKind: "setMemberName", setMemberName: { name, isOfPerson: true } });
  }

  #hasOtherPhrase(phraseKey: Uint8Array): boolean {
    const own = this.phraseKey;
    return own !== undefined && !equalBytes(own, phraseKey);
  }
}

function assertMayAddDevice(root: Store): void {
  const { roster, author, gate } = root;
  // This refuses an archived store.
  gate.assert("use");
  // Even a reader may add a device. A node without any role gets the error that any change of members would give.
  if (!roster.can(author, "read")) gate.assert("system-write");
  assertMigrated(root);

  if (freeDeviceSlots(root) <= 0) {
    const text = reason`a person can have ${String(DEVICES_MAX)} devices and phrases: remove one first; ${advice("list-members", "see the list of devices")}`;
    throw new LatticeError("failed-precondition", coded("too-many-devices", {}, text));
  }
}

/** A promotion misses a device that is added at the same time. That device may be a thief's, so an admin decides. */
function devicesWithLowerRole(root: Store): Reason[] {
  const { system, roster, author } = root;
  if (!roster.can(author, "admin")) return [];
  return system.members().flatMap(({ key, name, role }) => {
    // Each entry is a device. A person's oldest device was there for every promotion, so it has their intended role.
    const firstDevice = system.devicesOf(key)[0]!;
    const isBelowFirst = roster.changeTo(firstDevice, role) === "lower";
    if (!isBelowFirst) return [];
    const person = system.personName(key);
    const remove = removalAdvice(
      root,
      { targets: [key] },
      advice("remove-device", "remove the device", shortForm(key)),
    );
    return reason`${name} has a lower role than the first device of ${person}: give ${person} that role again, or ${remove}`;
  });
}

/** Whether this node's person shows under this name, because of a write that no revocation has undone. */
function hasName({ system, author }: Store, name: string): boolean {
  // A person without a name of their own shows under that of a device, which will do. Without either, the store falls
  // back on a name whose write was undone, so that is written again.
  const counts =
    system.isPersonNamed(author) || system.keysOf(author).some((key) => system.deviceName(key) === name);
  return counts && system.personName(author) === name;
}

/**
 * Whether this node may write about its own person unasked, which even a reader may. Only a root has people. After the
 * restore of a backup, the node may lack some of its own writes, and a new one would conflict with them.
 */
function mayWriteAutomatically({ system, gate, author }: Store): boolean {
  return (
    system.hasPeople() && system.isMember(author) && !gate.check("device-write") && !gate.find("restored")
  );
}
