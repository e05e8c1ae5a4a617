/** Limits of the suites and fakes. */
import { OPS_BYTES_MAX } from "@lattice/model";

/** How many changes a `MemoryReplica` keeps for a slow consumer, as in the contract of streams. */
export const CHANGES_PENDING_MAX = 1024;
/** The initial clock of a `MemoryReplica`, an HLC of one millisecond. */
export const CLOCK_START = 1n << 16n;

/** Default number of random cases per check of a store type. */
export const RUNS_DEFAULT = 60;
/** How many times more cases a method gets if none has succeeded. It may need a rare state, such as a conflict. */
export const RARE_RUNS_FACTOR = 10;
/** Operations in a random DAG. Bugs in ordering usually show with three or four, and more take longer. */
export const DAG_COUNT_MAX = 12;
/** The writes in each history that a version records. Short ones explain a failure, and long ones reach a type's limits. */
export const RECORDED_COUNTS = [2, 4, 4, 8, 8, 16, 32, 128] as const;
/** From how many authors a node fetches before it is written. With fewer, more nodes are concurrent. */
export const PULLS_MAX = 2;
/** DAGs up to this size are delivered in every causal order, at most 120. */
export const EVERY_ORDER_COUNT_MAX = 5;
/** How many requests each query gets in one case with checkpoints. */
export const PRUNED_REQUESTS = 3;
export const MESSAGE_DEPTH_MAX = 3;
/**
 * How many turns of the event loop a stream may take to deliver its events or end. Nothing in these tests
 * needs to wait longer.
 */
export const TURNS_MAX = 50;
/** A stream with this many events counts as endless. */
export const STREAM_EVENTS_MAX = 10_000;
/** How many microtasks are tested while waiting for one event. */
export const MICROTASKS_MAX = 12;
/**
 * At how many moments of reading a stream operations are applied. If a stream has more, they are chosen
 * evenly.
 */
export const POINTS_MAX = 24;

/**
 * Lengths of text and bytes in large requests: the maximum length of a key, which leaves no room for anything
 * else; more than a key may have; and the maximum for one operation, a few of which exceed a row.
 */
export const LARGE_BYTES = [4 << 10, 5_000, (1 << 20) - (2 << 10)] as const;
/** How often a large request is repeated, to test rows that grow. */
export const LARGE_CALLS = 3;
/** The maximum payload of an operation. The rest of `OPS_BYTES_MAX` is for the encoding around it. */
export const PAYLOAD_BYTES_MAX = OPS_BYTES_MAX - 16;
