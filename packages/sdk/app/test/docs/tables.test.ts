/** Runs the pages of docs/build that are about tables. The blocks with hooks run in the tests of @lattice/react. */
import * as tanstack from "@tanstack/db";
import { expect, it, onTestFinished, vi } from "vitest";
import { z } from "zod";
import { CodeBlocks } from "../../../../../test/harness/docs/code-blocks.ts";
import { until } from "../../../../../test/harness/until.ts";
import * as lattice from "../../src/index.ts";
import { inMemory, type MemberInMemory } from "../../src/memory.ts";
import { collectionOptions } from "../../src/tanstack.ts";

const { defineApp, file, ref, richText, table } = lattice;
const titled = table({ title: z.string() });

/** The members outlive their block, because the next ones use them. */
const untilTestEnds = async <
  Schema extends lattice.AppSchema,
  const Members extends readonly MemberInMemory[],
>(
  app: lattice.App<Schema>,
  ...members: Members
) => {
  const network = await inMemory<Schema, Members>(app, ...members);
  onTestFinished(network.close);
  return { ...network, close: async () => undefined };
};
const pageOf = (name: string, scope = {}) =>
  new CodeBlocks(name, { ...lattice, z, inMemory: untilTestEnds, ...scope });

it.each(["who-may-write", "drag-and-drop"])("%s prints what it says", (name) => pageOf(name).runAll());

it("apps: a transaction, a live query and a conflict", async () => {
  const page = pageOf("apps");
  const render = vi.fn<(value: unknown) => void>();
  const { ann } = await page.run<{ ann: lattice.Team }>("defineApp");
  await page.run("transaction", { team: ann, ...ann.tables });
  expect(await ann.tables["comments"]!.count()).toBe(1);
  await page.run("subscribe", { ...ann.tables, render });
  await until(() => expect(render.mock.lastCall).toMatchObject([[{ labels: ["urgent"] }]]));
  await page.run("$conflicts");
});

it("notices: Ben hears that Ann has mentioned him", async () => {
  const app = defineApp({ tables: { comments: table({ card: z.string(), text: z.string() }) } });
  const [ann, ben] = (await untilTestEnds(app, "Ann", "Ben")).members;
  const show = vi.fn<(heading: string, body: string) => void>();
  const page = pageOf("notices", { show });
  await page.run("onNotice", { team: ben });
  await page.run("team.notify", { team: ann });
  await until(() => expect(show.mock.calls).toEqual([["Ann: Mentioned you", "@Ben, the roof leaks again"]]));
});

it("other-frameworks: the adapter follows a query", async () => {
  const { members } = await untilTestEnds(defineApp({ tables: { issues: titled } }), "ann");
  await pageOf("other-frameworks", { team: members[0], heading: {} }).runAll();
});

it("files-and-rich-text: Ben gets Ann's photo, and she edits his text", async () => {
  const app = defineApp({ tables: { issues: table({ image: file(), description: richText() }) } });
  const {
    members: [ann, ben],
    settled,
  } = await untilTestEnds(app, "ann", "ben");
  const id = await ann.tables.issues.insert({});
  const on = async (team: typeof ann) => {
    await settled();
    return { team, issue: (await team.tables.issues.get(id))! };
  };
  const image = { src: "" };
  const page = pageOf("files-and-rich-text", { image, input: { files: [new File(["tiles"], "roof.png")] } });
  await page.run("upload", await on(ann));
  await page.run("blob()", await on(ben));
  expect(await (await fetch(image.src)).text()).toBe("tiles");
  const text = await (await on(ben)).issue.description.open();
  text.doc.getText("text").insert(0, "world");
  await text.close();
  await page.run("getText", await on(ann));
});

it("change-the-schema: each new version reads the rows of the old one", async () => {
  const page = pageOf("change-the-schema");
  const older = defineApp({
    tables: { cards: table({ title: z.string(), due: z.string() }), posts: table({ text: z.string() }) },
  });
  const update = async (part: string) => {
    const newer = defineApp({ tables: page.tables<lattice.AppSchema["tables"]>(part) });
    const {
      members: [ann, ben],
      settled,
    } = await untilTestEnds(newer, "ann", { name: "ben", app: older });
    await ben.tables.cards.insert({ title: "Roof", due: "2030-01-31" });
    await ben.tables.posts.insert({ text: "Hello" });
    await settled();
    return ann;
  };
  expect(await (await update("points")).tables["cards"]!.list()).toMatchObject([{ points: 0 }]);
  expect(await (await update("dueDate")).tables["tasks"]!.list()).toMatchObject([{ dueDate: "2030-01-31" }]);
  const team = await update("posts:");
  await page.run("moveOldRows", { team });
  expect(await team.tables["posts"]!.list()).toMatchObject([{ text: "Hello", $author: { name: "ben" } }]);
});

it("queries: TanStack DB joins comments to their cards", async () => {
  const tables = { cards: titled, comments: table({ card: ref("cards"), text: z.string() }) };
  const [team] = (await untilTestEnds(defineApp({ tables }), "ann")).members;
  await team.tables.comments.insert({
    card: await team.tables.cards.insert({ title: "Roof" }),
    text: "Soon",
  });
  const page = pageOf("queries", { ...tanstack, collectionOptions, team });
  const { recent } = await page.run<{ recent: tanstack.Collection }>("leftJoin");
  await recent.preload();
  await until(() => expect(recent.toArray).toMatchObject([{ text: "Soon", title: "Roof" }]));
  await recent.cleanup();
});
