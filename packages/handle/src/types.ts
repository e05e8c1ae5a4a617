/** What a handle tells and takes. All of it is plain data, so that it can pass between tabs. */
import type { Advice, ErrorCode, ProblemCode, ProblemData } from "@lattice/model/errors";

export interface SignalOptions {
  readonly signal?: AbortSignal | undefined;
}

/** A store that this device has a copy of. */
export interface StoreInfo {
  readonly id: string;
  readonly name: string;
  /** The name of its store type. */
  readonly type: string;
  /** The id of its parent; undefined for a root store. */
  readonly parent: string | undefined;
  /** Set if an owner has destroyed it. */
  readonly isDestroyed?: true;
  /** Set if only its members can read it. */
  readonly isEncrypted?: true;
}

export interface JoinProgress {
  readonly stage: "connecting" | "admitted" | "syncing" | "done";
  /** The number of writes that have arrived. */
  readonly writeCount: number;
  /** What an app waits for, if its size is known: first a snapshot, then the later writes. `fraction` is an estimate from 0 to 1. */
  readonly step?: { readonly kind: "snapshot" | "writes"; readonly fraction: number };
}

/** Covers the store and all stores below it. */
export interface StoreStatus {
  /** Whether this device is connected to another member, or to a keeper. A keeper counts as a member in the next three fields too. */
  readonly isOnline: boolean;
  /** Whether a connected member had the same writes in the last comparison, and no member has a different state for them. */
  readonly isInSync: boolean;
  /** Set until the first sync of each child store has brought its writes. */
  readonly isFetching?: true;
  /** The number of writes that no other member has confirmed: this device's, and those whose authors no longer hold them. */
  readonly unconfirmedCount: number;
  /** The number of files whose content no other member is known to hold. */
  readonly unconfirmedFileCount: number;
  /** `deleted`: an owner has destroyed the team, so its copy can be neither read nor written. */
  readonly membership: "member" | "leaving" | "left" | "removed" | "deleted";
  /** Whether the copy stays until it is deleted. A browser must promise that. */
  readonly isPersistent: boolean;
  /** Problems to show to the user, one line each. */
  readonly warnings: readonly string[];
  /** Those of them that have a code or advice. Absent if there are none. */
  readonly problems?: readonly Problem[];
}

/** A warning or an error as data, so that an app can word it for its users and act on it. `text` is the English line. */
export type Problem = {
  readonly text: string;
  readonly advice: readonly Advice[];
  /** The line for developers, if `text` leaves out addresses or advice for operators. */
  readonly detail?: string;
  /** The warnings and further failures of a call that has failed halfway. */
  readonly warnings?: readonly Problem[];
} & (
  | { readonly [Code in ProblemCode]: { readonly code: Code; readonly data: ProblemData[Code] } }[ProblemCode]
  | { readonly code: Exclude<ErrorCode, ProblemCode> | "other"; readonly data: Record<never, never> }
);

export interface AccountStatus {
  /** `ended`: it was deleted, or has removed this device. */
  readonly state: "none" | "active" | "ended";
  /** That of the person; empty until one is set. */
  readonly name: string;
  /**
   * Whether the user has typed the phrase back or given it to a passkey, so that it is no longer on this device. Only
   * `isSaved` also says that the user still has it, as far as this device knows.
   */
  readonly isPhraseSaved: boolean;
  /** How many passkeys were given the phrase. The user may have deleted some. */
  readonly passkeyCount: number;
  /** Whether the phrase and a keeper would bring back all teams and the private tables as they are now. */
  readonly isSaved: boolean;
  /**
   * Whether the account is connected to a keeper or another device. If not, `teams` may lack those that another device has
   * added.
   */
  readonly isOnline: boolean;
  readonly teams: readonly TeamInfo[];
  readonly devices: readonly AccountDevice[];
  readonly problems: readonly Problem[];
}

export interface TeamInfo {
  readonly id: string;
  readonly name: string;
  /** `missing`: it is not on this device. `ended`: it was destroyed, or has removed this device. */
  readonly state: "member" | "missing" | "ended";
  /** Set if it was destroyed. `app.teams` leaves such a team out, and `account.leave` deletes its copy. */
  readonly isDeleted?: true;
  /** Undefined unless the state is `member`. */
  readonly role: Role | undefined;
  /** Whether a keeper has all of it, and the account leads there. */
  readonly isSaved: boolean;
}

export interface AccountDevice {
  /** The public key, in lower-case hex. */
  readonly key: string;
  readonly name: string;
  readonly isThisDevice: boolean;
  /** When it came into the account. This tells devices of the same name apart. */
  readonly addedMs?: number;
  /** Set for another device that has confirmed all teams and the private tables, with their files. */
  readonly hasEverything?: boolean;
}

export type Role = "reader" | "writer" | "admin" | "owner";

/** One device. */
export interface MemberInfo {
  /** The public key, in lower-case hex. */
  readonly key: string;
  /** Such as "Ben", or "Ben (phone)" if its person has had several devices. Empty if it has none. */
  readonly name: string;
  /** The name of the device alone. */
  readonly device: string;
  /** In an old store that no admin has opened yet, each member is a person of its own. */
  readonly person: PersonInfo;
  /** Undefined for a former member. Those are listed because their writes still show. */
  readonly role: Role | undefined;
  readonly isMe: boolean;
  /** Whether this device has a live session with it. */
  readonly isConnected: boolean;
  /** Whether `removeDevice` can remove it without a phrase. */
  readonly isRemovable: boolean;
  /** Set if its whole person is out: the key with which `operations.readmit` brings that person back. */
  readonly readmitKey?: string;
  /** Set with `readmitKey` if the person has left by deleting their account, so that a readmission is refused. */
  readonly hasDeletedAccount?: true;
}

export interface PersonInfo {
  /**
   * The same for all devices of the person, and for as long as the store exists. One account has another id in each
   * team.
   */
  readonly id: string;
  /** Empty if the person has none. */
  readonly name: string;
  /** Whether this device belongs to the person. */
  readonly isMe: boolean;
  /** Whether the person can return to this store with a recovery phrase. */
  readonly hasPhrase: boolean;
}

export interface PersonWithDevices extends PersonInfo {
  /** The highest role of the devices. */
  readonly role: Role;
  /** Oldest first, without former ones. */
  readonly devices: readonly MemberInfo[];
}

/** What another current member, or a keeper, has confirmed to have on its disk. */
export interface Holding {
  /** Its key. */
  readonly member: string;
  /** For the key of each author: the member has all of its writes that this device has, up to this sequence number. */
  readonly seqs: Readonly<Record<string, number>>;
  readonly isKeeper?: true;
}

export interface KeeperOptions extends SignalOptions {
  /** From the keeper's operator. It starts with `latticekeeper1`, and says where the keeper is. */
  readonly token?: string | undefined;
  /** An address to try before those in the token, such as `wss://keeper.example.org`. */
  readonly keeper?: string | undefined;
}

/** A server that stores and syncs an encrypted team, and cannot read it. */
export interface KeeperInfo {
  /** The public key, in lower-case hex. */
  readonly key: string;
  readonly addresses: readonly string[];
  readonly isOnline: boolean;
  /** Undefined while it is offline. It covers all teams of the token's account. */
  readonly quota:
    | { readonly usedBytes: number; readonly quotaBytes: number; readonly isFull: boolean }
    | undefined;
  /** Whether it has confirmed every write and file of every store. The counts leave out the stores that are not open here. */
  readonly hasEverything: boolean;
  /** The writes on this device that it has not confirmed. */
  readonly lackedWriteCount: number;
  /** The files that it is not known to hold. */
  readonly lackedFileCount: number;
}

export interface InviteOptions {
  /** Default: `writer`. */
  readonly role?: Exclude<Role, "owner"> | undefined;
  /** How long the invite is valid. Default: seven days. */
  readonly expiresMs?: number | undefined;
  /** The address of a page. The result is then a link to it. */
  readonly page?: string | undefined;
  /** How many readers or writers it admits, up to 100. It ends early if anybody leaves or is removed. Default: 1. */
  readonly uses?: number | undefined;
}

export interface InviteInfo {
  /** For `uninvite`. */
  readonly id: string;
  readonly role: Role;
  readonly state: "open" | "used" | "withdrawn" | "expired";
  readonly expiresMs: number;
  /** The key of the device that has made it. */
  readonly inviter: string;
  readonly uses: number;
  readonly usedCount: number;
  readonly isForDevice: boolean;
}

export interface LeaveOptions extends PhraseOptions {
  /** Takes the person's other devices and its phrase out too. That needs `phrase`, unless this is the oldest device of a person without one. */
  readonly person?: boolean | undefined;
  /** Leaves even if nobody else can open some rows of a circle. With `person`, it does not fetch what only the other devices hold. */
  readonly force?: boolean | undefined;
}

export interface PhraseOptions extends SignalOptions {
  /** The person's recovery phrase. The call then acts with the rank of the recovery key, which is above all own devices. */
  readonly phrase?: string | undefined;
}

/** The call changes nothing, and resolves with what would be lost. */
export interface DryRun {
  readonly dryRun: true;
}

export interface RemoveDeviceOptions extends PhraseOptions {
  /** When the device was lost: a date, or milliseconds since 1970. Its later writes stop counting. Default: now. */
  readonly since?: Date | number | undefined;
  /** With `since`, the devices that the removed one has added go too, except these and this device. */
  readonly keep?: readonly string[] | undefined;
  /** Keeps the people whom the device has admitted since then. If there are any, the call needs this or `force`. */
  readonly keepAdmitted?: boolean | undefined;
  /** Does not first fetch what only that device holds, and removes those people unless they are kept. */
  readonly force?: boolean | undefined;
}

export interface SyncedOptions extends SignalOptions {
  /** Whether to wait while no member or keeper is reachable. Otherwise that throws `unavailable`. Default: true. */
  readonly wait?: boolean | undefined;
}

export interface PruneOptions extends SignalOptions {
  /** Goes on even if no other member is reachable, or if writes may be lost for good. */
  readonly force?: boolean | undefined;
  /** The checkpoint to build on, and a rival that must give way. A warning names them when they are needed. */
  readonly from?: string | undefined;
  readonly replace?: string | undefined;
}

export interface RestoreOptions extends SignalOptions {
  /** Only keys that start with this. Default: all. */
  readonly prefix?: string | Uint8Array | undefined;
  /** Writes nothing, and returns what would change. */
  readonly dryRun?: boolean | undefined;
}

export interface RestoreResult {
  /** Keys that existed then, and not now. */
  readonly addedCount: number;
  readonly changedCount: number;
  /** Keys that did not exist then. */
  readonly deletedCount: number;
  readonly unchangedCount: number;
  /** Added or changed keys that had a conflict then. They get the value that was shown. */
  readonly conflictCount: number;
  /** Keys that stay as they are, because neither this device nor a member that is online has their file. */
  readonly missingFileCount: number;
  /** The first 200. A `subject` is a key. */
  readonly changes: readonly {
    readonly subject: Uint8Array;
    readonly action: "added" | "changed" | "deleted";
    readonly hadConflict: boolean;
  }[];
  /** The first 500 keys of `missingFileCount`. */
  readonly missingFiles: readonly Uint8Array[];
  /** Restoring this time undoes the restore. Undefined if nothing was written, or if an earlier write has the same millisecond. */
  readonly undoMs: number | undefined;
  /** Such as that rows of a circle were left out. */
  readonly warnings: readonly string[];
}

/** A part of a team with rows that only its people can read. */
export interface CircleInfo {
  readonly id: string;
  /** Empty for a *list*, which is a circle whose people never change. */
  readonly name: string;
  /** Also the former ones. `person` is the id of a person. */
  readonly people: readonly { readonly person: string; readonly isPresent: boolean }[];
  /** Whether this device belongs to one of the present people. */
  readonly isInside: boolean;
  /** Whether this device is inside, and lacks a key of the circle. Some rows may then not open. */
  readonly lacksKeys: boolean;
}

/** A notice for this device. A text that its sender has left out is empty. */
export interface NoticeInfo {
  /** The same on all devices of its recipients. */
  readonly id: string;
  /** The id of the sender's person. */
  readonly fromPerson: string;
  readonly fromName: string;
  /** The key of the sender's device. */
  readonly fromDevice: string;
  readonly title: string;
  readonly body: string;
  /** A path of the app, such as `/tasks/7`. */
  readonly url: string;
  readonly tag: string;
  readonly writtenMs: number;
}

export interface WatchNoticesOptions extends SignalOptions {
  /** Pass `{}`, and the same object again after an error. The next watch then misses and repeats nothing. */
  readonly cursor?: NoticeCursor | undefined;
}

/** How far a watch of notices has got. The watch fills it in. */
export interface NoticeCursor {
  /** The time of arrival at which the watch has begun. */
  sinceMs?: number;
  /** The `writtenMs` of each recent notice that it has yielded, by id. */
  heard?: Map<string, number>;
}
