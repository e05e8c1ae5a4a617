/** A host for the files of a page, and browsers that visit it and can be killed. */
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { build } from "esbuild";
import { chromium, type BrowserContext, type Page } from "playwright-core";
import { afterAll, beforeAll } from "vitest";
import { ARGUMENTS, CHROMIUM } from "./browser.ts";

/** Leads to this machine, but browsers treat it like `192.168.…`. */
export const INSECURE_HOST = "insecure.test";

const HTML = `<!doctype html><link rel="icon" href="data:,"><script type="module" src="/member.program.js"></script>`;

/** Serves member.program.ts for all tests of the `describe` that creates it. */
export class Site {
  readonly requests: string[] = [];
  #port = 0;

  constructor() {
    const files = new Map<string, Uint8Array>();
    const server = createServer(({ url = "" }, response) => {
      this.requests.push(url);
      const script = files.get(url.slice(1));
      response
        .writeHead(200, { "content-type": script ? "text/javascript" : "text/html" })
        .end(script ?? HTML);
    });
    beforeAll(async () => {
      const { outputFiles } = await build({
        entryPoints: [join(import.meta.dirname, "member.program.ts")],
        conditions: ["@lattice/source"],
        bundle: true,
        splitting: true,
        format: "esm",
        outdir: "page",
        write: false,
      });
      for (const { path, contents } of outputFiles) files.set(basename(path), contents);
      await once(server.listen(0, "127.0.0.1"), "listening");
      this.#port = (server.address() as AddressInfo).port;
    });
    afterAll(() => void server.close().closeAllConnections());
  }

  url(host = "localhost"): string {
    return `http://${host}:${this.#port}/`;
  }
}

/** A browser with its own data, which outlives its processes. */
export class Profile {
  /** Uncaught errors of its pages. */
  readonly errors: string[] = [];
  #directory = "";
  #context: BrowserContext | undefined;

  constructor() {
    beforeAll(() => void (this.#directory = mkdtempSync(join(tmpdir(), "lattice-chromium-"))));
    afterAll(async () => {
      await this.#context?.close();
      rmSync(this.#directory, { recursive: true, force: true, maxRetries: 5 });
    });
  }

  /** Starts the browser if it does not run. */
  async open(url: string): Promise<Page> {
    this.#context ??= await chromium.launchPersistentContext(this.#directory, {
      executablePath: CHROMIUM,
      headless: true,
      args: [...ARGUMENTS, `--host-resolver-rules=MAP ${INSECURE_HOST} 127.0.0.1`, "--no-proxy-server"],
    });
    const page = await this.#context.newPage();
    page.on("pageerror", (error) => this.errors.push(error.stack ?? error.message));
    await page.goto(url);
    return page;
  }

  setOffline(isOffline: boolean): Promise<void> {
    return this.#context!.setOffline(isOffline);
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

/** Runs the body of an async function in the page. Variables that it assigns without `const` stay. */
export function run<T = unknown>(page: Page, body: string): Promise<T> {
  return page.evaluate<T>(`(async () => { ${body} })()`);
}

/** Returns the code and the message of the error that the expression rejects with. */
export function failure(page: Page, expression: string): Promise<string> {
  return run(
    page,
    `try { await ${expression}; return "no error"; } catch (e) { return e.code + ": " + e.message; }`,
  );
}

export async function crash(page: Page): Promise<void> {
  const session = await page.context().newCDPSession(page);
  const crashed = page.waitForEvent("crash");
  session.send("Page.crash").catch(() => undefined);
  await crashed;
}
