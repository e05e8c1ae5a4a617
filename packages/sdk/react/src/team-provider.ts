/** Opens the team of an app, and gives it to the components below. */
import { LatticeError, type App, type AppSchema, type JoinProgress, type Team } from "@lattice/app";
import { checkOptions } from "@lattice/model/check-arguments";
import {
  createElement,
  Fragment,
  Suspense,
  useCallback,
  useContext,
  useEffect,
  useMemo,
  useState,
  useSyncExternalStore,
  type ReactElement,
  type ReactNode,
} from "react";
import { reportTo, TeamContext, type Provided } from "./team-context.ts";
import {
  isSameTarget,
  OPENING,
  TeamSession,
  type EndedTeam,
  type NewTeam,
  type PersonOptions,
  type SessionState,
  type StartOptions,
} from "./team-session.ts";
import { useLatest } from "./use-latest.ts";

export type TeamProviderProps<Schema extends AppSchema = AppSchema> = {
  /** Shown on a server, while the team opens, and while children wait for their first rows. */
  readonly fallback?: ReactNode;
  /** Shown if this device has no team. Default: a line that asks for an invite, or says what went wrong. */
  readonly noTeam?: ReactNode;
  /** Hears of writes that were rolled back, failed joins, and texts and files that cannot be opened. */
  readonly onError?: ((error: LatticeError) => void) | undefined;
  /** Does not join with the invite in the address by itself, so that the app can ask first. See `invite` of `useJoin`. */
  readonly asksToJoin?: boolean | undefined;
  readonly children?: ReactNode;
} & (
  | { readonly app: App<Schema>; readonly options?: StartOptions | undefined; readonly team?: undefined }
  /** The caller closes this team. */
  | { readonly team: Team<Schema>; readonly app?: undefined; readonly options?: undefined }
);

export interface Joining {
  /** The invite in the address. It goes when the person is in its team, if it can never work, and with `decline`. */
  readonly invite: string | undefined;
  /** Removes the invite from the address, and stops joining. */
  readonly decline: () => void;
  /** Takes an invite or a link with one, and a phrase as `app.join` does. Resolves when the first attempt has ended; a failure is in `error`. */
  readonly join: (invite: string, options?: PersonOptions) => Promise<void>;
  /** Creates a team on a keeper, as `app.create` does. It ends like `join`. */
  readonly create: (team: NewTeam) => Promise<void>;
  /** Switches to another team of this device, by an id from `app.teams`. The app then starts with it. It ends like `join`. */
  readonly open: (id: string) => Promise<void>;
  /** Also true during `create` and `open`. */
  readonly isJoining: boolean;
  /** Whether a join has lacked a connection, and repeats by itself. `decline`, `join`, `create` and `open` end that. */
  readonly isRetrying: boolean;
  readonly progress: JoinProgress | undefined;
  /** Why the last attempt to open, join or create has failed. It has `details.team` if the device lacks the team of `?team=ID`. */
  readonly error: LatticeError | undefined;
  /** The team that was deleted while it was shown or named by the address, or that another tab has left or signed out of. */
  readonly ended: EndedTeam | undefined;
  /** Clears `ended`, as `join`, `create` and `open` do. */
  readonly dismiss: () => void;
}

/**
 * Opens the team of an app, and gives it to the components below.
 *
 * If the address has `?team=ID`, it shows that team, or `noTeam` until a sign-in brings it. It follows Back and Forward
 * between teams. If the user enters another team, it pushes the same address with the new id. After they leave the team
 * or sign out, it removes the parameter. A provider with the option `store`, `database` or `device` ignores it.
 *
 * @example
 * ```tsx
 * import { TeamProvider, useTeam } from "@lattice/react";
 *
 * const Title = () => <h1>{useTeam(app).name}</h1>;
 *
 * const page = (
 *   <TeamProvider app={app} fallback={<p>Loading…</p>} noTeam={<p>Ask Ann for an invite.</p>}>
 *     <Title />
 *   </TeamProvider>
 * );
 * ```
 */
export function TeamProvider<Schema extends AppSchema>(props: TeamProviderProps<Schema>): ReactElement {
  const { options = {}, fallback, noTeam = createElement(AskForInvite), asksToJoin, children } = props;
  const app = props.app as App | undefined;
  const given = props.team as Team | undefined;
  if ((app === undefined) === (given === undefined))
    throw new LatticeError("invalid-argument", "<TeamProvider> needs either app={app} or team={team}");
  checkOptions("<TeamProvider>", options, {
    device: "any?",
    database: "string?",
    folder: "string?",
    store: "string?",
    name: "string?",
  });
  const [session] = useState(() => new TeamSession());
  const state = useSyncExternalStore<SessionState | undefined>(
    session.subscribe,
    session.getSnapshot,
    onServer,
  );
  const isOpening =
    state === undefined || (app !== undefined && !isSameTarget(state.target, { app, options }));
  const team = isOpening ? undefined : (given ?? state.team);

  // A function of the browser, such as `reportError`, refuses the ref as its `this`.
  const onError = useLatest(props.onError);
  const { device, database, folder, store, name } = options;
  useEffect(() => {
    const target = app && { app, asksToJoin, options: { device, database, folder, store, name } };
    return target && session.want(target, (error) => onError.current?.call(undefined, error));
  }, [session, onError, app, asksToJoin, device, database, folder, store, name]);
  const isListening = props.onError !== undefined;
  useEffect(
    () => (isListening ? team?.onError((error) => onError.current?.call(undefined, error)) : undefined),
    [team, isListening, onError],
  );

  const outer = useContext(TeamContext);
  const report = useCallback((error: unknown) => reportTo(error, onError.current), [onError]);
  const value = useMemo(() => ({ app, team, session, report, outer }), [app, team, session, report, outer]);
  // The keys keep the state of one view, or of one team, from passing to another.
  const view =
    team === undefined
      ? createElement(Fragment, { key: String(isOpening) }, isOpening ? fallback : noTeam)
      : createElement(Suspense, { key: team.id, fallback }, children);
  return createElement(TeamContext.Provider, { value }, view);
}

/**
 * Returns the team of the nearest provider of this app.
 *
 * @example
 * ```tsx
 * import { useTeam } from "@lattice/react";
 *
 * function AddTask() {
 *   const { tasks } = useTeam(app).tables;
 *   return <button onClick={() => tasks.insert({ title: "New task" })}>Add</button>;
 * }
 * ```
 */
export function useTeam<Schema extends AppSchema>(app: App<Schema>): Team<Schema> {
  const nearest = useProvided("useTeam");
  let found: Provided | undefined = nearest;
  while (found !== undefined && found.app !== undefined && found.app !== app) found = found.outer;
  // During a hot reload, a component can have the new app before its provider has.
  const { team } = found ?? nearest;
  if (team !== undefined) return team as unknown as Team<Schema>;
  throw new LatticeError(
    "failed-precondition",
    "fallback and noTeam have no team: call useTeam in the children",
  );
}

/**
 * Returns the calls that join, create or open a team, and their progress. Works anywhere in a provider, also in its
 * `fallback` and `noTeam`.
 *
 * @example
 * ```tsx
 * import { useJoin } from "@lattice/react";
 *
 * // For `noTeam` of a provider with `asksToJoin`.
 * function Welcome() {
 *   const { invite, join, isJoining, error } = useJoin();
 *   if (error) return <p role="alert">{error.message}</p>;
 *   if (!invite) return <p>Ask Ann for an invite.</p>;
 *   return <button disabled={isJoining} onClick={() => join(invite)}>Join</button>;
 * }
 * ```
 */
export function useJoin(): Joining {
  const { session } = useProvided("useJoin");
  const { invite, isJoining, isRetrying, progress, error, ended } = useSyncExternalStore(
    session.subscribe,
    session.getSnapshot,
    () => OPENING,
  );
  const { join, decline, create, open, dismiss } = session;
  return { invite, join, decline, create, open, isJoining, isRetrying, progress, error, ended, dismiss };
}

function useProvided(hook: string): Provided {
  const provided = useContext(TeamContext);
  if (provided !== undefined) return provided;
  throw new LatticeError("failed-precondition", `${hook} needs a <TeamProvider> above its component`);
}

function AskForInvite(): ReactElement {
  const { invite, join, isJoining, error, ended } = useJoin();
  if (!("document" in globalThis))
    throw new LatticeError(
      "invalid-argument",
      "outside a page, <TeamProvider> needs noTeam: pass your screen for joining",
    );
  if (invite !== undefined && !isJoining && error === undefined)
    return createElement("button", { onClick: () => void join(invite) }, "Join the team");
  const news = ended?.cause === "deleted" ? `${ended.name} was deleted. ` : "";
  const text = isJoining ? "Joining…" : (error?.message ?? `${news}Open an invite link to join a team.`);
  return createElement("p", { role: error === undefined ? "status" : "alert" }, text);
}

function onServer(): undefined {
  return undefined;
}
