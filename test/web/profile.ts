/** Browsers that keep their data, and can be killed. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { BrowserContext, Page } from "playwright-core";
import { afterAll, beforeAll } from "vitest";
import { launchChromium } from "../harness/launch-chromium.ts";
import { INSECURE_HOST } from "./site.ts";

interface ProfileOptions {
  /** Chromium's offline mode lets UDP pass, so a browser that can go offline has only WebSocket. */
  readonly canGoOffline?: boolean;
  /** Needed for settings and permissions. */
  readonly isFull?: boolean;
  readonly flags?: () => readonly string[];
}

/** A browser with its own data, which outlives its processes. */
export class Profile {
  /** Uncaught errors of its pages. */
  readonly errors: string[] = [];
  readonly #options: ProfileOptions;
  #directory = "";
  #context: BrowserContext | undefined;

  constructor(options: ProfileOptions = {}) {
    this.#options = options;
    beforeAll(() => {
      this.#directory = mkdtempSync(join(tmpdir(), "lattice-chromium-"));
    });
    afterAll(async () => {
      await this.close();
      rmSync(this.#directory, { recursive: true, force: true, maxRetries: 5 });
    });
  }

  /** Starts the browser if it does not run. */
  async open(url: string, { isOffline = false } = {}): Promise<Page> {
    this.#context ??= await launchChromium(this.#directory, {
      offline: isOffline,
      isLean: this.#options.isFull !== true,
      flags: [
        `--host-resolver-rules=MAP ${INSECURE_HOST} 127.0.0.1`,
        "--no-proxy-server",
        ...(this.#options.flags?.() ?? []),
      ],
    });
    const page = await this.#context.newPage();
    page.on("pageerror", (error) => this.errors.push(error.stack ?? error.message));
    if (this.#options.canGoOffline === true)
      await page.addInitScript("delete WebTransport; delete RTCPeerConnection;");
    await page.goto(url);
    return page;
  }

  setOffline(isOffline: boolean): Promise<void> {
    return this.#context!.setOffline(isOffline);
  }

  async close(): Promise<void> {
    await this.#context?.close();
    this.#context = undefined;
  }

  /** Ends all processes of this browser with SIGKILL. */
  async kill(): Promise<void> {
    const context = this.#context!;
    const session = await context.browser()!.newBrowserCDPSession();
    const { processInfo } = await session.send("SystemInfo.getProcessInfo");
    const closed = context.waitForEvent("close");
    for (const { id } of processInfo) {
      try {
        process.kill(id, "SIGKILL");
      } catch {
        // It has ended with its parent.
      }
    }
    await closed;
    this.#context = undefined;
  }
}

export async function crash(page: Page): Promise<void> {
  const session = await page.context().newCDPSession(page);
  const crashed = page.waitForEvent("crash");
  session.send("Page.crash").catch(() => undefined);
  await crashed;
}
