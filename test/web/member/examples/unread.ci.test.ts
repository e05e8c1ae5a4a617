/** Runs the components of docs/build/unread.md in two tabs. Each test continues from the previous one. */
import { join } from "node:path";
import type { Page } from "playwright-core";
import { expect, it } from "vitest";
import { CodeBlocks } from "../../../harness/docs/code-blocks.ts";
import { until } from "../../../harness/until.ts";
import { describeInBrowser } from "../../browser.ts";
import { run } from "../../in-tab.ts";
import { KeeperForPages } from "../../keeper-for-pages.ts";
import { bundled, type PageFiles } from "../../page-files.ts";
import { Profile } from "../../profile.ts";
import { Site } from "../../site.ts";

const SDK = join(import.meta.dirname, "../../../../packages/sdk");
const blocks = new CodeBlocks("unread", {});

const PROGRAM = `
  import { defineApp, table } from "@lattice/app";
  import { TeamProvider, useMarkRead, useSnapshot, useTeam } from "@lattice/react";
  import { StrictMode } from "react";
  import { createRoot } from "react-dom/client";
  import { z } from "zod";

  ${["defineApp", "function Badge"].map((part) => blocks.find(part)).join("\n")}
  const root = createRoot(document.body.appendChild(document.createElement("main")));
  globalThis.app = app;
  globalThis.show = (team, room) => root.render(
    <StrictMode><TeamProvider team={team}>
      <p>hall<Badge room="hall" /> attic<Badge room="attic" /></p>{room && <Room room={room} />}
    </TeamProvider></StrictMode>,
  );`;

async function unreadPage(): Promise<PageFiles> {
  const files = await bundled({
    stdin: { contents: PROGRAM, loader: "tsx", resolveDir: join(SDK, "react") },
    entryPoints: { "page-worker": join(SDK, "app/src/devices/page-worker.ts") },
    jsx: "automatic",
  });
  return new Map([...files, ["main.js", files.get("stdin.js")!]]);
}

describeInBrowser("unread counts", () => {
  const site = new Site(unreadPage);
  const keeper = new KeeperForPages();
  const anns = new Profile();
  const bens = new Profile();
  let ann: Page;
  let ben: Page;
  const send = (room: string) =>
    run(ann, `await team.tables.messages.insert({ room: "${room}", text: "Hi" })`);
  const shows = (page: Page, text: string) =>
    until(async () => expect(await page.locator("p").textContent()).toBe(text));
  const unwrittenCount = (page: Page) =>
    run(page, `return Object.keys(localStorage).filter((key) => key.includes(":marks:")).length`);

  it("counts in each room, except the open one", async () => {
    ann = await anns.open(site.url());
    ben = await bens.open(site.url());
    const invite = await run<string>(
      ann,
      `team = await app.create({ name: "Club", token: "${keeper.token()}" }); return await team.invite()`,
    );
    await run(ben, `show((team = await app.join("${invite}")))`);
    await send("hall");
    await shows(ben, "hall1 attic");
    await run(ben, `show(team, "hall")`);
    await shows(ben, "hall attic");
    await until(async () => expect(await unwrittenCount(ben)).toBe(0));
    await send("hall");
    await send("attic");
    await shows(ben, "hall attic1");
  });

  it("shares unwritten marks with another tab, and writes them when the page hides", async () => {
    const other = await bens.open(site.url());
    await run(other, `show((team = await app.resume()))`);
    await shows(other, "hall attic1");
    await run(ben, `show(team, "attic")`);
    await shows(other, "hall attic");
    await other.close();
    await run(
      ben,
      `Object.defineProperty(document, "visibilityState", { value: "hidden", configurable: true });
      document.dispatchEvent(new Event("visibilitychange"));
      delete document.visibilityState;`,
    );
    await until(async () => expect(await unwrittenCount(ben)).toBe(0));
  });

  it("keeps a mark through a reload", async () => {
    await send("attic");
    await send("hall");
    await shows(ben, "hall1 attic");
    await ben.reload();
    await run(ben, `show((team = await app.resume()))`);
    await shows(ben, "hall1 attic");
  });

  it("leaves no mark in the browser after a sign-out", async () => {
    // No timer can write the mark between these two statements.
    const hasLeftMark = await run(
      ben,
      `await team.tables.messages.unread({ by: "room" }).markRead();
      return Object.keys(localStorage).some((key) => key.includes(":marks:") && key.endsWith(":"))`,
    );
    expect(hasLeftMark).toBe(true);
    await run(ben, `await app.account.signOut({ force: true })`);
    expect(await unwrittenCount(ben)).toBe(0);
    expect([...anns.errors, ...bens.errors]).toEqual([]);
  });
});
