/** A sender waits while the peer has not confirmed this much. Part of the protocol. */
export const WINDOW_BYTES = 4 << 20;
/** A receiver confirms each time it has read this much. Part of the protocol. */
export const CREDIT_BYTES = 256 << 10;
/** Each frame counts this much more than its length, which limits the number of small ones. Part of the protocol. */
export const FRAME_COST_BYTES = 256;
/** What a client may send before it has proved its key. */
export const STRANGER_BYTES_MAX = 1 << 10;
/**
 * WebSocket servers and proxies limit the size of a message, and 64 KiB must do. Compression makes encrypted bytes longer: by up to
 * an eighth with the worst settings of zlib.
 */
export const MESSAGE_BYTES_MAX = 48 << 10;

/** How long a server waits for a client's proof. */
export const PROOF_WAIT_MS = 10_000;
/** Idle sessions speak twice a minute. This also leaves time to type a password for `ssh`. */
export const SILENCE_MS_MAX = 120_000;
/** A closing store stops sending to the peer of a live sync after this long without progress. */
export const HAND_ON_STALL_MS = 5_000;
/** How long a side that has ended waits for the peer to end too. */
export const LINGER_MS = 2_000;
