/** The limits of a keeper's pushes (notices.md). */
import { HOUR_MS, MINUTE_MS, SECOND_MS } from "@lattice/model/internal/time-units";

/** In a day, from one person to one device. */
export const PUSHES_PER_PAIR_MAX = 200;
/** In a day, from one person to all devices. */
export const PUSHES_PER_PERSON_MAX = 5_000;
/** In a day. */
export const PUSHES_PER_TEAM_MAX = 20_000;

/** The pushes that wait for one device. */
export const OWED_PER_DEVICE_MAX = 50;
/** How often a device may change its subscription between two sweeps. Each change costs a flush, and can end a pause. */
export const CHANGES_PER_DEVICE_MAX = 20;

/** A push waits this long before its first post. Each store has its own session, so a removal in the root may come a little later. */
export const SETTLE_MS: number = SECOND_MS;
/** How often a push asks again whether the team's members are known. */
export const MEMBERS_WAIT_MS: number = 5 * SECOND_MS;

/** The first and the longest pause after a failed post, unless the service asks for a longer one. */
export const RETRY_MS_MIN: number = 2 * SECOND_MS;
export const RETRY_MS_MAX: number = HOUR_MS / 4;

/** Posts in flight: of one team to one service, of one team, of one account to one service, to one service, and in all. */
export const POSTS_PER_TEAM_AND_SERVICE_MAX = 4;
export const POSTS_PER_TEAM_MAX = 16;
export const POSTS_PER_ACCOUNT_AND_SERVICE_MAX = 16;
export const POSTS_PER_SERVICE_MAX = 64;
export const POSTS_MAX = 256;

/** One cause of failures is logged at most this often. */
export const FAILURE_LOG_PAUSE_MS: number = MINUTE_MS;
