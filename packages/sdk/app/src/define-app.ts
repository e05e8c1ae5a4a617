/** An app is a schema, and the ways to a team that uses it. The calls are the same in a page and in Node. */
import { addPolyfills, defaultDevice, peekInvite, previewPlace, takeInvite, usingLink } from "#device";
import {
  checkType,
  windowMsOf,
  type Device,
  type JoinProgress,
  type KeeperOptions,
  type StoreHandle,
} from "@lattice/handle";
import { checkOptions, LatticeError } from "@lattice/model";
import type { RowsClient } from "@lattice/rows/client";
import type { WithAccount } from "./account/account.ts";
import { appAccount } from "./account/app-account.ts";
import { withCalls } from "./account/device-calls.ts";
import type { PlaceOptions } from "./devices/place-options.ts";
import { openTeam, previewTeam, type TeamOptions } from "./open-team.ts";
import { rowsService } from "./rows-service.ts";
import { invalid, TableSchema } from "./schema/table-schema.ts";
import { isSchema } from "./schema/validate.ts";
import { TABLES_CHILD } from "./tables-store.ts";
import type { AppSchema, Team } from "./team.ts";
import { withProgress } from "./with-progress.ts";
import { withRetries, type RetryOptions } from "./with-retries.ts";

export interface OpenOptions extends PlaceOptions {
  /** Replaces `folder` and `database`, for a device with options of its own. */
  readonly device?: Device | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface ResumeOptions extends OpenOptions {
  /** The name or id of the store, if this device is in several teams. */
  readonly store?: string | undefined;
}

export interface CreateOptions extends OpenOptions {
  /** A recovery phrase from `newPhrase`, for this team and for those that the device creates or joins later. */
  readonly phrase?: string | undefined;
}

export interface NewTeamOptions extends CreateOptions, KeeperOptions {
  /** The name of the team. */
  readonly name: string;
}

export interface JoinOptions extends OpenOptions, RetryOptions {
  /** With an invite, this is as in `create`. With the result of `team.link()`, it makes this device one of the person who has the phrase. */
  readonly phrase?: string | undefined;
  /** The name of this device in the list of members. */
  readonly name?: string | undefined;
  /** Called a few times a second, until the tables are there. */
  readonly onProgress?: ((progress: JoinProgress) => void) | undefined;
}

/** The result of {@link defineApp}. Its calls lead to a {@link Team}, and are the same in a page and in Node. */
export interface App<Schema extends AppSchema = AppSchema> extends WithAccount<Schema> {
  /** The argument of {@link defineApp}. */
  readonly schema: Schema;
  /** Returns the same app on one device. In Node, `account` and `teams` need that, because they take no options. */
  readonly on: (place: Omit<OpenOptions, "signal">) => App<Schema>;
  /** Joins with the invite in the address of the page, if there is one, and otherwise resumes. See `peekInvite`. */
  readonly start: (options?: JoinOptions & ResumeOptions) => Promise<Team<Schema> | undefined>;
  /** Opens the team that this device has, also offline. Undefined if it has none. With `invite`, only the team of that invite counts. */
  readonly resume: (
    options?: ResumeOptions & { readonly invite?: string | undefined },
  ) => Promise<Team<Schema> | undefined>;
  /**
   * Becomes a member and fetches the store. Opens the copy if this device is a member already.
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
     * Creates an encrypted team on a keeper, with the app's window or one of 30 days. If the keeper refuses or is unreachable, it
     * creates nothing. If this device owns a team of that name already, it opens that one.
     */
    (team: NewTeamOptions): Promise<Team<Schema>>;
    /** Creates a team that is not encrypted and has no keeper. A page cannot do that. */
    (name: string, options?: CreateOptions): Promise<Team<Schema>>;
  };
  /** Draws twelve words for the option `phrase`. Nothing keeps them, so have the user write them down and type some back. */
  readonly newPhrase: (options?: OpenOptions) => Promise<string>;
}

/**
 * Describes the tables of an app. The result creates, joins and opens teams that have them. Throws `invalid-argument` if
 * the schema is wrong.
 *
 * @example
 * ```ts
 * import { defineApp, order, ref, table } from "@lattice/app";
 * import { z } from "zod";
 *
 * export const app = defineApp({
 *   tables: {
 *     tasks: table({ title: z.string(), isDone: z.boolean().default(false), rank: order() }),
 *     comments: table({ task: ref("tasks"), text: z.string() }),
 *   },
 * });
 * ```
 */
export function defineApp<const Schema extends AppSchema>(schema: Schema): App<Schema> {
  addPolyfills();
  return appOn(schema, {});
}

function appOn<Schema extends AppSchema>(schema: Schema, place: OpenOptions): App<Schema> {
  checkOptions("defineApp", schema, {
    tables: "object",
    types: "array?",
    account: "object?",
    keeperToken: "function?",
  });
  const { tables, presence, window, keeperToken, types } = schema;
  types?.forEach(checkType);
  if (window !== undefined) windowMsOf(window);
  if (presence !== undefined && !isSchema(presence))
    throw invalid("presence must be a Standard Schema, such as z.object({ … })");
  const schemas = Object.keys(tables).map((name) => new TableSchema(name, tables));
  const forAccount = schema.account && { isForAccount: true };
  const teamOptions = async (given: OpenOptions = {}): Promise<TeamOptions> => {
    checkOptions("an app", given, { folder: "string?", database: "string?", device: "object?" });
    const options = (given.device ?? given.folder ?? given.database) ? given : { ...given, ...place };
    const device = options.device ?? (await defaultDevice(options, types));
    const previews = options.device === undefined ? previewPlace(options) : undefined;
    return {
      device,
      schemas,
      presence,
      window,
      keeperToken,
      previews,
      signal: options.signal,
      ...(types && (await import("./types/app-types.ts")).appTypes(device, types)),
      ...forAccount,
    };
  };
  const open = async (
    options: OpenOptions,
    storeOf: (device: Device) => Promise<StoreHandle<RowsClient>>,
  ) => {
    const given = await teamOptions(options);
    return (await openTeam(await storeOf(given.device), given)) as unknown as Team<Schema>;
  };
  const joinOnce = async (invite: string, options: JoinOptions): Promise<Team<Schema>> => {
    const { name, phrase, signal } = options;
    const given = { ...(await teamOptions(options)), join: { isFirst: false } };
    const { device, join } = given;
    return await withProgress({ device, invite, onProgress: options.onProgress }, async (report) => {
      const onProgress = (progress: JoinProgress): void => {
        join.isFirst ||= progress.stage === "syncing";
        report?.(progress);
      };
      const joining = { type: rowsService, name, phrase, onProgress, signal, ...forAccount };
      return (await openTeam(await device.join(invite, joining), given)) as unknown as Team<Schema>;
    });
  };
  const resumeInvited = async (invite: string, options: OpenOptions): Promise<Team<Schema> | undefined> =>
    await withCalls((await teamOptions(options)).device, async (calls) => {
      const store = await calls
        .request("findInvited", invite, { signal: options.signal })
        .catch((error: unknown) => {
          // The tab that runs the node has an older release. A join then opens the team.
          if (LatticeError.from(error).code !== "unimplemented") throw error;
        });
      return store ? await app.resume({ ...options, store }) : undefined;
    });
  const { firstTeam, ...withAccount } = appAccount({ schema, teamOptions });
  const app: App<Schema> = {
    // Only the types know the tables of this schema.
    ...(withAccount as unknown as WithAccount<Schema>),
    schema,
    on: (other) => appOn(schema, other),
    async start(options) {
      const invite = peekInvite();
      if (invite === undefined) return await app.resume(options);
      return await app.join(invite, options).catch(async (error: unknown) => {
        // Otherwise each reload would throw, and hide the team that this device has. The error of the join is the one to show.
        const own = options?.onRetry ? undefined : await app.resume(options).catch(() => undefined);
        if (own !== undefined) takeInvite();
        await own?.close();
        throw error;
      });
    },
    async resume(choices = {}) {
      checkOptions("an app", choices, { invite: "string?" });
      const { invite, ...options } = choices;
      if (invite !== undefined) return await usingLink(invite, () => resumeInvited(invite, options));
      const given = await teamOptions(options);
      const saved = await given.previews?.read(options.store);
      options.signal?.throwIfAborted();
      if (saved !== undefined) return (await previewTeam(saved, given)) as unknown as Team<Schema>;
      try {
        return await open(options, (device) =>
          device.open(options.store, { type: rowsService, signal: options.signal, ...forAccount }),
        );
      } catch (error) {
        const { code } = LatticeError.from(error);
        if (code === "not-found") return undefined;
        const store = forAccount && code === "ambiguous" && !options.store && (await firstTeam(given.device));
        if (!store) throw error;
        return await app.resume({ ...options, store });
      }
    },
    async join(invite, options = {}) {
      checkOptions("join", options, { onProgress: "function?", onRetry: "function?" });
      return await usingLink(invite, () => withRetries(options, () => joinOnce(invite, options)));
    },
    async create(first: string | NewTeamOptions, second: CreateOptions = {}) {
      const options = typeof first === "object" ? first : { ...second, name: first };
      checkOptions("create", options, { name: "string" });
      const { name, token, keeper, phrase, signal }: NewTeamOptions = options;
      const root = { type: rowsService, phrase, signal, ...forAccount };
      // A name with a token means a keeper too, or a caller without types would get a team that is not encrypted.
      const hasKeeper = typeof first === "object" || "token" in second || "keeper" in second;
      return await open(options, (device) =>
        hasKeeper
          ? device.create({ ...root, name, token, keeper, child: TABLES_CHILD, window })
          : device.create(name, { ...root, ...(forAccount && { window }) }),
      );
    },
    newPhrase: async (options = {}) =>
      await (await teamOptions(options)).device.newPhrase({ signal: options.signal }),
  };
  return Object.freeze(app);
}
