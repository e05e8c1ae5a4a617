/** Tests in Chromium. Without it, they are skipped. */
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { BrowserContext, Locator, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, describe } from "vitest";
import type { Daemon } from "../harness/daemons/index.ts";
import { isSoak } from "../harness/effort.ts";
import { CHROMIUM, launchChromium, type ChromiumOptions } from "../harness/launch-chromium.ts";

const isThere = existsSync(CHROMIUM);

export async function expectShown(locator: Locator): Promise<void> {
  await locator.waitFor();
}

/** Folder for the screenshots in the documentation. Default: none are taken. */
export const pictures = process.env["LATTICE_WEB_PICTURES"];

/** Adds the repetitions that take most of the time: the second screen, the second theme and the whole way of the focus. */
export const isThorough = isSoak || pictures !== undefined;

export function describeInBrowser(name: string, body: () => void): void {
  const title = isThere ? name : `${name} (skipped: there is no Chromium at ${CHROMIUM})`;
  describe.skipIf(!isThere)(title, () => {
    body();
  });
}

/** One browser for all tests of the `describe` that creates it. */
export class Browser {
  #context: BrowserContext | undefined;

  constructor(options: ChromiumOptions = {}) {
    let directory = "";
    beforeAll(async () => {
      directory = mkdtempSync(join(tmpdir(), "lattice-chromium-"));
      this.#context = await launchChromium(directory, {
        viewport: { width: 1200, height: 760 },
        colorScheme: "light",
        isLean: true,
        ...options,
      });
    });
    afterEach(async ({ task }) => {
      if (task.result?.state === "fail") await this.#showWhatIsThere();
    });
    afterAll(async () => {
      await this.#context?.close();
      rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
    });
  }

  /** After a failed test. */
  async #showWhatIsThere(): Promise<void> {
    for (const [at, page] of this.#context!.pages().entries()) {
      const path = join(tmpdir(), `lattice-failed-${process.pid}-${at}.png`);
      await page.screenshot({ path });
      console.log(`${page.url()}: ${path}`);
    }
  }

  async open(): Promise<WatchedPage> {
    return new WatchedPage(await this.#context!.newPage());
  }
}

/** Records unwanted behavior. */
export class WatchedPage {
  readonly page: Page;
  /** Warnings of the browser, errors of scripts, and requests to other servers. */
  readonly complaints: string[] = [];
  #origin = "";

  constructor(page: Page) {
    this.page = page;
    page.on("pageerror", (error) => this.complaints.push(error.message));
    page.on("console", (message) => {
      if (message.type() === "error" || message.type() === "warning") this.#complain(message.text());
    });
    page.on("request", (request) => {
      const { origin, protocol } = new URL(request.url());
      if (protocol.startsWith("http") && origin !== this.#origin)
        this.complaints.push(`request to ${request.url()}`);
    });
  }

  async signIn(node: Daemon): Promise<void> {
    const link = await node.answer("node", "link");
    this.#origin = new URL(link).origin;
    await this.page.goto(link);
    await this.page.locator("#content :is(h1, h2)").first().waitFor();
  }

  /** Opens the page without the token of the link. */
  async goToOrigin(link: string): Promise<void> {
    // The page before may still ask its own origin.
    await this.page.goto("about:blank");
    this.#origin = new URL(link).origin;
    await this.page.goto(this.#origin);
  }

  async goTo(path: string): Promise<void> {
    await this.page.goto(this.#origin + path);
  }

  /** For the documentation. */
  async picture(name: string): Promise<void> {
    if (pictures === undefined) return;
    mkdirSync(pictures, { recursive: true });
    const path = join(pictures, `${name}.png`);
    await this.page.screenshot({ path, animations: "disabled", caret: "hide" });
    // Fewer colors make the file a third as large.
    spawnSync("pngquant", ["--force", "--skip-if-larger", "--output", path, "96", path]);
  }

  /** The page does not cause messages about an unreachable node. */
  #complain(text: string): void {
    if (/net::ERR_|Failed to load resource|ERR_CONNECTION/.test(text)) return;
    this.complaints.push(text);
  }
}
