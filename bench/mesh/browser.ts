/** Measures a page that is a member, in Chromium: its size, its first sync, its start and its writes. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { openMap } from "@lattice/runtime";
import type { Page } from "playwright-core";
import { CHROMIUM } from "../chromium.ts";
import { timedIn, withPage } from "../member-page.ts";
import { pageSize } from "../page-size.ts";
import { median, perSecond, rate, report } from "../report.ts";
import { withScratch } from "../scratch.ts";

const COUNT = 10_000;
const GROUP_COUNT = 20;
const PUT_COUNT = 200;
const ROUNDS = 7;

export async function benchBrowser(): Promise<void> {
  const { atOnce, onDemand } = await pageSize(
    join(import.meta.dirname, "../../packages/sdk/browser/test/page.program.ts"),
  );
  report("a page that is a member, gzipped", `${(atOnce / 1000).toFixed(1)} kB`, "none");
  report("  files, the past and other carriers, on demand", `${(onDemand / 1000).toFixed(1)} kB`, "none");
  if (!existsSync(CHROMIUM)) return console.log(`there is no Chromium at ${CHROMIUM}: set LATTICE_CHROMIUM`);
  await withScratch(async (directory) => {
    await using map = await openMap(join(directory, "node"), {
      listen: [{ host: "127.0.0.1" }],
      browsers: { carriers: ["websocket"] },
      discovery: false,
      portMapping: false,
    });
    for (let from = 0; from < COUNT; from += GROUP_COUNT)
      await Promise.all(
        Array.from({ length: GROUP_COUNT }, (_, at) => map.set(`key/${from + at}`, "v".repeat(100))),
      );
    const invite = await map.invite();
    await withPage(join(directory, "browser"), (page) => measure(page, invite));
  });
}

async function measure(page: Page, invite: string): Promise<void> {
  const count = COUNT.toLocaleString("en");
  const joinMs = await timedIn(page, `notes = await lattice.join("${invite}")`);
  report(`join a store of ${count} writes`, `${joinMs.toFixed(0)} ms`, "none");
  const opens: number[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    await page.evaluate("notes.close()");
    await page.reload();
    const read = `if (!(await notes.has("key/${COUNT - 1}"))) throw new Error("a write is missing")`;
    opens.push(await timedIn(page, `notes = await lattice.open(); ${read}`));
  }
  report(`open ${count} writes after a reload, and read`, `${median(opens).toFixed(0)} ms`, "≤ 300 ms");
  const putMs = await timedIn(
    page,
    `for (let n = 0; n < ${PUT_COUNT}; n++) await notes.put("own/" + n, "v")`,
  );
  report("durable puts in the page, one at a time", rate(perSecond(PUT_COUNT, putMs)), "none");
}
