/** Measures how soon the page of a node shows its answer on a slow line, with an empty cache. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { chromium, type BrowserContext } from "playwright-core";
import { CHROMIUM } from "./chromium.ts";
import { median, report } from "./report.ts";
import { withScratch } from "./scratch.ts";

const LATTICE = join(import.meta.dirname, "../apps/cli/dist/lattice.js");
const LINE = { offline: false, latency: 400, downloadThroughput: 50_000, uploadThroughput: 50_000 };
const ROUNDS = 5;

/** Resolves to the time at which the first sentence of a view is in the document. */
const WATCH = `window.firstContent = new Promise((resolve) =>
  new MutationObserver(() => document.querySelector(".lead h2") && resolve(performance.now()))
    .observe(document, { childList: true, subtree: true }))`;

export async function benchFirstContent(): Promise<void> {
  if (!existsSync(CHROMIUM)) return console.log(`there is no Chromium at ${CHROMIUM}: set LATTICE_CHROMIUM`);
  await withScratch(async (directory) => {
    const env = { ...process.env, LATTICE_DATA: directory, LATTICE_LISTEN: "127.0.0.1", LATTICE_STORE: "" };
    const run = (...words: string[]): string =>
      execFileSync(process.execPath, [LATTICE, ...words], { env, encoding: "utf8" }).trim();
    const daemon = spawn(process.execPath, [LATTICE, "--daemon", "--web", "0"], { env });
    try {
      await once(daemon.stdout, "data");
      run("node", "set-name", "ada");
      const id = run("store", "create", "notes", "--root").replaceAll("-", "");
      run("put", "hello", "world");
      await using browser = await chromium.launch({ executablePath: CHROMIUM, args: ["--disable-gpu"] });
      const context = await browser.newContext();
      const link = run("node", "link");
      await (await context.newPage()).goto(link);
      const { origin } = new URL(link);
      report("the home page at 400 ms and 50 kB/s", await timeOf(context, origin), "≤ 2.5 s");
      report("  a link to the keys of a store", await timeOf(context, `${origin}/stores/${id}`), "none");
    } finally {
      daemon.kill();
      await once(daemon, "exit");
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
