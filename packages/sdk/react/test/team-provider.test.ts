import { text as readText } from "node:stream/consumers";
import { PassThrough } from "node:stream";
import { defineApp, type App, type Team } from "@lattice/app";
import { memoryDevices } from "@lattice/handle/memory";
import { TeamProvider, useJoin, useRows, useTeam, type Joining } from "@lattice/react";
import { rows } from "@lattice/rows";
import { act, createElement as h } from "react";
import { renderToPipeableStream, renderToString } from "react-dom/server";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { until } from "../../../../test/harness/until.ts";
import { app, Boundary, newContainer, render, schema, twoMembers, usePage, window } from "./page.ts";

usePage();

type Schema = typeof schema;

/** Ann has a team with one issue. The page runs on Ben's device, which has none yet. */
async function newPage() {
  const network = memoryDevices(["ann", "ben", "cy"], { types: [rows] });
  const ann = await app.create("team", { device: network.devices[0]! });
  onTestFinished(() => ann.close().then(() => network.close()));
  await ann.tables.issues.insert({ title: "Alpha" });
  const device = network.devices[1]!;
  const seen = { teams: new Set<Team<Schema>>(), errors: [] as string[] };
  let joining: Joining;
  const Titles = ({ own }: { own: App<Schema> }) => {
    const team = useTeam(own);
    seen.teams.add(team);
    return useRows(team.tables.issues).map(({ title }) => title);
  };
  const Waiting = ({ name }: { name: string }) => {
    joining = useJoin();
    return [name, joining.isJoining && " joining", joining.progress?.writeCount, joining.error && " failed"];
  };
  const view = (own = app, key = "") => {
    const views = { fallback: h(Waiting, { name: "opening" }), noTeam: h(Waiting, { name: "no team" }) };
    const onError = ({ message }: Error) => seen.errors.push(message);
    const provider = h(
      TeamProvider<Schema>,
      { app: own, options: { device }, ...views, onError, key },
      h(Titles, { own }),
    );
    return h(Boundary, null, provider);
  };
  return {
    network,
    view,
    seen,
    realJoin: device.join.bind(device),
    joins: vi.spyOn(device, "join"),
    opens: vi.spyOn(device, "open"),
    link: () => ann.invite(),
    join: (...given: Parameters<Joining["join"]>) => joining.join(...given),
    closed: () => Array.from(seen.teams, (team) => team.me.getSnapshot().error?.code === "closed"),
  };
}

describe("TeamProvider", () => {
  it("recovers with a link and a phrase", async () => {
    const { network, view, join, seen } = await newPage();
    const device = network.devices[2]!;
    const phrase = await app.newPhrase({ device });
    const cy = await app.create("own", { device, phrase });
    onTestFinished(() => cy.close());
    const page = await render(view());
    await page.shows("no team");
    await act(async () => await join(await cy.link(), { phrase }));
    await until(() => expect(seen.teams.size).toBe(1));
    expect((await [...seen.teams][0]!.me.ready()).id).toBe((await cy.me.ready()).id);
  });

  it("joins once with the invite in the address, and closes the team when it unmounts", async () => {
    const { view, link, joins, closed } = await newPage();
    window.history.replaceState(null, "", await link());
    const page = await render(view());
    expect(page.text()).toBe("opening");
    await page.shows("Alpha");
    page.show(view());
    expect([joins.mock.calls.length, window.location.hash, closed()]).toEqual([1, "", [false]]);
    page.show(null);
    await until(() => expect(closed()).toEqual([true]));
  });

  it.each([
    ["keeps", ""],
    ["replaces", "another"],
  ])(
    "needs no second invite after a hot reload that %s the provider, even during the join",
    async (_, key) => {
      const { view, link, joins, closed, realJoin } = await newPage();
      const gate = Promise.withResolvers<void>();
      joins.mockImplementation((invite, options) => gate.promise.then(() => realJoin(invite, options)));
      window.history.replaceState(null, "", await link());
      const page = await render(view());
      await until(() => expect(joins).toHaveBeenCalled());
      page.show(view(defineApp(schema), key));
      gate.resolve();
      await page.shows("Alpha");
      page.show(view(defineApp(schema), key + key));
      expect(page.text()).toBe("opening");
      await page.shows("Alpha");
      expect([joins.mock.calls.length, closed()]).toEqual([1, [true, false]]);
    },
  );

  it("shows why a pasted invite has failed, and joins with a better one", async () => {
    const { view, link, join, network, seen } = await newPage();
    const used = await link();
    await (await app.join(used, { device: network.devices[2]! })).close();
    const page = await render(view());
    await page.shows("no team");
    act(() => void join(used));
    expect(page.text()).toBe("no team joining");
    await page.shows("no team failed");
    expect(seen.errors).toEqual([expect.stringMatching(/used/)]);
    const fresh = await link();
    act(() => void join(` ${fresh}\n`));
    await page.shows("Alpha");
  });

  it("shows the progress of a join", async () => {
    const { view, joins, link, seen } = await newPage();
    const failing = Promise.withResolvers<never>();
    joins.mockImplementation((_, { onProgress }) => {
      onProgress!({ stage: "syncing", writeCount: 7 });
      return failing.promise;
    });
    window.history.replaceState(null, "", await link());
    const page = await render(view());
    await page.shows("opening joining7");
    failing.reject(new Error("offline"));
    await page.shows("no team failed");
    expect(seen.errors).toEqual([expect.stringContaining("offline")]);
    expect(window.location.hash).toMatch(/^#lattice/);
  });

  it("takes an invite that arrives in the address later, and ignores other fragments", async () => {
    const { view, link, opens, joins } = await newPage();
    const page = await render(view());
    await page.shows("no team");
    for (const address of ["#/issues", await link()]) {
      window.history.replaceState(null, "", address);
      act(() => void window.dispatchEvent(new window.HashChangeEvent("hashchange")));
    }
    await page.shows("Alpha");
    expect([opens.mock.calls.length, joins.mock.calls.length]).toEqual([1, 1]);
  });

  it("opens the team that it has if the invite in the address is broken", async () => {
    const { view, link, network, seen } = await newPage();
    await (await app.join(await link(), { device: network.devices[1]! })).close();
    window.history.replaceState(null, "", "#lattice1broken");
    await (await render(view())).shows("Alpha");
    expect(seen.errors).toEqual([expect.stringMatching(/invite/)]);
  });

  it("goes back to noTeam after a sign-out, and can join again", async () => {
    const { view, link, join, seen } = await newPage();
    window.history.replaceState(null, "", await link());
    const page = await render(view());
    await page.shows("Alpha");
    const signedOut = [...seen.teams][0]!.signOut({ force: true });
    await page.shows("no team");
    await signedOut;
    const fresh = await link();
    act(() => void join(fresh));
    await page.shows("Alpha");
    expect(seen.errors).toEqual([]);
  });

  it("passes on writes that were rolled back, and leaves a given team open", async () => {
    const { ann } = await twoMembers();
    const onError = vi.fn<(error: unknown) => void>();
    const page = await render(h(TeamProvider<Schema>, { team: ann, onError }));
    void ann.tables.issues.update("missing", { title: "x" });
    await until(() => expect(onError.mock.calls).toMatchObject([[{ code: "not-found" }]]));
    page.show(null);
    expect(await ann.tables.issues.count()).toBe(2);
  });

  it("says what is missing", async () => {
    const page = await render(
      h(
        Boundary,
        null,
        h(() => useTeam(app).name),
      ),
    );
    expect(page.text()).toBe("caught: useTeam needs a <TeamProvider> above its component");
    const { network } = await newPage();
    page.show(h(TeamProvider<Schema>, { app, options: { device: network.devices[1] } }));
    await page.shows("Open an invite link to join a team.");
  });

  it("asks for noTeam where there is no document, as in React Native", async () => {
    const { network } = await newPage();
    const page = await render(null);
    Reflect.deleteProperty(globalThis, "document");
    onTestFinished(() => void vi.stubGlobal("document", window.document));
    page.show(h(Boundary, null, h(TeamProvider<Schema>, { app, options: { device: network.devices[1] } })));
    await page.shows("caught: outside a page, <TeamProvider> needs noTeam: pass your screen for joining");
    expect(page.container.children).toHaveLength(0);
  });

  it("renders the fallback on a server, opens nothing there, and hydrates", async () => {
    const { view, link, opens, joins } = await newPage();
    window.history.replaceState(null, "", await link());
    const html = renderToString(view());
    const stream = new PassThrough();
    const { pipe } = renderToPipeableStream(view(), { onAllReady: () => void pipe(stream) });
    expect([html, await readText(stream)]).toEqual(["opening", "opening"]);
    expect([opens.mock.calls, joins.mock.calls]).toEqual([[], []]);

    const { hydrateRoot } = await import("react-dom/client");
    const container = Object.assign(newContainer(), { innerHTML: html });
    const onRecoverableError = vi.fn<(error: unknown) => void>();
    const root = await act(async () => hydrateRoot(container as never, view(), { onRecoverableError }));
    await until(() => expect(container.textContent).toBe("Alpha"));
    expect(onRecoverableError).not.toHaveBeenCalled();
    act(() => root.unmount());
  });
});
