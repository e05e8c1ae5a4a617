/** Limits of the HTTP server. */
import { DAY_MS, HOUR_MS, MINUTE_MS } from "@lattice/model/internal/time-units";
import { MESSAGE_BYTES_MAX } from "@lattice/rpc";

/** Largest binary body: the largest message. */
export const BINARY_BYTES_MAX = MESSAGE_BYTES_MAX;
/** Largest JSON body: the largest message in base64, with room for field names. */
export const JSON_BYTES_MAX = (MESSAGE_BYTES_MAX / 2) * 3;
/** How much of a rejected body is read and discarded. */
export const DISCARD_BYTES_MAX = 16 << 20;
/** Longest request target: path and query, including a message in the query. */
export const TARGET_LENGTH_MAX = 12 << 10;
export const HEADERS_BYTES_MAX = 16 << 10;
/** Maximum number of open connections; further ones are closed immediately. */
export const CONNECTIONS_MAX = 1024;
/** Files that are being received at once. Each holds a few chunks in memory. */
export const UPLOADS_MAX = 16;
/** Backups that are being prepared or downloaded, together with those whose outcome is remembered. */
export const BACKUPS_MAX = 16;
/** Timeout for receiving a whole request. */
export const REQUEST_ARRIVES_MS = MINUTE_MS;
/** How long an idle connection stays open. */
export const KEEP_ALIVE_MS = 30_000;
/** Longest timeout that a caller can request. */
export const TIMEOUT_MS_MAX = DAY_MS;
/** How long browsers wait before they reconnect to a stream. */
export const RECONNECT_MS = 1_000;
/** How long `close` waits for clients to receive pending responses. */
export const CLOSE_GRACE_MS = 1_000;
/** How long a login link is valid, and how many can be valid at the same time. */
export const LINK_MS = DAY_MS;
export const LINKS_MAX = 64;
/** Lifetime of the browser's cookie. */
export const COOKIE_S = 90 * 24 * 60 * 60;
/** Random bytes in the code of a login link. */
export const SECRET_BYTES = 32;
/** A pairing code: its length, its lifetime, and the wrong tries that end it. */
export const PAIRING_DIGITS = 8;
export const PAIRING_MS = 5 * MINUTE_MS;
export const PAIRING_TRIES_MAX = 5;
/** Largest body of a request to pair. */
export const PAIRING_BYTES_MAX = 1024;
export const DEVICES_MAX = 64;
export const DEVICE_NAME_LENGTH_MAX = 64;
/** How often an active device's cookie is renewed and its last visit is saved. */
export const DEVICE_RENEWAL_MS = HOUR_MS;
/** How often the TLS certificate is loaded again. */
export const CERTIFICATE_CHECK_MS = HOUR_MS;
/** Maximum total size of the web page's files, which are kept in memory. */
export const PAGE_BYTES_MAX = 64 << 20;

/** Limits that tests and applications can change. */
export interface HttpLimits {
  /** Timeout for receiving the headers of a request, and the interval of the check for it. */
  readonly headArrivesMs: number;
  /** Total size of all bodies that are being received. */
  readonly bodiesBytesMax: number;
  /** Maximum number of running calls, including open streams. */
  readonly callsMax: number;
  /**
   * Interval of heartbeats on idle streams. Browsers and proxies close idle connections after 30 s or more.
   */
  readonly heartbeatMs: number;
  /** How long a client may leave a stream unread before it is disconnected. */
  readonly stallMs: number;
}

export const HTTP_LIMITS: HttpLimits = {
  headArrivesMs: 10_000,
  bodiesBytesMax: 64 << 20,
  callsMax: 512,
  heartbeatMs: 15_000,
  stallMs: 120_000,
};
