/** Limits and tuning of handles. */

/** How often a watched status is checked: while a confirmation is expected, and otherwise. */
export const STATUS_BUSY_MS = 100;
export const STATUS_IDLE_MS = 2_000;
/** How long to wait for a child store that has not arrived yet, or for the first answer of a member. */
export const ARRIVAL_WAIT_MS = 5_000;
/** A join waits until the children of its store are listed here, unless it has more than these. */
export const JOIN_CHILD_COUNT_MAX = 16;
/** A wait for a confirmation dials missing members this often. */
export const CONFIRM_ROUND_MS = 30_000;
/** Waits for a confirmation that run at once in one store. Further callers share the next one. */
export const SHARED_WAIT_RUN_COUNT_MAX = 4;
/** The pause after a sync that has not brought everything. */
export const SYNC_AGAIN_MS = 1_000;
/** How long a status shows the warnings of a call that returns none. */
export const RECENT_WARNING_MS = 60_000;
/** How long after its write a watch remembers a notice: two days. A node can repeat it only during the first. */
export const HEARD_NOTICE_MS = 172_800_000;

/** The name of the child that a new team has for its data. */
export const TEAM_CHILD = "data";

/** The chunks of a file that a handle asks for at once. */
export const DOWNLOAD_WINDOW_COUNT = 4;
/** How long a read waits for a node to fetch a chunk that it lacks too. */
export const NODE_FETCH_MS = 10_000;
/** The status of an account reads all its teams, so it follows their writes at most this often. */
export const ACCOUNT_PAUSE_MS = 200;
/** A status names this many of the files that a keeper has no room for. */
export const UNFIT_FILE_COUNT_MAX = 5;
/** The events of a stream that the leader sends ahead of their reader. */
export const STREAM_WINDOW_COUNT = 256;
