import { checkFieldName, type rowsV1 } from "@lattice/rows/client";
import { expect, it, onTestFinished } from "vitest";
import { z } from "zod";
import { defineApp, storedAs, table, type Team } from "../../src/index.ts";
import { inMemory } from "../../src/memory.ts";
import { teamOver } from "../../src/open-team.ts";
import { TableSchema } from "../../src/schema/table-schema.ts";
import type { TeamOptions } from "../../src/team-options.ts";
import { titles, watched } from "../tracker.ts";

const tables = { notes: table({ title: storedAs("name", z.string()) }) };
const app = defineApp({ tables });
type Notes = Team<typeof app.schema>;

/** It has more rows than a query with a low limit loads. */
async function scene(): Promise<Notes> {
  const { members, close } = await inMemory(app, "ann");
  onTestFinished(close);
  const [ann] = members;
  const items = Array.from({ length: 40 }, (_, at) => `Item ${40 - at}`);
  await ann.transaction(() => {
    for (const title of ["Zoo", "Apple", ...items]) void ann.tables.notes.insert({ title });
  });
  return ann;
}

/** Another tab, whose node checks the terms of an order as release 0.5 does. */
async function tabOnOldNode({ store, tablesStore }: Notes): Promise<Notes> {
  const follow = (request: rowsV1.FollowRequest, options: { signal: AbortSignal }) => {
    for (const term of request.queries.flatMap(({ orderBy }) => orderBy))
      checkFieldName(term.replace(/^-/, ""));
    return tablesStore.client.follow(request, options);
  };
  const client = { ...tablesStore.client, follow };
  const oldStore = new Proxy(tablesStore, {
    get(target, name): unknown {
      const value: unknown = name === "client" ? client : Reflect.get(target, name);
      return typeof value === "function" ? value.bind(target) : value;
    },
  });
  const options = { schemas: [new TableSchema("notes", tables)] } as unknown as TeamOptions;
  const tab = await teamOver({ store, tablesStore: oldStore }, options, undefined);
  onTestFinished(tab.close);
  return tab as unknown as Notes;
}

it.each([
  ["today", scene],
  ["release 0.5", async () => await tabOnOldNode(await scene())],
])("sorts by a language before and after a node of %s has the own writes", async (_, open) => {
  const { notes } = (await open()).tables;
  const cases = [
    ["title@de", ["apple", "Apple", "Ärger"]],
    ["-title@sv", ["Ärger", "Zoo", "Item 40"]],
    ["title", ["Apple", "Item 1", "Item 10"]],
  ] as const;
  const lives = await Promise.all(cases.map(([orderBy]) => watched(notes.query({ orderBy, limit: 3 }))));
  const shown = () => lives.map(({ now }) => titles(now()));
  const expected = cases.map(([, wanted]) => wanted);
  for (const title of ["Ärger", "apple"]) void notes.insert({ title });
  expect(shown()).toEqual(expected);
  for (const [orderBy, wanted] of cases)
    expect(titles(await notes.list({ orderBy, limit: 3 }))).toEqual(wanted);
  expect(shown()).toEqual(expected);
});

it("refuses an invalid language or field at the call", async () => {
  const { notes } = (await scene()).tables;
  expect(() => notes.query({ orderBy: "title@de_DE" })).toThrow('invalid language "de_DE"');
  // @ts-expect-error -- The field is mistyped.
  expect(() => notes.query({ orderBy: "titel@de" })).toThrow('did you mean "title"');
});
