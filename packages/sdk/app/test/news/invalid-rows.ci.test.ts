import { expect, it } from "vitest";
import { z } from "zod";
import { defineApp, table } from "../../src/index.ts";
import { inMemory } from "../../src/memory.ts";
import { valueWhen, watched } from "../tracker.ts";

function chatWith(text: z.ZodString) {
  const tables = { messages: table({ text }, { write: "writers" }) };
  return defineApp({ tables, circleTables: tables, account: {} });
}

it.each(["the team", "a circle"])("counts only the unread rows that a list shows, in %s", async (place) => {
  const strict = chatWith(z.string().refine((text) => text.startsWith("good")));
  await using club = await inMemory(strict, "ann", { name: "ben", app: chatWith(z.string()) });
  const [ann, ben] = club.members;
  const anns = (place === "the team" ? ann : (ann.circleWith(["ben"]) as unknown as typeof ann)).tables
    .messages;
  const bens = (place === "the team" ? ben : ben.circleWith(["ann"])).tables.messages;
  await bens.insert({ id: "a", text: "good" });
  await bens.insert({ id: "b", text: "bad" });
  await club.settled();

  const unread = anns.unread();
  const { now } = await watched(unread);
  expect([now().total, now().has({ id: "a" })]).toEqual([1, true]);
  await valueWhen(ann.status, ({ invalidRowCount }) => invalidRowCount === 1);

  await bens.update("b", { text: "good again" });
  await valueWhen(unread, ({ total }) => total === 2);
  await bens.update("a", { text: "bad now" });
  const after = await valueWhen(unread, ({ total }) => total === 1);
  expect(after.has({ id: "b" })).toBe(true);
});
