/** Limits of users, roles, tokens and passwords. */
import { MINUTE_MS } from "@lattice/model/internal/time-units";

/** Maximum length of the name of a user or role, which is a storage key. etcd's limit is higher. */
export const NAME_BYTES_MAX = 4_096;
/**
 * Maximum encoded size of a user with its roles, or of a role with its permissions: about 20,000 permissions
 * for short keys.
 */
export const ROW_BYTES_MAX = 1 << 20;

/** Length of a token's random part. The log index at which it was issued follows. */
export const TOKEN_LETTERS = 16;
/** A member accepts a token for this long after its last use there, as in etcd. */
export const TOKEN_TTL_MS = 5 * MINUTE_MS;
/**
 * Beyond this, the least recently used token is dropped and its owner logs in again. A token takes about 200
 * bytes.
 */
export const TOKENS_MAX = 100_000;
/** Verified JSON Web Tokens that a member remembers, because checking a signature costs more than a request. */
export const VERIFIED_TOKENS_MAX = 20_000;
/**
 * How long a member that is behind waits for the log entry that issued a token. etcd waits as long as the
 * client does.
 */
export const TOKEN_WAIT_MS = 5_000;
/** The same while authentication is disabled. It runs out only if no leader answers. */
export const NEEDLESS_TOKEN_WAIT_MS = 500;

/** Base-2 logarithm of scrypt's cost. A password takes 32 MiB and about 80 ms, like etcd's bcrypt. */
export const PASSWORD_COST_DEFAULT = 15;
/** A password takes 1 GiB. */
export const PASSWORD_COST_MAX = 20;
/** Bounds for the cost of the bcrypt hashes that a member creates. By default it is 10, as in etcd. */
export const BCRYPT_COST_MIN = 4;
export const BCRYPT_COST_MAX = 12;
/** For hashes from clients. A login then takes seconds, during which others wait for the same thread. */
export const GIVEN_BCRYPT_COST_MAX = 15;
/** The thread for bcrypt ends after this time without work, which frees about 15 MB. */
export const BCRYPT_IDLE_MS = 5_000;
/**
 * Passwords hashed concurrently. They use half of the threads that `node:fs` shares, so that log writes never
 * wait for them.
 */
export const PASSWORDS_AT_ONCE = 2;
/** Passwords waiting to be hashed. Beyond this, requests are refused. */
export const PASSWORDS_WAITING_MAX = 128;
