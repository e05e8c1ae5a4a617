/** Scrolls the chat of docs/build/queries.md with a mouse wheel. Each test continues from the previous one. */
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
const MESSAGE_COUNT = 500;

const PROGRAM = `
  import { defineApp, table } from "@lattice/app";
  import { useFeed } from "@lattice/react";
  import { StrictMode, Suspense } from "react";
  import { createRoot } from "react-dom/client";
  import { z } from "zod";

  let messages;
  ${new CodeBlocks("queries", {}).find("function Chat")}
  globalThis.app = defineApp({ tables: { messages: table({ room: z.string(), text: z.string() }) } });
  globalThis.show = (team) => {
    messages = team.tables.messages;
    const root = createRoot(document.body.appendChild(document.createElement("main")));
    globalThis.showRoom = (room) => root.render(<StrictMode><Suspense><Chat room={room} /></Suspense></StrictMode>);
    showRoom("hall");
    let key = 0;
    globalThis.showList = (props) => root.render(<StrictMode><Suspense><List key={key++} {...props} /></Suspense></StrictMode>);
  };
  function List({ style, options }) {
    const feed = (globalThis.feed = useFeed(messages, { where: { room: "hall" }, ...options }));
    const rows = feed.rows.map(({ id, text }) => <p key={id} data-row={id} style={{ height: 20 }}>{text}</p>);
    return <section><div ref={feed.scrollRef} style={style}>{rows}</div></section>;
  }`;

/** A turn at the end of the loaded rows moves nothing. */
const LOOKS_PER_TURN_MAX = 30;
/** So many turns in a row that move nothing mean that the wanted row will not come. */
const IDLE_TURNS_MAX = 10;

/** It waits for two frames, in which the browser sends its scroll events. */
const LOOK = `for (const _ of [1, 2]) await new Promise(requestAnimationFrame);
  const frame = document.querySelector("section > div").getBoundingClientRect();
  const [top, bottom] = [Math.max(frame.top, 0), Math.min(frame.bottom, innerHeight)];
  const rows = [...document.querySelectorAll("p")];
  const isVisible = (row) => row.getBoundingClientRect().bottom > top && row.getBoundingClientRect().top < bottom;
  const numbers = (some) => some.map((row) => Number(row.textContent));
  return { all: numbers(rows), visible: numbers(rows.filter(isVisible)) };`;

async function chatPage(): Promise<PageFiles> {
  const files = await bundled({
    stdin: { contents: PROGRAM, loader: "tsx", resolveDir: join(SDK, "react") },
    entryPoints: { "page-worker": join(SDK, "app/src/devices/page-worker.ts") },
    jsx: "automatic",
  });
  return new Map([...files, ["main.js", files.get("stdin.js")!]]);
}

describeInBrowser("a chat", () => {
  const site = new Site(chatPage);
  const keeper = new KeeperForPages();
  const browser = new Profile();
  let page: Page;
  const look = () => run<{ all: number[]; visible: number[] }>(page, LOOK);
  const send = (first: number, last = first) =>
    run(
      page,
      `await team.transaction(() => {
        for (let n = ${first}; n <= ${last}; n++) team.tables.messages.insert({ room: "hall", text: String(n) });
      });
      await team.flush();`,
    );

  /** Each turn of the wheel is less than the box's height, so some row must stay visible unless the list jumps. */
  async function scrollTo(number: number, olderPixels = -350): Promise<void> {
    let before = await look();
    let idleTurns = 0;
    while (!before.visible.includes(number)) {
      await page.mouse.wheel(0, number < before.visible[0]! ? olderPixels : -olderPixels);
      // The browser scrolls on another thread, so a busy one needs further frames. Otherwise two turns would add up.
      let now = await look();
      for (let count = 0; count < LOOKS_PER_TURN_MAX && now.visible[0] === before.visible[0]; count++)
        now = await look();
      const stillVisible = now.visible.filter((each) => before.visible.includes(each));
      expect(stillVisible, `from ${before.visible[0]} to ${now.visible[0]}`).not.toEqual([]);
      expect(now.all).toEqual(now.all.map((_, at) => now.all[0]! - at));
      expect(now.all.length).toBeLessThanOrEqual(300);
      idleTurns = now.visible[0] === before.visible[0] ? idleTurns + 1 : 0;
      expect(idleTurns, `stuck at ${now.visible[0]} on the way to ${number}`).toBeLessThan(IDLE_TURNS_MAX);
      before = now;
    }
  }

  it("scrolls back to the first message without a jump, and stays there when a new one comes", async () => {
    page = await browser.open(site.url());
    // Safari before 27 has no scroll anchoring.
    await page.addStyleTag({ content: "p { margin: 0; flex: 0 0 20px } * { overflow-anchor: none }" });
    await run(
      page,
      `team = await app.create({ name: "Acme", token: "${keeper.token()}" });
      await team.transaction(() => {
        for (let n = 1; n <= ${MESSAGE_COUNT}; n++) team.tables.messages.insert({ room: "hall", text: String(n) });
      });
      await team.flush();
      show(team);`,
    );
    await page.locator("p").first().hover();
    expect((await look()).all).toHaveLength(50);
    await scrollTo(1);
    const { visible } = await look();
    await send(MESSAGE_COUNT + 1);
    expect((await look()).visible).toEqual(visible);
  });

  it("keeps its place if it is dragged to the very bottom, where newer rows load", async () => {
    await run(page, `document.querySelector("section > div").scrollTop = 0`);
    await until(async () => expect((await look()).all[0]).toBe(350));
    expect((await look()).visible).toContain(295);
  });

  it("scrolls to the newest message, and then follows new ones", async () => {
    await scrollTo(MESSAGE_COUNT + 1);
    await run(page, `document.querySelector("section > div").scrollTop = 0`);
    await send(MESSAGE_COUNT + 2);
    const { all, visible } = await look();
    expect([all.length, visible[0]]).toEqual([300, MESSAGE_COUNT + 2]);
  });

  it("jumps to the latest", async () => {
    await run(page, `document.querySelector("section > div").scrollTop = -1e6`);
    await page.getByRole("button").click();
    const { all, visible } = await look();
    expect([all.length, visible[0], browser.errors]).toEqual([50, MESSAGE_COUNT + 2, []]);
  });

  it.each([
    ["one message", 503, 503, "none"],
    ["one message, if the browser anchors too", 504, 504, "auto"],
    ["a burst that fits", 505, 624, "none"],
    ["a burst that does not fit", 625, 1024, "none"],
  ])("stays still while it is scrolled up, beside %s", async (_, first, last, anchoring) => {
    await run(
      page,
      `const box = document.querySelector("section > div");
      box.style.overflowAnchor = "${anchoring}";
      box.scrollTop = Math.min(box.scrollTop, -100);`,
    );
    const { visible } = await look();
    await send(first, last);
    await until(async () => expect((await look()).all[0]).toBeGreaterThanOrEqual(first));
    expect([(await look()).visible, browser.errors]).toEqual([visible, []]);
  });

  it("starts at the newest message of another room", async () => {
    await run(
      page,
      `await team.transaction(() => {
        for (let n = 2001; n <= 2060; n++) team.tables.messages.insert({ room: "yard", text: String(n) });
      });
      showRoom("yard");`,
    );
    await page.getByText("2060").waitFor();
    expect((await look()).visible[0]).toBe(2060);
  });

  const BOX = { height: 400, overflowY: "auto" };
  const UPWARD = { ...BOX, display: "flex", flexDirection: "column-reverse" };
  const SMALL = { pageSize: 5, maxRows: 10 };
  let newest = 1024;

  /** Returns the rows when they have stayed the same for ten frames without a load. */
  async function whenResting(): Promise<Awaited<ReturnType<typeof look>>> {
    await until(async () => {
      const isResting = await run(
        page,
        `const { rows } = feed;
        for (let n = 0; n < 10; n++) await new Promise(requestAnimationFrame);
        return feed.rows === rows && !feed.isLoadingOlder && !feed.isLoadingNewer;`,
      );
      expect(isResting).toBe(true);
    });
    return look();
  }

  async function showList(props: object): Promise<void> {
    await run(page, `globalThis.feed = undefined; scrollTo(0, 0); showList(${JSON.stringify(props)})`);
    await page.waitForFunction("globalThis.feed");
    await page.mouse.move(100, 200);
    await whenResting();
  }

  it.each([
    ["a box that the browser anchors too", { style: { ...BOX, overflowAnchor: "auto" } }],
    ["the page", {}],
  ])("fills %s with small pages, scrolls both ways, and rests", async (_, props) => {
    const olderPixels = 300;
    await showList({ ...props, options: SMALL });
    expect((await look()).visible.length).toBeGreaterThanOrEqual(20);
    await scrollTo(newest - 170, olderPixels);
    const { all, visible } = await whenResting();
    expect(all.length).toBeLessThan(130);
    await send(++newest);
    expect((await whenResting()).visible).toEqual(visible);
    await scrollTo(newest, olderPixels);

    await page.mouse.wheel(0, olderPixels);
    const before = await whenResting();
    await send(newest + 1, (newest += 3));
    expect([(await whenResting()).visible, browser.errors]).toEqual([before.visible, []]);
    await run(page, "feed.showLatest()");
    expect((await whenResting()).visible[0]).toBe(newest);
  });

  it("does not jump if older rows come while a busy page scrolls", async () => {
    await showList({ style: UPWARD });
    // The rows come between two frames, and the page is then busy while the browser scrolls on.
    await run(
      page,
      `const box = document.querySelector("section > div");
        box.addEventListener("scroll", () => setTimeout(feed.loadOlder), { once: true });
        new MutationObserver(() => {
          for (const end = performance.now() + 100; performance.now() < end; );
        }).observe(box, { childList: true });`,
    );
    const session = await page.context().newCDPSession(page);
    const gesture = { x: 100, y: 200, yDistance: 160, speed: 200, gestureSourceType: "mouse" } as const;
    await session.send("Input.synthesizeScrollGesture", gesture);
    await session.detach();
    const { all, visible } = await whenResting();
    expect(visible).toContain(all[15]);
    expect([all.length, browser.errors]).toEqual([100, []]);
  });

  it.each([
    ["upward", UPWARD, -1],
    ["downward", BOX, 1],
  ])("stays still when a hidden row changes its size in a box that flows %s", async (_, style, sign) => {
    await showList({ style });
    const change = (code: string) =>
      run(page, `const box = document.querySelector("section > div"); ${code}`);
    await change(`box.scrollTop = ${sign * 200}`);
    const { visible } = await whenResting();
    await change(`box.firstChild.style.paddingTop = "500px"`);
    expect((await look()).visible).toEqual(visible);
    // The user scrolls by two rows in the same frame.
    await change(`box.scrollTop += ${sign * 40}; box.firstChild.style.paddingTop = "100px"`);
    expect([(await look()).visible, browser.errors]).toEqual([visible.map((each) => each - 2), []]);
  });
});
