/** The person that this node belongs to: its name, its phrase and its devices (people.md). Service. */
import type { Store } from "@lattice/kernel";
import {
  advice,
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
import { DEVICE_INVITE_MS, DEVICES_MAX, PEOPLE_LEVEL } from "@lattice/systemstore";
import type { NodeFeature } from "../../feature.ts";
import { NODE_NAME_CHARS_MAX } from "../../limits.ts";
import { checkName, type NodeName } from "../../node-name.ts";
import type { Inventory } from "../../stores/inventory.ts";
import type { StoreCatalog } from "../../stores/store-catalog.ts";
import type { Admissions } from "../joining/admissions.ts";
import type { MadeInvite } from "../joining/invites.ts";
import type { Upgrades } from "../upgrade/upgrade.ts";
import { ownActor } from "./actor.ts";
import type { Newcomer } from "./enrolment.ts";
import { closingsOf, closingStep, dueInvites, needsClosing } from "./key-invites.ts";
import { loadPhraseCode } from "./load-phrase-code.ts";

export interface PeopleOptions {
  readonly signer: Signer;
  readonly clock: Clock;
  readonly random: Random;
  readonly inventory: Inventory;
  readonly name: NodeName;
  readonly catalog: StoreCatalog;
  readonly admissions: Admissions;
  readonly upgrades: Upgrades;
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

  /** This node, as a store that it creates or joins gets to know it. */
  get newcomer(): Newcomer {
    const { signer, random, name } = this.#options;
    return { signer, random, name: name.value, personName: this.name, phraseKey: this.#phraseKey };
  }

  async newPhrase(): Promise<string> {
    return (await loadPhraseCode()).newPhrase(this.#options.random);
  }

  /** Gives the stores that this node creates or joins from now on a recovery key. Keeps only the phrase's public key. */
  async create({ phrase, name, force }: NewPerson): Promise<void> {
    if (name) checkName(name, "person");
    const { publicKey } = (await loadPhraseCode()).keysOfPhrase(phrase);
    if (force !== true && !equalBytes(this.#phraseKey ?? publicKey, publicKey))
      throw new LatticeError(
        "failed-precondition",
        reason`this node has another recovery phrase, which its stores keep: ${advice("force", "force it")} to use the new one for new stores`,
      );
    await this.#options.inventory.putSetting("phrase-key", toHex(publicKey));
    if (name) await this.rename(name);
  }

  /**
   * After a join, takes the person's name and the phrase of a recovery, unless this node has its own. A link for a device brings
   * no phrase, because its maker could then take over every store that this node creates.
   */
  async adopt({ system, author }: Store, phrase: string | undefined): Promise<void> {
    if (phrase !== undefined && !this.hasPhrase) await this.create({ phrase });
    const name = system.isPersonNamed(author) ? system.personName(author).slice(0, NODE_NAME_CHARS_MAX) : "";
    if (this.name === "" && name !== "") await this.#options.inventory.putSetting("person", name);
  }

  async rename(name: string): Promise<void> {
    checkName(name, "person");
    await this.#options.inventory.putSetting("person", name);
    for (const root of this.#roots()) await this.#publishName(root);
  }

  /** The root stores in which a phrase cannot bring this person back. */
  uncovered(): Store[] {
    return this.#roots().filter(({ system, author }) => system.recoveryKeyOf(author) === undefined);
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
    if (system.devicesOf(author).length >= DEVICES_MAX)
      throw new LatticeError(
        "failed-precondition",
        reason`a person can have ${String(DEVICES_MAX)} devices: remove one first; ${advice("list-devices", "see the list of devices")}`,
      );
    if (!system.hasPeople()) await upgrades.raiseFence(root, PEOPLE_LEVEL);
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

  /** Closes an invite that is a key. */
  async withdrawInvite(root: Store, key: PubKey): Promise<void> {
    const isDue = needsClosing(root.system, { key, closer: root.author });
    if (!isDue && closingsOf(root.system, key).length > 0) return;
    if (!root.roster.mayRevoke(root.author, key))
      throw new LatticeError(
        "permission-denied",
        "this node does not outrank the invite: ask its inviter or an owner",
      );
    await ownActor(root).write([closingStep(root, key, this.#options.random)]);
  }

  /** A promotion misses a device that is added at the same time. That may be a thief's, so an admin decides. */
  findings({ system, roster, author }: Store): Reason[] {
    if (!system.hasPeople() || !roster.can(author, "admin")) return [];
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

  /** A store lacks the name of this person if it had no people before, or if a revocation has cut it. */
  async onSystemChanged(store: Store): Promise<void> {
    const { system, author } = store;
    if (!this.#mayWriteUnasked(store)) return;
    const isUnnamed = !system.isPersonNamed(author);
    await Promise.all([
      isUnnamed && this.#publishName(store),
      this.#closeInvites(store, { isSynced: false }),
    ]);
  }

  /** Right after a sync, no earlier closing and no use is likely to be on its way. An invite with a use needs no wait. */
  async #closeInvites(root: Store, { isSynced }: { isSynced: boolean }): Promise<unknown> {
    const { clock, random } = this.#options;
    if (!this.#mayWriteUnasked(root)) return;
    const due = dueInvites(root, isSynced ? clock.now() : 0);
    return await ownActor(root).write(due.map((key) => closingStep(root, key, random)));
  }

  async #publishName(root: Store): Promise<void> {
    const { system, author, gate } = root;
    const { name } = this;
    if (
      name === "" ||
      !system.hasPeople() ||
      gate.check("device-write") ||
      system.personName(author) === name
    )
      return;
    await root.submitSystem({ oneofKind: "setMemberName", setMemberName: { name, isOfPerson: true } });
  }

  #mayWriteUnasked({ system, gate, author }: Store): boolean {
    return (
      system.hasPeople() && system.isMember(author) && !gate.check("device-write") && !gate.find("restored")
    );
  }

  #roots(): Store[] {
    const isMember = ({ parent, roster, author }: Store): boolean =>
      parent === undefined && roster.can(author, "read");
    return this.#options.catalog.open().filter(isMember);
  }

  get #phraseKey(): Uint8Array | undefined {
    const hex = this.#options.inventory.setting("phrase-key");
    return hex === undefined ? undefined : fromHex(hex);
  }
}
