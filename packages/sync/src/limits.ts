/** Limits of a sync session (weaver.md §6). */

/**
 * Fields in one frame, at all depths. The largest frame sent is a full part of a frontier, with four fields
 * per tip.
 */
export const FRAME_FIELD_COUNT_MAX = 1 << 16;
/** Tips in one part of a frontier, at about 90 bytes each. */
export const FRONTIER_PART_COUNT = 8192;
/** Tips in a peer's whole frontier. */
export const FRONTIER_COUNT_MAX = 1 << 17;
/**
 * Requested ids that may be pending for one peer. Further ones are dropped; the next comparison finds them
 * again.
 */
export const SERVE_COUNT_MAX = 1 << 16;
/** How far a session takes in batches ahead of the disk. */
export const UNSAVED_BYTES_MAX = 1536 << 10;
export const UNSAVED_BATCHES_MAX = 64;
/** Signatures in a batch from which Node checks them in its thread pool. Fewer are not worth the wait. */
export const POOL_SIGNATURES_MIN = 16;
/** Ids in one request for missing parents. */
export const FETCH_COUNT_MAX = 4096;
/**
 * Control frames that may be pending for one peer. Only a peer that sends requests without reading the
 * answers reaches this.
 */
export const CONTROL_COUNT_MAX = 1024;
/** Size of one reconciliation message. */
export const RECONCILE_BYTES_MAX = 64 << 10;
/**
 * Parts into which a range is split. With 100 differences among a million, the usual 16 take twice the bytes to save one of four
 * round trips.
 */
export const RECONCILE_BUCKET_COUNT = 6;
/** Enough for the largest set that fits on a disk, with room for changes during the reconciliation. */
export const RECONCILE_ROUNDS_MAX = 64;
/**
 * Reconciliations in a row if each reaches the limit of rounds. One round finds a few thousand differences.
 */
export const RECONCILE_PASSES_MAX = 8;
/** How often two peers compare their sets if nothing else triggers it. */
export const COMPARE_EVERY_MS = 30_000;
/** Invalid intentions that a peer may send before its session is closed. */
export const REJECTS_MAX = 64;
/** Length of a peer's error message; the rest is cut off. */
export const REASON_CHARS_MAX = 500;
export const ADDRESSES_COUNT_MAX = 64;
export const ADDRESS_CHARS_MAX = 1024;
/** Raise it only when a frame changes its meaning, because that pauses all devices that are not updated. */
export const PROTOCOL_VERSION = 1;
/** No release speaks this version. Each answers it by asking its user to update. */
export const NO_PROTOCOL_VERSION = 0;
/** How long to wait for a peer's first frame. */
export const HELLO_WAIT_MS = 10_000;
/** How long to wait for a join to complete. */
export const JOIN_WAIT_MS = 30_000;
/**
 * How long this node refrains from writing while a peer claims to hold more of this node's chain but sends
 * nothing.
 */
export const OWN_CHAIN_WAIT_MS = 30_000;
/**
 * If a peer's time is off by this much from what this node expects, one of the clocks was probably set, and
 * this node asks at once. No frame is in transit for that long.
 */
export const CLOCK_SET_MS = 60_000;
/** Changes within this time share one receipt. */
export const RECEIPT_DELAY_MS = 1_000;
/** How long a node skips that delay when a peer asks it to, and through how many sessions that request is passed on. */
export const HURRY_MS = 2_000;
export const HURRY_HOPS_MAX = 3;
/** Tips in one receipt: per author, and in total. Each takes at most 87 bytes. */
export const RECEIPT_BRANCHES_MAX = 64;
export const RECEIPT_TIPS_MAX = 2048;
export const RECEIPT_BYTES_MAX = 192 << 10;
/** Receipts in one frame. Each may cost a signature check. */
export const RECEIPTS_COUNT_MAX = 64;
/** Members whose receipts a peer may ask for. */
export const RECEIPTS_WANTED_MAX = 2048;
/** If one receipt for each session takes more than this, receipts are sent only on request and after comparisons. */
export const RECEIPT_ROUND_BYTES_MAX = 4 << 10;
/** Members, and address records, in one frame about reach. */
export const REACH_MEMBERS_MAX = 1024;
export const REACH_RECORDS_MAX = 64;
/** With up to this many sessions, a node takes new intentions from all of them. */
export const FLOOD_SESSIONS_MAX = 3;
/** Children of a node in the spanning tree. */
export const TREE_FANOUT = 4;
/** The interval of announcements and repairs while something changes. */
export const TREE_TICK_MS = 1_000;
/** Sessions that a node may use in addition to the tree to repair it, and for how many ticks. */
export const REPAIRS_MAX = 2;
export const REPAIR_TICKS = 60;
/** How long something announced may be missing while other writes arrive. */
export const BUSY_WAIT_TICKS = 4;
/** Ids in one announcement. */
export const HAVE_COUNT_MAX = 8;
export const VIEW_BYTES = 8;
/**
 * Periodic comparisons in a row whose difference a session outside the tree may ignore, because writes in transit can
 * explain it.
 */
export const DEFERRED_COUNT_MAX = 9;
/** How long, and how often, such a session waits for the tree before it reconciles. */
export const LAG_WAIT_MS = 500;
export const LAG_WAITS_MAX = 90;
/** In a large store, an author asks another peer to confirm its writes after this many delays of a receipt, a few times. */
export const CONFIRM_EVERY_DELAYS = 3;
export const CONFIRM_TRIES_MAX = 3;
/** How often a node asks for outdated receipts while somebody looks at them. */
export const RECEIPT_POLL_MS = 5_000;
/** The ops in an appeal, and their size with the intentions that vouch for them. */
export const APPEAL_OPS_MAX = 16;
export const APPEAL_BYTES_MAX = 512 << 10;
/** How many writes of an author an appellant sends again if the peer's tip may be on another branch. */
export const APPEAL_OVERLAP_COUNT = 64;
/** The notes in one frame, and the size of each: a value with its author, key and serial. */
export const PRESENCE_COUNT_MAX = 32;
export const PRESENCE_NOTE_BYTES_MAX = 9 << 10;

/** Requests for the parts of an archive that a peer may have open. It needs nine. */
export const ARCHIVE_REQUESTS_MAX = 32;
