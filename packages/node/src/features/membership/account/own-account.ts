/**
 * This node's copy of its account. Service.
 *
 * An account is an encrypted root store whose members are the devices of one person. Its *notes*, which are encrypted
 * records, list that person's teams, and its children hold their private tables. This class knows which root that is
 * and what state it is in, and it creates and discards the copy. All operations of the account build on it.
 *
 * The account's genesis follows from its recovery phrase, which `OwnPhrase` looks after. The node adds the phrase's
 * public key, the *phrase key*, to each new team, and keeps it in `people.phraseKey`. A phrase that this device has
 * *drawn* at random is *unsaved* until the user has typed it back.
 *
 * A *root* is a store without a parent: a team, or the account. In a *move*, this device takes its teams from one
 * account into another.
 */
import type { Store } from "@lattice/kernel";
import {
  advice,
  bytesKey,
  coded,
  codeIn,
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
import { TEAM_WINDOW_MS } from "../../../limits.ts";
import type { Entry } from "../../../stores/store-catalog.ts";
import { Turns } from "../../../turns.ts";
import type { Encryption } from "../../secrecy/encryption/encryption.ts";
import { mayWriteUnasked } from "../../secrecy/encryption/key-distributor.ts";
import { noteEvidence } from "../passkeys/phrase-evidence.ts";
import { keyActor, mayBeNewer } from "../people/actor.ts";
import { foundingSteps } from "../people/enrolment.ts";
import { keysOfPhrase, newRecoveryKey } from "../people/phrase/phrase.ts";
import { canRecoverWith } from "../people/add-phrase.ts";
import { ACCOUNT_TYPE, accountGenesis, accountSeed, isPhraseKeyOf } from "./account-genesis.ts";
import { AccountNotes, type ListedTeam, type Note, type Notes } from "./account-notes.ts";
import type { AccountPorts } from "./account-ports.ts";
import { accountHexIn, setAccountHex, setUnsavedPhrase } from "./account-settings.ts";
import { dataChildName, hasNoData } from "./data-store.ts";
import { pendingMove, setPendingMove } from "./move/pending-move.ts";
import { OwnPhrase } from "./phrase/own-phrase.ts";
import { needsExistingPhrase, OTHER_PHRASE, wrongPhrase } from "./phrase-errors.ts";
import { returnAdvice } from "./removal/return-advice.ts";
import { clearEntering, enteringTeams } from "./teams/team-settings.ts";

const STORE_NAME = "my-account";
/** An account begins with two keys: the recovery key of its phrase, and its first device. */
export const FOUNDING_KEY_COUNT = 2;
const NO_NOTES: Notes = {
  phraseKey: undefined,
  consents: new Map(),
  teams: new Map(),
  ownKeepers: new Set(),
  formerPhrases: [],
};

export class OwnAccount {
  /** The notes of each root, with their cache. A move has two roots, and a root that opens again is a new `Store`. */
  readonly #notesByRoot = new WeakMap<Store, AccountNotes>();
  readonly #turns = new Turns();
  #requestCount = 0;
  /** The number of running calls of `whileSigningOut`. */
  #signOutCount = 0;
  #whyEndedBeforeSignOut: Reason | undefined;
  readonly ports: AccountPorts;
  readonly encryption: Encryption;
  readonly phrase: OwnPhrase;

  constructor(ports: AccountPorts) {
    this.ports = ports;
    this.encryption = ports.encryption;
    this.phrase = new OwnPhrase(this, ports.inventory);
  }

  /** The catalog's entry for the account's root, whether that store is open or not. */
  get entry(): Entry | undefined {
    return this.#entryOf(accountHexIn(this.ports.inventory));
  }

  /**
   * Undefined while the store is not open, or its log does not show that this node was admitted, as during a join. A
   * device that was removed still has the root; see `whyEnded`.
   */
  get root(): Store | undefined {
    const store = this.entry?.store;
    return store?.isOpen === true && store.roster.wasAdmitted(store.author) ? store : undefined;
  }

  /** The root, if this node may write to it without a user's request. */
  get writableRoot(): Store | undefined {
    const { root } = this;
    return root && mayWriteUnasked(root) && this.whyEnded === undefined ? root : undefined;
  }

  /** Like `root`, but throws `failed-precondition` if there is none. */
  rootOrThrow(): Store {
    const { root } = this;
    if (root !== undefined) return root;
    throw new LatticeError("failed-precondition", this.whyClosed ?? this.#noAccountText());
  }

  /** Like `rootOrThrow`, but also throws if the account has ended for this device. */
  activeRootOrThrow(): Store {
    const root = this.rootOrThrow();
    const { whyEnded } = this;
    if (whyEnded !== undefined) throw new LatticeError("failed-precondition", whyEnded);
    return root;
  }

  #noAccountText(): Reason {
    const recover = advice("recover-account", "recover with a phrase");
    return this.otherRoots().length > 0
      ? reason`this device has stores, but no account: ${advice("save-account", "save them in one")}, or ${recover}`
      : reason`this device has no account: create or join a team, or ${recover}`;
  }

  /** Set if this node has a copy of the account that is not open, such as a damaged one. */
  get whyClosed(): Reason | undefined {
    const { entry } = this;
    if (entry === undefined || entry.store !== undefined) return undefined;
    return reason`the account is not open: ${entry.problem}`;
  }

  /** Set if the account was deleted or archived, or has removed this device. */
  get whyEnded(): Reason | undefined {
    const { entry, root, ports } = this;
    if (root === undefined) return undefined;
    const otherwise = reason`otherwise ${advice("delete-account", "delete it here too")}, which frees this device for another account`;
    // A *closure* says why a store is not in use, and who has caused that.
    const closure = ports.lifecycle.closureOf(entry!);
    if (closure?.kind === "archived") {
      const text = reason`the account was archived: ${advice("unarchive", "unarchive it", STORE_NAME)}`;
      return coded("account-ended", {}, text);
    }
    // A deletion ends by removing the copy, so if this device has deleted the account and still has the copy, its
    // deletion has broken off.
    if (closure !== undefined && equalBytes(closure.by, root.author)) {
      const text = reason`this device has not finished deleting the account: ${advice("delete-account", "delete it")} again`;
      return coded("account-deleted", {}, text);
    }
    if (closure !== undefined)
      return coded(
        "account-deleted",
        {},
        reason`the account was deleted: if a thief has done that, ${advice("remove-from-account", "remove the stolen device")} as of before; ${otherwise}`,
      );
    if (!ports.departures.isOutside(root)) return undefined;
    return coded(
      "device-removed",
      {},
      reason`this device was removed from the account: if that was a mistake or a thief, ${returnAdvice(ports.catalog.open(), ports.self)}; ${otherwise}`,
    );
  }

  /**
   * Whether nothing would be lost with the account, so that another account may replace it. A first join that fails
   * leaves such an account behind. Also true if there is no account.
   */
  get isUnused(): boolean {
    const { catalog, people } = this.ports;
    const { root } = this;
    // A copy that is not open may hold anything.
    if (root === undefined) return this.whyClosed === undefined;
    // Once the user has the phrase, other devices may use the account. During a move, the account is about to get
    // teams.
    if (this.phrase.unsaved === undefined || this.isMoving || this.notes.teams.size > 0) return false;

    const children = catalog.below(root);
    // A child that is not open here may have data.
    const hasAllChildren = root.system.children().length === children.length;
    const { phraseKey } = people;
    // The unsaved phrase goes with the account, so no other store may depend on it for a recovery.
    const reliesOnPhrase = (other: Store): boolean =>
      other !== root && phraseKey !== undefined && canRecoverWith(other, phraseKey);
    return hasAllChildren && children.every(hasNoData) && !people.roots().some(reliesOnPhrase);
  }

  /**
   * Whether the node has created the account unasked, along with a root store, and the user has not used it as one. Its
   * phrase is then still here, and it has had no other device and no private tables. None of its teams keeps its data
   * in a child.
   *
   * Such an account gives no warnings unasked, and any account that the user enters replaces it; see `Account.giveWay`.
   */
  get isImplicit(): boolean {
    const { root, ports } = this;
    if (root === undefined || this.phrase.unsaved === undefined || this.isMoving) return false;
    const isAsFounded =
      root.system.allKeys().length === FOUNDING_KEY_COUNT && root.system.children().length === 0;
    // These teams are being created or joined, so the account does not list them yet.
    const entering = enteringTeams(ports.inventory).flatMap((team) => this.storeOf(team) ?? []);
    const listsDataChild = ({ system, type }: Store): boolean =>
      system.children().some(({ alias }) => alias === dataChildName(type.type));
    return isAsFounded && ![...this.teams(), ...entering].some(listsDataChild);
  }

  /** Whether this device is on its way from another account into this one; see `Move`. */
  get isMoving(): boolean {
    return pendingMove(this.ports.inventory) !== undefined;
  }

  /** The catalog's entry for the account that this device is moving out of. */
  get formerEntry(): Entry | undefined {
    return this.#entryOf(pendingMove(this.ports.inventory)?.accountHex);
  }

  #entryOf(genesisHex: string | undefined): Entry | undefined {
    return genesisHex === undefined ? undefined : this.ports.catalog.byGenesis(fromHex(genesisHex) as Hash);
  }

  /**
   * The present devices of the account's person. That person is found by the author of the genesis, and not by this
   * node's key, which a thief can put into another person.
   */
  get devices(): readonly PubKey[] {
    const { root } = this;
    return root?.system.devicesOf(root.history.genesis.intention.author) ?? [];
  }

  /** The name of a device in the account, without the name of its person. */
  nameOf(device: PubKey): string {
    return this.rootOrThrow().system.deviceName(device) || shortForm(device);
  }

  /** What the account's notes say. They are empty while there is no root. */
  get notes(): Notes {
    return this.notesOf(this.root);
  }

  notesOf(root: Store | undefined): Notes {
    return root === undefined ? NO_NOTES : this.#notesIn(root).read();
  }

  write(note: Note): Promise<void> {
    return this.#notesIn(this.rootOrThrow()).write(note);
  }

  #notesIn(root: Store): AccountNotes {
    if (!this.#notesByRoot.has(root)) this.#notesByRoot.set(root, new AccountNotes(root));
    return this.#notesByRoot.get(root)!;
  }

  /** What the notes say about a team, even one that the person has left. Undefined if it was never listed. */
  listed({ genesisHash }: { readonly genesisHash: Hash }): ListedTeam | undefined {
    return this.notes.teams.get(bytesKey(genesisHash));
  }

  /** Whether the account lists the team, and the person has neither left nor destroyed it. */
  hasTeam(team: { readonly genesisHash: Hash }): boolean {
    return this.listed(team)?.isGone === false;
  }

  /** The active roots that the account lists. */
  teams(): Store[] {
    return this.otherRoots().filter((root) => this.hasTeam(root));
  }

  /** The active roots other than the account, whether it lists them or not. */
  otherRoots(): Store[] {
    const accounts = [this.entry?.store, this.formerEntry?.store];
    return this.ports.catalog
      .open()
      .filter((each) => !each.parent && !accounts.includes(each) && this.isActive(each));
  }

  /**
   * Whether a root is open and not destroyed, and this node is a member that is neither leaving nor removed. A removal
   * is *disputed* if one peer claims it while another still syncs with this node. That does not count, or one lying
   * member could hide the team from all that the account does.
   */
  isActive(root: Store): boolean {
    const { catalog, lifecycle, departures } = this.ports;
    const entry = catalog.entryOf(root);
    if (!root.isOpen || entry === undefined || !root.system.isMember(root.author)) return false;
    const departure = departures.stateOf(root);
    return (departure === undefined || departure.isDisputed === true) && !lifecycle.isDestroyed(entry);
  }

  /** This node's copy of any store. Undefined if it has none that is open. */
  storeOf(genesisHash: Hash): Store | undefined {
    return this.ports.catalog.byGenesis(genesisHash)?.store;
  }

  /** Returns the child of the account with this type, and creates it if necessary. */
  async privateStore(type: string): Promise<Entry> {
    const parent = this.activeRootOrThrow();
    // The *window* is how long a store keeps old writes. Private data gets that of a team, but an ordered type can have
    // none. The child's id follows from its window, so the choice must not depend on a hook that the type can add
    // later.
    const windowMs = this.ports.stores.type(type).ordering === undefined ? TEAM_WINDOW_MS : undefined;
    return await this.ports.factory.ensureChild({ parent, name: dataChildName(type), type, windowMs });
  }

  /** The genesis of the account that belongs to a phrase. */
  genesisOf(phrase: string): ReturnType<typeof accountGenesis> {
    return accountGenesis(phrase, this.encryption.typeOf(this.ports.stores.type(ACCOUNT_TYPE)));
  }

  /** Whether this device is giving up its account right now, because the user has asked for that. */
  get isBeingRemoved(): boolean {
    return this.#signOutCount > 0 || this.entry?.isDeleting === true;
  }

  /** Set while a sign-out runs, if the account had ended for this device before it began. */
  get whyEndedBeforeSignOut(): Reason | undefined {
    return this.#signOutCount > 0 ? this.#whyEndedBeforeSignOut : undefined;
  }

  async whileSigningOut(work: () => Promise<void>): Promise<void> {
    if (this.#signOutCount === 0) this.#whyEndedBeforeSignOut = this.whyEnded;
    this.#signOutCount += 1;
    try {
      await work();
    } finally {
      this.#signOutCount -= 1;
    }
  }

  /** Runs work that changes which account this node has, after all earlier work of that kind. */
  inTurn<T>(work: () => Promise<T>): Promise<T> {
    return this.#turns.take("account", work);
  }

  /**
   * Counts the calls of `ensure`. A failed creation of a team discards its new account only if no other call has asked
   * for that account meanwhile.
   */
  get requestCount(): number {
    return this.#requestCount;
  }

  /** Creates the account unless there is one. Without a phrase, it draws one. The caller must be inside `inTurn`. */
  async ensure(givenPhrase?: string): Promise<Store> {
    const { people } = this.ports;
    this.#requestCount += 1;
    // A copy that is not open must not be replaced. The calls below then throw the reason.
    const exists = this.root !== undefined || this.whyClosed !== undefined;
    if (exists) {
      if (givenPhrase !== undefined) this.phrase.assert(givenPhrase);
      return this.activeRootOrThrow();
    }

    // An unsaved phrase without a root remains from an attempt that has failed, and is used again.
    const phrase = givenPhrase ?? this.phrase.unsaved ?? (await people.newPhrase());
    const { publicKey } = keysOfPhrase(phrase);
    // A node that already uses a phrase for its stores must use the same one for its account.
    const { phraseKey = publicKey } = people;
    if (!equalBytes(phraseKey, publicKey)) {
      if (givenPhrase === undefined) throw needsExistingPhrase();
      throw wrongPhrase(mayBeNewer(OTHER_PHRASE, advice("save-account", "save the account with it")));
    }

    // A user who has typed the phrase has it elsewhere, so the device does not keep it.
    const unsavedPhrase = givenPhrase === undefined ? phrase : undefined;
    await this.choose(this.genesisOf(phrase).hash, unsavedPhrase);
    await people.usePhrase(phraseKey);
    return await this.#createRoot(phrase);
  }

  async #createRoot(phrase: string): Promise<Store> {
    const { factory, features, people, random, clock } = this.ports;
    const phraseKey = keysOfPhrase(phrase).publicKey;
    const genesis = this.genesisOf(phrase);
    // An unfinished join may have left a copy that has never admitted this node.
    if (this.entry !== undefined) await this.#remove(this.entry);

    // The recovery key signs the genesis, and then admits this device. As the oldest key, it can remove every device.
    const recovery = newRecoveryKey(phraseKey, random, accountSeed(phrase));
    // The servers that store the account can read these first ops, so the names follow later, encrypted.
    const founder = { ...people.profile, name: "", personName: "", phraseKey };
    const admit = (root: Store): Promise<unknown> =>
      keyActor(root, recovery.signer, clock).write(foundingSteps(genesis.hash, recovery, founder));
    // A *draft* is a store that appears whole or not at all. So no crash leaves an account without the note that has
    // its phrase key.
    const root = await factory.draft(async (create) => {
      const wanted = { name: STORE_NAME, type: ACCOUNT_TYPE, parent: undefined, isEncrypted: true };
      const made = (await create({ ...wanted, founding: { genesis, admit } })).store!;
      await this.#notesIn(made).write({ oneofKind: "phraseKey", phraseKey });
      await features.emit("onCreated", made);
      return made;
    });
    // Only now is the root no longer a draft, so that it may sync.
    await features.emit("onStoresChanged");
    return root;
  }

  /**
   * Makes a root this node's account, even before the node has it. An unused account is discarded for that. Throws
   * `already-exists` if another one is in use. The caller must be inside `inTurn`.
   */
  async choose(genesisHash: Hash, unsavedPhrase?: string): Promise<void> {
    const { inventory } = this.ports;
    if (accountHexIn(inventory) === toHex(genesisHash)) return;
    if (!this.isUnused)
      throw new LatticeError("already-exists", coded("account-exists", {}, this.#otherAccountText()));

    await this.discard();
    // The phrase is saved first, because a crash must not leave an account whose phrase nobody has.
    await setUnsavedPhrase(inventory, unsavedPhrase);
    await setAccountHex(inventory, toHex(genesisHash));
  }

  #otherAccountText(): Reason {
    const move = reason`if both are yours, ${advice("bring-teams", "bring its teams along")}, which gives them to all devices of the account that it enters`;
    // Deleting an account that has ended only takes it off this device, so that is advised. An archived account is the
    // exception, because it would be deleted everywhere.
    const { whyEnded } = this;
    const isArchived = whyEnded !== undefined && codeIn(whyEnded)?.code === "account-ended";
    if (whyEnded === undefined || isArchived) return reason`this device has another account: ${move}`;
    return reason`this device has another account, which has ended here: first ${advice("delete-account", "delete it")}; or, ${move}`;
  }

  /** Removes the account from this node. It writes to no store, so the teams and this device's membership stay. */
  async discard(): Promise<void> {
    const { inventory, people } = this.ports;
    if (accountHexIn(inventory) === undefined) return;
    // The node stops using the account's phrase, or a phrase that nobody has any more would seem to protect new stores.
    // This comes first, because the check reads the copy.
    if (this.#usesPhraseOfAccount()) await people.usePhrase(undefined);
    await this.#remove(this.entry);
    await setAccountHex(inventory, undefined);
    await setUnsavedPhrase(inventory, undefined);
    // The teams that this node is still joining were meant for this account, and must not be listed in the next one.
    await clearEntering(inventory);
  }

  /** Like `discard`, but also removes the account that this device is moving out of, with the record of that move. */
  async discardAll(): Promise<void> {
    await this.#remove(this.formerEntry);
    if (this.isMoving) await setPendingMove(this.ports.inventory, undefined);
    await this.discard();
  }

  /**
   * Whether the phrase key that this node gives to new stores came with the account. An unsaved phrase shows that even
   * without a copy, because it is drawn only for an account.
   */
  #usesPhraseOfAccount(): boolean {
    const { phraseKey } = this.ports.people;
    const store = this.entry?.store;
    if (phraseKey === undefined) return false;
    return this.phrase.unsaved !== undefined || (store !== undefined && isPhraseKeyOf(store, phraseKey));
  }

  /** Deletes this node's copy of any root and its children, even if no other node has all their writes. */
  removeCopy(root: Store): Promise<void> {
    return this.#remove(this.ports.catalog.entryOf(root));
  }

  async #remove(entry: Entry | undefined): Promise<void> {
    const { catalog, stores, copyGuard, inventory } = this.ports;
    if (entry === undefined) return;
    const wasMember = entry.store?.roster.wasAdmitted(entry.store.author) === true;
    // With `force`, the guard checks nothing. It only withdraws this node's *receipts*, its confirmations of what it
    // holds, so that members stop counting on this copy, and then calls `letGo`.
    await copyGuard.release(entry, { force: true, letGo: () => stores.remove(catalog.subtree(entry)) });
    // The *evidence* says how the user has the phrase: as words, or in a passkey. It is deleted with a member's copy,
    // because a later sign-in notes it again. After a failed sign-in it stays, because the retry may not read the
    // passkey again.
    if (wasMember) await noteEvidence(inventory, entry.row.genesisHash, undefined);
  }
}
