/**
 * The port between a handle and its node, which runs in the same process or in another tab.
 *
 * Both ends have the same `HANDLE_VERSION`, so raise that after a change.
 */
import type { FileRef } from "@lattice/model/file-ref";
import type {
  AccountStatus,
  CircleInfo,
  Holding,
  JoinProgress,
  InviteInfo,
  KeeperInfo,
  MemberInfo,
  NoticeInfo,
  Problem,
  PruneOptions,
  RestoreResult,
  Role,
  StoreInfo,
  StoreStatus,
} from "./types.ts";

export interface PasskeySecret {
  readonly genesisHash: Uint8Array;
  readonly secret: Uint8Array;
  /** Whether the passkey outlasts the device that holds it. */
  readonly isSynced: boolean;
}

/** Each takes one argument that can be cloned, and returns a promise or a stream of such values. A `store` is an id. */
export interface Handlers {
  /** Runs an entry of the table of operations. */
  operate(call: { name: string; store: string; request: object }, signal: AbortSignal): Promise<unknown>;
  /** Joins unless the device is a member already. The last event has the store. */
  join(request: JoinRequest, signal: AbortSignal): AsyncIterable<JoinEvent>;
  /** The id of the invite's store, if this device is a member of it. It does not use the invite. */
  findInvited(invite: string, signal: AbortSignal): Promise<string | undefined>;
  /** Covers the store of the invite with its children, or else all stores. */
  progress(invite: string | undefined): Promise<Omit<JoinProgress, "stage">>;
  newPhrase(): Promise<string>;
  /** With the id of a store, the answer need only be right for the stores of its team. */
  list(store: string | undefined): Promise<Listed[]>;
  find(request: { store: string | undefined; type: string }): Promise<StoreInfo>;
  create(request: { name: string; type: string; phrase?: string | undefined }): Promise<StoreInfo>;
  /** Returns the team if the device has it already, so it may run twice. */
  createTeam(request: TeamRequest, signal: AbortSignal): Promise<Opened>;
  findChild(request: ChildRequest, signal: AbortSignal): Promise<StoreInfo>;
  /** The child with the data of a team. Undefined if the store has its data itself. */
  findData(store: string, signal: AbortSignal): Promise<StoreInfo | undefined>;
  createChild(request: ChildRequest): Promise<StoreInfo>;
  ensureChild(request: ChildRequest, signal: AbortSignal): Promise<StoreInfo>;
  call(call: MethodCall, signal: AbortSignal): Promise<Uint8Array>;
  subscribe(call: MethodCall, signal: AbortSignal): AsyncIterable<StreamEvent>;
  callAt(call: PastCall, signal: AbortSignal): Promise<Uint8Array>;
  restore(request: RestoreRequest, signal: AbortSignal): Promise<RestoreResult>;
  putChunk(request: { store: string; data: Uint8Array }): Promise<Uint8Array>;
  putFile(request: { store: string; size: bigint; hashes: Uint8Array[] }): Promise<FileRef>;
  readChunk(request: ChunkRequest, signal: AbortSignal): Promise<Uint8Array>;
  freeFiles(store: string): Promise<number>;
  status(store: string): Promise<StoreStatus>;
  watchStatus(store: string, signal: AbortSignal): AsyncIterable<StoreStatus>;
  confirmed(store: string, signal: AbortSignal): Promise<void>;
  synced(request: SyncedRequest, signal: AbortSignal): Promise<void>;
  /** Resolves when the node has synced the store once, or has given up. */
  firstSync(store: string): Promise<void>;
  /** Resolves when the node has handed on its writes in the store and below it, or has given up. */
  handOn(store: string, signal: AbortSignal): Promise<void>;
  watchHoldings(store: string, signal: AbortSignal): AsyncIterable<Holding[]>;
  fileHolders(request: { store: string; files: readonly FileRef[] }): Promise<string[][]>;
  members(store: string): Promise<MemberInfo[]>;
  watchMembers(store: string, signal: AbortSignal): AsyncIterable<MemberInfo[]>;
  /** The keepers' keys, each with whether this device is connected to it. */
  watchKeepers(store: string, signal: AbortSignal): AsyncIterable<Record<string, boolean>>;
  watchNotices(request: { store: string; sinceMs: number }, signal: AbortSignal): AsyncIterable<NoticeInfo>;
  watchCircles(store: string, signal: AbortSignal): AsyncIterable<CircleInfo[]>;
  invite(request: InviteRequest, signal: AbortSignal): Promise<string>;
  invites(request: { store: string }): Promise<InviteInfo[]>;
  uninvite(request: { store: string; id: string }): Promise<void>;
  setPhrase(request: { store: string; phrase: string; oldPhrase: string | undefined }): Promise<string[]>;
  leaveAsPerson(
    request: { store: string; phrase: string | undefined; force: boolean },
    signal: AbortSignal,
  ): Promise<void>;
  setRole(request: MemberRequest & { role: Role }, signal: AbortSignal): Promise<void>;
  remove(request: MemberRequest & { force: boolean }, signal: AbortSignal): Promise<void>;
  handOver(request: MemberRequest): Promise<void>;
  rename(request: { store: string; name: string }): Promise<void>;
  renamePerson: Handlers["rename"];
  addDevice(request: Pick<InviteRequest, "store" | "isForPage">, signal: AbortSignal): Promise<string>;
  removeDevice(request: RemoveDeviceRequest, signal: AbortSignal): Promise<void>;
  keepWrites(request: { store: string; member: string }): Promise<number>;
  keepers(request: { store: string }): Promise<KeeperInfo[]>;
  addKeeper(request: KeeperRequest & { store: string }, signal: AbortSignal): Promise<string>;
  /** Yields the id of each team that needs `renewKeeper`. */
  watchLostTeams(nothing: undefined, signal: AbortSignal): AsyncIterable<string>;
  renewKeeper(request: { store: string; token: string }): Promise<void>;
  removeKeeper(
    request: { store: string; keeper: string; force: boolean },
    signal: AbortSignal,
  ): Promise<void>;
  link(store: string): Promise<string>;
  upgrade(request: { store: string; acceptChanges: boolean }): Promise<void>;
  /** Only an erasure has a reply. */
  prune(
    request: { store: string; isErasure: boolean; force: boolean } & Pick<PruneOptions, "from" | "replace">,
    signal: AbortSignal,
  ): Promise<{ warnings: readonly string[] } | undefined>;
  leave(request: { store: string; force: boolean }, signal: AbortSignal): Promise<unknown>;
  forget(request: { store: string; force: boolean }): Promise<void>;

  /** Like `createTeam` and `join`, for all devices of the account. */
  createAccountTeam: Handlers["createTeam"];
  joinAccountTeam: Handlers["join"];
  watchAccount(nothing: undefined, signal: AbortSignal): AsyncIterable<AccountStatus>;
  /** The account's root, and its child of this type. Undefined without an account. */
  openAccount(type: string): Promise<[Opened, Opened] | undefined>;
  showPhrase(): Promise<string | undefined>;
  confirmPhrase(phrase: string): Promise<void>;
  preparePasskey(phrase: string | undefined): Promise<{ genesisHash: Uint8Array; personName: string }>;
  addPasskey(
    request: PasskeySecret & { phrase: string | undefined; keeper: string },
    signal: AbortSignal,
  ): Promise<void>;
  openPasskeyHere(passkey: PasskeySecret): Promise<string | undefined>;
  openPasskeyAtKeeper(request: PasskeySecret & { keeper: string }, signal: AbortSignal): Promise<string>;
  renameAccount(name: string): Promise<void>;
  saveAccount(request: LeaveRequest & { token: string | undefined }, signal: AbortSignal): Promise<Problem[]>;
  linkDevice(request: { isForPage: boolean }, signal: AbortSignal): Promise<string>;
  awaitLink(link: string, signal: AbortSignal): Promise<{ name: string; isDone: boolean }>;
  joinAccount(
    request: { link: string; name: string | undefined },
    signal: AbortSignal,
  ): Promise<{ isDone: boolean }>;
  recoverAccount(request: RecoveryRequest, signal: AbortSignal): Promise<Problem[]>;
  removeFromAccount(
    request: Omit<RemoveDeviceRequest, "store"> & Pick<LeaveRequest, "withoutPhrase">,
    signal: AbortSignal,
  ): Promise<Problem[]>;
  leaveTeam(request: LeaveRequest & { store: string }, signal: AbortSignal): Promise<Problem[]>;
  destroyTeam(store: string): Promise<Problem[]>;
  deleteAccount(request: LeaveRequest, signal: AbortSignal): Promise<Problem[]>;
}

export type CallName = keyof Handlers;
export type Argument<N extends CallName> = Parameters<Handlers[N]>[0];
export type Reply<N extends CallName> = Awaited<ReturnType<Handlers[N]>>;
export type EventOf<N extends CallName> =
  ReturnType<Handlers[N]> extends AsyncIterable<infer Item> ? Item : never;

export interface Calls {
  /** When this program or tab began to use the node, which may have started only then. */
  readonly startedMs?: number;
  /** Rejects with `cancelled` if the signal aborts. */
  request<N extends CallName>(name: N, argument: Argument<N>, options?: RequestOptions): Promise<Reply<N>>;
  /** Ends if the signal aborts. */
  stream<N extends CallName>(
    name: N,
    first: Argument<N>,
    options?: StreamOptions<N>,
  ): AsyncGenerator<EventOf<N>, void>;
}

export interface RequestOptions {
  readonly signal?: AbortSignal | undefined;
  /** Whether it must not run twice. */
  readonly isWrite?: boolean;
}

export interface StreamOptions<N extends CallName> {
  readonly signal?: AbortSignal | undefined;
  /** Returns the argument with which another node continues after an event. Default: the first argument. */
  readonly after?: (event: EventOf<N>) => Argument<N>;
}

export interface JoinRequest {
  readonly invite: string;
  readonly type: string;
  readonly name: string | undefined;
  readonly phrase?: string | undefined;
}

export interface JoinEvent extends JoinProgress {
  readonly store?: Opened;
}

export interface Listed extends StoreInfo {
  /** Set for the stores that lists hide: the account, and each child with the data of its parent. */
  readonly isInner?: true;
}

export interface Opened extends StoreInfo {
  /** Not empty if the device was a member before the invite. */
  readonly warning?: string;
  readonly isInviteUnused?: boolean;
  /** What the node has warned of at the end of the join. `warning` lasts, but these pass. */
  readonly advice?: readonly string[];
  /** The same as data. */
  readonly problems?: readonly Problem[];
}

export interface KeeperRequest {
  readonly token: string | undefined;
  readonly address: string | undefined;
}

export interface TeamRequest extends KeeperRequest {
  readonly name: string;
  readonly type: string;
  readonly child: string;
  /** Undefined for the node's default. */
  readonly windowMs: number | undefined;
  readonly phrase: string | undefined;
  /** The team gets no keeper. Only `createAccountTeam` sets it. */
  readonly isAlone?: boolean;
}

export interface ChildRequest {
  readonly parent: string;
  readonly name: string;
  readonly type: string;
  readonly windowMs?: number;
}

export interface MethodCall {
  readonly store: string;
  /** As in the `.proto`, such as `Put`. */
  readonly method: string;
  readonly message: Uint8Array;
  readonly stale?: boolean;
  /** A query does not wait for the node's first sync. */
  readonly atOnce?: boolean;
  /** The position after which a stream continues. */
  readonly resume?: Uint8Array;
  /** An event to send before those of the stream. */
  readonly first?: Uint8Array | undefined;
}

export interface SyncedRequest {
  readonly store: string;
  readonly wait: boolean;
  readonly withoutFiles?: boolean | undefined;
}

export interface PastCall extends Pick<MethodCall, "store" | "method" | "message"> {
  readonly atMs: number;
}

export interface RestoreRequest {
  readonly store: string;
  readonly atMs: number;
  readonly prefix: Uint8Array;
  readonly dryRun: boolean;
}

export interface StreamEvent {
  readonly message: Uint8Array;
  /** Empty if the stream cannot continue from here. */
  readonly resume: Uint8Array;
}

export interface ChunkRequest {
  readonly store: string;
  readonly file: FileRef;
  readonly start: number;
}

export interface MemberRequest {
  readonly store: string;
  readonly member: string;
  readonly phrase?: string | undefined;
}

export interface RemoveDeviceRequest {
  readonly store: string;
  readonly device: string;
  /** 0 means now. */
  readonly sinceMs: number;
  readonly keepAdmitted?: boolean | undefined;
  readonly keep: readonly string[];
  readonly force: boolean;
  readonly phrase: string | undefined;
}

export interface InviteRequest {
  readonly store: string;
  readonly role: Role;
  /** 0 means the default. */
  readonly expiresMs: number;
  readonly uses?: number | undefined;
  readonly isForPage: boolean;
}

export interface LeaveRequest {
  readonly withoutPhrase?: boolean | undefined;
  readonly phrase: string | undefined;
  readonly force: boolean;
}

export interface RecoveryRequest {
  readonly phrase: string;
  readonly keeper: string | undefined;
  readonly name: string | undefined;
  readonly force: boolean;
}
