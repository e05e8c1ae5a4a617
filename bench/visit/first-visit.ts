/** `pnpm bench visit`: opens an invite in the starter with a new browser, and waits for the first row. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { keeperToken, openKeeper } from "@lattice/runtime/keeper";
import { freePort } from "../../test/harness/free-port.ts";
import { launchChromium } from "../../test/harness/launch-chromium.ts";
import { Line } from "../../test/harness/line.ts";
import { beside } from "../beside.ts";
import { CHROMIUM } from "../chromium.ts";
import { median, report } from "../report.ts";
import { withScratch } from "../scratch.ts";
import { buildStarter, ROUND_TRIP_MS, serveStarter, type Load } from "./starter-site.ts";
import { inviteToTasks, ROW } from "./starter-team.ts";

const TURNS = 5;
const SETTINGS = [
  {
    what: `a first visit, ${ROUND_TRIP_MS} ms to the site and the keeper`,
    keeperTripMs: ROUND_TRIP_MS,
    hasServiceWorker: false,
  },
  {
    what: "the same, while the service worker copies all files",
    keeperTripMs: ROUND_TRIP_MS,
    hasServiceWorker: true,
  },
  { what: "the first, without a delay to the keeper", keeperTripMs: 0, hasServiceWorker: false },
  {
    what: "the first, with 1.6 Mbit/s from the site",
    keeperTripMs: ROUND_TRIP_MS,
    hasServiceWorker: false,
    bytesPerS: 200_000,
  },
];

/** Answers the question before the join at once, so that the time is only that of the app. */
const WATCH = `window.firstRow = new Promise((resolve) =>
  new MutationObserver(() => {
    const name = document.querySelector('[name="personName"]');
    if (name?.value === "") Object.assign(name, { value: "Ann" }).form.requestSubmit();
    if (document.querySelector('${ROW}')) resolve(performance.now());
  }).observe(document, { childList: true, subtree: true }))`;

type Visit = Load & { readonly ms: number };

export async function benchFirstVisit(): Promise<void> {
  if (!existsSync(CHROMIUM)) return console.log(`there is no Chromium at ${CHROMIUM}: set LATTICE_CHROMIUM`);
  await withScratch(async (directory) => {
    const builds: string[] = [];
    for (const checkout of [join(import.meta.dirname, "../.."), beside(".") ?? []].flat())
      builds.push(await buildStarter(checkout, join(directory, String(builds.length))));
    for (const setting of SETTINGS) {
      const visits = builds.map((): Visit[] => []);
      for (let turn = 0; turn < TURNS; turn++)
        for (const [at, built] of builds.entries())
          visits[at]!.push(await withScratch((folder) => visit(built, setting, folder)));
      report(setting.what, summary(visits[0]!), setting.hasServiceWorker ? "none" : "≤ 4 rounds");
      if (visits[1] !== undefined) report("  the other version", summary(visits[1]), "-");
    }
  });
}

async function visit(built: string, setting: (typeof SETTINGS)[number], folder: string): Promise<Visit> {
  const dataDirectory = join(folder, "keeper");
  const port = await freePort();
  const line = new Line(port, setting.keeperTripMs / 2);
  const address = await line.listen();
  try {
    await using _keeper = await openKeeper({
      dataDirectory,
      listen: [{ host: "127.0.0.1", port: 0 }],
      browsers: { port, carriers: ["websocket"] },
      announce: [address],
    });
    const invite = await inviteToTasks(
      join(folder, "owner"),
      keeperToken({ dataDirectory, account: "site" }),
    );
    using site = await serveStarter(built, address, setting);
    await using browser = await launchChromium(join(folder, "browser"), { isLean: true });
    const page = await browser.newPage();
    await page.addInitScript(WATCH);
    await page.goto(`${site.url}#${invite}`, { waitUntil: "commit" });
    return { ms: await page.evaluate<number>("window.firstRow"), ...site.load() };
  } finally {
    line.close();
  }
}

function summary(visits: readonly Visit[]): string {
  const of = (figure: (visit: Visit) => number): string => median(visits.map(figure)).toFixed(0);
  return [
    `${of(({ ms }) => ms)} ms`,
    `${of(({ roundCount }) => roundCount)} rounds`,
    `${of(({ paths }) => paths.length)} requests`,
    `${of(({ bytes }) => bytes / 1000)} kB`,
  ].join(", ");
}
