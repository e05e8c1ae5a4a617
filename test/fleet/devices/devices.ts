import { join } from "node:path";
import type { BrowserContext } from "playwright-core";
import { afterAll, beforeAll } from "vitest";
import { launchChromium } from "../../harness/launch-chromium.ts";
import { suiteDirectory } from "../../harness/temporary-directory.ts";
import { appPage } from "../../web/page-files.ts";
import { Site } from "../../web/site.ts";
import type { Entrance } from "../../harness/fleet/caddy.ts";
import { Device } from "../../harness/fleet/device.ts";
import { nodeDevice } from "../../harness/fleet/node-device.ts";

export const KINDS = ["page", "node of 0.4", "page of 0.4", "node"] as const;

const PROGRAM = join(import.meta.dirname, "page.program.ts");

/** Makes new devices, for all tests of the `describe` that creates it. */
export class Devices {
  readonly #sites = {
    page: new Site(() => appPage(PROGRAM)),
    "page of 0.4": new Site(() => appPage(PROGRAM, "0.4")),
  };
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
  async open(entrance: Entrance, turn: number): Promise<Device> {
    const kind = KINDS[turn % KINDS.length]!;
    if (kind === "node") return nodeDevice(entrance);
    if (kind === "node of 0.4") return nodeDevice(entrance, "0.4");
    // Such a page has its own storage, which ends with it.
    const page = await this.#chromium.browser()!.newPage();
    await page.goto(this.#sites[kind].url(), { timeout: 0 });
    return new Device(kind, page);
  }
}
