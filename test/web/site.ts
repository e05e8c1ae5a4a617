/** A host for the files of a page. */
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { extname } from "node:path";
import { afterAll, beforeAll } from "vitest";
import { memberPage, type PageFiles } from "./page-files.ts";

/** Leads to this machine, but browsers treat it like `192.168.…`. */
export const INSECURE_HOST = "insecure.test";

/** The page at this path has no origin, so that it cannot store data. */
export const SANDBOXED_PATH = "sandboxed";

const TYPES: Readonly<Record<string, string>> = {
  ".js": "text/javascript",
  ".css": "text/css",
  ".svg": "image/svg+xml",
};

/** Serves a page for all tests of the `describe` that creates it. */
export class Site {
  readonly requests: string[] = [];
  /** While this is set, no request gets an answer. */
  isDown = false;
  /** Requests for these paths get no answer. */
  blocked: RegExp | undefined;
  /** A content security policy for all files. */
  policy: string | undefined;
  /** Answers a request before the files do, or calls `next`. */
  serve: (request: IncomingMessage, response: ServerResponse, next: () => void) => void = (_, __, next) =>
    next();
  files: PageFiles = new Map();
  #port = 0;

  constructor(firstFiles: () => PageFiles | Promise<PageFiles> = memberPage) {
    const server = createServer((request, response) => {
      const { url = "" } = request;
      this.requests.push(url);
      if (this.isDown || this.blocked?.test(url) === true) response.destroy();
      else this.serve(request, response, () => sendFile(url, response));
    });
    const sendFile = (url: string, response: ServerResponse): void => {
      const path = url.slice(1).split("?", 1)[0]!;
      const name = this.files.has(path) ? path : "index.html";
      if (this.policy !== undefined) response.setHeader("content-security-policy", this.policy);
      if (url === `/${SANDBOXED_PATH}`)
        response.setHeader("content-security-policy", "sandbox allow-scripts");
      response
        .writeHead(200, {
          "content-type": TYPES[extname(name)] ?? "text/html",
          "access-control-allow-origin": "*",
        })
        .end(this.files.get(name));
    };
    beforeAll(async () => {
      this.files = await firstFiles();
      await once(server.listen(0, "127.0.0.1"), "listening");
      this.#port = (server.address() as AddressInfo).port;
    });
    afterAll(() => server.close().closeAllConnections());
  }

  url(host = "localhost"): string {
    return `http://${host}:${this.#port}/`;
  }
}
