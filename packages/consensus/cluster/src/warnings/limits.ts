/** When a member warns, and how often. */

/** As in etcd. */
export const SLOW_APPLY_MS = 100;
export const SLOW_REQUEST_MS = 300;
/** The time between two warnings about the same thing. */
export const WARNING_GAP_MS = 1_000;
/** A shorter block of the event loop is normal on a shared machine, whatever the heartbeat interval is. */
export const BLOCKED_MS_MIN = 200;
/** After this many election timeouts, a member that was never connected counts as unreachable. */
export const UNREACHED_TIMEOUTS = 5;
export const LOGGED_KEY_BYTES_MAX = 128;
/** The fields of a request that are searched for its key. */
export const SEARCHED_FIELDS_MAX = 1_024;
