/** The sizes and limits of encryption.md. All nodes must have the same. */
export const KEY_BYTES = 32;
export const NONCE_BYTES = 12;
/** One op encloses no more keys. Further ops take the rest. */
export const OLDER_COUNT_MAX = 1_024;
/** No more open invites of one person get a key. */
export const INVITES_MAX = 32;
/** A longer name would not fit into a system op once it is encrypted. */
export const HIDDEN_NAME_BYTES_MAX = 128;

export const NAMES_CACHED_MAX = 4_096;
