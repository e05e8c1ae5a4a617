/** A host for the files of a page, and browsers that visit it and can be killed. */
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { basename, extname, join } from "node:path";
import { build } from "esbuild";
import { chromium, type BrowserContext, type Page } from "playwright-core";
import { afterAll, beforeAll } from "vitest";
import { slimPage } from "../../scripts/bundle/slim-page.ts";
import { ARGUMENTS, CHROMIUM } from "./browser.ts";

/** Leads to this machine, but browsers treat it like `192.168.…`. */
export const INSECURE_HOST = "insecure.test";

const HTML = `<!doctype html><link rel="icon" href="data:,"><script type="module" src="/member.program.js"></script>`;

const TYPES: Readonly<Record<string, string>> = { ".js": "text/javascript", ".css": "text/css" };

/** Serves a page for all tests of the `describe` that creates it. */
export class Site {
  readonly requests: string[] = [];
  /** While this is set, no request gets an answer. */
  isDown = false;
  #port = 0;

  /** Without a folder, it serves member.program.ts. */
  constructor(folder?: string) {
    let files = new Map<string, Uint8Array | string>();
    const server = createServer(({ url = "" }, response) => {
      this.requests.push(url);
      if (this.isDown) return void response.destroy();
      const name = files.has(url.slice(1)) ? url.slice(1) : "index.html";
      response.writeHead(200, { "content-type": TYPES[extname(name)] ?? "text/html" }).end(files.get(name));
    });
    beforeAll(async () => {
      files = folder === undefined ? await programFiles() : filesIn(folder);
      await once(server.listen(0, "127.0.0.1"), "listening");
      this.#port = (server.address() as AddressInfo).port;
    });
    afterAll(() => server.close().closeAllConnections());
  }

  url(host = "localhost"): string {
    return `http://${host}:${this.#port}/`;
  }
}

async function programFiles(): Promise<Map<string, Uint8Array | string>> {
  const { outputFiles } = await build({
    entryPoints: [join(import.meta.dirname, "member.program.ts")],
    conditions: ["@lattice/source"],
    plugins: [slimPage],
    bundle: true,
    splitting: true,
    format: "esm",
    outdir: "page",
    write: false,
  });
  const scripts = outputFiles.map(({ path, contents }) => [basename(path), contents] as const);
  return new Map<string, Uint8Array | string>([["index.html", HTML], ...scripts]);
}

function filesIn(folder: string): Map<string, Uint8Array> {
  return new Map(readdirSync(folder).map((name) => [name, readFileSync(join(folder, name))]));
}

/** A browser with its own data, which outlives its processes. */
export class Profile {
  /** Uncaught errors of its pages. */
  readonly errors: string[] = [];
  readonly #canGoOffline: boolean;
  #directory = "";
  #context: BrowserContext | undefined;

  /** Chromium's offline mode lets UDP pass, so a browser that can go offline has only WebSocket. */
  constructor({ canGoOffline = false } = {}) {
    this.#canGoOffline = canGoOffline;
    beforeAll(() => void (this.#directory = mkdtempSync(join(tmpdir(), "lattice-chromium-"))));
    afterAll(async () => {
      await this.close();
      rmSync(this.#directory, { recursive: true, force: true, maxRetries: 5 });
    });
  }

  /** Starts the browser if it does not run. */
  async open(url: string, { isOffline = false } = {}): Promise<Page> {
    this.#context ??= await chromium.launchPersistentContext(this.#directory, {
      executablePath: CHROMIUM,
      headless: true,
      offline: isOffline,
      args: [...ARGUMENTS, `--host-resolver-rules=MAP ${INSECURE_HOST} 127.0.0.1`, "--no-proxy-server"],
    });
    const page = await this.#context.newPage();
    page.on("pageerror", (error) => this.errors.push(error.stack ?? error.message));
    if (this.#canGoOffline) await page.addInitScript("delete WebTransport; delete RTCPeerConnection;");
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
