/**
 * The public types of what an app with the option `account` offers. `account-calls.ts` and `app-account.ts` implement
 * them.
 *
 * An *account* is a private store that lists one person's devices and teams. So one recovery *phrase* of twelve words
 * brings all teams back, and a device is added or removed in all of them at once. A *keeper* is a server that holds
 * encrypted copies, from which a person recovers after the loss of all devices.
 */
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
import type { AppNotice } from "../notices/notice-types.ts";
import type { AppSchema, Team } from "../team.ts";
import type { RetryOptions } from "../with-retries.ts";

/**
 * The schema of an app's private tables, in the form that a {@link Team} takes. If the app's schema has none, this is
 * the general schema, without known tables.
 */
type PrivateSchema<Schema extends AppSchema> = Schema extends {
  readonly account: { readonly tables: infer Tables extends AppSchema["tables"] };
}
  ? { readonly tables: Tables }
  : AppSchema;

/** The tables that only a person's own devices have, from {@link Account.open}. They work like those of a team. */
export type PrivateTables<Schema extends AppSchema = AppSchema> = Pick<
  Team<PrivateSchema<Schema>>,
  | "tables"
  | "transaction"
  | "undo"
  | "orphans"
  | "moveOldRows"
  | "keepWrites"
  | "redo"
  | "history"
  | "undoScope"
  | "upload"
  | "onError"
  | "status"
  | "flush"
  | "confirmed"
  | "synced"
  | "close"
>;

/** The options of a call that refuses by default if data could be lost. */
interface Forced extends PhraseOptions {
  /** Goes ahead even if data may be lost. */
  readonly force?: boolean | undefined;
}

/**
 * The options of a call that leaves teams. The phrase has a key of its own in each team, so leaving completely needs
 * the `phrase`.
 */
interface LeaveChoices extends Forced {
  /**
   * Set this if the phrase is lost. The device then removes the keys that it may remove, and the problem `keys-remain`
   * names the rest.
   */
  readonly withoutPhrase?: boolean | undefined;
}

/** The options for entering an account on a device that already has another one. */
interface Moving {
  /**
   * Moves this device out of its present account, and brings its teams and private tables along. Ask the user first,
   * and open the private tables again afterwards.
   */
  readonly bringTeams?: boolean | undefined;
  /**
   * The phrase of the account that the device leaves. It is not needed while it is still on the device. If it is lost,
   * pass `force`.
   */
  readonly oldPhrase?: string | undefined;
}

/** The options of {@link Account.removeDevice}. */
export interface RemoveFromAccountOptions extends Forced {
  /** When the device was lost: a date, or milliseconds since 1970. Its later writes stop counting. Default: now. */
  readonly since?: Date | number | undefined;
  /**
   * Keeps the people whom the device has admitted after `since`. If there are any, the call needs either this or
   * `force`, which lets them go.
   */
  readonly keepAdmitted?: boolean | undefined;
  /**
   * If the device has made a newer phrase, that goes with it, and so do the devices that were recovered with it. The
   * call then needs the account's `phrase`, or this. `force` is not enough.
   */
  readonly withoutPhrase?: boolean | undefined;
  /** Changes nothing, and resolves with what would be lost. */
  readonly dryRun?: boolean | undefined;
  /** With `since`, the devices that the removed one has added go too, except these and this device. */
  readonly keep?: readonly (AccountDevice | string)[] | undefined;
}

/**
 * A person's devices, phrase and private tables, from `app.account`. The functions need no `this`. A call that resolves
 * with problems has done its work, and those problems are warnings.
 */
export interface Account<Schema extends AppSchema = AppSchema> {
  /** The state of the account on this device. */
  readonly status: Live<AccountStatus>;
  /** Whether the phrase and a keeper would bring back all teams and the private tables as they are now. */
  readonly isSaved: Live<boolean>;
  /** Opens the private tables. Resolves to undefined if the device has no account yet. */
  readonly open: () => Promise<PrivateTables<Schema> | undefined>;
  /** Sets the person's name in all teams. */
  readonly rename: (name: string) => Promise<void>;
  /**
   * Returns the recovery phrase, for the user to write down. Resolves to undefined once the phrase is confirmed, and so
   * has left this device.
   */
  readonly showPhrase: () => Promise<string | undefined>;
  /**
   * Checks the words that the user has typed back, and then deletes the phrase from this device. The device then relies
   * on the user's copy, so pass nothing that comes straight from a passkey.
   */
  readonly confirmPhrase: (words: string) => Promise<void>;
  /**
   * Resolves to false if this browser surely cannot use passkeys. Only an attempt shows whether the user's password
   * manager can, so always offer the phrase too.
   */
  readonly canUsePasskeys: () => Promise<boolean>;
  /**
   * Creates a passkey that holds a copy of the phrase, and deletes the phrase from this device. Call it from a click,
   * as browsers require.
   *
   * Pass `phrase` if the device no longer has it. `name` is what the password manager shows. If the result has the
   * problem `passkey-not-synced`, the passkey may not work on other devices, and the phrase stays on this one.
   */
  readonly addPasskey: (
    options?: PhraseOptions & { readonly name?: string | undefined },
  ) => Promise<Problem[]>;
  /**
   * Asks the user for a passkey, and resolves with its phrase, for `app.recover` or any other call. The device needs no
   * account. Call it from a click, as browsers require for passkeys.
   *
   * With `ofThisAccount`, the passkey of any other account than the device's throws `phrase-wrong`. Set that to show
   * the words.
   */
  readonly phraseFromPasskey: (
    options?: Pick<RecoverOptions, "keeper" | "signal"> & { readonly ofThisAccount?: boolean | undefined },
  ) => Promise<string>;
  /**
   * Replaces a lost phrase. The device moves to a new account with its teams and private tables, and `showPhrase` then
   * has the new words.
   */
  readonly newPhrase: (options?: Omit<Forced, "phrase">) => Promise<Problem[]>;
  /**
   * Makes a link for `app.joinAccount` on another device. In a page, the link leads to that page, or to `page` if that
   * is given. With `page: undefined`, it is a plain text. The phrase must be confirmed first.
   */
  readonly link: (options?: SignalOptions & { readonly page?: string | undefined }) => Promise<string>;
  /**
   * Waits until a device has used a link from `link`, and resolves with its name. `isDone` says whether all teams and
   * their keepers know that device.
   */
  readonly linked: (
    link: string,
    options?: SignalOptions,
  ) => Promise<{ readonly name: string; readonly isDone: boolean }>;
  /**
   * Removes a device from the account and all teams, and with `since` also those that it has added. If a team would
   * lose data, the call needs `force`, and changes nothing without it. If it throws halfway, repeat it to finish.
   * `problemOf(error).warnings` then has its warnings.
   */
  readonly removeDevice: (
    device: AccountDevice | string,
    options?: RemoveFromAccountOptions,
  ) => Promise<Problem[]>;
  /**
   * Leaves one of `app.teams`, like `team.leave`. It also works for a team that is missing on this device, or has
   * ended.
   */
  readonly leave: (team: TeamInfo | string, options?: LeaveChoices) => Promise<Problem[]>;
  /**
   * Adds this device's teams from before the app had accounts to the account. A keeper normally holds an account for
   * one of its teams. With a keeper's `token`, the account stays there even without any team. With a `phrase`, it rejects
   * while a keeper that may have that phrase's account is unreachable, unless it has `force`.
   */
  readonly save: (options?: Forced & { readonly token?: string | undefined }) => Promise<Problem[]>;
  /**
   * Returns a ZIP file with all rows and files of all teams and of the private tables, except other people's circles.
   * Throws if some cannot be fetched, unless `force` is set.
   */
  readonly export: (options?: Omit<Forced, "phrase">) => Promise<Blob>;
  /**
   * Deletes all copies from this device. Without `force`, it throws unless the phrase and a keeper would bring
   * everything back. If a passkey may be all that holds the phrase, it asks the user for that passkey, unless it is
   * given the `phrase`. So call it from a click.
   */
  readonly signOut: (options?: Forced) => Promise<void>;
  /** Deletes the account. It leaves all teams, destroys those that have no other people, and signs out. */
  readonly delete: (options?: LeaveChoices) => Promise<Problem[]>;
}

/** The options of a call that makes this device one of an account. */
export interface DeviceName extends SignalOptions {
  /** The name of this device in the lists of members. */
  readonly name?: string | undefined;
}

/** The argument of `app.recover`. */
export interface RecoverOptions extends DeviceName, Moving {
  /** The twelve words of the account, from the user or from `phraseFromPasskey`. */
  readonly phrase: string;
  /** The keeper that has the account: its `wss://` address, or a token of it. Default: `account.keeper` of the app. */
  readonly keeper?: string | undefined;
  /** Accepts a keeper that lacks changes of members which the account knows of. That could hide a removal. */
  readonly force?: boolean | undefined;
  /** Is called a few times a second with the progress of all teams together. */
  readonly onProgress?: ((progress: JoinProgress) => void) | undefined;
}

/**
 * The part of an {@link App} that concerns the account. Its calls throw unless `defineApp` has got the option
 * `account`.
 */
export interface WithAccount<Schema extends AppSchema = AppSchema> {
  /** The person's devices, phrase and private tables. */
  readonly account: Account<Schema>;
  /** The person's teams, sorted by name. `app.resume({ store: id })` opens one, and `remember: true` makes that a switch. */
  readonly teams: Live<readonly TeamInfo[]>;
  /**
   * Like `team.onNotice`, for all of `teams`, whether they are open or not. It keeps the node running. Returns a function that ends this.
   *
   * @example
   * ```ts
   * const stop = app.onNotice(({ team, from, title }) => console.log(`${from.name} in ${team.name}: ${title}`));
   * ```
   */
  readonly onNotice: (listener: (notice: AppNotice) => unknown) => () => void;
  /**
   * Adds this device to the account that has made a link with `account.link()`. Ask the user first, because that
   * account gets all teams that this device creates or joins. `isDone` says whether the device has all teams of the
   * account.
   *
   * With `bringTeams`, the call needs the `phrase` of the account that it enters, and its result also has `problems`.
   */
  readonly joinAccount: (
    link: string,
    options?: DeviceName & Moving & Forced & RetryOptions,
  ) => Promise<{ readonly isDone: boolean; readonly problems?: readonly Problem[] }>;
  /**
   * Returns to an account and all its teams with the recovery phrase. Resolves with a problem for each team that is not
   * back yet: repeat the call to finish those. The problem `device-retired` says that a long unused device was removed
   * to make room.
   */
  readonly recover: (options: RecoverOptions) => Promise<Problem[]>;
}
