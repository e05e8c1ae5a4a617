/** Gets the rows into Chromium, and asks what its storage then takes. */
import { join } from "node:path";
import { chromium } from "playwright-core";
import type { Source } from "../app/pages/run-page.ts";
import { openSite } from "../app/site.ts";
import { CHROMIUM } from "../chromium.ts";
import { timed } from "../report.ts";
import type { Figures } from "./figures.ts";

export async function inPage(name: string, directory: string, source: Source): Promise<Figures> {
  await using site = await openSite(name, directory);
  const options = { executablePath: CHROMIUM, args: ["--no-sandbox", "--disable-gpu"], handleSIGTERM: false };
  await using context = await chromium.launchPersistentContext(join(directory, "browser"), options);
  const page = await context.newPage();
  await page.goto(site.url);
  const pageJoinMs = await timed(async () => {
    const count = await page.evaluate<number>(`fill(${JSON.stringify(source)})`);
    if (count !== source.count) throw new Error(`${name} has ${count} rows`);
  });
  return {
    pageJoinMs,
    pageBytes: await page.evaluate<number>("navigator.storage.estimate().then(({ usage }) => usage)"),
  };
}
