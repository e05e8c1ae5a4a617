/** On a slow line, the parts of a view arrive one by one. No control may move once it is visible. */
import type { Page, Route } from "playwright-core";
import { beforeAll, describe, expect, it } from "vitest";
import { effort } from "../../harness/effort.ts";
import { until } from "../../harness/until.ts";
import { picture, put } from "./key-page.ts";
import { pageNode } from "../page-node.ts";
import { describeOnScreens } from "./screens.ts";

/** Notes each control whose two edges have both left the place where it first appeared. One that only grows has not moved. */
const WATCH_CONTROLS = `moved = new Set();
  const places = new WeakMap();
  requestAnimationFrame(function look() {
    for (const control of document.querySelectorAll("a, button, input, select, textarea, summary")) {
      if (!control.checkVisibility({ visibilityProperty: true })) continue;
      const now = control.getBoundingClientRect();
      if (!places.has(control)) places.set(control, now);
      const hasLeft = (edge) => Math.abs(now[edge] - places.get(control)[edge]) > 1;
      if (["top", "bottom"].every(hasLeft) || ["left", "right"].every(hasLeft))
        moved.add(control.ariaLabel ?? (control.textContent || control.outerHTML));
    }
    requestAnimationFrame(look);
  });`;

const NEXT_PAINT = "new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))";

const keyPath = (key: string): string => `/stores/TEAM/data/${Buffer.from(key).toString("hex")}`;

/** Each with a text that arrives late. */
const VIEWS = [
  { view: "the home page", path: "/", text: "ann removed ben" },
  { view: "a photo", path: keyPath("photo"), text: "640 × 400" },
  { view: "a conflict", path: keyPath("plan"), text: "The marks show" },
  { view: "the members", path: "/stores/TEAM/members", text: "Invite for one writer" },
];

describeOnScreens(
  "late content",
  (screen) => {
    const ann = pageNode();
    const ben = pageNode();
    const ids = new Map<string, string>();

    beforeAll(async () => {
      const create = async (name: string, ...flags: string[]): Promise<unknown> =>
        ids.set(
          name.toUpperCase(),
          (await ann.answer("store", "create", name, ...flags)).replaceAll("-", ""),
        );
      await ann.answer("node", "set-name", "ann");
      await ben.answer("node", "set-name", "ben");
      await create("team", "--root");
      await put(ann, "photo", picture(640, 0));
      await put(ann, "plan", "beans\npeas");
      await ann.admit(ben);
      await ann.stop();
      await put(ben, "plan", "beans\nleeks");
      await ben.stop();
      await ann.start();
      await put(ann, "plan", "kale\npeas");
      await ben.start();
      await ann.answer("store", "sync");
      await ben.stop();
      await create("diary", "--type", "core:logstore");
      await ann.answer("append", "sowed beans", "--store", "diary");
      await ann.answer("peer", "revoke", "ben", "--yes", "--force");
      await ann.answer("peer", "invite");
      const page = await screen.open(ann);
      // Texts such as "5 s ago" would change their width.
      await page.clock.setFixedTime(Date.now());
      await page.addInitScript(WATCH_CONTROLS);
    });

    describe.each(effort(["oldest"], ["oldest", "newest"]))("with the %s request answered first", (order) => {
      it.each(VIEWS)("moves no control of $view", async ({ path, text }) => {
        const { page } = screen;
        await page.goto("about:blank");
        const held = await holdRequests(page);
        await screen.watched.goTo(path.replace(/[A-Z]+/, (name) => ids.get(name)!));
        const main = page.getByRole("main");
        await until(async () => {
          while (held.length > 0) await answer(order === "newest" ? held.pop()! : held.shift()!);
          const isWhole =
            (await main.getByText(text).first().isVisible()) &&
            (await main.locator("[data-loading]").count()) === 0;
          return isWhole && held.length === 0;
        });
        await page.unrouteAll();
        await page.evaluate(NEXT_PAINT);
        expect(await page.evaluate("[...moved]")).toEqual([]);
      });
    });

    async function answer(route: Route): Promise<void> {
      await route.continue();
      await route.request().response();
      await screen.page.evaluate(NEXT_PAINT);
    }
  },
  { prefersPhone: true },
);

/** Holds back the calls and the code that the page asks for after its start. Polls pass, because they never end. */
async function holdRequests(page: Page): Promise<Route[]> {
  const held = [] as Route[];
  const seen = new Set<string>();
  await page.route(/\/api\/|\/assets\/(?!index-).*\.js$/, async (route) => {
    const name = `${route.request().url()} ${route.request().postData()}`;
    if (seen.has(name)) return await route.continue();
    seen.add(name);
    held.push(route);
  });
  return held;
}
