/**
 * Keeps other web pages out. Every page in the user's browser can send requests to the node.
 *
 * Invariants
 *  1. `Origin`, if present, must match `Host`. There is no CORS, so other pages cannot read responses.
 *  2. A cookie counts only if `Sec-Fetch-Site`, `Origin` or `Referer` shows that the request comes from the
 *     node's own page. Browsers send cookies to all ports of a host, and other programs on this machine may
 *     serve pages, too. The token needs no such check, because browsers never add it on their own.
 *     WebKit sends none of the three with a download, so a read that names the whole hash of a version passes
 *     without them. No other page can guess that hash, or the id of a backup.
 */
import type { IncomingMessage } from "node:http";
import { HttpError } from "../problem.ts";

const DOWNLOAD =
  /^\/(stores\/[^?]+\/keys\/[^?]*\?(key=[0-9a-f]*&)?version=[0-9a-f]{64}|api\/backups\/[0-9a-f]{64}\/file)$/;

/** Applies to every request. Throws status 403. */
export function checkOrigin(request: IncomingMessage): void {
  const { origin } = request.headers;
  if (origin !== undefined && !isOwnOrigin(request, origin)) throw foreign();
  const site = request.headers["sec-fetch-site"];
  if (site === undefined || site === "same-origin" || site === "none") return;
  // Links from other pages to this one are allowed.
  const isNavigation = request.headers["sec-fetch-mode"] === "navigate";
  const isDocument = request.headers["sec-fetch-dest"] === "document" && request.method === "GET";
  if (!(isNavigation && isDocument)) throw foreign();
}

/** Applies to every request that a cookie authenticates. Throws status 403. */
export function requireOwnPage(request: IncomingMessage): void {
  if (!comesFromOwnPage(request)) throw foreign();
}

export function cookieOf({ headers }: IncomingMessage, cookieName: string): string | undefined {
  for (const pair of (headers.cookie ?? "").split(";")) {
    const [name, ...value] = pair.trim().split("=");
    if (name === cookieName) return value.join("=");
  }
  return undefined;
}

function comesFromOwnPage(request: IncomingMessage): boolean {
  const { origin, referer } = request.headers;
  const site = request.headers["sec-fetch-site"];
  // "none" means that the user typed the address or opened a bookmark.
  if (site !== undefined) return site === "same-origin" || site === "none";
  if (origin !== undefined) return isOwnOrigin(request, origin);
  if (referer === undefined) return request.method === "GET" && DOWNLOAD.test(request.url ?? "");
  return URL.canParse(referer) && isOwnOrigin(request, new URL(referer).origin);
}

function isOwnOrigin({ headers, socket }: IncomingMessage, origin: string): boolean {
  const scheme = "encrypted" in socket ? "https" : "http";
  return origin.toLowerCase() === `${scheme}://${headers.host?.toLowerCase()}`;
}

function foreign(): HttpError {
  return new HttpError(
    403,
    "permission-denied",
    "other web pages cannot use this node: open the page that it serves",
  );
}
