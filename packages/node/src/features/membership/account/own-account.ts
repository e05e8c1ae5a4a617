/** This node's copy of its account: which root that is, its ledger, and the phrase until the user has saved it. Service. */
import type { Store } from "@lattice/kernel";
import {
  advice,
  bytesKey,
  coded,
  equalBytes,
  fromHex,
  LatticeError,
  reason,
  toHex,
  type Hash,
  type PubKey,
  type Reason,
} from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { TICKET_LEVEL } from "@lattice/systemstore";
import { TEAM_WINDOW_MS } from "../../../limits.ts";
import type { Entry } from "../../../stores/store-catalog.ts";
import { Turns } from "../../../turns.ts";
import type { Encryption } from "../../secrecy/encryption/encryption.ts";
import { mayWriteUnasked } from "../../secrecy/encryption/key-duties.ts";
import { keyActor } from "../people/actor.ts";
import { foundingSteps } from "../people/enrolment.ts";
import { keysOfPhrase, newRecoveryKey } from "../people/phrase/phrase.ts";
import { isCovered } from "../people/phrases.ts";
import { ACCOUNT_TYPE, accountGenesis, accountSeed, isPhraseKeyOf } from "./account-genesis.ts";
import type { AccountPorts } from "./account-ports.ts";
import { dataChildName, hasNoData } from "./data-store.ts";
import { AccountNotes, type ListedTeam, type Note, type Notes } from "./account-notes.ts";
import { pendingMove } from "./move/pending-move.ts";

const STORE_NAME = "my-account";
const NO_NOTES: Notes = {
  phraseKey: undefined,
  consents: new Map(),
  teams: new Map(),
  ownKeepers: new Set(),
  formerPhrases: [],
};

export class OwnAccount {
  readonly #notesByRoot = new WeakMap<Store, AccountNotes>();
  readonly #turns = new Turns();
  readonly ports: AccountPorts;
  readonly encryption: Encryption;

  constructor(ports: AccountPorts) {
    this.ports = ports;
    this.encryption = ports.encryption;
  }

  get entry(): Entry | undefined {
    const hex = this.ports.inventory.setting("account");
    return hex ? this.ports.catalog.byGenesis(fromHex(hex) as Hash) : undefined;
  }

  /** Undefined while it is not open, or does not show that this node was admitted. */
  get root(): Store | undefined {
    const store = this.entry?.store;
    return store?.isOpen === true && store.roster.wasAdmitted(store.author) ? store : undefined;
  }

  get notes(): Notes {
    return this.notesOf(this.root);
  }

  get isMoving(): boolean {
    return pendingMove(this.ports.inventory) !== undefined;
  }

  /** The account that this device is moving out of. */
  get former(): Store | undefined {
    const hex = pendingMove(this.ports.inventory)?.account;
    return hex ? this.ports.catalog.byGenesis(fromHex(hex) as Hash)?.store : undefined;
  }

  notesOf(root: Store | undefined): Notes {
    return root === undefined ? NO_NOTES : this.#notesIn(root).read();
  }

  /** The present devices of the account's person. */
  get devices(): readonly PubKey[] {
    const { root } = this;
    return root?.system.devicesOf(root.history.genesis.intention.author) ?? [];
  }

  /** Undefined once the user has typed it back. */
  get unsavedPhrase(): string | undefined {
    return this.ports.inventory.setting("account-phrase") || undefined;
  }

  /** Why this device can no longer use the account; undefined if it can. */
  get ending(): Reason | undefined {
    const { entry, root, ports } = this;
    if (root === undefined) return undefined;
    const otherwise = reason`otherwise ${advice("delete-account", "delete it here too")}`;
    if (ports.lifecycle.closureOf(entry!) !== undefined)
      return coded(
        "account-deleted",
        {},
        reason`the account was deleted: if a thief has done that, ${advice("remove-from-account", "remove the stolen device")} as of before; ${otherwise}`,
      );
    if (!ports.departures.isOutside(root)) return undefined;
    return coded(
      "device-removed",
      {},
      reason`this device was removed from the account: if that was a mistake or a thief, ${advice("recover-account", "recover with the phrase")}; ${otherwise}`,
    );
  }

  /** The root, if this node may write to it without a user's request. */
  get writable(): Store | undefined {
    const { root } = this;
    return root && mayWriteUnasked(root) && this.ending === undefined ? root : undefined;
  }

  /** Whether nothing would be lost with it, as after a first join that has failed. */
  get isUnused(): boolean {
    const { catalog, people } = this.ports;
    const { root, unsavedPhrase } = this;
    const { phraseKey } = people.newcomer;
    if (root === undefined) return this.entry === undefined || this.entry.store !== undefined;
    return (
      unsavedPhrase !== undefined &&
      !this.isMoving &&
      this.notes.teams.size === 0 &&
      root.system.children().length === catalog.below(root).length &&
      catalog.below(root).every(hasNoData) &&
      !people.roots().some((each) => each !== root && phraseKey && isCovered(each, phraseKey))
    );
  }

  /** Throws `failed-precondition` if there is none. */
  open(): Store {
    const { root, entry } = this;
    if (root !== undefined) return root;
    throw new LatticeError(
      "failed-precondition",
      entry !== undefined && entry.store === undefined
        ? reason`the account is not open: ${entry.problem}`
        : this.otherRoots().length > 0
          ? reason`this device has stores, but no account: ${advice("save-account", "save them in one")}, or ${advice("recover-account", "recover with a phrase")}`
          : reason`this device has no account: create or join a team, or ${advice("recover-account", "recover with a phrase")}`,
    );
  }

  /** Like `open`, but also throws if the account has ended. */
  active(): Store {
    const root = this.open();
    const { ending } = this;
    if (ending !== undefined) throw new LatticeError("failed-precondition", ending);
    return root;
  }

  /** Returns the child of the account with this type, and creates it if necessary. */
  async privateStore(type: string): Promise<Entry> {
    const { factory, features } = this.ports;
    const wanted = { parent: this.active(), name: dataChildName(type), type, windowMs: TEAM_WINDOW_MS };
    const entry = await factory.ensureChild(wanted);
    if (entry.store !== undefined) await features.emit("onCreated", entry.store);
    return entry;
  }

  write(note: Note): Promise<void> {
    return this.#notesIn(this.open()).write(note);
  }

  listed({ genesisHash }: { readonly genesisHash: Hash }): ListedTeam | undefined {
    return this.notes.teams.get(bytesKey(genesisHash));
  }

  /** That of a device alone, without its person's. */
  nameOf(device: PubKey): string {
    return this.open().system.deviceName(device) || shortForm(device);
  }

  /** Whether a root is in use, and this node is one of its members. */
  isActive(root: Store): boolean {
    const { catalog, lifecycle, departures } = this.ports;
    const entry = catalog.entryOf(root);
    return (
      root.isOpen &&
      entry !== undefined &&
      root.system.isMember(root.author) &&
      departures.stateOf(root) === undefined &&
      !lifecycle.isDestroyed(entry)
    );
  }

  /** The active roots other than the account, whether it lists them or not. */
  otherRoots(): Store[] {
    const own = [this.entry?.store, this.former];
    return this.ports.catalog
      .open()
      .filter((each) => !each.parent && !own.includes(each) && this.isActive(each));
  }

  /** The active roots that the account lists. */
  teams(): Store[] {
    return this.otherRoots().filter((root) => this.listed(root)?.isGone === false);
  }

  /** Changes of which account this node has take turns. */
  inTurn<T>(work: () => Promise<T>): Promise<T> {
    return this.#turns.take("", work);
  }

  /** Creates the account unless there is one. Without a phrase, it draws one. Must be called in turn. */
  async ensure(given?: string): Promise<Store> {
    const { people } = this.ports;
    if (this.root !== undefined || !this.isUnused) {
      if (given !== undefined) this.assertPhrase(given);
      return this.active();
    }
    const phrase = given ?? this.unsavedPhrase ?? (await people.newPhrase());
    const keys = keysOfPhrase(phrase);
    const { phraseKey = keys.publicKey } = people.newcomer;
    if (!equalBytes(phraseKey, keys.publicKey)) throw given === undefined ? phraseNeeded() : wrongPhrase();
    const genesis = this.genesisOf(phrase);
    await this.choose(genesis.hash, given === undefined ? phrase : undefined);
    await people.usePhrase(phraseKey);
    return await this.#found(phrase);
  }

  genesisOf(phrase: string): ReturnType<typeof accountGenesis> {
    return accountGenesis(phrase, this.encryption.typeOf(this.ports.stores.type(ACCOUNT_TYPE)));
  }

  async #found(phrase: string): Promise<Store> {
    const { factory, features, people, random, clock } = this.ports;
    const keys = keysOfPhrase(phrase);
    const genesis = this.genesisOf(phrase);
    if (this.entry !== undefined) await this.#removeCopy();
    const recovery = newRecoveryKey(keys.publicKey, random, accountSeed(phrase));
    const founder = {
      ...people.newcomer,
      name: "",
      personName: "",
      phraseKey: keys.publicKey,
      level: TICKET_LEVEL,
    };
    const admit = (root: Store): Promise<unknown> =>
      keyActor(root, recovery.signer, clock).write(foundingSteps(genesis.hash, recovery, founder));
    const root = await factory.draft(async (create) => {
      const wanted = { name: STORE_NAME, type: ACCOUNT_TYPE, parent: undefined, isEncrypted: true };
      const made = (await create({ ...wanted, founding: { genesis, admit } })).store!;
      await this.#notesIn(made).write({ oneofKind: "phraseKey", phraseKey: keys.publicKey });
      await features.emit("onCreated", made);
      return made;
    });
    await features.emit("onStoresChanged");
    return root;
  }

  /** Makes a root this node's account, before it is here. Throws `already-exists` if another one is in use. */
  async choose(genesisHash: Hash, unsavedPhrase?: string): Promise<void> {
    const { inventory } = this.ports;
    if (inventory.setting("account") === toHex(genesisHash)) return;
    if (!this.isUnused) {
      const text = reason`this device has another account: if both are yours, ${advice("bring-teams", "bring its teams along")}, which gives them to all devices of the account that it enters`;
      throw new LatticeError("already-exists", coded("account-exists", {}, text));
    }
    await this.discard();
    // The phrase comes first, because nobody could return to an account without it.
    await inventory.putSetting("account-phrase", unsavedPhrase ?? "");
    await inventory.putSetting("account", toHex(genesisHash));
  }

  /** Removes the account from this node, and nothing else. */
  async discard(): Promise<void> {
    const { inventory, people } = this.ports;
    if (!inventory.setting("account")) return;
    const { phraseKey } = people.newcomer;
    const store = this.entry?.store;
    const phrase = this.unsavedPhrase;
    // Otherwise a phrase that nobody has any more would seem to cover new stores.
    if (phraseKey && (phrase !== undefined || (store && isPhraseKeyOf(store, phraseKey))))
      await people.usePhrase(undefined);
    await this.#removeCopy();
    for (const name of ["account", "account-phrase", "account-entering"])
      await inventory.putSetting(name, "");
  }

  async #removeCopy(): Promise<void> {
    const { catalog, stores, copyGuard } = this.ports;
    const { entry } = this;
    if (entry !== undefined)
      await copyGuard.release(entry, { force: true, letGo: () => stores.remove(catalog.subtree(entry)) });
  }

  /** Throws `permission-denied` unless it is the account's. */
  assertPhrase(phrase: string): void {
    if (!isPhraseKeyOf(this.open(), keysOfPhrase(phrase).publicKey)) throw wrongPhrase();
  }

  /** Deletes the phrase from this device. Throws unless it is the account's. */
  async confirmPhrase(phrase: string): Promise<void> {
    this.assertPhrase(phrase);
    if (this.unsavedPhrase !== undefined) await this.ports.inventory.putSetting("account-phrase", "");
  }

  #notesIn(root: Store): AccountNotes {
    if (!this.#notesByRoot.has(root)) this.#notesByRoot.set(root, new AccountNotes(root));
    return this.#notesByRoot.get(root)!;
  }
}

export function phraseNeeded(): LatticeError {
  const text = reason`this device's person has a recovery phrase already: ${advice("save-account", "save the account")} with it first`;
  return new LatticeError("failed-precondition", coded("phrase-needed", {}, text));
}

function wrongPhrase(): LatticeError {
  const text = "this is another recovery phrase than that of this device: check each word";
  return new LatticeError("permission-denied", coded("phrase-wrong", {}, text));
}

export function needsPhrase(why: string): LatticeError {
  const text = reason`${why}: ${advice("give-phrase", "give the phrase")}`;
  return new LatticeError("permission-denied", coded("phrase-needed", {}, text));
}
