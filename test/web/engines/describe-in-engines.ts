import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe } from "vitest";
import { effort } from "../../harness/effort.ts";
import type { Tab } from "../in-tab.ts";
import { chromium } from "./chromium.ts";
import type { Engine, RunningBrowser } from "./engine.ts";
import { firefox } from "./firefox.ts";
import { webkit } from "./webkit.ts";

/** Firefox and WebKit are slow, so most suites use them only in soak. */
const USUAL_ENGINES: readonly Engine[] = effort([chromium], [chromium, firefox, webkit]);

interface SuiteBrowser {
  readonly engine: Engine;
  /** Has its downloads. */
  readonly home: () => string;
  readonly open: (url: string) => Promise<Tab>;
}

/** Runs a suite once for each engine, with one browser. */
export function describeInEngines(
  name: string,
  body: (browser: SuiteBrowser) => void,
  engines = USUAL_ENGINES,
): void {
  for (const engine of engines)
    describe.skipIf(!engine.isInstalled)(`${name} in ${engine.name}`, () => {
      let home = "";
      let running: RunningBrowser | undefined;
      const open = async (url: string): Promise<Tab> => {
        const tab = await running!.newTab();
        await tab.goto(url);
        return tab;
      };
      body({ engine, home: () => home, open });
      // These hooks come last, so that the browser ends before the servers that it uses.
      beforeAll(async () => {
        home = mkdtempSync(join(tmpdir(), "lattice-browser-"));
        running = await engine.start(home);
      });
      afterAll(async () => {
        await running?.close();
        rmSync(home, { recursive: true, force: true, maxRetries: 5 });
      });
    });
}
