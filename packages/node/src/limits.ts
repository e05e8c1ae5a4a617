/** Limits and intervals of one node (weaver.md §6, §7). */
import { DAY_MS, HOUR_MS, MINUTE_MS } from "@lattice/model/internal/time-units";

/** The first and the longest delay before an unreachable peer is dialed again. */
export const REDIAL_MS_MIN = 500;
export const REDIAL_MS_MAX = MINUTE_MS;
/**
 * Before it looks for due dials, a node waits one millisecond for every so many peerings, so that more dials share one
 * scan.
 */
export const PEERINGS_PER_MS = 8;
/** Dials that start in one turn. Each takes a fraction of a millisecond. */
export const DIALS_AT_ONCE_MAX = 32;
/** How long a peer that broke the protocol is ignored. */
export const FAULT_PAUSE_MS = MINUTE_MS;
/** Longer than the transport needs to give up on a dead connection and a dial, so that it can say why. */
export const DIAL_WAIT_MS = 16_000;
/**
 * How often a dial in progress is cancelled and repeated because a new route was reported. Without a limit, a lying peer
 * could keep it from ever ending.
 */
export const DIAL_RESTARTS_MAX = 3;
/** How long a diagnosis waits for a comparison with a member. */
export const WHY_WAIT_MS = 5_000;
/** Sessions that begin within this time were dialed simultaneously. Otherwise the older one is dead. */
export const SIMULTANEOUS_MS = 2_000;
/** A session that lasts this long resets the delay before the next dial. */
export const STEADY_MS = 10_000;
/** The interval at which waiting intentions, failed stores and agreed levels are checked. */
export const RECONSIDER_MS = 15_000;
/** After this time without a batch or a further file, an import counts as over. */
export const IMPORT_PAUSE_MS = 5 * MINUTE_MS;
/** How long automatic writes to a child store wait for its first sync with a member that has connected. */
export const CHILD_SYNC_WAIT_MS = MINUTE_MS;
/** This many wrong secrets within this time block a peer for this long. */
export const WRONG_SECRETS_MAX = 5;
export const WRONG_SECRETS_WITHIN_MS = MINUTE_MS;
export const INVITES_BLOCKED_MS = 10 * MINUTE_MS;
/** Peers whose wrong secrets are counted. */
export const LIMITED_PEERS_MAX = 4096;
/** How many lost sessions `store sync` tolerates, and how long it waits for a silent peer. */
export const SYNC_ATTEMPTS_MAX = 5;
export const SYNC_WAIT_MS = MINUTE_MS;
/** How long the sync before a first call takes at most, and how long the one at a close goes on without progress. */
export const BRIEF_SYNC_MS = 5_000;
export const BRIEF_PROGRESS_MS = 250;
/** How long both wait for a silent peer. */
export const BRIEF_DIAL_MS = 2_000;
/** If a peer refuses the connection, they wait this long for the local network to offer another address. */
export const NEW_ROUTE_WAIT_MS = 250;
/** A node that has run for this long has synced by itself, so its first call of a store does not wait. */
export const FIRST_SYNC_DUE_MS = 30_000;
/** After a dial has got no answer in `BRIEF_DIAL_MS`, those syncs wait for no other dial of that peer for this long. */
export const SILENT_PEER_MS = MINUTE_MS;
export const NODE_NAME_CHARS_MAX = 64;
/** Events that are queued for a slow listener. */
export const EVENTS_PENDING_MAX = 256;
/** Past events that a listener can still get when it resumes. */
export const EVENTS_KEPT_MAX = 1024;
/** The interval of progress reports during the first sync. */
export const FIRST_SYNC_PROGRESS_MS = 500;
/** Peers whose addresses are sent in one session. */
export const ADDRESS_BOOK_PEERS_MAX = 64;
/** Clocks that differ by at least this much count as different. Writes are accepted up to five minutes ahead. */
export const CLOCK_WRONG_MS = MINUTE_MS;
/** A jump of at least this much means that the clock was set, not that it runs slightly fast or slow. */
export const CLOCK_SET_MS = 1_000;
/** How long a peer's time is used. Sessions compare clocks every 30 seconds. */
export const CLOCK_FRESH_MS = 90_000;
/** How long a node whose clock was set waits for the members to tell the time. */
export const CLOCK_ANSWER_MS = 2_000;
/**
 * The longest reasonable wait for writes that are dated ahead. Beyond it, newcomers are rejected and users
 * are told to copy the store.
 */
export const WAIT_MS_MAX = DAY_MS;
/** How long a call waits while a rebuild switches the files of its store. */
export const SWITCH_WAIT_MS = 10_000;
/** Receipts that arrive within this time are saved together. */
export const RECEIPTS_SAVE_MS = 5_000;
/** How long a status waits for the receipts of connected members. */
export const RECEIPTS_REFRESH_MS = 250;
/** A receipt that is this much younger than a write of its own member names that write, unless the member has lost it. */
export const RECEIPT_LAG_MS = 1_000;
/** How long a node that gives up a copy waits for receipts, and then for the members to answer. A stale receipt gets as long. */
export const CONFIRM_MS = 3_000;
/** How long a node syncs before it writes a cut. After that, it acts as if it were offline. */
export const CUT_SYNC_MS = 15_000;
/** The writes that create a team are at most this far apart. The keeper must answer in between. */
export const FOUNDING_MS = MINUTE_MS;
/** How long one attempt waits for a member to take the files of a node that leaves. */
export const FILES_OFFER_MS = MINUTE_MS;
/** How long a node warns that it has not left a store, because it had become the last owner. */
export const STAY_WARNING_MS = 7 * DAY_MS;
/** How long a node warns of its own writes that a revocation has cut. Their files are freed after the same time. */
export const CUT_WARNING_MS = 7 * DAY_MS;
/** What the devices of a person may hand over after a removal, in writes and files together. */
export const HANDOVER_BYTES_MAX = 64 << 20;
/** A write or a file counts as at least this large, which bounds their number too. */
export const HANDOVER_WRITE_BYTES_MIN = 4 << 10;
export const HANDOVER_FILE_BYTES_MIN = 64 << 10;
/** A key counts for much more, because members answer each with a key of their own, which is never pruned. */
export const HANDOVER_KEY_BYTES_MIN = 1 << 20;
/** A circle's note counts for less, because only that circle's people answer it, and each new chat needs one. */
export const HANDOVER_NOTE_BYTES_MIN = 64 << 10;
/** A handover ends this long after its first write or file. Otherwise a trickle of writes could delay checkpoints without end. */
export const HANDOVER_OPEN_MS = 7 * DAY_MS;
/** How long either side of a handover waits for the next frame. */
export const HANDOVER_WAIT_MS = MINUTE_MS;
/** The longest pause before a removed device tries a handover again. */
export const HANDOVER_PAUSE_MS_MAX = 15 * MINUTE_MS;
/** How long a node that closes lets its own handovers go on. */
export const HANDOVER_CLOSE_MS = 5_000;
/** How long admins are shown that a former member asks to come back. */
export const ASKS_BACK_MS = 3 * DAY_MS;
/** A repeated request to come back is saved again only after this time. */
export const ASKS_BACK_SAVE_MS = 60 * MINUTE_MS;
/** The first and the longest pause before a waiting node asks for receipts again. */
export const HURRY_AGAIN_MS = 1_000;
export const HURRY_AGAIN_MS_MAX = 30_000;
/** By default, the stable frontier leaves out members that have been silent for this long. */
export const AWAY_MS = 30 * DAY_MS;
/** After a crash, the time at which a peer was last seen may be too early by this much. */
export const SEEN_SAVE_MS = HOUR_MS;
/** A step of an import ends at the first signature after this many intentions or bytes. */
export const IMPORT_STEP_COUNT = 100;
export const IMPORT_STEP_BYTES = 16 << 10;
/** How long the switch to an imported snapshot waits for its next part. */
export const IMPORT_PART_WAIT_MS = MINUTE_MS;
/** How long `team leave` waits for a member to confirm it. */
export const LEAVE_WAIT_MS = 10_000;
/** How often in a row it syncs with a member that answers, but does not confirm it. */
export const LEAVE_SYNCS_MAX = 3;
/** How long a node keeps its copy of a store that it has left. */
export const LEFT_KEEP_MS = 30 * DAY_MS;
/** How long a child store sends nothing to a member after a cut for it has arrived without its revocation. */
export const REVOCATION_WAIT_MS = 5 * MINUTE_MS;
/** How long a former member with a valid appeal may send writes. If that is too short, it appeals again. */
export const APPEAL_SESSION_MS = 20_000;
/** Members are warned if no admin has confirmed a write for this many days. */
export const ADMIN_ABSENT_DAYS = 30;
/** How many stores or files one message about a copy names. */
export const COPY_NAMED_COUNT_MAX = 20;
/** For this long after a start, only the child stores that calls need are opened. */
export const START_DELAY_MS = 400;
/** The time from a node's latest answer to the start of a late network. A program that only reads can end in it. */
export const ANSWER_DELAY_MS = 50;

/** A node looks this often in each window for a checkpoint to write and for archives to delete, and at least once a minute. */
export const TENDS_PER_WINDOW = 4;
export const TEND_MS_MAX = MINUTE_MS;
/** Fewer bytes of old writes are not worth a checkpoint, which the root keeps for ever. */
export const CHECKPOINT_BYTES_MIN = 64 << 10;
/** Members that a node tries to sync with before it writes a checkpoint. */
export const FIRST_SYNCS_MAX = 4;
/** How long an admin waits for its peers to say which archives they have. */
export const ARCHIVE_WAIT_MS = 15_000;
/** The pause after a switch that has failed, and after one that is unlikely to work next time. */
export const SWITCH_RETRY_MS = 10_000;
export const REFUSED_SWITCH_MS = 10 * MINUTE_MS;
/** The time to undo an erasure, unless the window is shorter. */
export const ERASURE_DELAY_MS = 7 * DAY_MS;
/** A checkpoint this long after an upload lets a keeper free the file. It is the keeper's `FILE_GRACE_MS`, and a day for clocks that differ. */
export const ERASE_AGAIN_MS = 8 * DAY_MS;
/** Files that a node finds unused within this time after its switch to an erasure count as erased. */
export const ERASED_FILES_LAG_MS = MINUTE_MS;
/** The intentions of an enrolment: the recovery key, the device, the name and the step down. */
export const ENROLMENT_STEPS_MAX = 4;
/** A keeper takes enrolments beyond its quota. */
export const ENROLMENT_STEP_BYTES_MAX = 4_096;
/** The child stores whose writes one revocation can list, so that it fits into an intention. */
export const SEEN_CHILDREN_MAX = 512;
/** How long after its expiry the use of an invite may still be on its way. */
export const INVITE_CLOSING_WAIT_MS = 7 * DAY_MS;

/** After a use of a phrase, its keys stay in memory for this long, to open what the next syncs bring. */
export const PHRASE_LOAN_MS = 5 * MINUTE_MS;

/** While a keeper refuses writes, a device passes on at most this many keys of circles at once, unless its user asks. */
export const REFUSED_CIRCLE_KEYS_MAX = 16;

/** A person is warned from this many devices on. */
export const MANY_DEVICES = 24;
/** A recovery leaves room for this many more, because some break off before they can remove a device. */
export const SPARE_PLACES = 2;
/** It spares this many devices that were heard last, and chooses among this many that have been silent longest. */
export const RECENT_DEVICES = 12;
export const QUIET_DEVICES = 8;
/** How long the status of an account names the devices that a recovery has removed. */
export const RETIRED_NOTICE_MS = 10 * MINUTE_MS;

/** A member leaves a due key to others for at least this long. The more of them are online, the longer it may wait. */
export const KEY_DELAY_MS = 1_000;
export const KEY_DELAY_PER_SESSION_MS = 200;

/** How long a child store waits for a key to arrive or to be delivered, and for how many arriving keys it does so in one session. */
export const KEY_WAIT_MS = 5_000;
export const SCREENED_KEYS_MAX = 4_096;

/** The first and the longest pause between two rebuilds for keys that have come late. */
export const UNLOCK_PAUSE_MS_MIN = 250;
export const UNLOCK_PAUSE_MS_MAX = MINUTE_MS;

export const KEEPERS_MAX = 4;

/** How long a node tries to tell a keeper that it is none any more. */
export const FORMER_KEEPER_MS = 7 * DAY_MS;
/** A keeper that goes on refusing a root is shown its token only this often. */
export const RENEWAL_PAUSE_MS = MINUTE_MS;
/** The pause between two requests to an app for a token doubles up to this. */
export const TOKEN_PAUSE_MS_MAX = HOUR_MS;

/** How long a call waits for a keeper that it can do without. */
export const KEEPER_WAIT_MS = 5_000;

/** The port of a keeper whose address names none. */
export const KEEPER_PORT = 7420;

/** How long the data of a team and the private tables of an account keep their writes. */
export const TEAM_WINDOW_MS = 30 * DAY_MS;
/** The teams of an account that a device follows. A thief can list any number. */
export const ACCOUNT_TEAMS_MAX = 256;
/** The links to one team that a recovery tries, and the members that a link in an account names besides the keepers. */
export const ACCOUNT_LINKS_MAX = 4;
/** The former accounts that a deletion enters, and the former phrases that a join tries. A thief can note any number. */
export const FORMER_ACCOUNTS_MAX = 8;
export const LISTED_MEMBERS_MAX = 3;
/** A keeper or a device that has been silent for this many days no longer counts as a copy of an account. */
export const HOLDER_SILENT_DAYS = 7;
/** The first and the longest pause before a device tries again to fetch a team, or to give its account to a keeper. */
export const ACCOUNT_RETRY_MS_MIN = 1_000;
export const ACCOUNT_RETRY_MS_MAX = 5 * MINUTE_MS;
/** How often a device tells a keeper again which team its account is a guest of. */
export const GUEST_RENEWAL_MS = 7 * DAY_MS;
/** How long both devices wait for the teams to follow a link. */
export const LINK_WAIT_MS = 30_000;
