import { DAY_MS } from "@lattice/model/internal/time-units";

/** Limits of system ops and invites. */
export const NAME_BYTES_MAX = 256;
export const INVITE_DEFAULT_MS = 7 * DAY_MS;
/** The latest time that a `Date` supports, so that every expiry can be displayed. */
export const EXPIRES_MS_MAX = 8_640_000_000_000_000;
export const SECRET_BYTES = 32;
/** Longer tokens are rejected. A usual one has about 200 bytes. */
export { TOKEN_CHARS_MAX } from "@lattice/model/internal/whole-token";
export const TOKEN_ADDRESSES_MAX = 16;
/** Members that a token names beside its inviter. They are left out if it would no longer fit a QR code. */
export const TOKEN_HELPERS_MAX = 7;
export const TOKEN_HELPERS_CHARS_MAX = 2048;
/** The nonce and the name of a revocation. */
export const NONCE_BYTES = 16;
/** The branches of a forked member that one cut can keep. Each takes one of an intention's 64 conditions. */
export const CUT_TIPS_MAX = 32;
/** The devices of one person that get sessions. Each member dials every device. */
export const DEVICES_MAX = 32;
export const DEVICE_INVITE_MS = 10 * 60 * 1000;
/** How many verdicts on signatures in system ops a process remembers. */
export const CONSENT_VERDICTS_MAX = 1 << 16;
/** A link names the latest change of the members by so many authors. */
export const LINK_HEADS_MAX = 4;
/** Each user of a ticket enlarges every later key of an encrypted store. */
export const TICKET_USES_MAX = 100;
