/** Limits of core:kvstore, in bytes unless the name says otherwise. */
import { OPS_BYTES_MAX } from "@lattice/model/internal/limits";

export const KEY_BYTES_MAX = 4096;
export const VALUE_BYTES_MAX = 512 << 10;
/** All writes of an op, encoded. Leaves 1 KiB of an intention's operations for the envelope. */
export const BATCH_BYTES_MAX = OPS_BYTES_MAX - 1024;
/** Tags and lengths of a write, without its key, value and superseded ids. */
export const WRITE_OVERHEAD_BYTES = 24;
/** A reference to a file, with its tags and lengths. */
export const FILE_FIELD_BYTES = 42;
/** An id with its tag and length. */
export const SUPERSEDED_BYTES = 42;
/** Keys in one op of a copied store. */
export const RECREATE_KEY_COUNT = 500;

/** Entries per page if the request gives no limit. */
export const PAGE_COUNT_DEFAULT = 1000;
export const PAGE_COUNT_MAX = 10_000;
/** A page ends after the entry that reaches this, so that replies stay below gRPC's 4 MiB. */
export const PAGE_BYTES_MAX = 3 << 20;

/**
 * Heads that one write can supersede, that `inspect` shows and that conditions check. If a key has more,
 * these are the shown one and the latest others.
 */
export const HEAD_COUNT_MAX = 1024;
/** Equal heads count as a conflict if their values exceed this together, or if they exceed `HEAD_COUNT_MAX`. */
export const COMPARED_BYTES_MAX = 32 << 20;
/** Equal heads that one page of `conflicts` skips before it ends. Each KiB of their values counts as another head. */
export const PAGE_COMPARED_COUNT_MAX = 20_000;
/** Pending writes in a cursor of `history`. Only forged writes need more. */
export const HISTORY_PENDING_COUNT_MAX = 1024;

/**
 * A watcher that resumes gets up to this many changed keys. Beyond these limits, it gets a gap and the whole
 * state.
 */
export const RESUME_KEY_COUNT_MAX = 16_384;
export const RESUME_OP_COUNT_MAX = 65_536;
/** Keys of the initial state that a watch remembers, to avoid sending them twice. */
export const SENT_COUNT_MAX = 65_536;
/** How often a batched watch sends the keys that were written meanwhile, before it says that the state is complete. */
export const CATCH_UP_ROUND_COUNT_MAX = 4;

/** Older writes in which the search for a version looks for a second match, so that a recent version is found fast. */
export const VERSION_RIVAL_COUNT_MAX = 1000;

/** Keys in one write of `deletePrefix`, so that other calls can run in between. */
export const DELETE_STEP_COUNT_MAX = 2000;

/**
 * Concurrent writes of a key that a read of its past follows. With more, it needs a replay. This many values always stay
 * below `COMPARED_BYTES_MAX`.
 */
export const PAST_HEAD_COUNT_MAX = 64;
/** Keys that one step of a restore compares and writes, and their size. The rest of a batch is for heads that come meanwhile. */
export const RESTORE_STEP_COUNT_MAX = 250;
export const RESTORE_STEP_BYTES_MAX = 256 << 10;

/** The pairs of one `compare`, and the part of each old value that it returns. */
export const COMPARE_COUNT_MAX = 1000;
export const COMPARE_VALUE_BYTES_MAX = 1024;
/** The versions of a key among which `compare` looks for a value, and the writes of keys that one call decodes for that. */
export const COMPARE_VERSION_COUNT_MAX = 32;
export const COMPARE_DECODED_COUNT_MAX = 20_000;

export const SEARCH_COUNT_DEFAULT = 100;
/** Keys that a search reads without a pause. */
export const SEARCH_STEP_COUNT_MAX = 2000;
/** Each such amount of a key and its value counts as another key. */
export const SEARCH_KEY_BYTES = 256;
/** Steps of one call that finds nothing. A cancelled search does at most this much more work. */
export const SEARCH_STEPS_MAX = 32;
/** Keys of a folder that a search reads to count them. */
export const FOLDER_COUNT_MAX = 1000;
