/**
 * Opens and closes the team of one provider, outside of rendering.
 *
 * React may run an effect twice, and an invite works once. So effects only say what they want, and the steps that follow run
 * later, one at a time, and do what is still wanted then.
 *
 * If the address names a team with `?team=ID`, the session shows that team or none. It follows Back and Forward, and
 * corrects the parameter when the user enters another team, or this one closes. It never adds the parameter.
 */
import { LatticeError, peekAccountLink, peekInvite, peekTeam, problemOf, takeInvite } from "@lattice/app";
import type {
  App,
  JoinOptions,
  JoinProgress,
  NewTeamOptions,
  ResumeOptions,
  Team,
  TeamEnd,
} from "@lattice/app";
import { checkArguments, checkOptions } from "@lattice/model/check-arguments";

export type StartOptions = Omit<
  JoinOptions & ResumeOptions,
  "listen" | "remember" | "signal" | "onProgress" | "onRetry" | "phrase"
>;

export interface PersonOptions extends Pick<JoinOptions, "phrase"> {
  /** The name that other members see. It holds in all teams of the person. */
  readonly personName?: string | undefined;
}

export type NewTeam = Pick<NewTeamOptions, "name" | "token" | "keeper"> & PersonOptions;

export interface Target {
  readonly app: App;
  readonly options: StartOptions;
  readonly asksToJoin?: boolean | undefined;
}

/** A team that the provider no longer shows, although the user has not asked for that on this page. */
export interface EndedTeam {
  readonly id: string;
  readonly name: string;
  /** See `team.end`. A team that has removed this device stays open, because its last copy can be read. */
  readonly cause: "deleted" | "closed";
}

export interface SessionState {
  /** Undefined until `app.start()` has ended. */
  readonly target: Target | undefined;
  readonly team: Team | undefined;
  readonly invite: string | undefined;
  readonly isJoining: boolean;
  readonly isRetrying: boolean;
  readonly progress: JoinProgress | undefined;
  readonly error: LatticeError | undefined;
  readonly ended: EndedTeam | undefined;
}

export const OPENING: SessionState = {
  target: undefined,
  team: undefined,
  invite: undefined,
  isJoining: false,
  isRetrying: false,
  progress: undefined,
  error: undefined,
  ended: undefined,
};

/** The last step for each device. A provider that replaces another one waits until that one has joined and closed. */
const lastSteps = new Map<unknown, Promise<void>>();

export class TeamSession {
  readonly #listeners = new Set<() => void>();
  #state = OPENING;
  #wanted: Target | undefined;
  /** The team that the address has named when the session last acted on it. */
  #addressed: string | undefined;
  #stopWatching: (() => void) | undefined;
  #stopAsking: (() => void) | undefined;
  /** Of the join that runs, or that waits for a connection. */
  #joining: AbortController | undefined;
  /** Resolves when that join has ended. Until then, a new one with the same invite would leave it in the address. */
  #joinEnded: Promise<unknown> | undefined;
  /** Whether a team has arrived while a join was retrying, and was left to that join. */
  #hasSkippedTeam = false;
  #onError: (error: LatticeError) => void = () => undefined;

  readonly getSnapshot = (): SessionState => this.#state;

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  };

  /** Keeps a team open until the returned function is called. */
  want(target: Target, onError: (error: LatticeError) => void): () => void {
    const onHashChange = (): void => {
      const invite = peekInvite();
      if (invite === this.#state.invite) return;
      this.#set({ invite });
      if (invite === undefined) return;
      if (target.asksToJoin) void this.#enter("joining", () => this.#resumeInvited(target));
      else void this.join(invite);
    };
    const onPopState = (): void => void this.#enqueue(target, () => this.#followAddress(target));
    // React Native has a `window` too, but without events.
    const page = "document" in globalThis ? window : undefined;
    this.#wanted = target;
    this.#onError = onError;
    this.#set({ invite: peekInvite() });
    page?.addEventListener("hashchange", onHashChange);
    page?.addEventListener("popstate", onPopState);
    void this.#enqueue(target, () => this.#adjust());
    return () => {
      this.#wanted = undefined;
      page?.removeEventListener("hashchange", onHashChange);
      page?.removeEventListener("popstate", onPopState);
      void this.#enqueue(target, () => this.#adjust());
    };
  }

  readonly join = async (invite: string, person: PersonOptions = {}): Promise<void> => {
    checkArguments(
      "join",
      [invite, person],
      ["the invite: string", { phrase: "string?", personName: "string?" }],
    );
    const { phrase, personName } = person;
    await this.#enter("joining", (target) =>
      this.#keepTrying(
        target,
        async ({ store: _store, ...options }) =>
          await this.#named(await target.app.join(invite.trim(), { ...options, phrase }), personName),
      ),
    );
  };

  readonly decline = (): void => {
    takeInvite();
    this.#stopJoining();
    this.#set({ invite: undefined, error: undefined });
    const target = this.#wanted;
    if (target === undefined) return;
    void this.#enqueue(target, () => (this.#hasSkippedTeam ? this.#start() : this.#followAddress(target)));
  };

  readonly dismiss = (): void => this.#set({ ended: undefined });

  readonly open = (store: string): Promise<void> =>
    this.#enter("opening a team", ({ app, options }) =>
      app.resume({ ...forResume(options), store, remember: true }),
    );

  readonly create = async (given: NewTeam): Promise<void> => {
    checkOptions("create", given, {
      name: "string",
      token: "string?",
      keeper: "string?",
      phrase: "string?",
      personName: "string?",
    });
    const { personName, ...team } = given;
    await this.#enter("creating a team", async ({ app, options: { name, store: _store, ...place } }) => {
      const created = await app.create({ ...place, ...team });
      // The team exists, so a name that is refused must not hide it.
      if (name !== undefined) await this.#attempt(() => created.store.rename(name).then(() => undefined));
      return await this.#named(created, personName);
    });
  };

  /** A team that is open stays until the new one is. */
  async #enter(action: string, open: (target: Target) => Promise<Team | undefined>): Promise<void> {
    const target = this.#wanted;
    if (target === undefined)
      throw new LatticeError("failed-precondition", `${action} needs a mounted <TeamProvider app={app}>`);
    this.#set({ isJoining: true, error: undefined, ended: undefined });
    await this.#enqueue(target, async () => {
      this.#stopJoining();
      this.#set({ isJoining: true, error: undefined });
      await this.#joinEnded;
      const team = await this.#attempt(() => open(target));
      await this.#showChosen(target, team);
    });
  }

  async #adjust(): Promise<void> {
    if (!isSameTarget(this.#state.target, this.#wanted)) await this.#start();
  }

  async #followAddress(target: Target): Promise<void> {
    if (!isSameTarget(target, this.#wanted)) return;
    // An address with an invite is left to `hashchange`, which follows, and then to `decline`.
    if (peekInvite() !== undefined) return;
    const { team } = this.#state;
    const id = addressedTeam(target);
    // Without the parameter, an open team stays. If none is open, the parameter may have hidden the device's own.
    const isSettled =
      id === undefined ? team !== undefined || this.#addressed === undefined : id === team?.id;
    this.#addressed = id;
    if (!isSettled) await this.#start();
  }

  async #start(): Promise<void> {
    this.#stopJoining();
    await this.#show(undefined, undefined);
    const target = this.#wanted;
    if (target === undefined) return;
    this.#set({ error: undefined });
    const { app, options, asksToJoin } = target;
    const isInvited = peekInvite() !== undefined;
    this.#addressed = addressedTeam(target);
    let team = await (asksToJoin && isInvited
      ? this.#resumeInvited(target)
      : this.#attempt(() => this.#keepTrying(target, (more) => app.start(more))));
    // An invite must not hide the team that this device has.
    const id = addressedTeam(target);
    const problem = this.#state.error && problemOf(this.#state.error);
    if (problem?.code === "team-deleted" && problem.data.id === id) {
      this.#set({ ended: { id, name: problem.data.team, cause: "deleted" } });
      dropTeamFromAddress(id);
      return await this.#start();
    }
    const own = { ...forResume(options), store: id ?? options.store };
    if (this.#state.error === undefined) {
      if (isInvited) team ??= await this.#attempt(() => app.resume(own));
    } else if (isInvited || id === undefined) {
      // If this fails too, the first error is the one to show.
      team ??= await app.resume(own).catch(() => undefined);
    }
    await this.#show(target, team);
  }

  /** Ends with the first attempt. Later ones run beside the steps, so that the page works meanwhile. */
  #keepTrying(
    target: Target,
    join: (options: JoinOptions & StartOptions) => Promise<Team | undefined>,
  ): Promise<Team | undefined> {
    const { signal } = (this.#joining = new AbortController());
    let isLate = false;
    return new Promise((resolve, reject) => {
      const onRetry = (error: LatticeError): void => {
        if (!isLate) this.#report(error);
        isLate = true;
        this.#set({ error, isRetrying: true, isJoining: false, progress: undefined });
        resolve(undefined);
      };
      const onProgress = (progress: JoinProgress): void => {
        // A screen that waits for a connection should not flicker with each attempt.
        if (signal.aborted || (isLate && progress.stage === "connecting")) return;
        this.#set({ isJoining: true, progress, error: undefined });
      };
      const joined = join({ ...target.options, signal, onRetry, onProgress }).catch((error: unknown) =>
        signal.aborted ? undefined : Promise.reject(error),
      );
      this.#joinEnded = Promise.allSettled([joined]);
      const finish = async (): Promise<void> => {
        const team = await this.#attempt(() => joined);
        if (signal.aborted)
          return void (await this.#attempt(async () => team?.close().then(() => undefined)));
        this.#set({ isRetrying: false });
        await this.#showChosen(target, team);
      };
      void joined.then(resolve, reject).then(() => (isLate ? this.#enqueue(target, finish) : undefined));
    });
  }

  #stopJoining(): void {
    this.#joining?.abort();
    if (this.#state.isRetrying) this.#set({ isRetrying: false, isJoining: false, progress: undefined });
  }

  async #named(team: Team, name: string | undefined): Promise<Team> {
    if (name && !team.store.isInviteUnused)
      await this.#attempt(() => team.rename(name).then(() => undefined));
    return team;
  }

  async #attempt(open: () => Promise<Team | undefined>): Promise<Team | undefined> {
    try {
      return await open();
    } catch (caught) {
      this.#report(LatticeError.from(caught));
      return undefined;
    }
  }

  #report(error: LatticeError): void {
    this.#set({ error });
    queueMicrotask(() => this.#onError(error));
  }

  /** Shows the team that the user has entered. Without one, the present team stays. */
  async #showChosen(target: Target, team: Team | undefined): Promise<void> {
    if (team !== undefined) pushTeam(target, team);
    await this.#show(target, team ?? this.#state.team);
  }

  /** Closes the team that was shown before. */
  async #show(target: Target | undefined, team: Team | undefined): Promise<void> {
    const before = this.#state.team;
    if (team !== undefined || target === undefined) this.#hasSkippedTeam = false;
    this.#stopWatching?.();
    const dropIfEnded = (): void => {
      const { value: end, error } = team?.end.getSnapshot() ?? {};
      // A team closes if this tab or another one has signed out, or if it had only a preview.
      if (end === "deleted" || error?.code === "closed")
        void this.#enqueue(target!, () => this.#drop(team!, end, error));
    };
    this.#stopWatching = team?.end.subscribe(dropIfEnded);
    dropIfEnded();
    if (target?.app.schema.account !== undefined && team === undefined)
      this.#stopWatching = this.#awaitTeam(target, before?.id);
    const invite = peekInvite();
    this.#stopAsking?.();
    this.#stopAsking =
      invite && target?.asksToJoin && target.app.schema.account ? this.#awaitSignIn(target) : undefined;
    // A sign-in can bring back a team that has closed.
    const ended = this.#state.ended?.id === team?.id ? undefined : this.#state.ended;
    this.#set({ target, team, invite, ended, isJoining: false, progress: undefined });
    if (before !== team) await this.#attempt(async () => before?.close().then(() => undefined));
  }

  /** A recovery, a link or another device can bring a team at any time. One that has failed to open is not tried again. */
  #awaitTeam(target: Target, closed: string | undefined): () => void {
    const { app, options } = target;
    const tried = new Set<string>();
    const teams = teamsOf(target);
    let wasEmpty = closed === undefined;
    const openOne = (value: ReturnType<typeof teams.getSnapshot>["value"]): void => {
      const addressed = addressedTeam(target);
      const store = value.find(
        ({ id, state }) => state === "member" && !tried.has(id) && id === (addressed ?? id),
      )?.id;
      if (store === undefined || options.store !== undefined) return;
      tried.add(store);
      // A device's first team becomes its start. After a team has closed, the device may still have its start.
      const remember = addressed === undefined && wasEmpty;
      void this.#enqueue(target, async () => {
        if (this.#state.team !== undefined || !isSameTarget(target, this.#wanted)) return;
        // The join is about to show its team, and a second handle would make the page load twice.
        if (target.asksToJoin && this.#state.isRetrying) {
          this.#hasSkippedTeam = true;
          return;
        }
        this.#hasSkippedTeam = false;
        const team =
          (await this.#resumeInvited(target)) ??
          (await this.#attempt(() =>
            app.resume({ ...forResume(options), store, ...(remember && { remember }) }),
          ));
        if (team === undefined) return;
        if (addressed !== undefined || this.#state.error?.details["cause"] === "arriving")
          this.#set({ error: undefined });
        await this.#show(target, team);
      });
    };
    // The list may have lost the team before that has closed, or may still have it.
    if (closed !== undefined || this.#hasSkippedTeam)
      openOne(teams.getSnapshot().value.filter(({ id }) => id !== closed));
    return teams.subscribe(({ value, isReady }) => {
      wasEmpty ||= isReady && value.length === 0;
      openOne(value);
    });
  }

  /** Somebody who signs in may be in the team of the invite already. */
  #awaitSignIn(target: Target): () => void {
    const look = async (): Promise<void> => {
      const team = isSameTarget(target, this.#wanted) && (await this.#resumeInvited(target));
      if (team) await this.#show(target, team);
    };
    return teamsOf(target).subscribe(() => void this.#enqueue(target, look));
  }

  async #resumeInvited(target: Target): Promise<Team | undefined> {
    const { app, options, asksToJoin } = target;
    const invite = peekInvite();
    if (invite === undefined || !asksToJoin || this.#state.isRetrying) return undefined;
    const team = await this.#attempt(() => app.resume({ ...forResume(options), invite }));
    if (team === undefined) return undefined;
    this.#set({ error: undefined });
    pushTeam(target, team);
    return team;
  }

  async #drop(team: Team, end: TeamEnd | undefined, error: LatticeError | undefined): Promise<void> {
    if (this.#state.team !== team) return;
    const { target } = this.#state;
    const opening = end === "deleted" ? undefined : error?.details["opening"];
    if (end === "deleted" || end === "closed")
      this.#set({ ended: { id: team.id, name: team.name, cause: end } });
    const isAddressed = addressedTeam(target!) === team.id;
    // The user has left the team or signed out. A team that had only a preview may still come with a sign-in.
    if (isAddressed && opening === undefined) dropTeamFromAddress(team.id);
    this.#addressed = addressedTeam(target!);
    await this.#show(target, undefined);
    if (opening !== undefined && (isAddressed || opening !== "not-found")) this.#report(error!);
  }

  #enqueue({ options }: Target, step: () => Promise<void>): Promise<void> {
    const key = options.device ?? JSON.stringify([options.database, options.folder]);
    const done = (lastSteps.get(key) ?? Promise.resolve()).then(step).finally(() => {
      if (lastSteps.get(key) === done) lastSteps.delete(key);
    });
    lastSteps.set(key, done);
    return done;
  }

  #set(change: Partial<SessionState>): void {
    this.#state = { ...this.#state, ...change };
    for (const listener of this.#listeners) listener();
  }
}

/** Only a device that joins or creates takes a name. */
function forResume({ name: _name, ...options }: StartOptions): ResumeOptions {
  return options;
}

function addressedTeam({ options }: Target): string | undefined {
  return peekTeam(options);
}

/** A reload must show the team that the user has entered, and Back the one before. */
function pushTeam(target: Target, team: Team): void {
  if ((addressedTeam(target) ?? team.id) === team.id) return;
  // A pending link moves to the new entry, because its use clears only the current one.
  const link = (peekInvite() ?? peekAccountLink()) ? location.hash : "";
  if (link) history.replaceState(history.state, "", location.href.split("#", 1)[0]);
  history.pushState(null, "", team.url(location.href) + link);
}

function dropTeamFromAddress(id: string): void {
  const address = new URL(location.href);
  const pairs = address.search.slice(1).split("&");
  address.search = pairs.filter((pair) => pair !== `team=${id}`).join("&");
  history.replaceState(history.state, "", address.href);
}

function teamsOf({ app, options: { device, database, folder } }: Target): App["teams"] {
  return ((device ?? database ?? folder) ? app.on({ device, database, folder }) : app).teams;
}

export function isSameTarget(a: Target | undefined, b: Target | undefined): boolean {
  const names = ["device", "database", "folder", "store"] as const;
  return a?.app === b?.app && names.every((name) => a?.options[name] === b?.options[name]);
}
