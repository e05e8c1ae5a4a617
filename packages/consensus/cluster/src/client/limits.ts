/** Limits of the client. */

/** The default timeout of a call, as in etcdctl. */
export const CALL_TIMEOUT_MS_DEFAULT = 5_000;
/** How long to wait for a connection before the next member is tried. */
export const CONNECT_TIMEOUT_MS = 1_500;
/** The minimum timeout of an attempt, if other members could answer as well. */
export const ATTEMPT_TIMEOUT_MS = 2_000;
/** The pause after the first round through all members. It doubles with each round. */
export const ROUND_PAUSE_MS_MIN = 20;
export const ROUND_PAUSE_MS_MAX = 500;
/** gRPC's default of 120 s is too long within a cluster. */
export const RECONNECT_BACKOFF_MS_MAX = 500;
/**
 * An idle connection is probed after this time. etcd closes connections that are probed more often than every
 * 5 s.
 */
export const KEEPALIVE_MS = 10_000;
export const KEEPALIVE_TIMEOUT_MS = 3_000;
/** In both directions. Pages of values can be larger than any request. */
export const MESSAGE_BYTES_MAX = 512 << 20;
/** Concurrent writes in sessions. Further writes wait. */
export const SESSION_COUNT_MAX = 128;
/**
 * After this time a member counts as unreachable. It is also the interval at which the status is usually
 * refreshed.
 */
export const STATUS_TIMEOUT_MS = 2_000;
/**
 * Members found through others that are asked as well. More than any cluster has, and few enough to connect
 * to.
 */
export const FOUND_MEMBER_COUNT_MAX = 64;
/** Bytes that a member may send ahead. With the default of 64 KiB, long answers arrive in many small steps. */
export const WINDOW_BYTES = 2 << 20;
/** The largest reply that a node takes when it shows a cluster. Above the 10 MiB that etcd advises for a request. */
export const VIEW_REPLY_BYTES_MAX = 16 << 20;
/** Results in a page of a search. */
export const FOUND_COUNT_MAX = 100;
/** A search first asks for few keys, because their size is unknown, and then for more if they are small. */
export const SEARCH_BATCH_COUNT_MIN = 16;
export const SEARCH_BATCH_COUNT_MAX = 2_000;
export const SEARCH_BATCH_BYTES = 1 << 20;
/** Batches that one call of a search reads. */
export const SEARCH_BATCHES_MAX = 16;
