/**
 * `defineApp`, the entry of every app. It checks the app's schema, and returns the calls that create, join and open
 * teams.
 *
 * It starts nothing: each call first finds its *device*, which keeps the copies of the teams and runs the node. The
 * import `#device` gives the default one, in IndexedDB for a page and in a folder for Node. So the calls are the same
 * on both.
 */
import { addPolyfills, CAN_LISTEN, checkCircleTables, defaultDevice, previewPlace } from "#device";
import { checkType, windowMsOf } from "@lattice/handle";
import { checkCalls, checkOptions } from "@lattice/model";
import { appAccount } from "./account/app-account.ts";
import { create, join, resume, start, type AppContext } from "./app-calls.ts";
import { APP_RULES } from "./app-rules.ts";
import type { App, CreateOptions, NewTeamOptions, OpenOptions } from "./app.ts";
import { invalid, tableSchemasOf } from "./schema/table-schema.ts";
import { isSchema } from "./schema/validate.ts";
import type { TeamOptions } from "./team-options.ts";
import type { AppSchema } from "./team.ts";

/**
 * Describes the tables of an app. The result creates, joins and opens teams that have them. Throws `invalid-argument`
 * if the schema is wrong.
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
  // Older browsers lack some built-in functions that this package uses. Every app calls `defineApp` first.
  addPolyfills();
  // The code is the same for every schema. Only the types know its tables.
  return appOn(schema) as unknown as App<Schema>;
}

/** `defaultPlace` is the argument of `app.on`. A *place* is a `device`, a `folder` or a `database`. */
function appOn(schema: AppSchema, defaultPlace: OpenOptions = {}): App {
  checkSchema(schema);
  checkListen(defaultPlace);
  const { tables, circleTables, presence, window, keeperToken, types } = schema;
  if (circleTables) checkCircleTables({ tables, circleTables });
  const schemas = tableSchemasOf(tables);
  const forAccount = schema.account && { isForAccount: true };

  // A sign-out closes the teams before it replaces the device's key, and the app may show its first screen in between.
  // A sign-in from there would end with the old key, so it waits.
  let signOutEnd: Promise<unknown> | undefined;
  const holdCallsDuring = (signOut: Promise<void>): Promise<void> => {
    signOutEnd = Promise.allSettled([signOutEnd, signOut]);
    return signOut;
  };

  const teamOptions = async (given: OpenOptions = {}): Promise<TeamOptions> => {
    if (signOutEnd !== undefined) await signOutEnd;
    // If the call names a place, the default is ignored as a whole, because a default `device` would win over the
    // call's `folder`. If it names none, the default is spread last, so that an undefined option does not erase it.
    // `listen` holds for any place.
    const ownPlace = given.device ?? given.folder ?? given.database;
    const options = { ...given, ...(!ownPlace && defaultPlace), listen: given.listen ?? defaultPlace.listen };
    checkListen(options);

    const device = options.device ?? (await defaultDevice(options, types));
    // The *preview* has the app's last rows, to show them while its node starts. It belongs to the database or the
    // folder. If the app passes its own device, those are unknown, so there is no preview.
    const previews = options.device === undefined ? previewPlace(options) : undefined;
    const { signal } = options;
    // Only an app with store types of its own loads this code. The result has a `device` whose node knows those types.
    // It is spread after the plain `device` below, and so replaces that.
    const forOwnTypes = types && (await import("./types/app-types.ts")).appTypes(device, types);
    // The calls of circles are synchronous, so their code loads before the team opens.
    const addCircles =
      circleTables && (await import("./circles/team-circles.ts")).circlesOf({ tables, circleTables });
    return {
      device,
      schemas,
      presence,
      window,
      keeperToken,
      previews,
      signal,
      addCircles,
      ...forOwnTypes,
      ...forAccount,
    };
  };

  const context: AppContext = { teamOptions, forAccount, window };
  const app: App = {
    ...appAccount({ schema, teamOptions, holdCallsDuring }),
    schema,
    on: (place) => appOn(schema, place),
    start: (options) => start(context, options),
    resume: (options = {}) => resume(context, options),
    join: (invite, options = {}) => join(context, invite, options),
    create: (first: string | NewTeamOptions, second?: CreateOptions) => create(context, first, second),
    async newPhrase(options = {}) {
      const { device } = await teamOptions(options);
      return await device.newPhrase({ signal: options.signal });
    },
  };
  return Object.freeze(checkCalls("app.", app, APP_RULES));
}

/** A device that exists has chosen its addresses, and a page cannot listen. */
function checkListen({ listen, device }: OpenOptions): void {
  if (listen === undefined) return;
  if (!CAN_LISTEN) throw invalid("only a program in Node can listen: leave out the option listen");
  if (device !== undefined)
    throw invalid("listen does not reach a device of your own: pass it to folderDevice");
}

/** Checks all except the tables, which `tableSchemasOf` checks. */
function checkSchema(schema: AppSchema): void {
  checkOptions("defineApp", schema, {
    tables: "object",
    circleTables: "object?",
    types: "array?",
    presence: "any?",
    window: "any?",
    account: { keeper: "string|function?", passkeyDomain: "string?", tables: "object?" },
    keeperToken: "function?",
  });
  const { presence, window, types } = schema;
  types?.forEach(checkType);
  // Parsing a window throws if it is invalid.
  if (window !== undefined) windowMsOf(window);
  if (presence !== undefined && !isSchema(presence))
    throw invalid("presence must be a Standard Schema, such as z.object({ … })");
}
