/** Measures how soon the page of a node shows its answer on a slow line, with an empty cache. */
import { existsSync } from "node:fs";
import { chromium, type BrowserContext } from "playwright-core";
import { Daemon } from "../test/harness/daemons/daemon.ts";
import { CHROMIUM } from "./chromium.ts";
import { median, report } from "./report.ts";
import { withScratch } from "./scratch.ts";

const LINE = { offline: false, latency: 400, downloadThroughput: 50_000, uploadThroughput: 50_000 };
const ROUNDS = 5;

/** Resolves to the time at which the first sentence of a view is in the document. */
const WATCH = `window.firstContent = new Promise((resolve) =>
  new MutationObserver(() => document.querySelector(".lead h2") && resolve(performance.now()))
    .observe(document, { childList: true, subtree: true }))`;

export async function benchFirstContent(): Promise<void> {
  if (!existsSync(CHROMIUM)) return console.log(`there is no Chromium at ${CHROMIUM}: set LATTICE_CHROMIUM`);
  await withScratch(async (directory) => {
    const daemon = new Daemon({ directory, hasPage: true });
    const run = async (...words: string[]): Promise<string> => (await daemon.runProcess(words)).out.trim();
    await daemon.start();
    try {
      await run("node", "set-name", "ada");
      const id = (await run("store", "create", "notes", "--root")).replaceAll("-", "");
      await run("put", "hello", "world");
      await using browser = await chromium.launch({ executablePath: CHROMIUM, args: ["--disable-gpu"] });
      const context = await browser.newContext();
      const link = await run("node", "link");
      await (await context.newPage()).goto(link);
      const { origin } = new URL(link);
      report("the home page at 400 ms and 50 kB/s", await timeOf(context, origin), "≤ 2.5 s");
      report("  a link to the keys of a store", await timeOf(context, `${origin}/stores/${id}`), "none");
    } finally {
      await daemon.stop();
    }
  });
}

async function timeOf(context: BrowserContext, url: string): Promise<string> {
  const times: number[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    await using page = await context.newPage();
    const session = await context.newCDPSession(page);
    await session.send("Network.enable");
    await session.send("Network.clearBrowserCache");
    await session.send("Network.emulateNetworkConditions", LINE);
    await page.addInitScript(WATCH);
    await page.goto(url, { waitUntil: "commit" });
    times.push(await page.evaluate<number>("window.firstContent"));
  }
  return `${(median(times) / 1000).toFixed(2)} s`;
}
