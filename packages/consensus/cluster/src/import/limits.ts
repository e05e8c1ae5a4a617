/** Limits of an import. */
import { MINUTE_MS } from "@lattice/model/internal/time-units";

/** The cluster version from which members know the steps of an import. */
export const IMPORT_VERSION = 2;
/** The size of a step. A member applies it at once, in up to about 30 ms. A larger change is a step of its own. */
export const STEP_BYTES_MAX = 256 << 10;
/** Rows that one step erases. */
export const ERASED_ROWS_MAX = 1_000;
/** Changes that the importer has received and not yet sent. Beyond this, it stops reading its watch. */
export const QUEUED_BYTES_MAX = 8 << 20;
/** Leases that the importer asks about at the same time. */
export const LEASES_AT_ONCE = 64;

/** How often the importer compares the revisions, and how long it waits before it tries again. */
export const ROUND_MS = 1_000;
/** The importer has caught up when it is behind by less than this. */
export const CAUGHT_UP_MS = 1_000;
/** If a watch that is behind is silent for this long, the importer opens another. */
export const SILENCE_MS_MAX = MINUTE_MS;
/** The timeout of `HashKV`, which reads all data. */
export const HASH_TIMEOUT_MS = 10 * MINUTE_MS;
/** etcd can return a wrong hash while it compacts. */
export const HASH_TRIES = 3;
/** Hashes that take longer are not compared again while etcd refuses writes. */
export const QUICK_HASH_MS = 1_000;
