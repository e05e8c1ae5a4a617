/** Measures one library, in a browser of its own. */
import { deepStrictEqual } from "node:assert";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { chromium, type BrowserContext, type Page } from "playwright-core";
import { CHROMIUM } from "../chromium.ts";
import { median } from "../report.ts";
import { withScratch } from "../scratch.ts";
import { listedIds } from "./issues.ts";
import { heapOf, longestTaskMs, processorMs, type Heap } from "./meters.ts";
import type { Typed } from "./pages/run-page.ts";
import { openSite, type Site } from "./site.ts";
import { openTeamNode } from "./team-node.ts";

export const LETTER_PAUSE_MS = 150;
/** Lets a page save, and the browser come to rest. */
const REST_MS = 1_500;

export interface Sizes {
  readonly issueCount: number;
  readonly writeCount: number;
}

export interface Figures extends Typed {
  readonly firstRowsMs: number;
  readonly currentRowsMs: number;
  readonly secondTabMs: number;
  readonly fillTaskMs: number;
  readonly reloadTaskMs: number;
  readonly heap: Heap;
  readonly scriptBytes: number;
}

interface Filled {
  readonly site: Site;
  readonly context: BrowserContext;
  readonly page: Page;
  readonly fillTaskMs: number;
  /** Goes to the page, and checks its rows. By default it waits for the current ones. */
  readonly load: (page: Page, rows?: Rows) => Promise<void>;
}

/** The first rows may be a preview. */
type Rows = "firstRows" | "currentRows";

export function runTurn(
  name: string,
  { rounds, letterCount, ...sizes }: Sizes & { rounds: number; letterCount: number },
): Promise<Figures> {
  return withFilled(name, sizes, async (filled) => {
    const { site, context, page, fillTaskMs, load } = filled;
    const firstRowsMs = await startMs(filled, { page, rounds, rows: "firstRows" });
    const currentRowsMs = await startMs(filled, { page, rounds, rows: "currentRows" });
    const second = await context.newPage();
    const secondTabMs = await startMs(filled, { page: second, rounds, rows: "currentRows" });
    await second.close();
    const reloadTaskMs = await longestTaskMs(context.browser()!, () => load(page).then(() => sleep(REST_MS)));
    const heap = await heapOf(page);
    const typed = await page.evaluate<Typed>(`type(${letterCount}, ${LETTER_PAUSE_MS})`);
    await (await context.newCDPSession(page)).send("Network.clearBrowserCache");
    await page.close();
    const scriptBytes = await site.scriptBytes(async () => await load(await context.newPage(), "firstRows"));
    return { firstRowsMs, currentRowsMs, secondTabMs, fillTaskMs, reloadTaskMs, heap, scriptBytes, ...typed };
  });
}

export function heapAfterReload(name: string, sizes: Sizes): Promise<Heap> {
  return withFilled(name, sizes, async ({ page, load }) => {
    await load(page);
    await sleep(REST_MS);
    return await heapOf(page);
  });
}

/** The median, less that of a page without scripts. */
async function startMs(
  { site, context, load }: Filled,
  { page, rounds, rows }: { page: Page; rounds: number; rows: Rows },
): Promise<number> {
  const timed = async (work: () => Promise<unknown>): Promise<number> => {
    await page.goto(site.emptyUrl);
    await sleep(REST_MS);
    return await processorMs(context.browser()!, work);
  };
  const empty: number[] = [];
  const full: number[] = [];
  for (let round = 0; round < rounds; round++) {
    empty.push(await timed(() => page.goto(`${site.emptyUrl}?again`).then(() => page.evaluate("0"))));
    full.push(await timed(() => load(page, rows)));
    // Or the next load would find no preview.
    await page.evaluate("currentRows");
  }
  await sleep(REST_MS);
  return median(full) - median(empty);
}

function withFilled<T>(name: string, sizes: Sizes, measure: (filled: Filled) => Promise<T>): Promise<T> {
  return withScratch(async (directory) => {
    await using stack = new AsyncDisposableStack();
    const site = stack.use(await openSite(name, directory));
    const team = name === "lattice" ? await openTeamNode(join(directory, "node"), sizes) : undefined;
    stack.defer(async () => await team?.close());
    const context = stack.use(
      await chromium.launchPersistentContext(join(directory, "browser"), {
        executablePath: CHROMIUM,
        args: ["--no-sandbox", "--disable-gpu"],
        // Otherwise the signal would end only the browser.
        handleSIGTERM: false,
      }),
    );
    context.on("weberror", (event) => console.error(`${name}: ${event.error().message}`));
    context.on("console", (line) => line.type() === "warning" && console.error(`${name}: ${line.text()}`));
    const expected = listedIds(sizes.issueCount);
    const check = async (page: Page, rows: string): Promise<void> =>
      deepStrictEqual(await page.evaluate(rows), expected, `${name} shows a wrong list`);
    const page = await context.newPage();
    const source = { count: sizes.issueCount, invite: (await team?.invite()) ?? "" };
    await page.goto(`${site.url}?fill`);
    await sleep(REST_MS);
    const fillTaskMs = await longestTaskMs(context.browser()!, () =>
      check(page, `fill(${JSON.stringify(source)})`),
    );
    await sleep(REST_MS);
    const load = async (into: Page, rows: Rows = "currentRows"): Promise<void> => {
      await into.goto(site.url);
      await check(into, rows);
    };
    return await measure({ site, context, page, fillTaskMs, load });
  });
}
