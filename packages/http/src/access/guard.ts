/**
 * Authenticates requests. Every web page in the user's browser can reach a node on loopback, so a request
 * must prove that it knows the token and that it does not come from another page.
 *
 * Invariants
 *  1. `Host` must be a loopback name with this server's port. This prevents DNS rebinding.
 *  2. `Origin`, if present, must match `Host`. There is no CORS, so other pages cannot read responses.
 *  3. A cookie counts only if `Sec-Fetch-Site`, `Origin` or `Referer` shows that the request comes from the
 *     node's own page. Browsers send cookies to all ports of a host, and other programs on this machine may
 *     serve pages, too. The token needs no such check, because browsers never add it on their own.
 *     WebKit sends none of the three with a download, so a read that names the whole hash of a version passes
 *     without them. No other page can guess that hash, or the id of a backup.
 */
import type { IncomingMessage } from "node:http";
import { advice, say, type Wording } from "@lattice/model";
import { HttpError } from "../problem.ts";
import type { Secrets } from "./secrets.ts";

const DOWNLOAD = /^\/(stores\/[^?]+\/keys\/[^?]+\?version=[0-9a-f]{64}|api\/backups\/[0-9a-f]{64}\/file)$/;

export class Guard {
  readonly wording: Wording | undefined;
  readonly #port: number;
  readonly #secrets: Secrets;
  readonly #hosts: ReadonlySet<string>;

  constructor({ port, secrets, wording }: { port: number; secrets: Secrets; wording?: Wording | undefined }) {
    this.wording = wording;
    this.#port = port;
    this.#secrets = secrets;
    const names = ["localhost", "127.0.0.1", "[::1]"];
    // Clients omit port 80 from `Host`.
    this.#hosts = new Set(names.flatMap((name) => [`${name}:${port}`, ...(port === 80 ? [name] : [])]));
  }

  get cookieName(): string {
    return `lattice-${this.#port}`;
  }

  /** Applies to every request. Throws status 403. */
  checkHost({ headers }: IncomingMessage): void {
    if (this.#hosts.has(headers.host?.toLowerCase() ?? "")) return;
    throw new HttpError(
      403,
      "permission-denied",
      `wrong host: use localhost:${this.#port}, 127.0.0.1:${this.#port} or [::1]:${this.#port}`,
    );
  }

  /** Applies to every request. Throws status 403. */
  checkOrigin(request: IncomingMessage): void {
    const { origin } = request.headers;
    if (origin !== undefined && !this.#isOwnOrigin(request, origin)) throw foreign();
    const site = request.headers["sec-fetch-site"];
    if (site === undefined || site === "same-origin" || site === "none") return;
    // Links from other pages to this one are allowed.
    const isNavigation = request.headers["sec-fetch-mode"] === "navigate";
    const isDocument = request.headers["sec-fetch-dest"] === "document" && request.method === "GET";
    if (!(isNavigation && isDocument)) throw foreign();
  }

  /**
   * Applies to everything that needs authentication. Throws status 401, or 403 if another page sent the
   * cookie.
   */
  checkCaller(request: IncomingMessage): void {
    const { authorization } = request.headers;
    if (authorization !== undefined) {
      const [, token] = /^Bearer +([\w~+/.=-]+)$/i.exec(authorization) ?? [];
      if (token !== undefined && this.#secrets.isToken(token)) return;
      throw this.#unauthenticated("wrong token");
    }
    const cookie = this.#cookieOf(request);
    if (cookie === undefined) throw this.#unauthenticated("no token");
    if (!this.#secrets.isCookie(cookie)) throw this.#unauthenticated("the cookie is invalid");
    if (!this.#comesFromOwnPage(request)) throw foreign();
  }

  #unauthenticated(what: string): HttpError {
    const link = say(advice("open-web-link", "open the link that the node gives you"), this.wording);
    return new HttpError(
      401,
      "unauthenticated",
      `${what}: ${link}, or send "Authorization: Bearer" with the content of lattice.token`,
      { "www-authenticate": 'Bearer realm="lattice"' },
    );
  }

  hasCookie(request: IncomingMessage): boolean {
    const cookie = this.#cookieOf(request);
    return cookie !== undefined && this.#secrets.isCookie(cookie);
  }

  #cookieOf({ headers }: IncomingMessage): string | undefined {
    for (const pair of (headers.cookie ?? "").split(";")) {
      const [name, ...value] = pair.trim().split("=");
      if (name === this.cookieName) return value.join("=");
    }
    return undefined;
  }

  #comesFromOwnPage(request: IncomingMessage): boolean {
    const { origin, referer } = request.headers;
    const site = request.headers["sec-fetch-site"];
    // "none" means that the user typed the address or opened a bookmark.
    if (site !== undefined) return site === "same-origin" || site === "none";
    if (origin !== undefined) return this.#isOwnOrigin(request, origin);
    if (referer === undefined) return request.method === "GET" && DOWNLOAD.test(request.url ?? "");
    return URL.canParse(referer) && this.#isOwnOrigin(request, new URL(referer).origin);
  }

  #isOwnOrigin({ headers }: IncomingMessage, origin: string): boolean {
    return origin.toLowerCase() === `http://${headers.host?.toLowerCase()}`;
  }
}

function foreign(): HttpError {
  return new HttpError(
    403,
    "permission-denied",
    "other web pages cannot use this node: open the page that it serves",
  );
}
