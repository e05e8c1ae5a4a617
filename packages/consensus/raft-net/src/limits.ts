/** Limits of the network between members. */

/** Above any Raft message, which has up to 1 MiB of entries, or one larger entry. */
export const FRAME_BYTES_MAX = 64 << 20;
/** The maximum frame before the hello, and from non-members. */
export const HELLO_BYTES_MAX = 4096;
/** If more waits for a slow connection, messages are dropped and calls fail. */
export const QUEUED_BYTES_MAX = 32 << 20;
/** Pending calls of a connection. A follower passes on the renewals of all its clients, which can come at once. */
export const OPEN_CALLS_MAX = 100_000;
/** Connections before the hello, and from non-members. */
export const STRANGERS_MAX = 256;

/** While a long frame arrives, that is reported at most this often. It is well below a heartbeat interval. */
export const ARRIVING_MS = 20;
/** After this, the clients of a frame have given up. It is no longer reported, so a leader with such a link is replaced. */
export const ARRIVING_MS_MAX = 10_000;

/** Timeout for a connection and its handshake. */
export const HELLO_MS_MAX = 5000;
/** How long a non-member can stay connected. */
export const INTRODUCTION_MS_MAX = 30_000;
/** Silence before a ping. */
export const PING_AFTER_MS = 2000;
/** Silence before a connection counts as lost. */
export const SILENT_MS_MAX = 7000;
/**
 * The delay between attempts to connect doubles from the first to the last value. It ends when the other
 * member connects.
 */
export const RETRY_MS = { minMs: 10, maxMs: 500 } as const;
/** Chunks of snapshots that wait for their connection. */
export const BULK_WAITING_MAX = 4;
/** After this, an unused connection for snapshots is closed. */
export const BULK_IDLE_MS = 30_000;
/** How often connections are checked. */
export const BEAT_MS = 1000;
