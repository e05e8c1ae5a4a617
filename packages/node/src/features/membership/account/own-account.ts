/**
 * Answers questions about this node's account: whether it has one, what state that is in, and which devices and teams
 * it has. All operations of the account build on this class. Service.
 *
 * The account is an encrypted *root*, a store without a parent, as each team is. Its members are the devices of one
 * person. Its records, the *notes*, list that person's teams, and its children hold their private tables.
 *
 * A phrase that this device has generated is *unsaved* until the user has typed it back. In a *move*, this device takes
 * its teams from one account into another, and so has two for a while.
 */
import type { Store } from "@lattice/kernel";
import {
  advice,
  bytesKey,
  fromHex,
  LatticeError,
  reason,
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
import { canRecoverWith } from "../people/add-phrase.ts";
import { ACCOUNT_TYPE, accountGenesis } from "./account-genesis.ts";
import { AccountNotes } from "./account-notes.ts";
import type { AccountPorts } from "./account-ports.ts";
import { accountHexIn } from "./account-settings.ts";
import { dataChildName, hasNoData } from "./data-store.ts";
import { pendingMove } from "./move/pending-move.ts";
import type { Note, Notes, ListedTeam } from "./own/notes.ts";
import { whyAccountEnded } from "./own/why-ended.ts";
import { OwnPhrase } from "./phrase/own-phrase.ts";
import { enteringTeams } from "./teams/team-settings.ts";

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
  /** A move has two roots, and a root that opens again is a new `Store`. */
  readonly #notesByRoot = new WeakMap<Store, AccountNotes>();
  readonly #turns = new Turns();
  #requestCount = 0;
  #runningSignOutCount = 0;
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

  /**
   * The root, if this node may write to it without a user's request. It may not once the account has ended, or while
   * its copy may come from a backup and lack this node's own latest writes.
   */
  get writableRoot(): Store | undefined {
    const { root } = this;
    return root && mayWriteUnasked(root) && this.whyEnded === undefined ? root : undefined;
  }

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
    return root && whyAccountEnded(ports, entry!, root);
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
   * Whether the user may not know of the account. `store create --root` makes one without asking, and lists its root,
   * which has no *data child*: the child store in which an ordinary team keeps its data. Any sign of other use ends
   * that: a saved phrase, another device, private tables, or a team with a data child.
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
   * The present devices of the account's person. That person is found by the phrase's key, which has signed the
   * genesis. This node's key would not do: a thief can reuse its signed consent to list it under another person.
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
    return this.writeTo(this.rootOrThrow(), note);
  }

  writeTo(root: Store, note: Note): Promise<void> {
    return this.#notesIn(root).write(note);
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
    // The *window* is how long a store keeps old writes. Private data gets that of a team. An *ordered* type can have
    // none, because it may have to apply a late write before pruned ones. `canHaveWindow` is not used, because its
    // answer can change with a later version of the type, and the child's id follows from its window.
    const windowMs = this.ports.stores.type(type).ordering === undefined ? TEAM_WINDOW_MS : undefined;
    return await this.ports.factory.ensureChild({ parent, name: dataChildName(type), type, windowMs });
  }

  /** The first write of the phrase's account, whose hash identifies that store. */
  genesisOf(phrase: string): ReturnType<typeof accountGenesis> {
    return accountGenesis(phrase, this.encryption.typeOf(this.ports.stores.type(ACCOUNT_TYPE)));
  }

  /** Whether this device is giving up its account right now, because the user has asked for that. */
  get isBeingRemoved(): boolean {
    return this.#runningSignOutCount > 0 || this.entry?.isDeleting === true;
  }

  /** Set while a sign-out runs, if the account had ended for this device before it began. */
  get whyEndedBeforeSignOut(): Reason | undefined {
    return this.#runningSignOutCount > 0 ? this.#whyEndedBeforeSignOut : undefined;
  }

  /** A sign-out's steps look like a removal. This saves the state before them, so that no false warning shows. */
  async whileSigningOut(work: () => Promise<void>): Promise<void> {
    if (this.#runningSignOutCount === 0) this.#whyEndedBeforeSignOut = this.whyEnded;
    this.#runningSignOutCount += 1;
    try {
      await work();
    } finally {
      this.#runningSignOutCount -= 1;
    }
  }

  /** Runs work that changes which account this node has, after all earlier work of that kind. */
  inTurn<T>(work: () => Promise<T>): Promise<T> {
    return this.#turns.take("account", work);
  }

  /**
   * How many calls have asked for the account to exist. A failed creation of a team discards its new account only if no
   * other call has asked for that account meanwhile.
   */
  get requestCount(): number {
    return this.#requestCount;
  }

  countRequest(): void {
    this.#requestCount += 1;
  }
}
