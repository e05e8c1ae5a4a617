import { defineApp, table, type PrivateTables } from "@lattice/app";
import { inMemory } from "@lattice/app/memory";
import { memoryDevices } from "@lattice/handle/memory";
import { kvstore } from "@lattice/kvstore";
import { TeamProvider, useField, usePrivate, type FieldProps } from "@lattice/react";
import { rows } from "@lattice/rows";
import { act, createElement as h, Suspense } from "react";
import { expect, it, onTestFinished, vi } from "vitest";
import { z } from "zod";
import { until } from "../../../../test/harness/until.ts";
import { render, usePage } from "./page.ts";

usePage();

it("shares the private tables, inserts a row at the first keystroke, and follows the account", async () => {
  const network = memoryDevices(["ann"], { types: [rows, kvstore] });
  onTestFinished(() => network.close());
  const notes = table({ text: z.string() });
  const app = defineApp({ tables: {}, account: { tables: { notes } } }).on({ device: network.devices[0] });
  const { account, create } = app;
  const opened = new Set<PrivateTables<typeof app.schema>>();
  let field: FieldProps;
  function Note() {
    const own = usePrivate(account);
    field = useField(own?.tables.notes, "card", "text");
    if (own !== undefined) opened.add(own);
    return own === undefined ? "-" : `[${field.value}]`;
  }
  const type = (value: string) => act(() => field.onChange({ currentTarget: { value } }));
  const view = h(Suspense, null, h(Note), h(Note));
  const page = await render(h(TeamProvider<typeof app.schema>, { app, noTeam: view }, view));
  await page.shows("--");
  await create("flat");
  await page.shows("[][]");
  for (const text of ["a", "ab"]) type(text);
  expect([page.text(), opened.size]).toEqual(["[ab][ab]", 1]);

  await account.confirmPhrase((await account.showPhrase())!);
  await account.newPhrase({ force: true });
  await until(() => expect(opened.size).toBe(2));
  await page.shows("[ab][ab]");
  type("abc");
  await page.shows("[abc][abc]");
  await act(() => [...opened][1]!.tables.notes.delete("card"));
  type("x");
  expect([page.text(), field!.error]).toEqual(["[][x]", "it was deleted"]);
  page.show(null);
  await until(() =>
    expect([...opened].map(({ history }) => history.getSnapshot().error?.code)).toEqual(["closed", "closed"]),
  );
});

it("does not take the missing row of another table for a deleted one", async () => {
  const notes = table({ text: z.string() });
  await using team = await inMemory(defineApp({ tables: { notes, drafts: notes } }), "ann");
  const [{ tables }] = team.members;
  await tables.notes.insert({ id: "card", text: "a" });
  let field: FieldProps;
  function Note({ name }: { name: keyof typeof tables }) {
    field = useField(tables[name], "card", "text");
    return `[${field.value}]`;
  }
  const page = await render(h(Suspense, null, h(Note, { name: "notes" })));
  await page.shows("[a]");
  page.show(h(Suspense, null, h(Note, { name: "drafts" })));
  await page.shows("[]");
  act(() => field.onChange({ currentTarget: { value: "b" } }));
  expect(await tables.drafts.get("card")).toMatchObject({ text: "b" });
  page.show(null);
});

it("leaves no row with the first letter of a text that is erased again", async () => {
  const app = defineApp({ tables: { notes: table({ text: z.string().min(1, "required") }) } });
  await using team = await inMemory(app, "ann");
  const { notes } = team.members[0].tables;
  let field: FieldProps;
  function Note() {
    field = useField(notes, "card", "text");
    return `[${field.value}]`;
  }
  const page = await render(h(Suspense, null, h(Note)));
  await page.shows("[]");
  const type = (value: string) => act(() => field.onChange({ currentTarget: { value } }));
  vi.useFakeTimers({ toFake: ["Date"] });
  for (const text of ["a", "ab", "a", ""]) type(text);
  vi.useRealTimers();
  expect([field!.error, await notes.list()]).toEqual(["required", []]);
  type("b");
  act(() => field.onBlur());
  type("");
  expect(await notes.list()).toEqual([{ id: "card", text: "b" }]);
  page.show(null);
});
