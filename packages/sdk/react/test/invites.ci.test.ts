/** An invite in the address, from the question to the team. */
import { defineApp, describeInvite, peekAccountLink, peekInvite } from "@lattice/app";
import { memoryDevices } from "@lattice/handle/memory";
import { kvstore } from "@lattice/kvstore";
import { TeamProvider, useJoin, useTeam, type Joining } from "@lattice/react";
import { rows } from "@lattice/rows";
import { act, createElement as h } from "react";
import { expect, it, onTestFinished } from "vitest";
import { until } from "../../../../test/harness/until.ts";
import { nextTurn, render, usePage, window } from "./page.ts";

usePage();

const defined = defineApp({ tables: {}, account: {} });
const visit = (address: string): void => window.history.replaceState(null, "", address);

/** Ann has a team. The page runs on another device, and has her invite in its address. */
async function invited() {
  const network = memoryDevices(["ann", "phone"], { types: [rows, kvstore] });
  const ann = defined.on({ device: network.devices[0] });
  const app = defined.on({ device: network.devices[1] });
  const team = await ann.create("flat");
  onTestFinished(() => team.close().then(() => network.close()));
  const link = await team.invite();
  visit(link);
  const seen = { errors: [] as unknown[] } as { errors: unknown[]; joining: Joining };
  const State = ({ name }: { name: string }) => {
    const { invite, isRetrying, error } = (seen.joining = useJoin());
    return [name, invite && " invited", isRetrying && " retrying", error && ` ${error.code}`];
  };
  const handles = new Set<object>();
  const Inside = ({ of }: { of: typeof app }) => {
    const shown = useTeam(of);
    handles.add(shown);
    return h(State, { name: shown.name });
  };
  const props = {
    noTeam: h(State, { name: "none" }),
    onError: (error: Error) => seen.errors.push(error),
  };
  return {
    ...{ network, ann, app, team, link, seen, handles },
    open: (asksToJoin: boolean, shown = app) =>
      render(
        h(TeamProvider<typeof app.schema>, { ...props, asksToJoin, app: shown }, h(Inside, { of: shown })),
      ),
    names: async () => (await team.store.people()).map(({ name }) => name),
    reconnect: () => {
      network.join();
      window.dispatchEvent(new window.Event("online"));
    },
  };
}

it("asks first, and joins with the person's name once there is a connection", async () => {
  const { open, seen, names, network, reconnect } = await invited();
  const page = await open(true);
  await page.shows("none invited");
  expect(await names()).toHaveLength(1);
  network.part("ann");
  await act(() => seen.joining.join(seen.joining.invite!, { personName: "Ben" }));
  expect(page.text()).toBe("none invited retrying unavailable");
  reconnect();
  await page.shows("flat");
  await until(async () => expect(await names()).toContain("Ben"));
  expect([peekInvite(), seen.errors.length]).toEqual([undefined, 1]);
});

it("opens the team of a retried join only once", async () => {
  const { open, app, handles, seen, network, reconnect } = await invited();
  // The account lists the team before the join ends, as when saving the person's name takes a while.
  const join: typeof app.join = async (...given) => {
    const team = await app.join(...given);
    await until(() => app.teams.getSnapshot().value.length === 1);
    await new Promise((resolve) => void setImmediate(resolve));
    return team;
  };
  const page = await open(true, { ...app, join });
  await page.shows("none invited");
  network.part("ann");
  await act(() => seen.joining.join(seen.joining.invite!));
  reconnect();
  await page.shows("flat");
  // This runs after all steps of the join.
  await act(() => seen.joining.open("no such team"));
  // A second handle would make the children suspend again.
  expect(handles.size).toBe(1);
});

it("opens a team that has come during the retries when the invite is declined", async () => {
  const { open, app, seen, network } = await invited();
  const page = await open(true);
  await page.shows("none invited");
  network.part("ann");
  await act(() => seen.joining.join(seen.joining.invite!));
  await (await app.create("own")).close();
  await until(() => app.teams.getSnapshot().value.length === 1);
  await nextTurn();
  act(seen.joining.decline);
  await page.shows("own");
});

it("opens the team for a member who signs in, and leaves the invite unused", async () => {
  const { open, ann, app, team, names } = await invited();
  const page = await open(true);
  await page.shows("none invited");
  await ann.account.confirmPhrase((await ann.account.showPhrase())!);
  await app.joinAccount(await ann.account.link());
  await page.shows("flat");
  expect([peekInvite(), (await names()).length]).toEqual([undefined, 1]);
  expect(await team.invites()).toContainEqual(expect.objectContaining({ state: "open", isForDevice: false }));
});

it.each(["retries", "is declined"])(
  "shows the device's own team while a join without a question %s",
  async (end) => {
    const { open, app, network, reconnect, seen } = await invited();
    await (await app.create("own")).close();
    network.part("ann");
    const page = await open(false);
    await page.shows("own invited retrying unavailable");
    if (end === "is declined") act(seen.joining.decline);
    reconnect();
    await page.shows(end === "retries" ? "flat" : "own");
    expect([peekInvite(), seen.errors.length]).toEqual([undefined, 1]);
  },
);

it("drops an invite that can never work, also during the retries", async () => {
  const { open, team, network, reconnect } = await invited();
  await team.uninvite((await team.invites())[0]!);
  network.part("ann");
  const page = await open(false);
  await page.shows("none invited retrying unavailable");
  reconnect();
  await page.shows("none invite-invalid");
  expect(peekInvite()).toBeUndefined();
  page.show(null);
  visit("#lattice1broken");
  await (await open(true)).shows("none invite-invalid");
});

it("start and joinAccount keep their link until it has worked", async () => {
  const { ann, app, network, link, reconnect } = await invited();
  await ann.account.confirmPhrase((await ann.account.showPhrase())!);
  const accountLink = await ann.account.link();
  network.part("ann");
  await expect(app.start()).rejects.toMatchObject({ code: "unavailable" });
  expect(window.location.href).toBe(link);
  visit(accountLink);
  const addresses: string[] = [];
  const onRetry = (): void => {
    addresses.push(window.location.href);
    queueMicrotask(reconnect);
  };
  await app.joinAccount(peekAccountLink()!, { onRetry });
  expect([addresses, window.location.hash]).toEqual([[accountLink], ""]);
});

it("start drops an invite to a store of another type", async () => {
  const { app, network } = await invited();
  await using map = await network.devices[0]!.create("map", { type: kvstore });
  visit(`#${await map.invite()}`);
  await expect(app.start()).rejects.toThrow("the store is a");
  expect(peekInvite()).toBeUndefined();
});

it("removes the invite after a click during the retries", async () => {
  const { open, seen, network } = await invited();
  const page = await open(true);
  await page.shows("none invited");
  network.part("ann");
  await act(() => seen.joining.join(seen.joining.invite!));
  network.join();
  await act(() => seen.joining.join(seen.joining.invite!));
  expect(peekInvite()).toBeUndefined();
});

it("opens the device's own team at the start after a failed one", async () => {
  const { app, network } = await invited();
  await (await app.create("own")).close();
  network.part("ann");
  await expect(app.start()).rejects.toMatchObject({ code: "unavailable" });
  const team = await app.start();
  await team?.close();
  expect(team?.name).toBe("own");
});

it("a founder's invites have the name that they have given for their first team", async () => {
  const { open, seen, app } = await invited();
  // This network has no keeper, so the teams get only a name.
  const create = ({ name }: { name: string }) => app.create(name);
  visit("/");
  const page = await open(true, { ...app, create } as typeof app);
  await page.shows("none");
  for (const team of [{ name: "first", personName: "Ben" }, { name: "second" }]) {
    await act(() => seen.joining.create(team));
    await page.shows(team.name);
    const created = (await app.resume({ store: team.name }))!;
    onTestFinished(created.close);
    expect(describeInvite(await created.invite())).toMatchObject({ team: team.name, inviter: "Ben" });
  }
});
