/**
 * The limits and intervals of a *fleet*: a keeper that runs as several processes, on PostgreSQL and an S3 bucket.
 *
 * One process at a time *owns* a team, and runs it on a local *cache*. It commits the team's writes to PostgreSQL as
 * *frames*, and from time to time merges those into a *snapshot* in the bucket. Each process shows that it lives by
 * renewing its *lease*. Processes talk to each other over *links*. docs/internals/keeper-fleet.md has the design.
 */
import { DAY_MS, HOUR_MS, MINUTE_MS } from "@lattice/model/internal/time-units";

// Leases and links

/** If a process has not renewed its lease for this long, others may take its teams. */
export const LEASE_MS = 10_000;
/** The pause between two renewals of a lease. */
export const RENEWAL_MS = 1_000;
/** A renewal that takes longer is repeated on another connection. */
export const RENEWAL_WAIT_MS = 3_000;
/** The interval of the pings on each connection between two processes. */
export const PING_MS = 2_500;
/**
 * How long a client's channel or a call waits for an owner. It exceeds a lease, so that it outlasts a dead owner. A
 * process that is silent for this long, but still has its lease, is reported as unreachable.
 */
export const OWNER_WAIT_MS: number = LEASE_MS + 5_000;
/** The base of the doubling pauses between attempts to reach an owner or the bucket. */
export const RETRY_MS = 50;
/**
 * How long a process that stops may close its teams in good order, before it releases them as they are. It can be
 * short, because all confirmed writes are in PostgreSQL already.
 */
export const HANDOVER_MS = 300;
/** How long the other half of a closed channel may take to end. */
export const LINGER_MS = 10_000;
/**
 * A client's request for a relay names no team, so a process may have to ask all others. Strangers can cause such
 * searches, so only this many run at once.
 */
export const RELAY_SEARCHES_MAX = 8;

// Regular work

/** The interval at which a process shares its quotas, reads the operator's decisions, and releases idle teams. */
export const TICK_MS = 5_000;
/**
 * The teams of one customer share a quota, but may have different owners. An open team saves its size for those when it
 * has changed by this share of the quota.
 */
export const QUOTA_TOLERANCE = 0.001;
/**
 * The interval at which a process raises the *pulse*, a counter in PostgreSQL and the bucket that reveals a restore. It
 * checks the other processes and the database's standby as often.
 */
export const PULSE_MS = 10_000;
/** A process remembers its commits this long, to find any that a failover loses. The pulse shows a longer loss. */
export const COMMIT_MEMORY_MS: number = 3 * PULSE_MS;
/** Each pulse adds up this many customers for the fleet's totals. */
export const COUNTED_CUSTOMERS_MAX = 1_000;
/** A bucket whose pulse is further behind that of the database was restored from a backup. */
export const MARK_LAG_MS_MAX: number = 2 * MINUTE_MS;
/** Each team is maintained this often, even if no member comes: a process drops, checks or compacts it as needed. */
export const MAINTENANCE_MS: number = DAY_MS;
/** An object stays in the bucket this long after its last use, so that a database restored from a backup finds it. */
export const RETENTION_MS: number = 7 * DAY_MS;
/** The interval at which a process deletes the objects whose time is up. */
export const COLLECTION_MS: number = HOUR_MS;
/** A snapshot that has been due for this long counts as failed, and the team's maintenance tries it again. */
export const WATCH_MS: number = 10 * MINUTE_MS;

// Room for teams

/** A process's *load* is the share of its room for open teams that is in use. From this load on, it is full. */
export const FULL_LOAD = 1;
/** A closed team keeps its owner and its cache this long after its last client came. */
export const CACHE_KEEP_MS: number = HOUR_MS;
/** A process releases closed teams at once if it is full, or if its disk has less room than this. */
export const CACHE_ROOM_BYTES: number = 1 << 30;
/** A cache is taken to be this many times as large as the team's snapshot and frames, to judge whether it fits. */
export const CACHE_FACTOR = 3;
/** How many teams a process loads at once. More would delay the commits of teams that are open. */
export const LOADS_AT_ONCE_MAX = 8;

// Snapshots

/**
 * A team gets a new snapshot when its frames are larger than both its last snapshot and this size. So a large team is
 * rewritten less often, and a small one not after every few writes.
 */
export const FRAMES_BYTES_MIN: number = 1 << 20;
/** The daily maintenance makes a new snapshot sooner: when the frames exceed this share of the last snapshot. */
export const FRAMES_SHARE_MIN: number = 1 / 16;
/** The size of a part of a snapshot, and of the frames that are read at once. */
export const PART_BYTES: number = 1 << 20;
/** The pause after a snapshot has failed. */
export const SNAPSHOT_RETRY_MS = MINUTE_MS;
/** The longest pause between two attempts of an owner to read logs that it has set aside. */
export const LOST_LOGS_PAUSE_MS_MAX: number = HOUR_MS;

// PostgreSQL and the bucket

/** The connections of each process to PostgreSQL. Its lease has one more, so that other work cannot delay a renewal. */
export const CONNECTIONS_MAX = 4;
/** An unused connection stays open this long, because a login costs as much as many commits. */
export const IDLE_CONNECTION_MS = 120_000;
/** The timeout of a statement in PostgreSQL, except for those of the lease. */
export const QUERY_WAIT_MS = 30_000;
/** The timeout of each attempt at a request to the bucket. A request that the bucket throttles is repeated as long. */
export const BUCKET_WAIT_MS = 20_000;
export const BUCKET_ATTEMPTS_MAX = 3;
/** The largest answers that are read from the bucket. An object has about `PART_BYTES`, and a key at most 1 KiB. */
export const OBJECT_BYTES_MAX: number = 256 << 20;
export const LISTING_BYTES_MAX: number = 4 << 20;
export const ERROR_BYTES_MAX: number = 64 << 10;
/** How many keys a page of a listing may have. Some servers would send more if the request did not say so. */
export const LISTING_KEYS_MAX = 1_000;
/** A listing fails after this many empty pages in a row. S3 sends one for about a thousand deleted versions. */
export const EMPTY_PAGES_MAX = 10_000;
/** After the log has named a failed request, further failures of that kind are only counted for this long. */
export const FAILURE_LOG_PAUSE_MS: number = MINUTE_MS;
/** The shortest pause after the bucket has throttled a request. Some servers allow one write a second to a key. */
export const THROTTLE_PAUSE_MS = 1_000;
/** A server's wish for a longer pause counts only up to this, because some always ask for a minute. */
export const THROTTLE_PAUSE_MS_MAX = 5_000;
/** How many objects an import, an export or a collection uploads, downloads or deletes at once. */
export const TRANSFERS_AT_ONCE_MAX = 8;
