/** What a provider asks of its app, and shows meanwhile. `team-provider.test.ts` has the same with real nodes. */
import { LatticeError, type App, type Team } from "@lattice/app";
import {
  TeamProvider,
  useJoin,
  useLive,
  useTeam,
  type Joining,
  type TeamProviderProps,
} from "@lattice/react";
import { act, createElement as h, useState, type ReactNode } from "react";
import { renderToString } from "react-dom/server";
import { describe, expect, it, vi } from "vitest";
import { partOf } from "../../../../test/harness/part-of.ts";
import { Boundary, liveOf, nextTurn, render, usePage, window } from "./page.ts";

usePage();

type Open = (...given: never[]) => Promise<Team | undefined>;

const CLOSED = { error: new LatticeError("closed", "signed out") };
const refuse = (message: string) => () => Promise.reject(new LatticeError("unavailable", message));
let pageCount = 0;

function teamOf(id: string) {
  const end = liveOf(undefined);
  const close = vi.fn<() => Promise<string>>(async () => "closed");
  const rename = vi.fn<() => Promise<string>>(async () => "renamed");
  const errorListeners = new Set<(error: Error) => void>();
  const onError = (listener: (error: Error) => void) => {
    errorListeners.add(listener);
    return () => errorListeners.delete(listener);
  };
  return {
    end,
    close,
    rename,
    errorListeners,
    team: partOf<Team>({ id, end, close, onError, store: { rename } }),
  };
}

async function pageOf(start: Open, props: Partial<TeamProviderProps> = {}, parts: object = {}) {
  const calls = {
    start: vi.fn<Open>(start),
    resume: vi.fn<Open>(refuse("no resume")),
    join: vi.fn<Open>(),
    create: vi.fn<Open>(),
  };
  const app = partOf<App>({ ...calls, schema: { tables: {} }, ...parts });
  const errors = [] as string[];
  const database = `database ${pageCount++}`;
  const last = {} as { joining: Joining };
  const Status = () => {
    const { isJoining, progress, error } = (last.joining = useJoin());
    return [isJoining && " joining", progress?.writeCount, error && ` ${error.message}`];
  };
  // Its state shows whether React has kept the component.
  const Name = ({ name }: { name: string }) => [useState(name)[0], h(Status, { key: "" })];
  const Inside = () => h(Name, { name: useTeam(app).id });
  const view = (options = {}, more: object = {}) => {
    const views = { fallback: h(Name, { name: "opening" }), noTeam: h(Name, { name: "no team" }) };
    const onError = ({ message }: Error) => errors.push(message);
    return h(
      TeamProvider,
      partOf<TeamProviderProps>({
        app,
        options: { database, ...options },
        ...views,
        onError,
        ...props,
        ...more,
      }),
      h(Inside),
    );
  };
  const page = await render(view());
  const turn = () => nextTurn().then(page.text);
  return { ...page, ...calls, app, view, errors, last, database, turn };
}

describe("a provider with an app", () => {
  it.each(["device", "database", "folder", "store"])(
    "opens another team when the option %s changes, but not for a new name",
    async (option) => {
      const first = teamOf("first");
      const second = teamOf("second");
      const page = await pageOf(async () => first.team);
      expect([page.text(), await page.turn()]).toEqual(["opening", "first"]);
      page.show(page.view({ name: "Ben" }));
      expect([await page.turn(), page.start.mock.calls.length]).toEqual(["first", 1]);
      page.start.mockResolvedValue(second.team);
      page.show(page.view({ name: "Ben", [option]: "other" }));
      expect([page.text(), await page.turn()]).toEqual(["opening", "second"]);
      expect(page.start.mock.lastCall).toMatchObject([{ name: "Ben", [option]: "other" }]);
      expect([
        first.close.mock.calls.length,
        first.end.listeners.size,
        second.close.mock.calls.length,
      ]).toEqual([1, 0, 0]);
      page.show(null);
      expect([await page.turn(), second.close.mock.calls.length, page.errors]).toEqual(["", 1, []]);
    },
  );

  it("shows the first error of a start, with the team that the device has if there is one", async () => {
    const page = await pageOf(refuse("bad invite"));
    expect([await page.turn(), page.errors]).toEqual(["no team bad invite", ["bad invite"]]);
    page.resume.mockResolvedValue(teamOf("own").team);
    page.show(page.view({ store: "a" }));
    expect(await page.turn()).toBe("own bad invite");
    page.start.mockResolvedValue(undefined);
    page.show(page.view({ store: "b" }));
    expect([await page.turn(), page.resume.mock.calls.length]).toEqual(["no team", 2]);
  });

  it("keeps its team during a join and after a failed one, and joins one at a time", async () => {
    const first = teamOf("first");
    const second = teamOf("second");
    const failing = Promise.withResolvers<Team>();
    const working = Promise.withResolvers<Team>();
    const page = await pageOf(async () => first.team);
    await page.turn();
    page.join
      .mockReturnValueOnce(failing.promise)
      .mockReturnValueOnce(working.promise)
      .mockImplementation(refuse("again"));
    act(() => void [page.last.joining.join(" one\n", { phrase: "words" }), page.last.joining.join("two")]);
    expect([page.text(), await page.turn()]).toEqual(["first joining", "first joining"]);
    expect(page.join.mock.calls).toMatchObject([["one", { database: page.database, phrase: "words" }]]);
    const [[, { onProgress }]] = page.join.mock.calls as unknown as [
      [string, { onProgress: (progress: object) => void }],
    ];
    act(() => onProgress({ writeCount: 7 }));
    expect(page.text()).toBe("first joining7");
    failing.reject(new Error("used"));
    expect([await page.turn(), page.errors, first.close.mock.calls.length]).toEqual([
      "first joining",
      ["used"],
      0,
    ]);
    working.resolve(second.team);
    expect([await page.turn(), first.close.mock.calls.length]).toEqual(["second", 1]);
    await act(() => page.last.joining.join("three"));
    expect(page.text()).toBe("second again");
  });

  it("creates a team and names this device, and a refused name does not hide the team", async () => {
    const { team, rename } = teamOf("new");
    const page = await pageOf(async () => undefined);
    page.create.mockResolvedValue(team);
    await page.turn();
    await act(() => page.last.joining.create({ name: "Team", token: "token" }));
    expect([page.text(), rename.mock.calls]).toEqual(["new", []]);
    page.show(page.view({ name: "Ben" }));
    rename.mockImplementation(refuse("too long"));
    await act(() => page.last.joining.create({ name: "Team", token: "token" }));
    expect([page.text(), rename.mock.calls]).toEqual(["new too long", [["Ben"]]]);
    expect(page.create.mock.lastCall).toEqual([{ database: page.database, name: "Team", token: "token" }]);
  });

  it("drops a team that closes before its first rows, without an error", async () => {
    const { team, end } = teamOf("team");
    const query = liveOf("rows", false);
    const app = partOf<App>({ schema: { tables: {} }, start: async () => team });
    const views = { fallback: "waiting", noTeam: "no team" };
    const page = await render(
      h(
        Boundary,
        null,
        h(
          TeamProvider,
          { app, ...views },
          h(() => useLive(query)),
        ),
      ),
    );
    query.set({ ...CLOSED, isReady: false });
    await nextTurn();
    expect(page.text()).toBe("waiting");
    end.set(CLOSED);
    await page.shows("no team");
  });

  it("drops a team that has closed while it opened", async () => {
    const { team, end } = teamOf("team");
    end.set(CLOSED);
    const page = await pageOf(async () => team);
    await page.shows("no team");
    expect(page.errors).toEqual([]);
  });

  it("drops its team after a sign-out without an error, but not for other errors or an earlier team", async () => {
    const first = teamOf("first");
    const second = teamOf("second");
    const query = liveOf("rows");
    const page = await pageOf(async () => first.team);
    await page.turn();
    for (const error of [undefined, new LatticeError("unavailable", "offline")]) first.end.set({ error });
    expect(await page.turn()).toBe("first");
    page.join.mockResolvedValue(second.team);
    act(() => void page.last.joining.join("invite"));
    first.end.set(CLOSED);
    expect(await page.turn()).toBe("second");
    page.show(
      h(
        TeamProvider,
        page.view().props,
        h(
          Boundary,
          null,
          h(() => useLive(query)),
        ),
      ),
    );
    query.set(CLOSED);
    expect(page.text()).toBe("rows");
    second.end.set(CLOSED);
    expect(await page.turn()).toBe("no team");
  });

  it("opens another team of the device by its id", async () => {
    const first = teamOf("first");
    const page = await pageOf(async () => first.team);
    await page.turn();
    page.resume.mockResolvedValue(teamOf("second").team);
    await act(() => page.last.joining.open("id"));
    expect([page.text(), first.close.mock.calls.length]).toEqual(["second", 1]);
    expect(page.resume.mock.calls).toEqual([[{ database: page.database, store: "id", remember: true }]]);
  });

  it("shows why the node has not started behind a preview, unless it has no team", async () => {
    for (const [opening, text] of [
      ["disk-full", "no team no room"],
      ["not-found", "no team"],
    ] as const) {
      const { team, end } = teamOf("preview");
      const page = await pageOf(async () => team);
      await page.turn();
      end.set({ error: new LatticeError("closed", "no room", { details: { opening } }) });
      expect(await page.turn()).toBe(text);
    }
  });

  it("takes invites from the address only while it is mounted", async () => {
    const page = await pageOf(async () => undefined);
    const visit = (address: string) => {
      window.history.replaceState(null, "", address);
      act(() => void window.dispatchEvent(new window.HashChangeEvent("hashchange")));
      return page.turn();
    };
    for (const address of ["#/issues", "#lattice1abc"]) await visit(address);
    page.show(null);
    await visit("#lattice1def");
    expect([page.join.mock.calls.length, window.location.hash]).toEqual([1, "#lattice1def"]);
    window.history.replaceState(null, "", "/");
    await expect(page.last.joining.join("invite")).rejects.toMatchObject({ code: "failed-precondition" });
  });

  it("waits for the provider that it replaces, but not for one of another database", async () => {
    const opening = Promise.withResolvers<Team>();
    const { team, close } = teamOf("team");
    const page = await pageOf(() => opening.promise);
    await page.turn();
    const other = await pageOf(async () => teamOf("other").team);
    page.show(page.view({}, { key: "replaced" }));
    expect([await other.turn(), page.start.mock.calls.length]).toEqual(["other", 1]);
    opening.resolve(team);
    expect([await page.turn(), page.start.mock.calls.length, close.mock.calls.length]).toEqual([
      "team",
      2,
      1,
    ]);
  });

  it("asks for an invite by default, and announces an error", async () => {
    const page = await pageOf(async () => undefined, { noTeam: undefined, onError: undefined });
    const line = async () => [await page.turn(), page.container.querySelector("p")!.getAttribute("role")];
    expect(await line()).toEqual([expect.stringContaining("invite"), "status"]);
    const failing = Promise.withResolvers<Team>();
    page.join.mockReturnValue(failing.promise);
    act(() => void page.last.joining.join("invite"));
    expect(await line()).toEqual(["Joining…", "status"]);
    failing.reject(new Error("used"));
    expect(await line()).toEqual(["used", "alert"]);
  });
});

describe("a provider with a team", () => {
  it("listens for its errors only while it has a listener, and always calls the latest", async () => {
    const { team, errorListeners } = teamOf("team");
    const heard = [] as string[];
    const page = await render(null);
    for (const name of [undefined, "first", "second", undefined]) {
      page.show(h(TeamProvider, { team, onError: name === undefined ? name : () => heard.push(name) }));
      expect(errorListeners.size).toBe(Number(name !== undefined));
      for (const listener of errorListeners) listener(new Error("rolled back"));
    }
    expect(heard).toEqual(["first", "second"]);
  });

  it("shows its fallback on a server and while children wait, and passes on the error of a closed team", async () => {
    const { team } = teamOf("team");
    const query = liveOf("rows", false);
    const fallback = h(() => `waiting ${useJoin().isJoining}`);
    const view = h(
      TeamProvider,
      { team, fallback },
      h(
        Boundary,
        null,
        h(() => useLive(query)),
      ),
    );
    const page = await render(view);
    expect([renderToString(view), page.text()]).toEqual(["waiting false", "waiting false"]);
    query.set(CLOSED);
    await nextTurn();
    expect(page.text()).toBe("caught: signed out");
  });
});

describe("a provider with an account", () => {
  const listOf = (...ids: string[]) => ({ value: ids.map((id) => ({ id, state: "member" })) });

  async function accountPage(start: Open, props: object = {}) {
    const teams = liveOf<object[]>([]);
    const ownTeams = liveOf<object[]>([]);
    const on = vi.fn<(place: object) => object>(() => ({ teams }));
    const page = await pageOf(start, props, { schema: { tables: {}, account: {} }, on, teams: ownTeams });
    page.resume.mockImplementation(async ({ store }: { store: string }) => teamOf(store).team);
    await page.turn();
    const tried = () => page.resume.mock.calls.flat().map(({ store }: { store: string }) => store);
    return { ...page, teams, ownTeams, on, tried };
  }

  it("opens the first team that arrives, and then stops watching", async () => {
    const page = await accountPage(async () => undefined);
    page.teams.set({ value: [{ id: "on its way", state: "missing" }] });
    expect([await page.turn(), page.tried()]).toEqual(["no team", []]);
    page.teams.set(listOf("first", "second"));
    page.teams.set(listOf("first", "second"));
    expect([await page.turn(), page.teams.listeners.size]).toEqual(["first", 0]);
    expect(page.resume.mock.calls).toEqual([[{ database: page.database, store: "first", remember: true }]]);
  });

  it.each(["device", "database", "folder"])("watches the teams of its %s", async (option) => {
    const page = await accountPage(async () => undefined, { options: { [option]: "place" } });
    expect(page.on.mock.calls).toEqual([[{ [option]: "place" }]]);
  });

  it("watches the app's own teams if it has no options", async () => {
    const page = await accountPage(async () => undefined, { options: {} });
    page.ownTeams.set(listOf("own"));
    expect([await page.turn(), page.on.mock.calls]).toEqual(["own", []]);
  });

  it("tries a team only once", async () => {
    const page = await accountPage(async () => undefined);
    page.resume.mockImplementationOnce(refuse("damaged"));
    for (const _ of [1, 2]) {
      page.teams.set(listOf("broken"));
      expect([await page.turn(), page.tried()]).toEqual(["no team damaged", ["broken"]]);
    }
    page.teams.set(listOf("broken", "sound"));
    expect([await page.turn(), page.tried()]).toEqual(["sound damaged", ["broken", "sound"]]);
  });

  it("goes on to another team when its own closes, although the list still has that", async () => {
    const { team, end } = teamOf("left");
    const page = await accountPage(async () => team);
    page.teams.set(listOf("left", "other"));
    expect([await page.turn(), page.teams.listeners.size]).toEqual(["left", 0]);
    end.set(CLOSED);
    expect([await page.turn(), page.tried()]).toEqual(["other", ["other"]]);
  });

  it("opens no other team if its options name one, or if it unmounts meanwhile", async () => {
    const named = await accountPage(async () => undefined, { options: { store: "named" } });
    named.ownTeams.set(listOf("other"));
    expect([await named.turn(), named.tried()]).toEqual(["no team", []]);
    const page = await accountPage(async () => undefined);
    page.teams.set(listOf("late"));
    page.show(null);
    expect([await page.turn(), page.tried(), page.teams.listeners.size]).toEqual(["", [], 0]);
  });
});

it("useTeam finds the provider of its app, or else the nearest", async () => {
  const [outer, inner, unknown] = ["outer", "inner", "unknown"].map((id) =>
    partOf<App>({ schema: { tables: {} }, start: async () => teamOf(id).team }),
  );
  const Teams = () => [outer, inner, unknown].map((app) => useTeam(app!).id).join();
  const nested = (child: ReactNode) =>
    h(
      TeamProvider,
      { app: outer!, options: { database: `outer ${pageCount++}` } },
      h(TeamProvider, { app: inner!, options: { database: `inner ${pageCount}` } }, child),
    );
  const page = await render(
    nested([h(Teams, { key: 1 }), h(TeamProvider, { team: teamOf(" given").team, key: 2 }, h(Teams))]),
  );
  await nextTurn();
  await nextTurn();
  expect(page.text()).toBe("outer,inner,inner given, given, given");
});

it.each<[string, (app: App, team: Team) => ReactNode, string]>([
  [
    "a provider without app and team",
    () => h(TeamProvider, partOf<TeamProviderProps>({})),
    "invalid-argument",
  ],
  [
    "a provider with both",
    (app, team) => h(TeamProvider, partOf<TeamProviderProps>({ app, team })),
    "invalid-argument",
  ],
  [
    "useTeam in a fallback",
    (app) => h(TeamProvider, { app, fallback: h(() => useTeam(app).id) }),
    "failed-precondition",
  ],
  ["useJoin without a provider", () => h(() => useJoin().isJoining), "failed-precondition"],
])("%s is refused", (_, view, code) => {
  expect(() => renderToString(view(partOf({}), teamOf("team").team))).toThrow(
    expect.objectContaining({ code }),
  );
});
