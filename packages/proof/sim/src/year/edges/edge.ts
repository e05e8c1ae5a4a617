/** What a person can do on one device, with an app or with the command. A `team` is an id, and a `member` a key. */
import type { AccountStatus, Changes, Problem, Role } from "@lattice/app";
import type { CircleEdge } from "./circle-edge.ts";

/** What a person adds to a call because advice has asked for it. */
export interface Choices {
  phrase?: string | undefined;
  force?: boolean;
  bringTeams?: boolean;
  oldPhrase?: string;
  withoutPhrase?: boolean;
  keepAdmitted?: boolean;
}

/** Only its author may edit a row of `costs`, and only admins one of `prices`. */
export type TableName = "notes" | "costs" | "prices";

export interface NewRow {
  readonly table: TableName;
  readonly text: string;
  readonly hasFile: boolean;
}

export interface ShownTeam {
  readonly name: string;
  readonly people: readonly { name: string; role: Role; key: string }[];
}

/** What an app shows of one table. */
export interface ShownNews {
  readonly ids: readonly string[];
  readonly unreadIds: readonly string[];
  readonly total: number;
  /** Marks one row, or all. */
  readonly markRead: (id: string | undefined) => Promise<void>;
}

export interface FeedPage extends Pick<Changes, "deleted" | "isReset" | "cursor"> {
  readonly added: readonly { readonly id: string }[];
  readonly changed: readonly { readonly id: string }[];
}

type Warnings = Promise<readonly Problem[]>;

/** What only an app can do. */
interface AppCalls {
  addPasskey(choices: Choices): Warnings;
  phraseFromPasskey(): Promise<string>;
  leaveFromAccount(team: string, choices: Choices): Warnings;
  renameAccount(name: string): Promise<unknown>;
  /** Resolves with the text of all files in the export. */
  exportAccount(choices: Choices): Promise<string>;
  writePrivate(text: string): Promise<unknown>;
  hasPrivate(text: string): Promise<boolean>;
  withUnread(team: string, table: TableName, use: (shown: ShownNews) => Promise<void>): Promise<void>;
  changes(team: string, table: TableName, since: string | undefined): Promise<FeedPage[]>;
  ids(team: string, table: TableName): Promise<string[]>;
  flush(team: string): Promise<void>;
}

/** What only the command can do. */
interface CommandCalls {
  /** Makes the phrase that of the stores to come. */
  createPerson(phrase: string): Promise<unknown>;
  exportTeam(team: string): Promise<Uint8Array>;
  importTeam(file: Uint8Array, phrase: string): Promise<unknown>;
}

export interface Edge {
  readonly ofApp?: AppCalls;
  readonly ofCommand?: CommandCalls;
  readonly circles: CircleEdge;
  /** These two resolve with the id of the new team. */
  create(name: string, token: string): Promise<string>;
  copy(team: string, wanted: { name: string; token: string }): Promise<string>;
  join(invite: string, choices: Choices): Warnings;
  invite(team: string, wanted: { role: "writer" | "admin"; uses: number }): Promise<string>;
  link(team: string): Promise<string>;
  /** Withdraws all that show as open. */
  uninvite(team: string): Warnings;
  setRole(team: string, change: Choices & { member: string; role: Role }): Warnings;
  remove(team: string, change: Choices & { member: string }): Warnings;
  handOver(team: string, change: Choices & { member: string }): Warnings;
  readmit(team: string, member: string): Warnings;
  keepWrites(team: string, member: string): Promise<unknown>;
  /** Writes a checkpoint for the team's tables. */
  prune(team: string, change: Choices & { from: string }): Promise<unknown>;
  leave(team: string, choices: Choices): Warnings;
  /** Leaves as in a store without accounts: with this device alone, or with all keys of the person. */
  leaveStore(team: string, choices: Choices & { asPerson: boolean }): Promise<unknown>;
  destroy(team: string): Warnings;
  addDevice(team: string): Promise<string>;
  revokeDevice(team: string, change: Choices & { device: string }): Promise<unknown>;
  setPhrase(team: string, change: { phrase: string; oldPhrase: string | undefined }): Promise<unknown>;
  addKeeper(team: string, token: string): Promise<unknown>;
  keepers(team: string): Promise<string[]>;
  removeKeeper(team: string, change: Choices & { keeper: string }): Warnings;

  rename(team: string, name: string): Promise<unknown>;
  /** Writes the phrase down, and types it back. */
  savePhrase(): Promise<string>;
  /** Undefined once the phrase has left the device. */
  showPhrase(): Promise<string | undefined>;
  confirmPhrase(phrase: string): Promise<unknown>;
  saveAccount(choices: Choices & { token?: string }): Promise<unknown>;
  linkDevice(): Promise<string>;
  awaitLink(link: string): Promise<unknown>;
  joinAccount(link: string, choices?: Choices): Warnings;
  newPhrase(choices: Choices): Warnings;
  recover(wanted: Choices & { phrase: string; keeper: string }): Warnings;
  removeDevice(change: Choices & { device: string; sinceMs: number; keep: string[] }): Warnings;
  deleteAccount(choices: Choices): Warnings;
  /** The command cannot do that. */
  signOut?(team: string, choices: Choices): Promise<void>;

  notify(team: string, notice: { to: string; title: string }): Promise<unknown>;
  /** Asks the team's keepers whether they offer push, and resolves with their answer. */
  askForPush(team: string): Promise<string>;

  /** Resolves with the id of the row. */
  insert(team: string, row: NewRow): Promise<string>;
  edit(team: string, row: NewRow & { id: string }): Promise<unknown>;
  /** The text of a row, or of its file. Undefined if there is no such row. */
  read(team: string, row: NewRow & { id: string }): Promise<string | undefined>;
  /** Whether a keeper has all of the team that this device has. Without one, whether another own device has. */
  isKept(team: string): Promise<boolean>;
  /** Undefined if the device is not in the team. */
  show(team: string): Promise<ShownTeam | undefined>;
  problems(team: string): Warnings;
  account(): Promise<Pick<AccountStatus, "state" | "isSaved" | "problems">>;
  close(): Promise<void>;
}
