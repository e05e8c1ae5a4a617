/** What an app with the option `account` offers for a person. The code behind it loads on first use. */
import type {
  AccountDevice,
  AccountStatus,
  JoinProgress,
  PhraseOptions,
  Problem,
  SignalOptions,
  TeamInfo,
} from "@lattice/handle";
import type { Live } from "@lattice/store/live";
import type { AppSchema, Team } from "../team.ts";
import type { RetryOptions } from "../with-retries.ts";

type PrivateSchema<Schema extends AppSchema> = Schema extends {
  readonly account: { readonly tables: infer Tables extends AppSchema["tables"] };
}
  ? { readonly tables: Tables }
  : AppSchema;

/** The tables that only a person's own devices have. They work like those of a team. */
export type PrivateTables<Schema extends AppSchema = AppSchema> = Pick<
  Team<PrivateSchema<Schema>>,
  | "tables"
  | "transaction"
  | "undo"
  | "orphans"
  | "redo"
  | "history"
  | "upload"
  | "onError"
  | "status"
  | "flush"
  | "confirmed"
  | "synced"
  | "close"
>;

interface Forced extends PhraseOptions {
  /** Goes ahead even if data may be lost. */
  readonly force?: boolean | undefined;
}

interface LeaveChoices extends Forced {
  /** The phrase is lost: the device does what it may, and `keys-remain` names the rest. */
  readonly withoutPhrase?: boolean | undefined;
}

interface Moving {
  /** Moves a device that has another account, with its teams and private tables. Open those tables again afterwards. Ask the user first. */
  readonly bringTeams?: boolean | undefined;
  /** That of the account which the device leaves, unless it is still on the device. If it is lost, pass `force`. */
  readonly oldPhrase?: string | undefined;
}

export interface RemoveFromAccountOptions extends Forced {
  /** Also cuts the device's writes from this time on. */
  readonly since?: Date | number | undefined;
  /** Keeps the people whom the device has admitted since then. If there are any, the call needs this or `force`. */
  readonly keepAdmitted?: boolean | undefined;
  /** Changes nothing, and resolves with what would be lost. */
  readonly dryRun?: boolean | undefined;
  /** Devices that stay, although the removed one has added them. */
  readonly keep?: readonly (AccountDevice | string)[] | undefined;
}

/**
 * A person's devices, phrase and private tables, from `app.account`. The functions need no `this`. Those that resolve
 * with problems have done their work, and these are warnings.
 */
export interface Account<Schema extends AppSchema = AppSchema> {
  /** The state of the account on this device. */
  readonly status: Live<AccountStatus>;
  /** Whether the phrase and a keeper would bring back all teams and the private tables as they are now. */
  readonly isSaved: Live<boolean>;
  /** Opens the private tables. Undefined until the device has an account. */
  readonly open: () => Promise<PrivateTables<Schema> | undefined>;
  /** Sets the person's name in all teams. */
  readonly rename: (name: string) => Promise<void>;
  /** Undefined once the phrase is confirmed. */
  readonly showPhrase: () => Promise<string | undefined>;
  /** Checks what the user has typed back, and deletes the phrase from this device. */
  readonly confirmPhrase: (words: string) => Promise<void>;
  /** False if this browser surely cannot. Only an attempt shows whether the user's password manager can, so always offer the words too. */
  readonly canUsePasskeys: () => Promise<boolean>;
  /**
   * Creates a passkey that holds a copy of the phrase, and deletes the phrase from this device. If it has left already, pass `phrase`.
   * `name` is what the password manager shows. With the problem `passkey-not-synced`, the phrase stays here. Call it from a click.
   */
  readonly addPasskey: (
    options?: PhraseOptions & { readonly name?: string | undefined },
  ) => Promise<Problem[]>;
  /** Asks for a passkey, and resolves with its phrase, for `app.recover` or any other call. The device needs no account. Call it from a click. */
  readonly phraseFromPasskey: (options?: Pick<RecoverOptions, "keeper" | "signal">) => Promise<string>;
  /** For a lost phrase: moves to a fresh account, like `bringTeams`. `showPhrase` then has the new words. */
  readonly newPhrase: (options?: Omit<Forced, "phrase">) => Promise<Problem[]>;
  /** Makes a link for `app.joinAccount` on another device. In a page, it leads to that page. It needs a confirmed phrase. */
  readonly link: (options?: SignalOptions & { readonly page?: string | undefined }) => Promise<string>;
  /** Waits for a device to use the link. `isDone` says whether all teams and their keepers know it. */
  readonly linked: (
    link: string,
    options?: SignalOptions,
  ) => Promise<{ readonly name: string; readonly isDone: boolean }>;
  /** Removes a device, and those that it has added, from the account and all teams. If it throws, repeating it finishes. */
  readonly removeDevice: (
    device: AccountDevice | string,
    options?: RemoveFromAccountOptions,
  ) => Promise<Problem[]>;
  /** Like `team.leave`, also for a team that is missing or has ended. */
  readonly leave: (team: TeamInfo | string, options?: LeaveChoices) => Promise<Problem[]>;
  /** Adds the teams from before the app had accounts. With a `token`, the account stays on that keeper without any team. */
  readonly save: (options?: Forced & { readonly token?: string | undefined }) => Promise<Problem[]>;
  /** A ZIP file with all rows and files of all teams and of the private tables. Throws if some cannot be fetched, unless `force` is set. */
  readonly export: (options?: Omit<Forced, "phrase">) => Promise<Blob>;
  /** Deletes all copies from this device. Without `force`, it throws unless the phrase and a keeper bring everything back. */
  readonly signOut: (options?: Omit<Forced, "phrase">) => Promise<void>;
  /** Leaves all teams, destroys those without other people and the account, and signs out. */
  readonly delete: (options?: LeaveChoices) => Promise<Problem[]>;
}

export interface DeviceName extends SignalOptions {
  /** The name of this device in the lists of members. */
  readonly name?: string | undefined;
}

export interface RecoverOptions extends DeviceName, Moving {
  readonly phrase: string;
  /** Default: `account.keeper` of the app. */
  readonly keeper?: string | undefined;
  /** Accepts a keeper that lacks changes which the account knows. */
  readonly force?: boolean | undefined;
  /** As in `join`, for all teams together. */
  readonly onProgress?: ((progress: JoinProgress) => void) | undefined;
}

/** The members of an app that concern the account. Without the option `account`, their calls throw. */
export interface WithAccount<Schema extends AppSchema = AppSchema> {
  /** The person's devices, phrase and private tables. */
  readonly account: Account<Schema>;
  /** By name. `resume({ store: id })` opens one. */
  readonly teams: Live<readonly TeamInfo[]>;
  /** Makes this a device of the account that has made the link. `isDone` says whether it has all teams. Ask the user first. `bringTeams` needs the `phrase` of that account, and adds `problems`. */
  readonly joinAccount: (
    link: string,
    options?: DeviceName & Moving & Forced & RetryOptions,
  ) => Promise<{ readonly isDone: boolean; readonly problems?: readonly Problem[] }>;
  /** Returns to the account and all its teams. Resolves with a problem for each team that is not back (repeating it finishes), and with `device-retired`. */
  readonly recover: (options: RecoverOptions) => Promise<Problem[]>;
}
