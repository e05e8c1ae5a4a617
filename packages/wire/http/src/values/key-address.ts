/**
 * Parses `/stores/STORE/keys/KEY`, and `/stores/STORE/keys/?key=HEX`. Browsers drop the keys `.` and `..` from a path,
 * however they are encoded.
 *
 * The web page has the same paths. A browser that navigates gets the page; everything else gets the value.
 */
import { decodePercent, header, malformedPath, type Exchange } from "../exchange.ts";
import { HttpError } from "../problem.ts";

const PATH = /^\/stores\/(.*?)\/keys\/(.*)$/;
const HEX_KEY = /(?<=^[^?]*\/keys\/\?)key=((?:[0-9a-f]{2})*)(?:&|$)/i;

export interface KeyAddress {
  /** Name, id or path. It ends at the first `/keys/`. */
  readonly store: string;
  /** May contain slashes and any bytes. */
  readonly key: Uint8Array;
}

/** Returns undefined if this is not the path of a key. Throws status 400 if it is malformed. */
export function keyAddressOf({ rawPath, request: { url = "" } }: Exchange): KeyAddress | undefined {
  const [, store, key] = PATH.exec(rawPath) ?? [];
  if (store === undefined || key === undefined) return undefined;
  if (store === "") {
    throw new HttpError(
      400,
      "invalid-argument",
      "no store given: the path of a value is /stores/STORE/keys/KEY",
    );
  }
  const hex = key === "" ? HEX_KEY.exec(url)?.[1] : undefined;
  return {
    store: textOf(decodePercent(store)),
    key: hex === undefined ? decodePercent(key) : Buffer.from(hex, "hex"),
  };
}

/**
 * Returns the hash in `?version=HASH` of a read. Throws status 400 for any other query except `?at=TIME`, because an unencoded question
 * mark would silently shorten the key.
 */
export function versionOf({ rawPath, request: { method, url = "" } }: Exchange): string | undefined {
  const rest = PATH.exec(rawPath)?.[2] === "" ? url.replace(HEX_KEY, "") : url;
  if (!url.includes("?") || (rest !== url && rest.endsWith("/keys/?"))) return undefined;
  const [query, version] = /^[^?]*\?(?:version=([0-9a-fA-F]+)|at=[^&]+)$/.exec(rest) ?? [];
  if (query !== undefined && (method === "GET" || method === "HEAD")) return version?.toLowerCase();
  throw new HttpError(
    400,
    "invalid-argument",
    'this path takes no query except ?version=HASH or ?at=TIME for a read: write "?" in a key as %3F',
  );
}

/** Throws status 405 if the request would write to another path of a store, such as `/stores/STORE/KEY`. */
export function requireKeyAddress({ request: { method }, rawPath }: Exchange): void {
  if (method === "GET" || method === "HEAD" || !rawPath.startsWith("/stores/")) return;
  throw new HttpError(
    405,
    "invalid-argument",
    `${method} is not allowed here: the path of a value is /stores/STORE/keys/KEY`,
    { allow: "GET, HEAD" },
  );
}

/**
 * Browsers without `Sec-Fetch-Dest` are recognized by their `Accept`. A download looks like a navigation in Firefox and
 * WebKit, so it names a version, which the page has no path for.
 */
export function isNavigation(exchange: Exchange): boolean {
  const { method } = exchange.request;
  if ((method !== "GET" && method !== "HEAD") || exchange.query.has("version")) return false;
  const destination = header(exchange, "sec-fetch-dest");
  if (destination !== undefined) return destination === "document";
  return header(exchange, "accept")?.includes("text/html") === true;
}

function textOf(bytes: Uint8Array): string {
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(bytes);
  } catch {
    throw malformedPath();
  }
}
