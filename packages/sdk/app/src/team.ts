/**
 * The public types `AppSchema`, which an app passes to `defineApp`, and `Team`, which it gets when it has created,
 * joined or opened a team: the tables, and the people who share them. `team-calls.ts` implements `Team`.
 *
 * A *person* is one user with all their devices. A *keeper* is a server that stores and syncs an encrypted team, and
 * cannot read it. A recovery *phrase* is twelve words with which a person returns after the loss of all devices. A team
 * with a *window* replaces its writes by a snapshot once they have that age.
 */
import type {
  DryRun,
  InviteInfo,
  InviteOptions,
  KeeperOptions,
  PhraseOptions,
  Problem,
  RemoveDeviceOptions,
  Role,
  StoreHandle,
  StoreStatus,
  SyncedOptions,
  TransferOptions,
} from "@lattice/handle";
import type { LatticeError } from "@lattice/model";
import type { RowsClient } from "@lattice/rows/client";
import type { JsonQueries, JsonStoreType, StoreType } from "@lattice/store";
import type { Live } from "@lattice/store/live";
import type { StandardSchemaV1 } from "@standard-schema/spec";
import type { Activity, ActivityQuery } from "./activity/load-activity.ts";
import type { TeamCircles } from "./circles/circle-types.ts";
import type { StoredFile } from "./content/stored-file.ts";
import type { Orphan } from "./deleting/deleted-types.ts";
import type { Notice, NoticeText } from "./notices/notice-types.ts";
import type { FormerMember, Me, Member, MemberDevice, Person, TeamPerson } from "./people/people.ts";
import type { Present } from "./people/presence.ts";
import type { PreviewedLive } from "./preview/previewed-live.ts";
import type { TeamPush } from "./push/push-types.ts";
import type { TableDefinition } from "./schema/fields.ts";
import type { Table } from "./tables/table.ts";
import type { JsonStore } from "./types/json-store.ts";
import type { UndoScope } from "./writing/undo-scope.ts";

/** A call that withdraws a right, as a removal does. Writes can be lost with it, so it has a dry run. */
interface Cutting<Subject extends unknown[], Options> {
  /** With `dryRun: true`, the call changes nothing, and resolves with what would be lost. */
  (...given: [...Subject, options: Options & DryRun]): Promise<Problem[]>;
  /** Makes the change. */
  (...given: [...Subject, options?: Options]): Promise<void>;
}

/** The argument of {@link defineApp}. */
export interface AppSchema {
  /** The tables of each team, by name. See {@link table}. */
  readonly tables: Readonly<Record<string, TableDefinition>>;
  /**
   * The tables of each {@link Circle}, by name. Only a circle's people can read their values. Each needs the option
   * `write`. They cannot have files, rich texts or sets.
   */
  readonly circleTables?: Readonly<Record<string, TableDefinition>> | undefined;
  /**
   * The app's own store types, for data that tables cannot merge. A page also needs them in its worker: see the option
   * `types` of `@lattice/vite`.
   */
  readonly types?: readonly StoreType[] | undefined;
  /**
   * The schema of the state that members show each other while they are online, such as a cursor. Default: any JSON.
   */
  readonly presence?: StandardSchemaV1 | undefined;
  /**
   * How long a new team keeps its writes before a snapshot replaces them: milliseconds, or a text such as `30d`. A team
   * that has tables keeps its choice. Default: 30 days for a team that is created on a keeper, and otherwise the whole
   * history stays.
   */
  readonly window?: string | number | undefined;
  /**
   * Returns a new token for the app's keeper. It is called when the keeper has lost a team, as after a restore from a
   * backup. Only the devices of admins call it, once for each team.
   */
  readonly keeperToken?: (() => Promise<string>) | undefined;
  /**
   * Gives each person an account. One recovery phrase then covers all their teams, and a device is added or removed in
   * all at once.
   */
  readonly account?: AccountSchema | undefined;
}

/** The option `account` of {@link defineApp}. */
export interface AccountSchema {
  /**
   * The keeper that `recover` and passkeys ask for an account: its `wss://` address, or a token of it. A function is
   * called for each use.
   */
  readonly keeper?: string | (() => Promise<string>) | undefined;
  /**
   * The domain that passkeys belong to: the page's, which is the default, or one above it. All sites below it can use
   * them.
   */
  readonly passkeyDomain?: string | undefined;
  /** The tables that only a person's own devices have, by name. `app.account.open()` returns them. */
  readonly tables?: AppSchema["tables"] | undefined;
}

type CircleTablesOf<Schema extends AppSchema> =
  NonNullable<Schema["circleTables"]> extends infer Tables extends AppSchema["tables"]
    ? Tables
    : AppSchema["tables"];

/** The type of the app's `presence`: its input for `setPresence`, or its output for the states of others. */
type PresenceOf<Schema, Side extends "input" | "output"> = Schema extends {
  readonly presence: StandardSchemaV1;
}
  ? NonNullable<Schema["presence"]["~standard"]["types"]>[Side]
  : unknown;

/** A table with any fields. */
type SomeTable = Pick<Table, "name" | "ownId">;

interface SignalOptions {
  /** Cancels the call. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * The value of {@link Team.status}. It covers all stores of the team, and `unconfirmedCount` includes typing that is
 * not written yet.
 */
export interface TeamStatus extends StoreStatus {
  /**
   * Whether another member or a keeper has confirmed all that this device has written to the team, with its files.
   * Read marks belong to the account, so `app.account.isSaved` covers them.
   */
  readonly isSaved: boolean;
  /**
   * The number of rows that this page or program has met and leaves out, because they fail its schema. Usually a newer
   * version of the app has written them. Lists and sums are then incomplete, and `warnings` says so.
   */
  readonly invalidRowCount: number;
  /** The same as `warnings`, each with a code, data and advice, so that an app can choose its own words. */
  readonly problems: readonly Problem[];
}

/**
 * - `deleted`: an owner has destroyed the team. Reads and writes fail.
 * - `removed`: this device or its person is out, also after leaving on another device. The last copy stays readable.
 * - `closed`: the copy has gone, as after a sign-out in another tab.
 */
export type TeamEnd = "deleted" | "removed" | "closed";

/**
 * An open team: its tables, and the people who share them. {@link App.start} returns one. The functions need no `this`.
 */
export interface Team<Schema extends AppSchema = AppSchema>
  extends TeamCircles<CircleTablesOf<Schema>>, UndoScope {
  /** The id of the root store. It never changes. */
  readonly id: string;
  /** The name that the team had when it was opened. */
  readonly name: string;
  /** Whether only members can read the team's data, and keepers cannot. */
  readonly isEncrypted: boolean;
  /**
   * Adds `?team=ID` to a path or URL, so that {@link App.start} opens this team there, also for a member who has
   * several. A path stays a path. The result gives no access: it loses an invite or a device's link after the `#`.
   *
   * @example
   * ```ts
   * history.pushState(null, "", team.url("/tasks/7"));
   * await navigator.clipboard.writeText(team.url(location.href));
   * ```
   */
  readonly url: (path: string) => string;
  /** One {@link Table} for each table of the schema. */
  readonly tables: { readonly [Name in keyof Schema["tables"]]: Table<Schema["tables"][Name]["fields"]> };
  /** Returns the team's store for one of the app's `types` from `defineJsonStore`. It is the same object each time. */
  readonly storeOf: <Op, Value, Queries extends JsonQueries = {}>(
    type: JsonStoreType<Op, Value, Queries>,
  ) => JsonStore<Op, Value, Queries>;
  /**
   * Makes one write of all that the function `write` does with rows, so every member sees all of it or nothing. The
   * function must be synchronous. If it throws, nothing is written. `history` shows the `name` for its step of undo.
   */
  readonly transaction: (
    write: () => unknown,
    options?: { readonly name?: string | undefined },
  ) => Promise<void>;
  /**
   * Returns `undo`, `redo` and `history` for the steps in some tables, such as those of one screen or of a circle. The
   * team's own three cover its `tables`, and no circle. Equal tables give the same object.
   *
   * @example
   * ```ts
   * await team.undoScope(team.circleWith(["Ben"]).tables).undo();
   * ```
   */
  readonly undoScope: (tables: readonly SomeTable[] | Readonly<Record<string, SomeTable>>) => UndoScope;
  /**
   * Returns the latest writes to all tables, to one table, or to one row. Equal queries give the same object while it
   * is in use.
   */
  readonly activity: <Name extends keyof Schema["tables"] & string>(
    query?: ActivityQuery<Name>,
  ) => Live<Activity<Pick<Schema["tables"], Name>>>;
  /**
   * The first 200 rows whose parent is deleted but does not hide them, such as a card that somebody has moved into a
   * deleted column, or that are in a cycle of parents.
   */
  readonly orphans: Live<readonly Orphan<Schema["tables"]>[]>;
  /**
   * For admins of a team with a window: erases all deleted rows, the rows that those hide, and the history. Without
   * `force`, every device that may write must have confirmed the deletes. See `erase` of `StoreHandle`.
   */
  readonly emptyTrash: StoreHandle<RowsClient>["erase"];
  /**
   * Moves the rows that were written under another write rule into the app's tables, and resolves to their number. An
   * admin moves the team's, and each person their own in circles. If a row would replace another, it stays, and the call
   * rejects after moving the rest. `force` replaces it.
   */
  readonly moveOldRows: (options?: {
    readonly force?: boolean | undefined;
    readonly signal?: AbortSignal | undefined;
  }) => Promise<number>;
  /**
   * Stores content on this device, and returns the value for a field of the kind `file()`. The name defaults to that of
   * a `File`. Content that no row gets is freed later.
   */
  readonly upload: (
    content: Blob,
    options?: TransferOptions & { readonly name?: string },
  ) => Promise<StoredFile>;
  /**
   * Calls `listener` for each write that has failed and was rolled back, until the returned function is called. Without
   * a listener, such a write is an unhandled rejection, unless its promise is awaited.
   */
  readonly onError: (listener: (error: LatticeError) => void) => () => void;

  /** The person who uses this device. */
  readonly me: PreviewedLive<Me>;
  /** Everybody who is or was in the team. Use it to find the name for an id in a row, such as that of an assignee. */
  readonly people: PreviewedLive<readonly TeamPerson[]>;
  /** The people who have a device in the team, each with their devices. */
  readonly members: PreviewedLive<readonly Member[]>;
  /** The people who have no device in the team, but can return with a recovery phrase, and then have their role. */
  readonly membersWithoutDevice: PreviewedLive<readonly Person[]>;
  /** The people who have left or were removed. */
  readonly formerMembers: PreviewedLive<readonly FormerMember[]>;
  /** The other tabs and programs that are online and have called `setPresence`, each with its state. */
  readonly presence: Live<readonly Present<PresenceOf<Schema, "output">>[]>;
  /** Shows a state to the members who are online, until it is set to undefined or the team is closed. */
  readonly setPresence: (state: PresenceOf<Schema, "input"> | undefined) => void;
  /** Shows this person's notices as notifications of the browser, also while the app is closed. */
  readonly push: TeamPush;
  /**
   * Sends a short text that only these people can read, to all their devices except this one. A string is the id or the
   * name of a person. People without a device in the team, such as former members, are skipped. The notice follows all
   * earlier writes, and resolves when it is on this device's disk, also offline. Readers cannot send.
   *
   * @example
   * ```ts
   * await team.notify(["Ben"], { title: "Training moved", body: "Now at seven", url: "/events/7" });
   * ```
   */
  readonly notify: (to: readonly (Person | string)[], text: NoticeText) => Promise<void>;
  /**
   * Calls `listener` once for each notice that arrives for this device, until the returned function is called. The first
   * listener also gets those that have arrived since the app started. Rows that were written before a notice are visible.
   */
  readonly onNotice: (listener: (notice: Notice) => unknown) => () => void;
  /**
   * For admins: makes an invite for {@link App.join}. By default, it admits one writer within seven days. In a page,
   * the result is a link to that page. Anyone who sees it can read the names of the team and of this person in it: see
   * {@link describeInvite}.
   *
   * @example
   * ```ts
   * const forBen = await team.invite();
   * const forGuests = await team.invite({ role: "reader", uses: 10 });
   * ```
   */
  readonly invite: (options?: InviteOptions & SignalOptions) => Promise<string>;
  /** Lists the invites, each with its state. */
  readonly invites: () => Promise<InviteInfo[]>;
  /** Withdraws an invite, given as one of `invites()` or by its id. The people who have already joined with it stay. */
  readonly uninvite: Cutting<[invite: InviteInfo | string], SignalOptions>;
  /** Gives this person a recovery phrase, or replaces the present one. See `setPhrase` of `StoreHandle`. */
  readonly setPhrase: StoreHandle<RowsClient>["setPhrase"];
  /** Changes the role of a person, on all their devices. */
  readonly setRole: Cutting<[member: Person | string, role: Role], PhraseOptions>;
  /**
   * For admins: removes a person with all their devices. With `dryRun`, it changes nothing, and resolves with what
   * would be lost.
   *
   * @example
   * ```ts
   * const members = await team.members.ready();
   * const ben = members.find(({ name }) => name === "Ben");
   * if (ben) await team.remove(ben);
   * ```
   */
  readonly remove: Cutting<[member: Person | string], PhraseOptions & { readonly force?: boolean }>;
  /**
   * For admins: lets a former member back in, with their devices and their phrase, by default in their last role.
   * Resolves with warnings.
   */
  readonly readmit: (
    member: Person | string,
    options?: SignalOptions & { readonly role?: Role | undefined },
  ) => Promise<Problem[]>;
  /** Makes a person the only owner, and all other owners admins. A first owner who has a phrase must pass it. */
  readonly handOver: (member: Person | string, options?: PhraseOptions) => Promise<void>;
  /** Changes the name of this device's person. `store.rename` changes the name of the device. */
  readonly rename: (name: string) => Promise<void>;
  /**
   * Makes an invite for another device of this person. Every member may do that. The invite is valid for ten minutes.
   */
  readonly addDevice: (options?: Pick<InviteOptions, "page"> & SignalOptions) => Promise<string>;
  /**
   * Removes one device, and with `since` also those that it has added. Removing an own device that is older than this
   * one needs the phrase.
   */
  readonly removeDevice: Cutting<
    [device: MemberDevice | string],
    Omit<RemoveDeviceOptions, "keep"> & { readonly keep?: readonly (MemberDevice | string)[] }
  >;
  /**
   * For admins: makes the late writes of a person or device count again. A removal or a lower role cuts off the writes
   * that had not arrived by then, and `status` warns of them. Resolves with their number, without those that
   * nobody can read. `status` then has the problem `writes-unreadable`.
   */
  readonly keepWrites: (member: Person | MemberDevice | string) => Promise<number>;
  /**
   * Returns a text that leads to the team, with which a member can `join` by their phrase. Without a phrase, it grants
   * nothing.
   */
  readonly link: () => Promise<string>;

  /**
   * Takes all devices of this person out of the team, and closes it. It needs the `phrase`, or `withoutPhrase` if that
   * is lost. Resolves with warnings.
   */
  readonly leave: (
    options?: PhraseOptions & { readonly force?: boolean; readonly withoutPhrase?: boolean | undefined },
  ) => Promise<Problem[]>;
  /** Ends the team for all its members, and closes it. Only an owner may do that. Resolves with warnings. */
  readonly destroy: () => Promise<Problem[]>;
  /**
   * Creates a team with the present rows, files and rich texts of this one, or nothing at all. Every member may do
   * that, and is the owner and only member of the copy. This team stays open.
   */
  readonly copy: (options: CopyOptions) => Promise<Team<Schema>>;

  /** Whether this device is connected and its writes are saved, and what needs attention. */
  readonly status: Live<TeamStatus>;
  /**
   * Says how the team has ended for this device, and is undefined until then. It does not report what this app's own
   * `leave`, `destroy`, `signOut` or `account.delete` has caused.
   */
  readonly end: Live<TeamEnd | undefined>;
  /**
   * Resolves when all writes and typing so far are on this device's disk or have failed, and live queries show the
   * result.
   */
  readonly flush: () => Promise<void>;
  /**
   * Resolves when another member or a keeper has all writes, typing and files so far on its disk. Waits while this
   * device is offline. It also waits up to five seconds until the account has a second copy of new read marks.
   */
  readonly confirmed: (options?: SignalOptions) => Promise<void>;
  /**
   * Resolves when the tables show all that the connected members and the keepers have now. In Node, it also fetches the
   * files that this device should hold, and hands on its own. Waits while this device is offline.
   */
  readonly synced: (options?: SyncedOptions) => Promise<void>;
  /** The handle of the team, for all that a team has no call for, such as child stores and keepers. */
  readonly store: StoreHandle<RowsClient>;
  /**
   * The handle of the store with the tables, for `prune` and `erase`. That is the root store, unless the team has a
   * window.
   */
  readonly tablesStore: StoreHandle<RowsClient>;
  /**
   * Closes the team, and deletes the identity of this device and its copies of all teams. Without `force`, it throws
   * unless members or keepers confirm that they have everything, and this person keeps a way into each other team.
   * It needs the account's `phrase` if a passkey may be all that holds that.
   */
  readonly signOut: (options?: PhraseOptions & { readonly force?: boolean }) => Promise<void>;
  /**
   * Writes the last edits, and closes the team. The device stays a member, and keeps its copy. It can be called twice.
   * In Node, the last team of a folder syncs with reachable peers while that makes progress. It rejects there if the node has failed to start after a preview.
   */
  readonly close: () => Promise<void>;
}

/** The argument of {@link Team.copy}. With a `token`, the copy is on that keeper. */
export interface CopyOptions extends KeeperOptions, SignalOptions {
  /** The name of the new team. */
  readonly name: string;
  /** The person's recovery phrase. An app with accounts needs it if the person has a phrase, but no account yet. */
  readonly phrase?: string | undefined;
  /**
   * Copies what this device has, even if that is not everything, instead of throwing `copy-incomplete`.
   * `store.joinProblems` of the copy names what it lacks. No copy has the rows of circles.
   */
  readonly acceptIncomplete?: boolean | undefined;
}
