/** Limits and intervals of a keeper (keepers.md). */
import { DAY_MS, HOUR_MS, MINUTE_MS } from "@lattice/model/internal/time-units";

/** A team closes after this time without a session. */
export const IDLE_MS = MINUTE_MS;
/** A team that has lost part of a file closes after this time. It first answers who asks, or they would rely on earlier answers. */
export const FILE_DAMAGE_GRACE_MS = 2_000;
export const OPEN_TEAMS_MAX = 500;
/** The root counts too. */
export const STORES_PER_TEAM_MAX = 64;

/** How long a channel may take to say which team it is for. */
export const FIRST_FRAME_WAIT_MS = 10_000;
export const FIRST_FRAME_FIELDS_MAX = 256;

/** The record of an open team is saved when its size has changed by this share. */
export const SIZE_TOLERANCE = 0.05;

/** What each person may add to the root in a day while the quota is full. An admin's device with a removal has as much again. */
export const ROOT_ALLOWANCE_BYTES: number = 1 << 20;
/** The same for any other device with a removal. */
export const REMOVAL_ALLOWANCE_BYTES: number = 64 << 10;
/** An account is overdrawn with this much more than twice its quota. People's allowances end half way there. */
export const OVERDRAFT_BYTES: number = 64 << 20;
/** While the disk is full, a team may add this much to its root in a day, as much again for removals, and for those of admins. */
export const RESERVE_SHARE_BYTES: number = 1 << 20;
/** In a day. Each key makes every later change of the members slower. */
export const ENROLMENTS_PER_PERSON_MAX = 128;
export const ENROLMENTS_PER_TEAM_MAX = 1_000;
/** With less free space, only removals and recoveries are taken. */
export const DISK_RESERVE_BYTES: number = 64 << 20;
/** What the account of a person may use of a team's quota. Its overdraft is as much again. */
export const GUEST_BYTES_MAX: number = 5 << 20;
/** Each file counts as this much larger, because small ones take more space than their size. */
export const FILE_EXTRA_BYTES: number = 8 << 10;

/** How long a store stays after it was destroyed, or after the keeper was removed. A thief may have done that. */
export const RELEASED_KEEP_MS: number = 30 * DAY_MS;
/** How long the damaged files of a team stay after it has healed. The member that has healed it may have been behind. */
export const SET_ASIDE_KEEP_MS: number = 30 * DAY_MS;
/** How long a write may take to follow its file, or a file the request to keep it. */
export const FILE_GRACE_MS: number = 7 * DAY_MS;
/** A page asks the keeper to keep a file before it makes the write. That is dated at most this much later. */
export const WRITE_LAG_MS: number = HOUR_MS;
/** The disk knows the last request to keep a file only this exactly. It must be far below `WRITE_LAG_MS`. */
export const ASKED_TOLERANCE_MS: number = 10 * MINUTE_MS;

/** By default, all files of a team are read this often, so that members can replace damaged ones. */
export const SCRUB_MS: number = 7 * DAY_MS;
/** A team is checked before it opens, unless it was checked so recently that this would be more than this rate. */
export const CHECKED_BYTES_PER_MS = 128;
/** That check leaves out the files of a larger team, which would keep its members waiting. */
export const CHECKED_FILES_BYTES_MAX: number = 32 << 20;
/** The backup gets a new generation this often. It keeps so many of the newest, and one for each of so many days. */
export const GENERATION_MS: number = DAY_MS;
export const GENERATION_COUNT = 7;
/** For this long after a restore, the keeper mentions it to those who recover, or whom it does not know. */
export const RESTORE_NOTICE_MS: number = 30 * DAY_MS;

/** The interval at which stores and files are dropped, and changed teams are backed up. */
export const SWEEP_MS: number = HOUR_MS;

/** A team counts as at work for this long after a batch. */
export const AT_WORK_MS = 10_000;
/** Up to this, the pause is twice as long as the batch. Beyond it, that factor grows with the square. */
export const SHORT_BATCH_MS = 50;
export const PAUSE_FACTOR_MAX = 200;
export const PAUSE_CREDIT_MS = 300_000;
/** A longer batch is logged. */
export const SLOW_BATCH_MS = 1_000;

/** The interval at which the disk and the quotas are looked at. */
export const ALARM_MS = 5_000;
/** In a minute. */
export const LOGGED_REFUSALS_MAX = 20;
