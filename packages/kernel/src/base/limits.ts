/** Limits of one store (weaver.md §3, §5). */
import { MINUTE_MS } from "@lattice/model/internal/time-units";

/** Limits of the floating buffer. Newcomers beyond them are dropped, and anti-entropy brings them back. */
export const FLOATING_PER_AUTHOR_MAX = 2048;
export const FLOATING_COUNT_MAX = 16384;
export const FLOATING_BYTES_MAX = 64 << 20;
/**
 * How long a peer can delay this node's writes in total by claiming to have more of this node's own chain
 * without sending any of it. After that, its claims are ignored until the store is reopened or part of the
 * chain arrives.
 */
export const OWN_CHAIN_CLAIM_MS_MAX = 5 * MINUTE_MS;
/** Changes that are queued for a slow consumer. */
export const CHANGES_PENDING_MAX = 1024;
/** Intentions that are projected in one transaction while the projection catches up. */
export const PROJECT_COUNT_MAX = 2048;
/** Rows that are removed in one transaction before a state is rebuilt. */
export const REMOVE_COUNT_MAX = 4096;
/** The data that one step of long work handles. Each row and each signature counts as some more bytes. */
export const STEP_BYTES = 48 << 10;
export const STEP_ROW_BYTES = 128;
export const STEP_SIGNATURE_BYTES = 2 << 10;
/** An ordered type applies up to this many earlier writes again at once. A longer replay runs in slices of this size. */
export const SHORT_REPLAY_COUNT_MAX = 512;
export const REPLAY_SLICE_BYTES = 4 * STEP_BYTES;
/** Late batches of this size, which is half of what a sender allows, share one replay. It starts after this long without a batch. */
export const LARGE_BATCH_COUNT = 256;
export const LARGE_BATCH_BYTES = 128 << 10;
export const MERGE_QUIET_MS = 1_000;
/** Long work lets other work run after this time, or after this many steps if the clock is simulated. */
export const TURN_MS = 8;
export const TURN_STEP_COUNT = 32;
/** How long the opening of a store projects its log before it leaves the rest to the background. */
export const OPENING_MS = 1_000;
/** Each opening replays a log of a user's type of up to this length, to check the type's code. */
export const ALWAYS_CHECKED_COUNT_MAX = 1_000;
/** That check replays a log of up to this size in memory. */
export const CHECK_IN_MEMORY_BYTES_MAX = 4 << 20;
/** On a full disk, a store opens if its state lacks at most this many intentions. Their rows stay in memory. */
export const UNSAVED_COUNT_MAX = 16_384;

/** Cached values are saved after this time without a write, or after this many such times with writes. */
export const SAVE_IDLE_MS = 2_000;
export const SAVE_POSTPONED_COUNT_MAX = 30;
/** A part of a saved value is stored in rows of this size. */
export const SAVED_PIECE_BYTES = 256 << 10;

/** States of earlier times that exist at once, and how long an unused one is kept for the next page of a list. */
export const PAST_STATE_COUNT_MAX = 4;
export const PAST_KEPT_MS = MINUTE_MS;
/** A log of up to this size is replayed in memory. */
export const PAST_IN_MEMORY_BYTES_MAX = 1 << 20;
/** The changes and the missing files that a restore names. It counts all of them. */
export const RESTORE_CHANGE_COUNT_MAX = 200;
export const RESTORE_MISSING_COUNT_MAX = 500;

/** How long a call waits for a rebuild of the state before it fails. It waits for all of a replay. */
export const REBUILD_WAIT_MS = 5_000;
/** Intentions that are added to the fingerprint tree in one transaction. That takes a few milliseconds. */
export const INDEX_STEP_COUNT = 1024;
export const INDEX_STEP_BYTES = 2 << 20;
/** The delay before a rebuild that found the disk full is retried. */
export const REBUILD_RETRY_MS = 5_000;
/** Calls of a pipeline that share one flush, and how long they may run before other work gets a turn. */
export const PIPELINE_STEP_COUNT = 128;
export const PIPELINE_STEP_MS = 10;
/** Records at the end of the log that are checked whenever the store is opened. */
export const TAIL_CHECK_COUNT = 16;
/** The largest group that this node covers with one signature. A group is always sent whole (weaver.md §6). */
export const UNSIGNED_COUNT_MAX = 512;
export const UNSIGNED_BYTES_MAX = 256 << 10;

/** Batches that this node sends are smaller than the protocol allows, because a receiver applies each without a pause. */
export const SENT_COUNT_MAX = 512;
export const SENT_BYTES_MAX = 256 << 10;
/** The largest signed group accepted in a received batch. Release 0.1 makes groups of this size. */
export const GROUP_COUNT_MAX = 1024;
export const GROUP_BYTES_MAX = 2 << 20;
/**
 * A batch with more wrong signatures than this is rejected as a whole. Each one costs about 3 ms, because the
 * slower library checks again what the native one rejects.
 */
export const BAD_SIGNATURES_MAX = 32;
/** Ids that are looked up or searched at a time. A search ends with the step in which it has found this many. */
export const LOOKUP_STEP_COUNT = 1024;
export const FOUND_COUNT_MAX = 256;
/** Positions that are looked up at a time in the chains that a peer lacks: per author, and for all authors together. */
export const CHAIN_STEP_COUNT = 64;
export const CHAIN_POSITIONS_MAX = 1 << 16;
/** Records that are read to compare the parallel branches of an author that forked. */
export const BRANCH_READS_MAX = 2_048;
/** Bytes of the log that one step searches for the content of an incremental export. */
export const EXPORT_STEP_BYTES = 32 << 10;
/** Intentions that are searched to find out whether the author of one head had seen another. */
export const CAUSAL_WALK_COUNT_MAX = 20_000;
/**
 * The cost of trying a passphrase on an exported identity, as the base-2 logarithm of scrypt's N: 128 MiB and
 * about half a second. Files that demand more than the maximum (512 MiB) are rejected.
 */
export const PASSPHRASE_COST = 17;
export const PASSPHRASE_COST_MAX = 19;
/** The concurrent runs of writes that one row of `SeenIndex` names. */
export const SEEN_CHAINS_MAX = 256;
/** The spans that a snapshot keeps for each author. */
export const SPANS_MAX = 1_000;
/** A part of a snapshot has rows of up to this size in total, or a single larger one. */
export const PART_BYTES = 128 << 10;
/** The largest row of a storage fits. */
export const EXPANDED_PART_BYTES_MAX = (2 << 20) + (16 << 10);
/**
 * A state reads this much of its snapshot in place, and copies the rest. It must fit into the cache, because expanding a part
 * costs as much as reading a thousand rows.
 */
export const PLACED_BYTES_MAX = 48 << 20;
/** For all stores of a process together. */
export const PART_CACHE_BYTES_MAX = 2 * PLACED_BYTES_MAX;
