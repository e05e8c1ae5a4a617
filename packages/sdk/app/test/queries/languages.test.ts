import { expect, it, onTestFinished } from "vitest";
import { z } from "zod";
import { defineApp, storedAs, table, type Team } from "../../src/index.ts";
import { inMemory } from "../../src/memory.ts";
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

it("sorts by a language before and after the node has the own writes", async () => {
  const { notes } = (await scene()).tables;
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
