/** Limits of a member and its services. Clients may rely on those that are etcd's. */
import { HOUR_MS, MINUTE_MS } from "@lattice/model/internal/time-units";

/** etcd's `--max-request-bytes`, for the proposed request. */
export const REQUEST_BYTES_MAX = 1.5 * 1024 * 1024;
/** The highest value for it: the log takes requests of 32 MiB, which include the user and the session. */
export const REQUEST_BYTES_CEILING = 31 << 20;
/** gRPC messages may be larger than requests by this much, as in etcd, so that clients get etcd's error. */
export const MESSAGE_OVERHEAD_BYTES = 512 << 10;
/** A larger range response waits for a free slot on its connection. */
export const SHORT_RANGE_BYTES = 64 << 10;
/**
 * A range response up to this size is kept in memory. A larger one is read again in parts, as the client
 * receives it.
 */
export const HELD_RANGE_BYTES = 1 << 20;
/** As in etcd. Only a transaction or a range can have a response this large. */
export const RESPONSE_BYTES_MAX = 2 ** 31 - 1;
/** Keys or ids in one part of an answer about leases. */
export const LEASE_ITEMS_PER_PART = 1_000;
/** etcd's `--max-txn-ops`. */
export const TXN_OPS_MAX = 128;
/** A higher `--max-txn-ops` allows this many elements for each: 5 for a compare and both branches, and some spare. */
export const ELEMENTS_PER_TXN_OP = 8;
/** Elements of a request other than a transaction. These have no long lists, and many may wait at once. */
export const REQUEST_ELEMENTS_MAX = 1024;
/** etcd's `--election-timeout`. */
export const ELECTION_TIMEOUT_MS_DEFAULT = 1_000;
/** etcd's `--heartbeat-interval`. */
export const HEARTBEAT_MS_DEFAULT = 100;
/** etcd's request timeout. Two election timeouts are added to it. */
export const REQUEST_TIMEOUT_MS = 5_000;
/** etcd's default for `--quota-backend-bytes`. */
export const QUOTA_BYTES_DEFAULT = 2 * 1024 ** 3;
/** With less free disk space, writes are refused, so that accepted ones can be completed. */
export const DISK_RESERVE_BYTES = 64 << 20;
export const DISK_WATCH_MS = 5_000;

/**
 * Approximate size of a watch response. All events of one revision stay together, even if they are larger.
 */
export const WATCH_RESPONSE_BYTES = 1 << 20;
/**
 * Larger watch responses are sent in fragments, if the client accepts them. This is etcd's maximum message
 * size.
 */
export const WATCH_FRAGMENT_BYTES = REQUEST_BYTES_MAX + MESSAGE_OVERHEAD_BYTES;
/** Buffer for a slow watch client. Beyond it, its watches read from the history. */
export const QUEUED_WATCH_BYTES_MAX = 1 << 20;
/**
 * Requests that a full watch stream handles before it waits for its client. More than one, so that a client that is
 * catching up can still start and cancel watches.
 */
export const FULL_WATCH_REQUESTS_MAX = 1_000;
/** Encoded events that watches at the same position hold. Beyond it, a revision is measured, and sent in parts. */
export const HELD_EVENT_BYTES_MAX = 8 << 20;
/** The size of such a part. */
export const WATCH_PART_BYTES = 128 << 10;
/** Recent parts, which watches of the same keys share. */
export const SHARED_PART_BYTES_MAX = 32 << 20;
/** Applied events that wait for the current watches. Beyond it, these read from the history. */
export const WATCH_BACKLOG_BYTES_MAX = 64 << 20;
/** How often lagging watches check whether a snapshot has finished replacing the state. */
export const CLOSED_STATE_POLL_MS = 10;
/** A member admits this many watches for each call that it admits. A watch takes much less memory. */
export const WATCHES_PER_CALL = 8;
/** Interval of progress reports for watches without events, as in etcd. */
export const WATCH_PROGRESS_MS = 10 * MINUTE_MS;
/** Streams that require a leader end after this many election timeouts without one, as in etcd. */
export const NO_LEADER_TIMEOUTS = 3;

/** Connections to the addresses for metrics, all together. They do not count as those of clients. */
export const MONITORING_CONNECTIONS_MAX = 64;
/** A limit that is met again is logged again after this time. */
export const LIMIT_LOG_MS = MINUTE_MS;

/** After this many election timeouts without a leader, a member logs what to do. */
export const LEADERLESS_TIMEOUTS = 5;

/** etcd's maximum, in seconds. */
export const LEASE_TTL_MAX = 9_000_000_000n;
/** Leases that are revoked concurrently, each by its own request. etcd revokes 1,000 a second. */
export const EXPIRING_LEASES_MAX = 500;
/** Concurrent lease renewals of one stream. */
export const RENEWALS_MAX = 1_000;
/** Interval at which the remaining time of long leases is saved, as in etcd. */
export const LEASE_CHECKPOINT_MS = 5 * MINUTE_MS;
/** Checkpoints wait this long for others, and for the first renewal of a new lease. */
export const LEASE_CHECKPOINT_SLOT_MS = 250;
/** Maximum number of leases in one such request, as in etcd. */
export const LEASE_CHECKPOINTS_MAX = 1_000;

/** etcd's `--experimental-max-learners`. */
export const LEARNERS_MAX = 1;
/**
 * A member counts as healthy if it was heard within this time, as in etcd. Applies when members are added or
 * removed.
 */
export const HEALTHY_MS = 5_000;

/** Size of a snapshot message to clients, as in etcd. */
export const SNAPSHOT_PIECE_BYTES = 32 << 10;
/** Bytes of a received state that are written before other work gets a turn. */
export const STATE_STAGED_BYTES_MAX = 8 << 20;
/** Changes that one request checks when it removes compacted history: a few milliseconds. */
export const SWEPT_CHANGES_MAX = 2_000;
/** The interval at which members compare their states, and at which each verifies its file. */
export const STATE_CHECK_MS = HOUR_MS;
/** A member that is damaged more often than this within `DAMAGES_MS` gives up. */
export const DAMAGES_MAX = 5;
export const DAMAGES_MS = MINUTE_MS;
/** How long a damaged member waits for the others to repair or replace it. */
export const REPLACE_TIMEOUT_MS = MINUTE_MS;
/** A member is a copy after so many refusals, this far apart. Together they take twice as long as a dead connection lasts. */
export const COPY_REFUSALS = 4;
export const COPY_REFUSAL_GAP_MS = 5_000;
/** The pause before an initial member asks the missing ones again. */
export const FOUNDING_RETRY_MS = 200;
/** The interval at which a member checks that its directory is still at its path. */
export const DIRECTORY_WATCH_MS = 1_000;
/** How long to wait for members that may not have started yet. */
export const ASK_MS = 2_000;
/** A running member dials a missing one within this time, even if its earlier attempts got no answer at all. */
export const CALLERS_MS = 3_000;
