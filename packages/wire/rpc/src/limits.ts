/** Limits of messages, errors and connections. */

/** Largest request or reply. A page of intentions fits, each with up to 1 MiB of operations. */
export const MESSAGE_BYTES_MAX = 8 << 20;
/** Largest accepted descriptor set: far above any real service, and below the largest message. */
export const DESCRIPTORS_BYTES_MAX = 4 << 20;
/** Longest error message, in characters. */
export const ERROR_TEXT_LENGTH_MAX = 1024;
/** Longest error message in gRPC trailers, where one character can need 12 bytes. */
export const ERROR_TEXT_BYTES_MAX = 4 << 10;
/** Message and details of an error in gRPC trailers. Many clients drop trailers above 8 KiB completely. */
export const ERROR_BYTES_MAX = 7 << 10;
/** How long `close` waits for clients to receive pending replies. */
export const CLOSE_GRACE_MS = 1_000;
/** How long `connect` waits for the program on the socket to speak HTTP/2. A node on a busy machine can take many seconds. */
export const CONNECT_TIMEOUT_MS = 20_000;
/** Longest pause between attempts to reconnect. gRPC's default of 120 s is meant for the internet. */
export const RECONNECT_BACKOFF_MS_MAX = 1_000;
