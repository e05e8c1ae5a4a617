import { join } from "node:path";
import type { BrowserContext } from "playwright-core";
import { afterAll, beforeAll } from "vitest";
import { launchChromium } from "../../harness/launch-chromium.ts";
import { suiteDirectory } from "../../harness/temporary-directory.ts";
import { appPage } from "../../web/page-files.ts";
import { Site } from "../../web/site.ts";
import type { Entrance } from "../../harness/fleet/caddy.ts";
import { RemoteApp } from "../../harness/fleet/remote-app.ts";
import { nodeDevice } from "../../harness/fleet/node-device.ts";

const PROGRAM = join(import.meta.dirname, "page.program.ts");

/** Makes new devices of today and of the previous release, for all tests of the `describe` that creates it. */
export class Devices {
  readonly kinds: readonly string[] = ["page", "previous node", "previous page", "node"];
  readonly #site = new Site(() => appPage(PROGRAM));
  readonly #previousSite = new Site(() => appPage(PROGRAM, { isPrevious: true }));
  #chromium!: BrowserContext;

  constructor() {
    const directory = suiteDirectory();
    beforeAll(async () => {
      this.#chromium = await launchChromium(directory, {
        isLean: true,
        flags: ["--no-proxy-server", "--ignore-certificate-errors"],
      });
    });
    afterAll(() => this.#chromium.close());
  }

  /** The kinds take turns. */
  async open(entrance: Entrance, turn: number): Promise<RemoteApp> {
    const kind = this.kinds[turn % this.kinds.length]!;
    if (kind === "node") return nodeDevice(entrance);
    if (kind === "previous node") return nodeDevice(entrance, { isPrevious: true });
    const site = kind === "page" ? this.#site : this.#previousSite;
    // Such a page has its own storage, which ends with it.
    const page = await this.#chromium.browser()!.newPage();
    await page.goto(site.url(), { timeout: 0 });
    return new RemoteApp(kind, page);
  }
}
