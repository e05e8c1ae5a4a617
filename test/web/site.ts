/** A host for the files of a page, and browsers that visit it and can be killed. */
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { basename, extname, join } from "node:path";
import { build } from "esbuild";
import type { BrowserContext, Page } from "playwright-core";
import { afterAll, beforeAll } from "vitest";
import { launchChromium } from "./launch-chromium.ts";

/** Leads to this machine, but browsers treat it like `192.168.…`. */
export const INSECURE_HOST = "insecure.test";

/** The page at this path has no origin, so that it cannot store data. */
export const SANDBOXED_PATH = "sandboxed";

/** `@lattice/browser` as it is published. */
const BUNDLE = join(import.meta.dirname, "../../packages/browser/dist/page/index.js");

const HTML = `<!doctype html><link rel="icon" href="data:,"><script type="module" src="/member.program.js"></script>`;

const TYPES: Readonly<Record<string, string>> = { ".js": "text/javascript", ".css": "text/css" };

/** Serves a page for all tests of the `describe` that creates it. */
export class Site {
  readonly requests: string[] = [];
  /** While this is set, no request gets an answer. */
  isDown = false;
  /** Requests for these paths get no answer. */
  blocked: RegExp | undefined;
  /** A content security policy for all files. */
  policy: string | undefined;
  #port = 0;
  #files = new Map<string, Uint8Array | string>();

  /** Without a folder, it serves member.program.ts. */
  constructor(folder?: string) {
    const server = createServer(({ url = "" }, response) => {
      this.requests.push(url);
      if (this.isDown || this.blocked?.test(url) === true) return void response.destroy();
      const path = url.slice(1).split("?", 1)[0]!;
      const name = this.#files.has(path) ? path : "index.html";
      if (this.policy !== undefined) response.setHeader("content-security-policy", this.policy);
      if (url === `/${SANDBOXED_PATH}`)
        response.setHeader("content-security-policy", "sandbox allow-scripts");
      response
        .writeHead(200, {
          "content-type": TYPES[extname(name)] ?? "text/html",
          "access-control-allow-origin": "*",
        })
        .end(this.#files.get(name));
    });
    beforeAll(async () => {
      if (folder === undefined) await this.deploy();
      else this.#files = filesIn(folder);
      await once(server.listen(0, "127.0.0.1"), "listening");
      this.#port = (server.address() as AddressInfo).port;
    });
    afterAll(() => server.close().closeAllConnections());
  }

  /** Serves member.program.ts with this bundle of `@lattice/browser`. */
  async deploy(bundle = BUNDLE): Promise<void> {
    this.#files = await programFiles(bundle);
  }

  deployFolder(folder: string): void {
    this.#files = filesIn(folder);
  }

  url(host = "localhost"): string {
    return `http://${host}:${this.#port}/`;
  }
}

async function programFiles(bundle: string): Promise<Map<string, Uint8Array | string>> {
  const { outputFiles } = await build({
    entryPoints: ["member.program.ts", ...(bundle === BUNDLE ? ["worker.program.ts"] : [])].map((name) =>
      join(import.meta.dirname, name),
    ),
    conditions: ["@lattice/source"],
    plugins: [
      {
        name: "bundle",
        setup: (bundler) =>
          bundler.onResolve({ filter: /browser\/src\/\w+\.ts$/ }, ({ path }) => ({
            path: path.endsWith("/index.ts") ? bundle : join(bundle, "..", `${basename(path, ".ts")}.js`),
          })),
      },
    ],
    target: "es2022",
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
  const names = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((name) =>
    statSync(join(folder, name)).isFile(),
  );
  return new Map(names.map((name) => [name, readFileSync(join(folder, name))]));
}

interface ProfileOptions {
  /** Chromium's offline mode lets UDP pass, so a browser that can go offline has only WebSocket. */
  readonly canGoOffline?: boolean;
  /** What the user has chosen in the settings. */
  readonly preferences?: object;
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
      mkdirSync(join(this.#directory, "Default"));
      writeFileSync(join(this.#directory, "Default/Preferences"), JSON.stringify(options.preferences ?? {}));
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
