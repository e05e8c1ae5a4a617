/** Limits of a member. */
import { MINUTE_MS } from "@lattice/model/internal/time-units";

/** A request must fit in a frame of the network, with room to spare. */
export const REQUEST_BYTES_MAX = 32 << 20;
/** Requests share an entry up to this size. A larger one gets its own. */
export const ENTRY_BYTES_MAX = 1 << 20;
/** Entries given to the state machine at once. */
export const APPLY_BYTES = 1 << 20;
/** Queued requests whose results are computed ahead in one turn of the event loop. */
export const FORECAST_PER_STEP = 500;
/** If more requests wait to be proposed, new ones are refused. */
export const QUEUED_REQUESTS_MAX = 100_000;
export const QUEUED_BYTES_MAX = 64 << 20;
/** Pending reads at this member. */
export const WAITING_READS_MAX = 100_000;

/** Entries applied between compactions of the log, like etcd's `--snapshot-count`. */
export const SNAPSHOT_COUNT_DEFAULT = 10_000;
/**
 * Bytes applied between compactions, if reached first. These entries and the changes that they made are in
 * memory.
 */
export const SNAPSHOT_BYTES = 4 << 20;
/** The log is also compacted if the state machine has this much in memory, because a small request can change a lot. */
export const PENDING_BYTES_MAX = 24 << 20;
/** Kept before a snapshot for followers that are slightly behind. */
export const TAIL_COUNT = 5000;
export const TAIL_BYTES = 8 << 20;

/** How much later a follower without waiting clients learns the commit index. */
export const COMMIT_DELAY_MS = 2;
/** A follower that is not needed for a majority gets new entries at most this often. */
export const SPARE_BATCH_MS = 5;
/** Such a follower gets entries without delay for this long after a client has waited there. */
export const WANTED_MS = 100;

/** A piece of the state in a snapshot. */
export const PIECE_BYTES_MAX = 64 << 20;
/** Bytes read from a snapshot file at once. */
export const READ_BYTES = 1 << 20;
/** A snapshot that is being sent has a checksum for each block of this size. */
export const CHECKED_BLOCK_BYTES = 64 << 10;
export const SNAPSHOT_RETRY_MS = 1000;
/**
 * After this many election timeouts, a silent follower gets no snapshot, so that the log can be compacted.
 */
export const SILENT_TIMEOUTS_MAX = 10;
/** The log grows by this much for a follower that receives a snapshot, or by the size of that snapshot if it is larger. */
export const PINNED_BYTES_MAX = 128 << 20;

/** In election timeouts: a checkpoint of the state that takes this long is slow. For a write to the log, it is one. */
export const SLOW_CHECKPOINT_TIMEOUTS = 3;
/** A disk has recovered when no write was slow for this many times that limit. */
export const DISK_RECOVERY_TIMES = 5;
/** Replies that wait for a write. Older ones are dropped, so that a stalled disk does not fill the memory. */
export const HELD_REPLIES_MAX = 1024;

/** How often a paused member checks for disk space. */
export const RESUME_POLL_MS = 1000;
export const ROOM_BYTES = 64 << 20;

/** The retry delay if a member was too busy to report its version. */
export const VERSION_RETRY_MS = 1000;

/** The delay between attempts to be repaired, replaced or promoted. */
export const REPLACE_RETRY_MS = 200;
/** Bytes of another member's state that one call fetches. */
export const FETCHED_BYTES = 4 << 20;
/** How long both sides wait for such a call. */
export const FETCH_CALL_MS = 20_000;
/** How long to wait for a member that is still computing its hash. */
export const HASH_WAIT_MS = 10 * MINUTE_MS;

/** In election timeouts: how often members exchange and save their timelines. */
export const TIMELINE_TIMEOUTS = 5;
/** Incarnations kept of each member. */
export const INCARNATIONS_MAX = 16;
/** Timelines kept of other members, former ones included. */
export const TIMELINES_MAX = 16;
