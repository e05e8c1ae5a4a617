/** An address that names its team with `?team=ID`. */
import { defineApp, LatticeError, peekInvite, peekTeam, table } from "@lattice/app";
import { memoryDevices } from "@lattice/handle/memory";
import { kvstore } from "@lattice/kvstore";
import { TeamProvider, useJoin, useTeam, type Joining } from "@lattice/react";
import { rows } from "@lattice/rows";
import { act, createElement as h } from "react";
import { expect, it, onTestFinished, vi } from "vitest";
import { z } from "zod";
import { until } from "../../../../test/harness/until.ts";
import { nextTurn, render, usePage, window } from "./page.ts";

usePage();

const defined = defineApp({ tables: { notes: table({ text: z.string() }) }, account: {} });
const tokenOf = (link: string): string => link.split("#").at(-1)!;
const visit = (address: string): void => window.history.replaceState(null, "", address);

/** The page's device is in `chess` and `flat`, and only Ann is in `work`. */
async function threeTeams() {
  const network = memoryDevices(["ann", "phone"], { types: [rows, kvstore] });
  const [ann, app] = network.devices.map((device) => defined.on({ device })) as [
    typeof defined,
    typeof defined,
  ];
  const chess = await app.create("chess");
  const flat = await app.create("flat");
  const work = await ann.create("work");
  onTestFinished(() =>
    Promise.all([chess, flat, work].map((team) => team.close())).then(() => network.close()),
  );
  const seen = {} as { joining: Joining };
  const State = ({ name }: { name: string }) => [
    name,
    (seen.joining = useJoin()).error && ` ${seen.joining.error.code}`,
  ];
  const Inside = () => h(State, { name: useTeam(app).name });
  const open = (asksToJoin = false, props: object = {}) =>
    render(
      h(
        TeamProvider<typeof app.schema>,
        { app, asksToJoin, noTeam: h(State, { name: "none" }), ...props },
        h(Inside),
      ),
    );
  const started = async (options = {}) => {
    const team = (await app.start(options))!;
    await team.close();
    return team.name;
  };
  return { app, chess, flat, work, seen, open, started, annsDevice: network.devices[0]! };
}

function goBackTo(address: string): void {
  visit(address);
  window.dispatchEvent(new window.Event("popstate"));
}

it("team.url adds the team, and keeps the rest", async () => {
  const { flat, work } = await threeTeams();
  const paths = [
    "/tasks/7",
    "",
    `a?q=x%20y&team=${work.id}&team=red&my-team#top?team=1`,
    "https://example.org/?",
  ];
  expect(paths.map((path) => flat.url(path).replace(flat.id, "ID"))).toEqual([
    "/tasks/7?team=ID",
    "?team=ID",
    "a?q=x%20y&team=red&my-team&team=ID#top?team=1",
    "https://example.org/?team=ID",
  ]);
  expect(() => flat.url(undefined!)).toThrow("url: the path must be a string");
});

it("start opens the team of the address, and no other", async () => {
  const { flat, work, started } = await threeTeams();
  visit(flat.url("/tasks/7"));
  expect([await started(), await started({ store: "chess" })]).toEqual(["flat", "chess"]);
  for (const team of [
    work.id,
    flat.id.slice(0, 9),
    flat.id.slice(0, 14),
    flat.id.slice(0, -1),
    `${flat.id}.`,
  ]) {
    visit(`/?team=${team}`);
    await expect(started()).rejects.toMatchObject({ code: "not-found", details: { team } });
  }
  visit(`${flat.url("/")}#${tokenOf(await work.invite())}`);
  expect([await started(), peekTeam()]).toEqual(["work", work.id]);
});

it("a provider shows no other team than that of the address, until it arrives", async () => {
  const { app, work, open } = await threeTeams();
  const invite = await work.invite();
  visit(work.url("/"));
  const page = await open();
  await page.shows("none not-found");
  await (await app.join(invite)).close();
  await page.shows("work");
});

it("a provider keeps the address true through a switch, Back and the end of a team", async () => {
  const { chess, flat, work, open, seen } = await threeTeams();
  visit(flat.url("/tasks/7"));
  const page = await open();
  await page.shows("flat");
  await act(() => seen.joining.open(chess.id));
  expect([page.text(), peekTeam()]).toEqual(["chess", chess.id]);
  for (const [address, text] of [
    [work.url("/"), "none not-found"],
    ["/", "chess"],
    [flat.url("/tasks/7"), "flat"],
  ] as const) {
    goBackTo(address);
    await page.shows(text);
  }
  await flat.destroy();
  await page.shows("chess");
  expect(window.location.href).toBe("http://localhost/tasks/7");
});

it("a provider reports a deleted team, whether that is open or named by the address", async () => {
  const { app, work, open, seen } = await threeTeams();
  await (await app.join(await work.invite())).close();
  visit(work.url("/"));
  const page = await open();
  await page.shows("work");
  await work.destroy();
  const ended = { id: work.id, name: "work", cause: "deleted" };
  await page.shows("chess");
  expect([seen.joining.ended, peekTeam()]).toEqual([ended, undefined]);
  act(() => seen.joining.dismiss());
  expect(seen.joining.ended).toBeUndefined();

  goBackTo(work.url("/"));
  await until(() => nextTurn().then(() => expect(seen.joining.ended).toEqual(ended)));
  await page.shows("chess");
  expect(peekTeam()).toBeUndefined();
});

it("a provider asks about an invite in the team of the address", async () => {
  const { flat, work, open, seen } = await threeTeams();
  visit(`${flat.url("/")}#${tokenOf(await work.invite())}`);
  const page = await open(true);
  await page.shows("flat");
  await act(() => seen.joining.join(seen.joining.invite!));
  expect([page.text(), peekTeam()]).toEqual(["work", work.id]);
});

it("team.url never carries a token", async () => {
  const { flat, work } = await threeTeams();
  for (const link of [await work.invite(), await flat.addDevice(), await flat.link(), "latticeaccount2bi"])
    expect(flat.url(`https://example.org/a#${tokenOf(link)}`)).toBe(`https://example.org/a?team=${flat.id}`);
});

it("a switch leaves a pending invite in one entry of the history", async () => {
  const { chess, flat, work, open, seen } = await threeTeams();
  const token = tokenOf(await work.invite());
  visit(`${flat.url("/")}#${token}`);
  await (await open(true)).shows("flat");
  const push = window.history.pushState.bind(window.history);
  const left: string[] = [];
  vi.spyOn(window.history, "pushState").mockImplementation((...entry) => {
    left.push(window.location.href);
    push(...entry);
  });
  await act(() => seen.joining.open(chess.id));
  expect([left, peekTeam(), peekInvite()]).toEqual([[flat.url("http://localhost/")], chess.id, token]);
});

it.each(["invite", "error", "preview"])(
  "a provider leaves the team of the address after: %s",
  async (cause) => {
    const { app, chess, work, open, seen } = await threeTeams();
    const fail = (details = {}) => new LatticeError("closed", "it has failed", { details });
    const previewed = {
      id: work.id,
      name: "work",
      close: () => Promise.resolve(),
      end: {
        getSnapshot: () => ({ error: fail({ opening: "internal" }) }),
        subscribe: () => () => undefined,
      },
    };
    const start = async () => {
      if (peekTeam() === undefined) return await app.resume({ store: chess.id });
      return cause === "preview"
        ? previewed
        : await (cause === "error" ? Promise.reject(fail()) : app.start());
    };
    visit(work.url("/") + (cause === "invite" ? `#${tokenOf(await work.invite())}` : ""));
    const page = await open(true, { app: { ...app, start } });
    if (cause === "invite") {
      await page.shows("none");
      act(() => seen.joining.decline());
    }
    await page.shows(cause === "invite" ? "none not-found" : "none closed");
    goBackTo("/");
    await page.shows("chess");
  },
);

it("an app keeps its own parameter of that name", async () => {
  const { chess, flat, work, open, seen, started } = await threeTeams();
  await flat.destroy();
  for (const own of ["red", "20270104", "3f2b8c1e-7a4d-4e9b-8c55-0d1e2f3a4b5c"]) {
    visit(`/?team=${own}`);
    expect([await started(), peekTeam()]).toEqual(["chess", undefined]);
  }
  visit("/?team=red");
  const page = await open();
  await page.shows("chess");
  await act(async () => seen.joining.join(await work.invite()));
  expect([page.text(), window.location.search]).toEqual(["work", "?team=red"]);
  await act(() => seen.joining.open(chess.id));
  visit(chess.url("/?team=red"));
  await chess.destroy();
  await page.shows("work");
  expect(window.location.search).toBe("?team=red");
});

it("a call or provider with its own device leaves the address to the other", async () => {
  const { chess, flat, open, seen, started, annsDevice: device } = await threeTeams();
  visit(flat.url("/"));
  expect([await started({ device }), peekTeam({ database: "other" })]).toEqual(["work", undefined]);
  const page = await open(false, { options: { device } });
  await page.shows("work");
  await act(async () => seen.joining.join(await chess.invite()));
  expect([page.text(), peekTeam()]).toEqual(["chess", flat.id]);
});
