/** A page in a new Chromium. Its processor time is that of the whole browser. */
import { globSync, readFileSync } from "node:fs";
import { chromium, type Browser } from "playwright-core";
import { processorMs } from "../app/meters.ts";
import type { Source } from "../app/pages/run-page.ts";
import type { Site } from "../app/site.ts";
import { CHROMIUM } from "../chromium.ts";
import { costOf, untilIdle, type Cost, type Meter } from "./meters.ts";
import { assertList } from "./queries.ts";

export interface Tab extends AsyncDisposable {
  /** Joins or imports, and shows the list. */
  fill(source: Source): Promise<Cost & { storageBytes: number }>;
  /** Until the list is current, less the time to load a page without scripts. */
  reload(): Promise<{ ms: number; workerMs: number }>;
  /** Joins a team that the page does not show. */
  joinOther(invite: string): Promise<void>;
}

export async function openTab(site: Site, folder: string): Promise<Tab> {
  const options = { executablePath: CHROMIUM, args: ["--no-sandbox", "--disable-gpu"], handleSIGTERM: false };
  const context = await chromium.launchPersistentContext(folder, options);
  context.on("weberror", (event) => console.error(event.error().message));
  const browser = context.browser()!;
  const page = context.pages()[0]!;
  const meter: Meter = (work) => processorMs(browser, async () => await work());
  let rowCount = 0;
  let ids: string[] = [];
  await page.goto(`${site.url}?fill`);
  return {
    async fill({ count, invite }) {
      rowCount = count;
      await page.evaluate(`prepare(${count})`);
      await untilIdle(meter);
      const call = `fill(${JSON.stringify({ count, invite })})`;
      const cost = await costOf(async () => (ids = await page.evaluate<string[]>(call)), meter);
      assertList(ids, count);
      // While a file of OPFS is open, the estimate includes room that Chromium has only reserved.
      await page.goto(site.emptyUrl);
      await untilIdle(meter);
      const { usage } = await page.evaluate<{ usage: number }>("navigator.storage.estimate()");
      return { ...cost, storageBytes: usage };
    },
    async reload() {
      await page.goto(site.emptyUrl);
      await untilIdle(meter);
      const emptyMs = await meter(() => page.goto(`${site.emptyUrl}?again`).then(() => page.evaluate("0")));
      const [renderers] = await Promise.all([renderersOf(browser), untilIdle(meter)]);
      let workerMs = -workerMsOf(renderers);
      const { ms } = await costOf(async () => {
        await page.goto(site.url);
        ids = await page.evaluate<string[]>("currentRows");
        workerMs += workerMsOf(renderers);
      }, meter);
      assertList(ids, rowCount);
      return { ms: ms - emptyMs, workerMs };
    },
    joinOther: (invite) => page.evaluate(`joinOther(${JSON.stringify(invite)})`),
    [Symbol.asyncDispose]: () => context.close(),
  };
}

async function renderersOf(browser: Browser): Promise<number[]> {
  const session = await browser.newBrowserCDPSession();
  const { processInfo } = await session.send("SystemInfo.getProcessInfo");
  await session.detach();
  return processInfo.filter(({ type }) => type === "renderer").map(({ id }) => id);
}

function workerMsOf(pids: readonly number[]): number {
  let ms = 0;
  for (const thread of globSync(pids.map((pid) => `/proc/${pid}/task/*`)))
    try {
      if (readFileSync(`${thread}/comm`, "utf8").startsWith("DedicatedWorker"))
        ms += Number.parseInt(readFileSync(`${thread}/schedstat`, "utf8"), 10) / 1e6;
    } catch {
      // The thread has just ended, so it is not the worker of the open page.
    }
  return ms;
}
