import { defineApp, table, type Team } from "@lattice/app";
import { inMemory } from "@lattice/app/memory";
import { act, createElement as h, Suspense } from "react";
import { expect, it, onTestFinished, vi } from "vitest";
import { z } from "zod";
import { useLive, useMarkRead } from "../src/index.ts";
import { render, usePage, window } from "./page.ts";

usePage();

const chat = defineApp({ tables: { messages: table({ room: z.string() }) }, account: {} });

function Room({ team, room }: { team: Team<typeof chat.schema>; room: string }): string {
  const unread = team.tables.messages.unread({ by: "room" });
  useMarkRead(unread, room);
  const { count } = useLive(unread);
  return `hall ${count("hall")}, attic ${count("attic")}`;
}

it("marks only the open room of the shown team, and only while the page is visible", async () => {
  const network = await inMemory(chat, "ann", "ben", "cy");
  onTestFinished(network.close);
  const [ann, ben, cy] = network.members;
  const send = async (...rooms: string[]): Promise<void> => {
    for (const room of rooms) await ann.tables.messages.insert({ room });
    await act(network.settled);
  };
  const roomOf = (team: typeof ben, room: string) => h(Suspense, null, h(Room, { team, room }));
  await send("hall", "attic");
  const view = await render(roomOf(ben, "hall"));
  await view.shows("hall 0, attic 1");
  await send("hall", "attic");
  expect(view.text()).toBe("hall 0, attic 2");

  const visibility = vi.spyOn(window.document, "visibilityState", "get").mockReturnValue("hidden" as never);
  await send("hall");
  expect(view.text()).toBe("hall 1, attic 2");
  visibility.mockRestore();
  act(() => void window.document.dispatchEvent(new window.Event("visibilitychange")));
  expect(view.text()).toBe("hall 0, attic 2");

  view.show(roomOf(cy, "attic"));
  await view.shows("hall 3, attic 0");
  await send("hall");
  expect((await ben.tables.messages.unread({ by: "room" }).ready()).total).toBe(3);
});
