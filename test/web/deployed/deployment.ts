/** The built starter and its keeper behind Caddy, which runs the files of the starter's README and the keeper's manual. */
import { once } from "node:events";
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type IncomingHttpHeaders, type IncomingMessage, type ServerResponse } from "node:http";
import { request, type RequestOptions } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { afterAll, beforeAll } from "vitest";
import { signUp } from "../../../apps/create/template/server/sign-up.ts";
import { buildTemplate } from "../../../apps/create/test/build-template.ts";
import { runCaddy, type Caddy } from "../../harness/caddy.ts";
import { freePort } from "../../harness/free-port.ts";
import type { KeeperForPages } from "../keeper-for-pages.ts";

const ROOT = join(import.meta.dirname, "../../..");
const REPORTER = `addEventListener("securitypolicyviolation", ({ effectiveDirective, blockedURI, sourceFile }) =>
  fetch("/api/violation", { method: "POST", keepalive: true, headers: { violation: [effectiveDirective, blockedURI, sourceFile].join(" ") } }));`;

interface Answer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  /** As it was sent, so it may be compressed. */
  readonly body: Buffer;
}

/** Starts a keeper for all tests of the `describe`, which announces the address and trusts a proxy on the loopback. */
type KeeperBehindProxy = (address: () => Promise<string>) => Pick<KeeperForPages, "dataDirectory" | "port">;

/** For all tests of the `describe` that creates it. Each device has a port, so browsers keep their data apart. */
export class Deployment<Device extends string> {
  /** Pages and their workers have reported these violations of the content security policy. */
  readonly violations: string[] = [];
  /** The folder of the build. */
  dist = "";
  readonly #hosts = new Map<Device, string>();
  readonly #api = createServer();
  #directory = "";
  #keeperHost = "";
  #sites = "";
  #caddy: Caddy | undefined;

  constructor(devices: readonly Device[], startKeeper: KeeperBehindProxy) {
    const keeper = startKeeper(async () => {
      this.#keeperHost = `127.0.0.1:${await freePort()}`;
      return `wss://${this.#keeperHost}/sync`;
    });
    beforeAll(async () => {
      this.#directory = mkdtempSync(join(tmpdir(), "lattice-deployed-"));
      this.dist = join(this.#directory, "site");
      await buildTemplate(this.dist);
      addReporter(this.dist);
      for (const device of devices) this.#hosts.set(device, `localhost:${await freePort()}`);
      this.#sites = ["apps/create/template/README.md", "docs/run/start-a-keeper.md"]
        .map(caddyfileIn)
        .join("\n")
        .replace(":8787", `:${await this.#serveApi(keeper.dataDirectory)}`)
        .replace(":7421", `:${keeper.port}`)
        .replace("/srv/my-app/dist", this.dist)
        .replace("app.example.org", [...this.#hosts.values()].join(", "))
        .replaceAll("keeper.example.org", this.#keeperHost);
      await this.start();
    });
    afterAll(async () => {
      await this.stop();
      this.#api.close().closeAllConnections();
      rmSync(this.#directory, { recursive: true, force: true });
    });
  }

  /** `link` is a path, or a link that another device has made. */
  url(device: Device, link = "/"): string {
    return `https://${this.#hosts.get(device)}${link.replace(/^https:\/\/[^/]+/, "")}`;
  }

  async start(): Promise<void> {
    const urls = [this.#keeperHost, ...this.#hosts.values()].map((host) => `https://${host}`);
    this.#caddy = await runCaddy({ directory: this.#directory, sites: this.#sites, urls });
  }

  /** Stops only Caddy. */
  async stop(): Promise<void> {
    await this.#caddy?.[Symbol.asyncDispose]();
  }

  async ask(path: string, options: RequestOptions = {}): Promise<Answer> {
    const [device] = this.#hosts.keys();
    const ca = readFileSync(this.#caddy!.authority);
    const sent = request(this.url(device!, path), { ca, agent: false, ...options }).end();
    const [response] = (await once(sent, "response")) as [IncomingMessage];
    return { status: response.statusCode!, headers: response.headers, body: await buffer(response) };
  }

  async #serveApi(keeperDirectory: string): Promise<number> {
    const answer = signUp({ keeperDirectory });
    const port = await freePort();
    this.#api.on("request", (asked, response) =>
      answer(asked, response, () => this.#answerTest(asked, response)),
    );
    await once(this.#api.listen(port, "127.0.0.1"), "listening");
    return port;
  }

  #answerTest({ url, headers }: IncomingMessage, response: ServerResponse): void {
    if (url === "/api/violation") this.violations.push(String(headers["violation"]));
    else response.statusCode = 404;
    response.end();
  }
}

function caddyfileIn(document: string): string {
  return /```caddyfile\n(.*?)```/s.exec(readFileSync(join(ROOT, document), "utf8"))![1]!;
}

/** Not every driver can run a script before those of a page or a worker, so the files load it. */
function addReporter(dist: string): void {
  const edit = (file: string, change: (text: string) => string): void =>
    writeFileSync(join(dist, file), change(readFileSync(join(dist, file), "utf8")));
  writeFileSync(join(dist, "reporter.js"), REPORTER);
  edit("index.html", (text) => text.replace("<head>", '<head><script src="/reporter.js"></script>'));
  edit(globSync("assets/page-worker-*.js", { cwd: dist })[0]!, (text) => REPORTER + text);
}
