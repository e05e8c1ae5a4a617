/**
 * Authenticates requests on loopback, and signs browsers in, by login link or token, and out. `Host` must be a
 * loopback name with this server's port.
 *
 * Each browser has a cookie of its own, like a paired device. So signing out ends that cookie and its streams, and no other.
 */
import type { IncomingMessage } from "node:http";
import { advice, say, type Wording } from "@lattice/model";
import type { Endpoint } from "../endpoints.ts";
import { header, requireMethod, sendJson, type Exchange } from "../exchange.ts";
import { COOKIE_S, DEVICES_MAX } from "../limits.ts";
import { HttpError } from "../problem.ts";
import { SESSION_PATH, type Access } from "./access.ts";
import { cookieOf, requireOwnPage } from "./own-page.ts";
import type { PairedDevice, PairedDevices } from "./paired-devices.ts";
import type { Secrets } from "./secrets.ts";

interface LocalAccessOptions {
  readonly port: number;
  readonly secrets: Secrets;
  readonly browsers: PairedDevices;
  readonly wording: Wording | undefined;
  readonly linkCommand: string | undefined;
}

interface Session {
  readonly browser: PairedDevice;
  readonly cookie: string;
}

export class LocalAccess implements Access {
  readonly isLocal = true;
  readonly cookieName: string;
  readonly #wording: Wording | undefined;
  readonly #port: number;
  readonly #secrets: Secrets;
  readonly #browsers: PairedDevices;
  readonly #linkCommand: string | undefined;
  readonly #hosts: ReadonlySet<string>;

  constructor({ port, secrets, browsers, wording, linkCommand }: LocalAccessOptions) {
    this.cookieName = `lattice-${port}`;
    this.#wording = wording;
    this.#port = port;
    this.#secrets = secrets;
    this.#browsers = browsers;
    this.#linkCommand = linkCommand;
    const names = ["localhost", "127.0.0.1", "[::1]"];
    // Clients omit port 80 from `Host`.
    this.#hosts = new Set(names.flatMap((name) => [`${name}:${port}`, ...(port === 80 ? [name] : [])]));
  }

  checkHost({ headers }: IncomingMessage): void {
    if (this.#hosts.has(headers.host?.toLowerCase() ?? "")) return;
    throw new HttpError(
      403,
      "permission-denied",
      `wrong host: use localhost:${this.#port}, 127.0.0.1:${this.#port} or [::1]:${this.#port}`,
    );
  }

  checkCaller(exchange: Exchange): void {
    const session = this.#authenticate(exchange);
    if (session !== undefined && this.#browsers.admit(session.browser, exchange.response))
      this.#setCookie(exchange, session.cookie, COOKIE_S);
  }

  restrict(endpoint: Endpoint): Endpoint {
    // The owner may call everything.
    return endpoint;
  }

  isForSession({ path, query }: Exchange): boolean {
    return path === SESSION_PATH || (path === "/" && query.has("token"));
  }

  answerSession(exchange: Exchange): void {
    if (exchange.path === "/") return this.#followLink(exchange);
    const { request, response } = exchange;
    // The form to sign in shows this. It may have a path, so a proxy must not take it beyond this machine.
    const isProxied = ["forwarded", "x-forwarded-for", "via"].some((name) => name in request.headers);
    if (this.#linkCommand !== undefined && !isProxied)
      response.setHeader("lattice-link-command", encodeURIComponent(this.#linkCommand));
    this.#authenticate(exchange);
    requireMethod(exchange, "GET", "POST", "DELETE");
    if (request.method === "GET") return sendJson(exchange, {});
    if (request.method === "DELETE") this.#signOut(exchange);
    else this.#signIn(exchange);
    response.writeHead(204, { "cache-control": "no-store" }).end();
  }

  /**
   * Handles `/?token=…` with a link's code or the token. Redirects to the page, so that the address bar shows
   * neither.
   */
  #followLink(exchange: Exchange): void {
    requireMethod(exchange, "GET", "HEAD");
    const given = exchange.query.get("token") ?? "";
    const isGood = this.#secrets.isToken(given) || this.#secrets.useCode(given);
    // Browsers may prefetch links, and people open them twice.
    const isRefused = !isGood && this.#sessionOf(exchange) === undefined;
    if (isRefused && header(exchange, "accept")?.includes("text/html") !== true)
      throw this.#unauthenticated("this link was already used or has expired");
    if (isGood) this.#signIn(exchange);
    const location = isRefused ? "/#used-link" : "/";
    exchange.response.writeHead(303, { location, "cache-control": "no-store", "content-length": 0 }).end();
  }

  /** Returns undefined for a caller with the token. */
  #authenticate(exchange: Exchange): Session | undefined {
    const { request } = exchange;
    const { authorization } = request.headers;
    if (authorization !== undefined) {
      const [, token] = /^Bearer +([\w~+/.=-]+)$/i.exec(authorization) ?? [];
      if (token !== undefined && this.#secrets.isToken(token)) return undefined;
      throw this.#unauthenticated("wrong token");
    }
    if (cookieOf(request, this.cookieName) === undefined) throw this.#unauthenticated("no token");
    const session = this.#sessionOf(exchange);
    if (session === undefined) throw this.#unauthenticated("the cookie is invalid");
    requireOwnPage(request);
    return session;
  }

  #sessionOf({ request }: Exchange): Session | undefined {
    const cookie = cookieOf(request, this.cookieName) ?? "";
    const browser = this.#browsers.find(cookie);
    return browser && { browser, cookie };
  }

  /** A browser that is signed in keeps its cookie, because signing out would not end one that it no longer has. */
  #signIn(exchange: Exchange): void {
    this.#setCookie(exchange, this.#sessionOf(exchange)?.cookie ?? this.#newCookie(), COOKIE_S);
  }

  /** Nobody can list or remove browsers, so the one that was away longest makes room. */
  #newCookie(): string {
    const all = this.#browsers.list().sort((a, b) => a.seenMs - b.seenMs);
    if (all.length >= DEVICES_MAX) this.#browsers.remove(all[0]!.id);
    return this.#browsers.add("browser");
  }

  #signOut(exchange: Exchange): void {
    const session = this.#sessionOf(exchange);
    if (session !== undefined) this.#browsers.remove(session.browser.id);
    this.#setCookie(exchange, "", 0);
  }

  #setCookie({ response }: Exchange, value: string, maxAgeS: number): void {
    const cookie = `${this.cookieName}=${value}; Path=/; Max-Age=${maxAgeS}; HttpOnly; SameSite=Strict`;
    response.setHeader("set-cookie", cookie);
  }

  #unauthenticated(what: string): HttpError {
    const link = say(advice("open-web-link", "open the link that the node gives you"), this.#wording);
    return new HttpError(
      401,
      "unauthenticated",
      `${what}: ${link}, or send "Authorization: Bearer" with the content of lattice.token`,
      { "www-authenticate": 'Bearer realm="lattice"' },
    );
  }
}
