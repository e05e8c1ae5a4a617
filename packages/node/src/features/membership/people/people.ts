/** The person that this node belongs to: its name, its phrase and its devices (people.md). Service. */
import type { Store } from "@lattice/kernel";
import { cipherOf } from "@lattice/kernel/internal";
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
import type { SyncSession } from "@lattice/sync";
import {
  DEVICE_INVITE_MS,
  DEVICES_MAX,
  KeyKind,
  PEOPLE_LEVEL,
  TICKET_LEVEL,
  type InviteState,
} from "@lattice/systemstore";
import type { NodeFeature } from "../../../feature.ts";
import { EXPIRED_INVITE_WARNING_MS } from "../../../limits.ts";
import { checkName, type NodeName } from "../../../stores/node-name.ts";
import type { Connector } from "../../../sessions/connector.ts";
import type { Membership } from "../../../stores/membership.ts";
import type { Inventory } from "../../../stores/inventory.ts";
import type { StoreCatalog } from "../../../stores/store-catalog.ts";
import type { MadeInvite, NewInvite } from "./invite-types.ts";
import type { Upgrades } from "../../health/upgrade/upgrade.ts";
import { ownActor } from "./actor.ts";
import type { Newcomer } from "./enrolment.ts";
import { freePlaces } from "./grants.ts";
import { systemStep } from "./key-chain.ts";
import { expiredInvites } from "./key-invites.ts";
import { bindRetiredPhrases } from "./bind-phrases.ts";
import { closingSteps, dueInvites } from "./closings.ts";
import { keysOfPhrase, newPhrase } from "./phrase/phrase.ts";
import { addPhrase, UPGRADE, isKnownPhrase, recoveryKeysFor, mayAddPhrase } from "./phrases.ts";
import { strangeKeys } from "./strange-keys.ts";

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
  readonly upgrades: Upgrades;
  readonly account: { readonly exists: boolean };
  /** See `NodeOptions`. */
  readonly firstLevel?: number | undefined;
}

export interface NewPerson {
  readonly phrase: string;
  readonly name?: string | undefined;
  /** Replaces another phrase. */
  readonly force?: boolean | undefined;
}

export class People implements NodeFeature {
  readonly #options: PeopleOptions;

  constructor(options: PeopleOptions) {
    this.#options = options;
  }

  /** Empty if none was set. */
  get name(): string {
    return this.#options.inventory.setting("person") ?? "";
  }

  get hasPhrase(): boolean {
    return this.#phraseKey !== undefined;
  }

  /** The level at which a root with people starts. */
  get firstLevel(): number {
    return this.#options.firstLevel ?? TICKET_LEVEL;
  }

  /** This node, as a store that it creates or joins gets to know it. */
  get newcomer(): Newcomer {
    const { signer, random, name } = this.#options;
    return { signer, random, name: name.value, personName: this.name, phraseKey: this.#phraseKey };
  }

  async newPhrase(): Promise<string> {
    return newPhrase(this.#options.random);
  }

  /**
   * Gives a recovery key to the stores that this node creates or joins from now on, and to those without one, which it returns.
   * Keeps only the phrase's public key.
   */
  async create({ phrase, name, force }: NewPerson): Promise<Store[]> {
    if (name) checkName(name, "person");
    const { publicKey } = keysOfPhrase(phrase);
    this.assertMayUse(publicKey);
    if (force !== true && !equalBytes(this.#phraseKey ?? publicKey, publicKey))
      throw new LatticeError(
        "failed-precondition",
        reason`this node has another recovery phrase, which its stores keep: ${advice("force", "force it")} to use the new one for new stores`,
      );
    await this.usePhrase(publicKey);
    if (name) await this.rename(name);
    const covered = [];
    for (const root of this.uncovered()) if (await this.cover(root)) covered.push(root);
    return covered;
  }

  /** An account follows from its phrase, so the node cannot have another one. */
  assertMayUse(phraseKey: Uint8Array): void {
    if (this.#options.account.exists && !equalBytes(this.#phraseKey ?? phraseKey, phraseKey))
      throw new LatticeError(
        "failed-precondition",
        reason`the phrase of an account cannot be replaced in place: ${advice("new-phrase", "move to an account with a new phrase")}`,
      );
  }

  /** Like `useName`, this changes no store. */
  usePhrase(phraseKey: Uint8Array | undefined): Promise<void> {
    return this.#options.inventory.putSetting("phrase-key", phraseKey ? toHex(phraseKey) : "");
  }

  useName(name: string): Promise<void> {
    return this.#options.inventory.putSetting("person", name);
  }

  /** Adds this node's phrase to its person. Returns false if the store does not allow that. */
  async cover(root: Store): Promise<boolean> {
    if (!mayAddPhrase(root) || !root.system.isMember(root.author) || root.gate.check("device-write"))
      return false;
    await addPhrase(root, {
      actor: ownActor(root),
      phraseKey: this.#phraseKey!,
      random: this.#options.random,
    });
    return true;
  }

  /** Whether this node has that recovery key's phrase. Undefined if it has none. */
  isOwnPhrase(root: Store, key: PubKey): boolean | undefined {
    const phraseKey = this.#phraseKey;
    return phraseKey && recoveryKeysFor(root, phraseKey).some((each) => equalBytes(each, key));
  }

  async rename(name: string): Promise<void> {
    checkName(name, "person");
    await this.useName(name);
    for (const root of this.roots()) await this.#publishName(root);
  }

  /** The root stores in which a phrase cannot bring this person back. */
  uncovered(): Store[] {
    return this.roots().filter(({ system, author }) => system.recoveryKeyOf(author) === undefined);
  }

  /** Makes an invite to this node's own person. */
  async addDevice(store: Store): Promise<MadeInvite> {
    const { catalog, admissions, upgrades } = this.#options;
    const root = catalog.openRootOf(store);
    const { system, roster, author, gate } = root;
    gate.assert("use");
    if (!roster.can(author, "read")) gate.assert("system-write");
    if (!system.hasPeople() && !(roster.can(author, "admin") && system.memberKeys().length === 1))
      throw new LatticeError(
        "failed-precondition",
        reason`devices need level ${String(PEOPLE_LEVEL)} of the store: once all members are updated, an admin can ${advice("upgrade", "upgrade the store")}`,
      );
    if (freePlaces(root) <= 0)
      throw new LatticeError(
        "failed-precondition",
        coded(
          "too-many-devices",
          {},
          reason`a person can have ${String(DEVICES_MAX)} devices and phrases: remove one first; ${advice("list-devices", "see the list of devices")}`,
        ),
      );
    if (!system.hasPeople()) await upgrades.raiseFence(root, this.firstLevel);
    return await admissions.invite(root, {
      role: roster.roleOf(),
      expiresInMs: DEVICE_INVITE_MS,
      isForDevice: true,
    });
  }

  /** Whether this node can remove a device without a phrase. */
  mayRemove({ roster, author }: Store, device: PubKey): boolean {
    return roster.mayRevoke(author, device);
  }

  findings(root: Store): Reason[] {
    if (!root.system.hasPeople()) return [];
    const expired = this.#expiredInvites(root, this.#options.clock.now() - EXPIRED_INVITE_WARNING_MS);
    return [
      ...strangeKeys(root),
      ...this.#lowerDevices(root),
      ...(expired.length === 0
        ? []
        : [
            reason`an expired invite still opens new writes, until an admin or its inviter is online: to end that, ${UPGRADE}`,
          ]),
    ];
  }

  /** A promotion misses a device that is added at the same time. That may be a thief's, so an admin decides. */
  #lowerDevices({ system, roster, author }: Store): Reason[] {
    if (!roster.can(author, "admin")) return [];
    return system.members().flatMap(({ key, name, role }) => {
      if (roster.changeTo(system.devicesOf(key)[0]!, role) !== "lower") return [];
      const person = system.personName(key);
      return reason`${name} has a lower role than the first device of ${person}: give ${person} that role again, or ${advice("remove-device", "remove the device", name)}`;
    });
  }

  onAdmitted(root: Store): Promise<unknown> {
    return this.#closeInvites(root, { isSynced: false });
  }

  onSessionSame({ store }: SyncSession): Promise<unknown> {
    return this.#closeInvites(store, { isSynced: true });
  }

  onStarted(): Promise<unknown> {
    return this.onTick();
  }

  onTick(): Promise<unknown> {
    return Promise.all(this.roots().map((root) => this.#withdrawExpired(root)));
  }

  /** This cuts nothing, so it needs no sync first. */
  async #withdrawExpired(root: Store): Promise<unknown> {
    const mayWithdraw = ({ inviter }: InviteState): boolean =>
      root.roster.can(root.author, "admin") || equalBytes(inviter, root.author);
    const due = this.#expiredInvites(root, this.#options.clock.now()).filter(mayWithdraw);
    if (due.length === 0 || !this.#mayWriteUnasked(root)) return;
    return await ownActor(root).write(
      due.map(({ secretHash }) => systemStep({ oneofKind: "uninvite", uninvite: { secretHash } })),
    );
  }

  #expiredInvites(root: Store, nowMs: number): InviteState[] {
    return cipherOf(root) === undefined ? [] : expiredInvites(root.system, nowMs);
  }

  /** After an upgrade. */
  #lacksPhrase(root: Store): boolean {
    const { system, author } = root;
    const phraseKey = this.#phraseKey;
    if (!system.hasTickets() || phraseKey === undefined) return false;
    return (
      system.keysOf(author).every((key) => system.kindOf(key) !== KeyKind.RECOVERY) &&
      !isKnownPhrase(root, phraseKey)
    );
  }

  /** A store lacks the name of this person if it had no people before, or if a revocation has cut it. */
  async onSystemChanged(store: Store): Promise<void> {
    const { system, author } = store;
    if (!this.#mayWriteUnasked(store)) return;
    const isUnnamed = !system.isPersonNamed(author);
    const lacksPhrase = this.#lacksPhrase(store);
    await Promise.all([
      isUnnamed && this.#publishName(store),
      lacksPhrase && this.cover(store),
      this.#closeInvites(store, { isSynced: false }),
    ]);
  }

  /** Right after a sync, no earlier closing and no use is likely to be on its way. An invite with a use needs no wait. */
  async #closeInvites(root: Store, { isSynced }: { isSynced: boolean }): Promise<unknown> {
    const { clock, random, connector, membership } = this.#options;
    if (!this.#mayWriteUnasked(root)) return;
    const lacksKeeper = membership
      .keepersOf(root)
      .some((key) => connector.session(root, key)?.isSame !== true);
    const due = dueInvites(root, isSynced ? clock.now() : 0, { lacksKeeper });
    const closing = ownActor(root).write(due.flatMap((key) => closingSteps(root, key, random)));
    return await Promise.all([closing, isSynced && bindRetiredPhrases(root, random)]);
  }

  async #publishName(root: Store): Promise<void> {
    const { system, author, gate } = root;
    const { name } = this;
    // A name that is cut may still show.
    const counts =
      system.isPersonNamed(author) || system.keysOf(author).some((key) => system.deviceName(key) === name);
    if (
      name === "" ||
      !system.hasPeople() ||
      gate.check("device-write") ||
      (counts && system.personName(author) === name)
    )
      return;
    await root.submitSystem({ oneofKind: "setMemberName", setMemberName: { name, isOfPerson: true } });
  }

  #mayWriteUnasked({ system, gate, author }: Store): boolean {
    return (
      system.hasPeople() && system.isMember(author) && !gate.check("device-write") && !gate.find("restored")
    );
  }

  /** The open root stores in which this node has a role. */
  roots(): Store[] {
    const isMember = ({ parent, roster, author }: Store): boolean =>
      parent === undefined && roster.can(author, "read");
    return this.#options.catalog.open().filter(isMember);
  }

  get #phraseKey(): Uint8Array | undefined {
    const hex = this.#options.inventory.setting("phrase-key");
    return hex ? fromHex(hex) : undefined;
  }
}
