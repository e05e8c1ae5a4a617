/** Limits of the JSON gateway. */

/** A request in JSON may be this many times as large as in protobuf, because of base64 and field names. */
export const JSON_GROWTH = 2;
/** The incomplete requests of all clients together. */
export const INCOMPLETE_BYTES_MAX = 256 << 20;
/** How long a request may take to arrive. A stream may be silent between its requests. */
export const BODY_TIMEOUT_MS = 60_000;
