/** A device and the handles on its stores, which are the same in Node, in a page and in memory. */
import type { FileRef } from "@lattice/model/file-ref";
import type { Methods } from "@lattice/store";
import type { TransferOptions } from "./transfer.ts";
import type {
  DryRun,
  Holding,
  InviteInfo,
  InviteOptions,
  LeaveOptions,
  JoinProgress,
  CircleInfo,
  KeeperInfo,
  KeeperOptions,
  MemberInfo,
  NoticeInfo,
  PersonWithDevices,
  PhraseOptions,
  Problem,
  PruneOptions,
  RemoveDeviceOptions,
  SyncedOptions,
  RestoreOptions,
  RestoreResult,
  Role,
  SignalOptions,
  StoreInfo,
  StoreStatus,
  WatchNoticesOptions,
} from "./types.ts";
import type { Operations } from "./operations.ts";
import type { Share } from "./share.ts";
import type { CalledType } from "./store-service.ts";

export interface TypeOptions<Client> extends SignalOptions {
  readonly type: CalledType<Client>;
}

interface AccountChoice {
  /** Acts for all devices of the account, and creates that if there is none. `@lattice/app` sets it. */
  readonly isForAccount?: boolean | undefined;
}

export interface CreateOptions<Client> extends TypeOptions<Client>, AccountChoice {
  /** A recovery phrase from `newPhrase`, for this store and for those that the device creates or joins later. */
  readonly phrase?: string | undefined;
}

export interface TeamOptions<Client> extends CreateOptions<Client>, KeeperOptions {
  /** The name of the root store. */
  readonly name: string;
  /** The name of the child with the window. With `team-data`, or `app-tables` for tables, the team's own calls use it. Default: `data`. */
  readonly child?: string | undefined;
  /** How long the child keeps its writes: milliseconds, or a text such as `12h`. Default: `30d`, or no limit if the type is ordered. */
  readonly window?: string | number | undefined;
}

export interface JoinOptions<Client> extends TypeOptions<Client>, AccountChoice {
  /** With an invite, this is as in `create`. With the result of `link`, it makes this device one of the person who has the phrase. */
  readonly phrase?: string | undefined;
  /** The name of this device in the list of members. */
  readonly name?: string | undefined;
  readonly onProgress?: ((progress: JoinProgress) => void) | undefined;
}

export interface NewChildOptions<Client> extends TypeOptions<Client> {
  /**
   * How long a new child keeps its writes before a snapshot replaces them: milliseconds, or a text such as `30d`. It cannot be
   * changed later. Default: the child keeps its whole history.
   */
  readonly window?: string | number | undefined;
}

export interface ChildOptions<Client> extends NewChildOptions<Client> {
  /** Creates the child if there is none. Its id follows from its name, type and window, so admins who do that while apart get one store. */
  readonly create?: boolean | undefined;
}

export interface ForceOptions extends SignalOptions {
  /** Goes ahead even if data may be lost. */
  readonly force?: boolean | undefined;
}

export interface StoreSyncedOptions extends SyncedOptions {
  /** Waits only for the writes, and leaves the files to the background. `@lattice/app` sets it in a join. */
  readonly withoutFiles?: boolean | undefined;
}

export interface SignOutOptions extends ForceOptions {
  /** The id of the team that the user means to give up, or "" for none. Default: the device's team, if it has only one. */
  readonly store?: string | undefined;
  /** The phrase of the device's account, typed or from a passkey. It is needed if a passkey may be all that holds it. */
  readonly phrase?: string | undefined;
}

/** Where stores are kept: a browser, a folder, or memory. It starts with its first call, and stops when its last handle closes. */
export interface Device {
  /** `store` is a name, an id or the start of an id. Default: the only root store of the type. Throws `not-found` if there is none. */
  open<Client>(store: string | undefined, options: TypeOptions<Client>): Promise<StoreHandle<Client>>;
  /** Becomes a member, and resolves when it has a copy of the data. If the device is a member already, this opens its copy, also offline. */
  join<Client>(invite: string, options: JoinOptions<Client>): Promise<StoreHandle<Client>>;
  /**
   * Creates a team: an encrypted root, which it returns, a child with a window, and a keeper that holds both. If the keeper
   * refuses or is unreachable, it creates nothing. If this device owns a team of that name already, it opens that one.
   */
  create<Client>(team: TeamOptions<Client>): Promise<StoreHandle<Client>>;
  /** Creates a root store that is not encrypted and has no keeper. A page throws `unimplemented`. */
  create<Client>(name: string, options: CreateOptions<Client>): Promise<StoreHandle<Client>>;
  /** Draws twelve words for the option `phrase`. Nothing keeps them, so have the user write them down and type some back. */
  newPhrase(options?: SignalOptions): Promise<string>;
  /**
   * Deletes all copies and the identity, and closes all handles. Without `force`, throws `failed-precondition` unless
   * members or keepers confirm now that they hold all writes and files, and somebody else can still open them. It also throws
   * if the person would lose their only key to a team other than `store`.
   */
  signOut(options?: SignOutOptions): Promise<void>;
  /** For `@lattice/app`, whose account needs no open store. The caller closes it. */
  share(type: CalledType): Share;
}

/** This device's copy of a store, or of a team with its members and its data. A `watch…` method yields the value now and after each change, until the signal aborts or the handle closes. */
export interface StoreHandle<Client> extends AsyncDisposable {
  readonly id: string;
  /** The name of the store when it was opened; empty if it had none. */
  readonly name: string;
  /** Whether only members can read the store, and keepers cannot. */
  readonly isEncrypted: boolean;
  /** Whether `join` got a new invite, but the device was a member already and writes as that one. See `signOut`. */
  readonly isInviteUnused: boolean;
  /** The warnings of the `join` or `create` that returned this handle. */
  readonly joinProblems: readonly Problem[];
  /** The methods of the store type's service. A command resolves when its write is on this device's disk. */
  readonly client: Methods<Client>;
  /**
   * Every call of a node's API about members, invites, keepers and the account, with all its fields and warnings. A running one
   * fails when the handle closes.
   *
   *     const { cuts, warnings } = await store.operations.revoke({ member: "Ben", dryRun: true });
   */
  readonly operations: Operations;

  /**
   * Returns the same methods for an earlier time: a date, or milliseconds since 1970. Queries read the store as it was then.
   * Commands and streams fail with `invalid-argument`.
   */
  at(time: Date | number): Methods<Client>;
  /**
   * Gives keys the values that they had then, as new writes, and deletes those that did not exist. Throws
   * `failed-precondition` if the store type cannot do that.
   */
  restore(time: Date | number, options?: RestoreOptions): Promise<RestoreResult>;

  status(options?: SignalOptions): Promise<StoreStatus>;
  watchStatus(options?: SignalOptions): AsyncGenerator<StoreStatus, void>;
  /** Resolves when another member or a keeper has all of this device's writes and files so far on disk, also in child stores. Waits while the device is offline. */
  confirmed(options?: SignalOptions): Promise<void>;
  /**
   * Resolves when this store and its children show all that the connected members and the keepers have now. In Node, it also
   * fetches the files that this device should hold, and hands on its own. Waits while the device is offline.
   */
  synced(options?: StoreSyncedOptions): Promise<void>;
  /** For `@lattice/app`, whose reads use streams: waits as the first call of `client` does. */
  firstSync(): Promise<void>;
  /** Also yields after a change of who holds files. A device that has left or was removed gets an empty list, because nobody confirms for it. */
  watchHoldings(options?: SignalOptions): AsyncGenerator<Holding[], void>;
  /** For each file, the keys of the other members that are known to have its content. Asks about files without any, and `watchHoldings` yields after an answer. */
  fileHolders(files: readonly FileRef[], options?: SignalOptions): Promise<string[][]>;

  /** Resolves when the content is on this device's disk. Write the result to the store, or the device frees the content later. */
  uploadFile(content: Blob, options?: TransferOptions): Promise<FileRef>;
  /** Fetches what is not here, and keeps it. Throws `unavailable` if no member that is online has it. */
  downloadFile(file: FileRef, options?: TransferOptions): Promise<Blob>;
  /** Frees the content that the store no longer refers to, without the usual delay. Returns the number of bytes. */
  freeFiles(options?: SignalOptions): Promise<number>;

  /** The stores directly below this one, except destroyed ones and the one that has a team's own data. */
  children(options?: SignalOptions): Promise<StoreInfo[]>;
  /** For `@lattice/app`: opens the child that has a team's own data. Undefined if this store has its data itself. */
  dataChild(options?: SignalOptions): Promise<StoreHandle<Client> | undefined>;
  /**
   * Opens a store below this one, by its name, its id or a path such as `photos/2024`. It must be closed on its own. Throws
   * `ambiguous` if several have that name.
   */
  child<Child>(name: string, options: ChildOptions<Child>): Promise<StoreHandle<Child>>;
  /** Creates a new store below this one, which all members get. Only admins and owners may do that. Warns on the console if the name is taken. */
  createChild<Child>(name: string, options: NewChildOptions<Child>): Promise<StoreHandle<Child>>;

  /**
   * Replaces the writes before the window of this store with a snapshot now, for all members. Only admins and owners may do that.
   * Without `force`, throws `unavailable` if no other member is reachable.
   */
  prune(options?: PruneOptions): Promise<void>;
  /**
   * Like `prune`, for all writes so far. Members delete them after one window, or after seven days if that is sooner. Warns
   * on the console if a keeper may hold erased files for longer.
   */
  erase(options?: ForceOptions): Promise<void>;

  /** One for each device. Includes this device, and former members. */
  members(options?: SignalOptions): Promise<MemberInfo[]>;
  watchMembers(options?: SignalOptions): AsyncGenerator<MemberInfo[], void>;
  /** The present members, grouped by person. */
  people(options?: SignalOptions): Promise<PersonWithDevices[]>;
  /**
   * Returns a text that lets one other person join. Only admins and owners may invite. Nobody can connect to a page, so
   * a page first waits until a keeper or a node has the invite, and throws `unavailable` if it reaches none. So does every
   * device of a team that has a keeper.
   */
  invite(options?: InviteOptions & SignalOptions): Promise<string>;
  invites(options?: SignalOptions): Promise<InviteInfo[]>;
  /** Withdraws an invite. People who have used it stay, even if this device is offline. A device that has used it unseen is cut. */
  uninvite(id: string, options: SignalOptions & DryRun): Promise<Problem[]>;
  uninvite(id: string, options?: SignalOptions): Promise<void>;
  /**
   * Makes this the person's only recovery phrase, in all stores of this device. A phrase from before this device ends only with
   * `oldPhrase`. Resolves with warnings that say where an old one still works.
   */
  setPhrase(
    phrase: string,
    options?: SignalOptions & { readonly oldPhrase?: string | undefined },
  ): Promise<string[]>;
  /** Acts on all devices of a person. `member` is the person's name or id, or the key of one device. The start of an id or key is enough. */
  setRole(member: string, role: Role, options: PhraseOptions & DryRun): Promise<Problem[]>;
  setRole(member: string, role: Role, options?: PhraseOptions): Promise<void>;
  /** Removes a person. Without `force`, first fetches what only their devices hold, and throws `failed-precondition` if it cannot. */
  remove(member: string, options: ForceOptions & PhraseOptions & DryRun): Promise<Problem[]>;
  remove(member: string, options?: ForceOptions & PhraseOptions): Promise<void>;
  /** Makes a person the only owner, and all other owners admins. A first owner who has a phrase must pass it. */
  handOver(member: string, options?: PhraseOptions): Promise<void>;
  /** Sets this device's own name in the lists of members of its stores. In a store without people, a reader cannot. */
  rename(name: string, options?: SignalOptions): Promise<void>;
  /** Sets the name of this device's person in its stores. In a store without people, it is the same as `rename`. */
  renamePerson(name: string, options?: SignalOptions): Promise<void>;

  /** Like `invite`, for another device of the same person. Every member may do that. It is valid for ten minutes. */
  addDevice(options?: Pick<InviteOptions, "page"> & SignalOptions): Promise<string>;
  /**
   * Removes one device, and with `since` also those that it has added. `device` is the name of an own device, a name such as "Ben (phone)", or a key.
   * An older device of the same person needs the phrase; without it, the call throws `permission-denied`.
   */
  removeDevice(device: string, options: RemoveDeviceOptions & DryRun): Promise<Problem[]>;
  removeDevice(device: string, options?: RemoveDeviceOptions): Promise<void>;
  /**
   * For admins: keeps the writes that a member had made before its removal, and that were cut because they had not arrived. Resolves
   * with their number.
   */
  keepWrites(member: string, options?: SignalOptions): Promise<number>;
  /**
   * For a store with tables: yields each notice that arrives for this device from now on. A program's first watch of a store begins
   * with those that have arrived since it opened the device. `operations.notify` sends one.
   */
  watchNotices(options?: WatchNoticesOptions): AsyncGenerator<NoticeInfo, void>;
  /** Yields the team's named circles and this person's other ones, now and after each change. */
  watchCircles(options?: SignalOptions): AsyncGenerator<CircleInfo[], void>;
  /** Returns a text that leads to the root store, for a `join` with a phrase or after a lost disk. It grants nothing. */
  link(options?: SignalOptions): Promise<string>;
  /**
   * Raises this store, and the data of a team, to the newest version of your own store type. Only admins and owners may do
   * that. It cannot be undone, and members with older code for the type pause until they are updated. With `acceptChanges`,
   * all members accept that this code gives earlier writes other results.
   */
  upgrade(options?: SignalOptions & { readonly acceptChanges?: boolean }): Promise<void>;

  /** Asks each keeper of the team what it holds. Empty if there is none. */
  keepers(options?: SignalOptions): Promise<KeeperInfo[]>;
  /**
   * Gives an encrypted team another keeper, or renews the token of a present one, and returns its key. Only admins and owners may
   * do that. It resolves when the keeper has the root; `keepers` shows when it has the rest.
   */
  addKeeper(options: KeeperOptions): Promise<string>;
  /** Until this handle closes, gets a token for each team that this device is an admin of, and that its keeper has lost. */
  renewKeepersWith(newToken: () => Promise<string>): void;
  /** Removes nothing, and says who knows no other keeper, and what only this one may hold. */
  removeKeeper(keeper: string, options: ForceOptions & { readonly dryRun: true }): Promise<Problem[]>;
  /** `keeper` is its key, or the start of that. Without `force`, first fetches what only it holds, and throws `only-there` or `members-not-moved`. */
  removeKeeper(keeper: string, options?: ForceOptions): Promise<void>;

  /** Ends this device's membership as soon as another member has its writes and files. The copy stays; see `forget`. */
  leave(options?: LeaveOptions): Promise<void>;
  /**
   * Deletes the copy of this root store and of its children, and closes it. The device stays a member; see `signOut`.
   * Without `force`, throws `failed-precondition` unless members confirm now that they hold all writes and files.
   */
  forget(options?: { readonly force?: boolean }): Promise<void>;
  /** Waits for running writes and ends all streams. In a folder, it hands its writes to reachable peers, and the last handle syncs both ways, while that makes progress. Can be called twice. */
  close(): Promise<void>;
}
