/** Limits of requests that are not gRPC. */
import { MINUTE_MS } from "@lattice/model/internal/time-units";

/** How long a connection beyond the limit stays open. That is enough for a health check. */
export const SPARE_CONNECTION_MS = 10_000;
/** Requests of a connection that wait for their responses. */
export const PIPELINED_COUNT_MAX = 32;
/** The same as for HTTP/2. */
export const HTTP1_HEADER_BYTES_MAX = 32 << 10;
/** From the start of a connection to the end of the headers of its first request. */
export const FIRST_REQUEST_TIMEOUT_MS = 10_000;
/** From a response to the end of the next request's headers. Longer than the pools of most clients wait. */
export const IDLE_TIMEOUT_MS = 5 * MINUTE_MS;
/** How long a client of HTTP/2 may continue to send a body after its response. */
export const SKIP_BODY_MS = 1_000;
/** After this silence, TCP checks whether the client still exists. */
export const KEEP_ALIVE_MS = MINUTE_MS;
