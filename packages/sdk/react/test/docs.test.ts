/** Renders the components and hooks of the pages in docs/build. */
import { defineApp, ref, table, type App, type AppSchema, type Team } from "@lattice/app";
import { inMemory } from "@lattice/app/memory";
import * as hooks from "@lattice/react";
import { transform } from "esbuild";
import { act, createElement as h, Suspense, type FunctionComponent } from "react";
import { expect, it, onTestFinished } from "vitest";
import { z } from "zod";
import { CodeBlocks } from "../../../../test/harness/docs/code-blocks.ts";
import { render, usePage } from "./page.ts";

usePage();

type Tables = AppSchema["tables"];

const pageOf = (name: string) => new CodeBlocks(name, { ...hooks, h, ref, table, z });

async function scene(page: CodeBlocks, tables: Tables) {
  const app: App = defineApp({ tables });
  const network = await inMemory(app, "ann", "ben");
  onTestFinished(network.close);
  const [ann, ben]: readonly [Team, Team] = network.members;
  const scope = {
    app,
    ...ann.tables,
    me: await ann.me.ready(),
    card: { id: "roof" },
    item: { id: "nail" },
    text: "roo",
  };
  /** Shows a component on Ann's page. */
  const show = async (source: string) => {
    const { code } = await transform(source, { loader: "tsx", jsxFactory: "h" });
    const component = page.evaluate<FunctionComponent<{ id: string }>>(code, scope);
    const view = await render(
      h(hooks.TeamProvider, { team: ann }, h(Suspense, null, h(component, scope.card))),
    );
    return { ...view, click: () => act(() => view.container.querySelector("button")!.click()) };
  };
  return { ...network, ann: ann.tables, ben: ben.tables, show };
}

it("queries: conditions, counts, votes and stock", async () => {
  const page = pageOf("queries");
  const { ann, ben, show, settled } = await scene(page, {
    cards: table({ title: z.string(), details: z.string().optional(), status: z.string() }),
    comments: table({ card: ref("cards") }),
    items: table({}),
    ...page.tables<Tables>("votes:"),
    ...page.tables<Tables>("movements:"),
  });
  await ann["cards"]!.insert({ id: "roof", title: "Roof", status: "done" });
  await ann["comments"]!.insert({ card: "roof" });
  await ben["cards"]!.insert({ title: "Room", status: "todo" });
  await ben["movements"]!.insert({ item: await ben["items"]!.insert({ id: "nail" }), change: 5 });
  await settled();
  const view = (code: string, result: string) => show(`function View() { ${code}; return ${result} }`);
  await (await view(page.find("const open"), "open.map((row) => row.title)")).shows("Room");
  await (await view(`const found = ${page.find("$or")}`, "found.map((row) => row.title)")).shows("Roof");
  await (await view(page.find("const counts"), "count")).shows("1");
  const votes = await view(page.find("toggle"), "<button onClick={toggle}>{count}</button>");
  await votes.shows("0");
  for (const count of ["1", "0"]) {
    votes.click();
    await votes.shows(count);
  }
  const stock = await view(page.find("takeOne"), "<button onClick={takeOne}>{stock}</button>");
  await stock.shows("5");
  stock.click();
  await stock.shows("4");
});

it("delete-rows: the buttons restore an orphan's parent and a deleted card", async () => {
  const page = pageOf("delete-rows");
  const { tables } = await page.run<{ tables: Tables }>("const tables");
  const { ann, ben, members, part, join, show } = await scene(page, tables);
  const column = await ann["columns"]!.insert({ title: "Later" });
  await ann["cards"]!.insert({ id: "roof", title: "Roof", column });
  await join();
  part(members[1]);
  await ann["columns"]!.delete(column);
  await ben["cards"]!.insert({ title: "Door", column });
  await join();
  expect(await ann["cards"]!.list()).toMatchObject([{ title: "Door" }]);
  const orphans = await show(page.find("function Orphans"));
  await orphans.shows("Door belongs to something that was deleted.Restore");
  orphans.click();
  await orphans.shows("");

  await ann["cards"]!.delete("roof");
  const [deleted] = await ann["cards"]!.trash().ready();
  const trash = await show(page.find("function Trash"));
  await trash.shows(`Restore Roof, which ann deleted on ${new Date(deleted!.at).toLocaleDateString()}`);
  trash.click();
  await trash.shows("");
  expect(await ann["cards"]!.count()).toBe(2);
});

it("activity: the list names who changed a card", async () => {
  const page = pageOf("activity");
  const { ann, ben, show, settled } = await scene(page, { cards: table({ column: z.string() }) });
  await ann["cards"]!.insert({ id: "roof", column: "todo" });
  await settled();
  await ben["cards"]!.update("roof", { column: "done" });
  const history = await show(page.find("function History"));
  await history.shows(["ben changed column", "ann added column"].join(""));
});

it("circles: a chat shows the messages of two people, and an outsider is told so", async () => {
  const page = pageOf("circles");
  const [definition, chat] = page.find("function Chat").split("\n\n");
  const app = page.evaluate<App>(definition!.replace(/^const app =|;$/g, ""), {
    defineApp: (schema: AppSchema) => defineApp({ ...schema, account: {} }),
    tables: {},
  });
  const network = await inMemory(app, "ann", "ben");
  onTestFinished(network.close);
  const [ann, ben] = network.members;
  const show = async (source: string, props: object) => {
    const { code } = await transform(source, { loader: "tsx", jsxFactory: "h" });
    const component = page.evaluate<FunctionComponent>(code, { app });
    return await render(h(hooks.TeamProvider, { team: ann }, h(Suspense, null, h(component, props))));
  };

  const view = await show(chat!, { personId: (await ben.me.ready()).id });
  await ben.circleWith(["ann"]).tables["messages"]!.insert({ text: "Hello" });
  await view.shows("ben: Hello");
  const [, inbox, entry] = page.find("function Inbox").split("\n\n");
  const chats = await show(`function View() { ${inbox}\n${entry}\nreturn <Inbox /> }`, {});
  await chats.shows("ben: Hello (1 new)");
  const locked = await show(page.find("function Locked"), { access: ann.circle("board").access });
  await locked.shows("You are not in this circle: an admin can add you.");
  await ann.circle("board").add("ann");
  await locked.shows("");
});
