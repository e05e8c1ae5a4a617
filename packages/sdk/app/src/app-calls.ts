/**
 * Implements the calls of an app that lead to a team: `start`, `resume`, `join` and `create`. Each gets the team's root
 * store from the device, and `openTeam` makes a `Team` of it.
 *
 * In a page, an invite arrives as a link, and so is in the page's address. `usingLink` removes it from there when a
 * call has used it, or when it can never work. Until then, a reload tries it again. The address can also name a team
 * that the device has, with `?team=ID`.
 */
import { peekInvite, SYNCS_FIRST, takeInvite, usingLink } from "#device";
import { problemOf } from "@lattice/handle";
import { checkArguments, LatticeError } from "@lattice/model";
import { withCalls } from "./account/device-calls.ts";
import { firstTeam } from "./account/watch-account.ts";
import { CREATE_RULES } from "./app-rules.ts";
import type { CreateOptions, JoinOptions, NewTeamOptions, OpenOptions, ResumeOptions } from "./app.ts";
import { rememberTeam } from "./devices/last-team.ts";
import { peekTeam, replaceTeamInAddress } from "./devices/team-address.ts";
import { openTeam, previewTeam } from "./open-team.ts";
import { rowsService } from "./rows-service.ts";
import { TABLES_CHILD } from "./tables-store.ts";
import type { TeamOptions } from "./team-options.ts";
import type { AppSchema, Team } from "./team.ts";
import { withProgress } from "./with-progress.ts";
import { withRetries } from "./with-retries.ts";

const TEAM_ID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/;

/** What the calls need from `defineApp`. */
export interface AppContext {
  /** Checks the options of a call, and returns its device together with the app's schema. */
  readonly teamOptions: (options: OpenOptions) => Promise<TeamOptions>;
  /** In an app with accounts, the option with which the device creates and joins teams. */
  readonly forAccount: { readonly isForAccount: boolean } | undefined;
  readonly window: AppSchema["window"];
}

export async function start(
  app: AppContext,
  options: JoinOptions & ResumeOptions = {},
): Promise<Team | undefined> {
  const invite = peekInvite();
  if (invite === undefined) return await resumeAddressed(app, options);

  const team = await join(app, invite, options).catch(async (error: unknown) => {
    // An app that retries has chosen to wait for this invite, so it stays in the address.
    if (!options.onRetry) await dropInviteIfInTeam(app, options);
    throw error;
  });
  // The invite has won, so a reload must not return to a team that the address named beside it.
  replaceTeamInAddress(team.id, options);
  return team;
}

/** Opens the team that the address names. Another one would show its own rows under the link's path, so this throws. */
async function resumeAddressed(app: AppContext, options: ResumeOptions): Promise<Team | undefined> {
  const id = peekTeam(options);
  if (id === undefined) return await resume(app, options);

  // `store` also takes names and the starts of ids. A link must mean the same team on every device.
  const team = TEAM_ID.test(id) ? await resume(app, { ...options, store: id }) : undefined;
  if (team !== undefined) return team;
  const advice = app.forAccount ? "sign in, or ask a member for an invite" : "ask a member for an invite";
  throw new LatticeError("not-found", `this device is not in the team that the address names: ${advice}`, {
    details: { team: id },
  });
}

/**
 * Removes a failing invite from the address if this device has a team already. Otherwise each reload would throw, and
 * so hide that team. The team is opened only to learn that it exists.
 */
async function dropInviteIfInTeam(app: AppContext, options: ResumeOptions): Promise<void> {
  // The error of the join is the one to show.
  const team = await resume(app, options).catch(() => undefined);
  if (team === undefined) return;
  takeInvite();
  await team.close();
}

export async function resume(
  app: AppContext,
  choices: ResumeOptions & { readonly invite?: string | undefined },
): Promise<Team | undefined> {
  const { invite, ...options } = choices;
  if (invite !== undefined) return await usingLink(invite, () => resumeInvited(app, invite, options));

  const teamOptions = await app.teamOptions(options);
  const team = await openOwn(app, { ...teamOptions, mayHaveNewRole: SYNCS_FIRST }, options);
  if (team !== undefined && options.remember) rememberTeam(teamOptions.device, team);
  return team;
}

async function openOwn(
  app: AppContext,
  teamOptions: TeamOptions,
  options: ResumeOptions,
): Promise<Team | undefined> {
  // The app may have saved its last rows as a *preview*. It then shows those, and does not wait for its node.
  const preview = await teamOptions.previews?.read(options.store);
  // Neither the read above nor `previewTeam` looks at the signal.
  options.signal?.throwIfAborted();
  if (preview !== undefined && !preview.isForListsOnly) return await previewTeam(preview, teamOptions);

  try {
    const { signal } = options;
    // With an id, the node need not finish its start to find the team.
    const wanted = preview?.store.id ?? options.store;
    const store = await teamOptions.device.open(wanted, { type: rowsService, signal });
    return await openTeam(store, teamOptions, preview);
  } catch (error) {
    const { code } = LatticeError.from(error);
    if (code === "not-found") return undefined;

    // `ambiguous` means that several teams fit. An account brings all its teams to a device, so the app may have no
    // team to name yet. It then gets the first, and keeps it. The error stays if the app has named a team, or has no accounts.
    // The same holds if the team that it has used last was deleted.
    const lacksTeam = code === "ambiguous" || problemOf(error).code === "team-deleted";
    const mayChoose = app.forAccount && lacksTeam && !options.store;
    const store = mayChoose ? await firstTeam(teamOptions.device) : undefined;
    if (!store) throw error;
    return await resume(app, { ...options, store, remember: true });
  }
}

/** Opens the team of an invite if this device is a member of it. It does not use up the invite. */
async function resumeInvited(
  app: AppContext,
  invite: string,
  options: OpenOptions,
): Promise<Team | undefined> {
  const { device } = await app.teamOptions(options);
  // The team opens inside `withCalls`, so that the node does not stop in between.
  return await withCalls(device, async (calls) => {
    const store = await calls.request("findInvited", invite, { signal: options.signal });
    // A member who follows an invite chooses its team, as with `join`.
    return store ? await resume(app, { remember: true, ...options, store }) : undefined;
  });
}

export async function join(app: AppContext, invite: string, options: JoinOptions): Promise<Team> {
  return await usingLink(invite, () => withRetries(options, () => joinOnce(app, invite, options)));
}

async function joinOnce(app: AppContext, invite: string, options: JoinOptions): Promise<Team> {
  const { name, phrase, signal } = options;
  const teamOptions = await app.teamOptions(options);
  const { device } = teamOptions;

  return await withProgress({ device, invite, onProgress: options.onProgress }, async (report) => {
    const joining = { type: rowsService, name, phrase, onProgress: report, signal, ...app.forAccount };
    return await openTeam(await device.join(invite, joining), teamOptions);
  });
}

/**
 * Implements both overloads: `create({ name, token })` for a team on a keeper, and `create(name, options)` for one
 * without.
 */
export async function create(
  app: AppContext,
  first: string | NewTeamOptions,
  second: CreateOptions = {},
): Promise<Team> {
  if (typeof first === "object")
    checkArguments("app.create", [first, second as {}], [{ ...CREATE_RULES, name: "string" }, {}]);
  else
    checkArguments<[string, Omit<NewTeamOptions, "name">]>(
      "app.create",
      [first, second],
      ["the name: string", CREATE_RULES],
    );
  const options = typeof first === "object" ? first : { ...second, name: first };
  const { name, token, keeper, phrase, signal }: NewTeamOptions = options;
  // The second overload means a keeper too if its options have the key `token` or `keeper`, even with the value
  // undefined. Otherwise a caller without types would get a team that is not encrypted.
  const hasKeeper = typeof first === "object" || "token" in second || "keeper" in second;

  const { forAccount, window } = app;
  const teamOptions = await app.teamOptions(options);
  const { device } = teamOptions;
  const root = { type: rowsService, phrase, signal, ...forAccount };
  // The *window* is the time after which a snapshot replaces old writes. It belongs to the child store with the tables.
  // A team on a keeper or in an account gets that child together with its root. In an account, the node knows the
  // child's name without being told. For any other team, `openTeam` creates the child if the app has a window.
  const store = hasKeeper
    ? await device.create({ ...root, name, token, keeper, child: TABLES_CHILD, window })
    : await device.create(name, { ...root, ...(forAccount && { window }) });
  return await openTeam(store, teamOptions);
}
