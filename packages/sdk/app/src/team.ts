/** What an app has after it has joined: the tables of one store, and the people who share them. */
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
import type { JsonStoreType, StoreType } from "@lattice/store";
import type { Live } from "@lattice/store/live";
import type { StandardSchemaV1 } from "@standard-schema/spec";
import type { Activity, ActivityQuery } from "./activity/load-activity.ts";
import type { StoredFile } from "./content/stored-file.ts";
import type { Orphan } from "./deleting/deleted-types.ts";
import type { Me, Member, MemberDevice, Person } from "./people/people.ts";
import type { Present } from "./people/presence.ts";
import type { TableDefinition } from "./schema/fields.ts";
import type { Table } from "./tables/table.ts";
import type { JsonStore } from "./types/json-store.ts";
import type { UndoState } from "./writing/undo-history.ts";

/** A call that takes something away, with its dry run. */
interface Cutting<Subject extends unknown[], Options> {
  (...given: [...Subject, options: Options & DryRun]): Promise<Problem[]>;
  (...given: [...Subject, options?: Options]): Promise<void>;
}

/** The argument of {@link defineApp}. */
export interface AppSchema {
  /** The tables of each team, by name. See {@link table}. */
  readonly tables: Readonly<Record<string, TableDefinition>>;
  /** Store types of the app's own. A page also needs them in its worker: see the option `types` of `@lattice/vite`. */
  readonly types?: readonly StoreType[] | undefined;
  /** The state that members show each other while they are online. Default: any JSON. */
  readonly presence?: StandardSchemaV1 | undefined;
  /**
   * How long a new team keeps its writes before a snapshot replaces them: milliseconds, or a text such as `30d`. A team that has
   * tables keeps its choice. Default: 30 days for a team that is created on a keeper, and otherwise the whole history stays.
   */
  readonly window?: string | number | undefined;
  /** Gets a new token when the keeper has lost a team, as after a restore. Only the devices of admins call it, once for each team. */
  readonly keeperToken?: (() => Promise<string>) | undefined;
  /** Gives each person an account: one phrase, one link and one removal for all their teams. */
  readonly account?: AccountSchema | undefined;
}

export interface AccountSchema {
  /** Where `recover` looks: the `wss://` address of the app's keeper, or a token of it. A function is called each time. */
  readonly keeper?: string | (() => Promise<string>) | undefined;
  /** The domain that passkeys belong to: the page's, which is the default, or one above it. All sites below it can use them. */
  readonly passkeyDomain?: string | undefined;
  /** Tables that only the person's own devices have. */
  readonly tables?: AppSchema["tables"] | undefined;
}

type PresenceOf<Schema, Side extends "input" | "output"> = Schema extends {
  readonly presence: StandardSchemaV1;
}
  ? NonNullable<Schema["presence"]["~standard"]["types"]>[Side]
  : unknown;

interface SignalOptions {
  readonly signal?: AbortSignal | undefined;
}

/** Covers child stores too. `unconfirmedCount` includes what is still being typed. */
export interface TeamStatus extends StoreStatus {
  /** Whether another member or a keeper has confirmed all writes and files of this device. */
  readonly isSaved: boolean;
  /**
   * The rows that this page or program has met and leaves out, because they fail its schema. Usually a newer version of the app
   * has written them. Lists and sums are then incomplete, and `warnings` says so.
   */
  readonly invalidRowCount: number;
  /** One for each of the `warnings`, with a code, data and advice. */
  readonly problems: readonly Problem[];
}

/** An open team: its tables, and the people who share them. {@link App.start} returns one. The functions need no `this`. */
export interface Team<Schema extends AppSchema = AppSchema> {
  /** The id of the root store. It never changes. */
  readonly id: string;
  /** The name that the team had when it was opened. */
  readonly name: string;
  /** Whether only members can read the team's data, and keepers cannot. */
  readonly isEncrypted: boolean;
  /** One {@link Table} for each table of the schema. */
  readonly tables: { readonly [Name in keyof Schema["tables"]]: Table<Schema["tables"][Name]["fields"]> };
  /** Returns the team's store for one of the app's `types` from `defineJsonStore`. It is the same object each time. */
  readonly storeOf: <Op, Value>(type: JsonStoreType<Op, Value>) => JsonStore<Op, Value>;
  /** Makes one write of all that `write` does with rows. Everybody sees all of it or nothing. If it throws, nothing is written. */
  readonly transaction: (write: () => unknown) => Promise<void>;
  /** Takes back the last own write of rows, except for fields that were changed since. Resolves to whether there was one. */
  readonly undo: () => Promise<boolean>;
  /** Repeats the write that `undo` has last taken back. Resolves to whether there was one. */
  readonly redo: () => Promise<boolean>;
  /** Whether there is something to undo or redo. */
  readonly history: Live<UndoState>;
  /** The latest writes to all tables, to one, or to one row. Equal queries give the same object while it is in use. */
  readonly activity: <Name extends keyof Schema["tables"] & string>(
    query?: ActivityQuery<Name>,
  ) => Live<Activity<Pick<Schema["tables"], Name>>>;
  /** The first 200 rows that have lost a parent without being hidden, such as a card that was moved into a deleted column. */
  readonly orphans: Live<readonly Orphan<Schema["tables"]>[]>;
  /** For admins of a team with a window: erases all deleted rows, those that they hide, and the history. Without `force`, every device that may write must have confirmed the deletes. See `erase` of `StoreHandle`. */
  readonly emptyTrash: StoreHandle<RowsClient>["erase"];
  /** Stores content for a field of the kind `file()`. Content that no row gets is freed later. */
  readonly upload: (
    content: Blob,
    options?: TransferOptions & { readonly name?: string },
  ) => Promise<StoredFile>;
  /**
   * Hears of each write that has failed and was rolled back, until the returned function is called. Without a listener, such a
   * write is an unhandled rejection, unless its promise is awaited.
   */
  readonly onError: (listener: (error: LatticeError) => void) => () => void;

  /** The person who uses this device. */
  readonly me: Live<Me>;
  /** The people in the team, each with their devices. */
  readonly members: Live<readonly Member[]>;
  /** The people who have left or were removed. */
  readonly formerMembers: Live<readonly Person[]>;
  /** The other tabs and programs that have set a state. */
  readonly presence: Live<readonly Present<PresenceOf<Schema, "output">>[]>;
  /** Shows a state to those who are online, until it is set to undefined or the team is closed. */
  readonly setPresence: (state: PresenceOf<Schema, "input"> | undefined) => void;
  /**
   * For admins: makes an invite for {@link App.join}. By default, it admits one writer within seven days. In a page, the
   * result is a link to that page.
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
  /** Withdraws an invite. Those who have joined stay. */
  readonly uninvite: Cutting<[invite: InviteInfo | string], SignalOptions>;
  /** Adds a recovery phrase, or replaces the present one. See `StoreHandle`. */
  readonly setPhrase: StoreHandle<RowsClient>["setPhrase"];
  /** Changes the role of a person, on all their devices. */
  readonly setRole: Cutting<[member: Person | string, role: Role], PhraseOptions>;
  /**
   * For admins: removes a person with all their devices. With `dryRun`, it changes nothing, and resolves with what would
   * be lost.
   *
   * @example
   * ```ts
   * const members = await team.members.ready();
   * const ben = members.find(({ name }) => name === "Ben");
   * if (ben) await team.remove(ben);
   * ```
   */
  readonly remove: Cutting<[member: Person | string], PhraseOptions & { readonly force?: boolean }>;
  /** For admins: lets a former member back in, with their devices and their phrase, by default in their last role. Resolves with warnings. */
  readonly readmit: (
    member: Person | string,
    options?: SignalOptions & { readonly role?: Role | undefined },
  ) => Promise<Problem[]>;
  /** Makes a person the only owner, and all other owners admins. A first owner who has a phrase must pass it. */
  readonly handOver: (member: Person | string, options?: PhraseOptions) => Promise<void>;
  /** Changes the own name. `store.rename` changes that of this device. */
  readonly rename: (name: string) => Promise<void>;
  /** Like `invite`, for another device of the same person. Every member may do that. It is valid for ten minutes. */
  readonly addDevice: (options?: Pick<InviteOptions, "page"> & SignalOptions) => Promise<string>;
  /** Removes one device, and those that it has added. An own device that is older than this one needs the phrase. */
  readonly removeDevice: Cutting<
    [device: MemberDevice | string],
    Omit<RemoveDeviceOptions, "keep"> & { readonly keep?: readonly (MemberDevice | string)[] }
  >;
  /** For admins: keeps the writes of a removed or lowered person or device that were cut because they had not arrived. `status` warns of them. */
  readonly keepWrites: (member: Person | MemberDevice | string) => Promise<number>;
  /** Returns a text that leads to the team, for a `join` with a phrase. It grants nothing. */
  readonly link: () => Promise<string>;

  /** Takes all devices of the person out of the team, and closes it. It needs the phrase, or `withoutPhrase` if that is lost. Resolves with warnings. */
  readonly leave: (
    options?: PhraseOptions & { readonly force?: boolean; readonly withoutPhrase?: boolean | undefined },
  ) => Promise<Problem[]>;
  /** Ends the team for all its members, and closes it. Only an owner may do that. Resolves with warnings. */
  readonly destroy: () => Promise<Problem[]>;
  /**
   * Creates a team with the present rows, files and rich texts of this one, or nothing at all. Every member may do that, and is the
   * owner and only member of the copy. This team stays open.
   */
  readonly copy: (options: CopyOptions) => Promise<Team<Schema>>;

  /** Whether this device is connected and its writes are saved, and what needs attention. */
  readonly status: Live<TeamStatus>;
  /** Resolves when all writes and typing so far are on this device's disk or have failed, and live queries show the result. */
  readonly flush: () => Promise<void>;
  /** Resolves when another member or a keeper has all of that on its disk. Waits while this device is offline. */
  readonly confirmed: (options?: SignalOptions) => Promise<void>;
  /** Resolves when the tables show all that the connected members and the keepers have now. Waits while this device is offline. */
  readonly synced: (options?: SyncedOptions) => Promise<void>;
  /** The root store, for everything else, such as child stores, keepers and leaving. */
  readonly store: StoreHandle<RowsClient>;
  /** The store with the tables, for `prune` and `erase`. It is `store`, unless the team has a window. */
  readonly tablesStore: StoreHandle<RowsClient>;
  /** Closes the team, and deletes all copies and the identity of this device. Without `force`, a member must confirm that it has everything, and the person must keep a key to each other team. */
  readonly signOut: (options?: { readonly force?: boolean }) => Promise<void>;
  /** Flushes first. Can be called twice. */
  readonly close: () => Promise<void>;
}

export interface CopyOptions extends KeeperOptions, SignalOptions {
  /** The name of the new team. */
  readonly name: string;
  /** In an app with accounts, that of a person who has a phrase, but no account yet. */
  readonly phrase?: string | undefined;
  /** Copies what this device has, despite `copy-incomplete`. `store.joinProblems` of the copy names what it lacks. */
  readonly acceptIncomplete?: boolean | undefined;
}
