/**
 * The public type `App`, which `defineApp` returns, and the options of its calls. An app is a schema together with the
 * calls that lead to a team which uses it. `app-calls.ts` implements those.
 */
import type { Device, JoinProgress, KeeperOptions } from "@lattice/handle";
import type { WithAccount } from "./account/account.ts";
import type { PlaceOptions } from "./devices/place-options.ts";
import type { AppSchema, Team } from "./team.ts";
import type { RetryOptions } from "./with-retries.ts";

/** The options that all calls of an {@link App} share. They choose the device, which keeps the copies of the teams. */
export interface OpenOptions extends PlaceOptions {
  /** A device that you have made with options of its own. It replaces `folder` and `database`. */
  readonly device?: Device | undefined;
  /** Cancels the call. It has no effect on a team that the call has returned. */
  readonly signal?: AbortSignal | undefined;
}

/** The options of {@link App.resume}. */
export interface ResumeOptions extends OpenOptions {
  /** The name or id of the team to open, if this device is in several teams. */
  readonly store?: string | undefined;
  /**
   * Makes this the team that the page starts with from now on, as `create` and `join` do. Pass it when the user
   * switches teams.
   */
  readonly remember?: boolean | undefined;
}

/** The options of {@link App.create}. */
export interface CreateOptions extends OpenOptions {
  /** A recovery phrase from `newPhrase`, for this team and for those that the device creates or joins later. */
  readonly phrase?: string | undefined;
}

/** The argument of {@link App.create} for a team on a keeper. */
export interface NewTeamOptions extends CreateOptions, KeeperOptions {
  /** The name of the team. */
  readonly name: string;
}

/** The options of {@link App.join}. */
export interface JoinOptions extends OpenOptions, RetryOptions {
  /**
   * A recovery phrase. If the call gets an invite, pass a new phrase, as in `create`. If it gets the result of
   * `team.link()`, pass the phrase of a member, and this device becomes one of that person's devices.
   */
  readonly phrase?: string | undefined;
  /** The name of this device in the list of members. */
  readonly name?: string | undefined;
  /** Is called a few times a second with the progress of the join, until the tables have arrived. */
  readonly onProgress?: ((progress: JoinProgress) => void) | undefined;
}

/** The result of {@link defineApp}. Its calls lead to a {@link Team}, and are the same in a page and in Node. */
export interface App<Schema extends AppSchema = AppSchema> extends WithAccount<Schema> {
  /** The argument of {@link defineApp}. */
  readonly schema: Schema;
  /**
   * Returns the same app with a default `folder`, `database` or `device` for all its calls. In Node, `account` and
   * `teams` need that, because they have no option for the folder.
   */
  readonly on: (place: Omit<OpenOptions, "signal">) => App<Schema>;
  /**
   * The usual first call of a page. It joins with the invite in the page's address if there is one: see
   * {@link peekInvite}. Otherwise it acts like `resume`. If the address has `?team=ID` from {@link Team.url}, it opens
   * that team, or throws `not-found` with the id in `details.team`. A call with the option `store`, `database` or
   * `device` ignores `?team`.
   */
  readonly start: (options?: JoinOptions & ResumeOptions) => Promise<Team<Schema> | undefined>;
  /**
   * Opens the team that this device has, also offline. Resolves to undefined if it has none. With the option `invite`,
   * it looks only for the team of that invite, and does not join it. Throws `unavailable` while a team of the device's
   * account has not arrived.
   */
  readonly resume: (
    options?: ResumeOptions & { readonly invite?: string | undefined },
  ) => Promise<Team<Schema> | undefined>;
  /**
   * Becomes a member of the invite's team, and fetches its tables. If this device is a member already, it opens its
   * copy.
   *
   * @example
   * ```ts
   * const team = await app.join("lattice1…", { name: "Ben's laptop" });
   * console.log(await team.tables.tasks.list());
   * ```
   */
  readonly join: (invite: string, options?: JoinOptions) => Promise<Team<Schema>>;
  /** Creates a team that this person owns. */
  readonly create: {
    /**
     * Creates an encrypted team on a keeper. Snapshots replace its old writes after the app's `window`, or after 30
     * days if it has none. If the keeper refuses or is unreachable, it creates nothing. If this device owns a team of
     * that name already, it opens that one.
     */
    (team: NewTeamOptions): Promise<Team<Schema>>;
    /** Creates a team that is not encrypted and has no keeper. A page cannot do that. */
    (name: string, options?: CreateOptions): Promise<Team<Schema>>;
  };
  /**
   * Draws twelve words for the option `phrase`. Nothing keeps them, so have the user write them down and type some
   * back.
   */
  readonly newPhrase: (options?: OpenOptions) => Promise<string>;
}
