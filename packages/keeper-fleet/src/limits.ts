/** Limits and intervals of a keeper on several machines (keeper-fleet.md). */
import { DAY_MS, HOUR_MS, MINUTE_MS } from "@lattice/model/internal/time-units";

/** After this silence of a process, others may take its teams. */
export const LEASE_MS = 10_000;
export const RENEWAL_MS = 1_000;
/** Between each two processes. */
export const PING_MS = 2_500;
/** A renewal that takes longer is repeated on another connection. */
export const RENEWAL_WAIT_MS = 3_000;
/** How long a channel or a call waits for an owner, and the first pause between its attempts. */
export const OWNER_WAIT_MS: number = LEASE_MS + 5_000;
export const RETRY_MS = 50;
/** How long a process that stops may close its teams in good order, before it releases them as they are. */
export const HANDOVER_MS = 300;
/** How long the other half of a closed channel may take to end. */
export const LINGER_MS = 10_000;

/** The interval at which a process shares its quotas, reads the operator's decisions, and releases idle teams. */
export const TICK_MS = 5_000;
/** A team reports its size when that has changed by this share of the quota. */
export const QUOTA_TOLERANCE = 0.001;
/** The interval at which one of the processes notes in both engines that time has passed. */
export const PULSE_MS = 10_000;

/** A closed team keeps its owner and its cache for so long, unless the process is full or its disk has less room than this. */
export const CACHE_KEEP_MS: number = HOUR_MS;
export const CACHE_ROOM_BYTES: number = 1 << 30;
/** A cache is up to so many times as large as its rows. */
export const CACHE_FACTOR = 3;
/** More would delay the commits of teams that are open. */
export const LOADS_AT_ONCE_MAX = 8;
/** Each asks all processes, and strangers can cause them. */
export const RELAY_SEARCHES_MAX = 8;

/** A team gets a new snapshot when its frames are larger than the last one, and than this. */
export const FRAMES_BYTES_MIN: number = 1 << 20;
/** Its daily upkeep makes one if they have this share of the last one. */
export const FRAMES_SHARE_MIN: number = 1 / 16;
/** The size of a part of a snapshot, and of the frames that are read at once. */
export const PART_BYTES: number = 1 << 20;
export const SNAPSHOT_RETRY_MS = MINUTE_MS;

/** Each team is tended this often, even if no member comes. */
export const MAINTENANCE_MS: number = DAY_MS;
/** An object stays so long after its last use, so that a restored database finds it. */
export const RETENTION_MS: number = 7 * DAY_MS;
export const COLLECTION_MS: number = HOUR_MS;

/** For each process, beside that of its lease. */
export const CONNECTIONS_MAX = 4;
/** A login costs as much as many commits. */
export const IDLE_CONNECTION_MS = 120_000;
export const QUERY_WAIT_MS = 30_000;
export const BUCKET_WAIT_MS = 20_000;
export const BUCKET_ATTEMPTS_MAX = 3;
export const TRANSFERS_AT_ONCE_MAX = 8;
