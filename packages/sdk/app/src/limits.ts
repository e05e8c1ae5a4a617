/** The times and sizes that this package works with. Apps cannot change them, and the docs for apps quote several. */

// Writing.

/** While somebody types into a field or a rich text, their typing is written this often. */
export const TYPING_MS = 800;
/** Typing without a pause of this length is one step of undo. */
export const UNDO_PAUSE_MS = 2_000;
/** An open team keeps this many steps of undo, and forgets older ones. */
export const UNDO_STEP_COUNT_MAX = 200;
/** A mark of read rows is written this long after it was made, together with those that follow meanwhile. */
export const MARK_DELAY_MS = 2_000;
/** After a write of marks, the next one waits this long, unless the page hides or the team is flushed. The account is unsaved meanwhile. */
export const MARK_PAUSE_MS = 10_000;
/** If a write of marks has failed or is not due yet, the pause before the next attempt grows up to this. */
export const MARK_RETRY_MS_MAX: number = 5 * 60_000;
/** An account notes at most this many rows of a table that have moved to another group while they were unread. */
export const MOVED_UNREAD_COUNT_MAX = 1_000;
/** `team.confirmed` waits this long for a second copy of new marks. The account's peers may be away while the team's are not. */
export const MARK_CONFIRM_MS = 5_000;
/** The pause between writes of marks grows up to this as the account fills its room on a keeper. */
export const MARK_PAUSE_MS_MAX: number = 24 * 60 * 60_000;

// Reading.

/** A query stays loaded for this time after its last use, so that a component can come back to it. */
export const LINGER_MS = 5_000;
/**
 * A query loads this many rows beyond its limit, so that its list stays full when some rows are deleted or no longer
 * match.
 */
export const SPARE_ROW_COUNT = 10;
/** By default, a feed loads this many rows at a time. */
export const FEED_PAGE_SIZE_DEFAULT = 50;
/** By default, a feed shows at most this many rows. */
export const FEED_ROW_COUNT_DEFAULT = 300;
/** The default number of entries in `team.activity`. */
export const ACTIVITY_COUNT_DEFAULT = 50;
/** The problem `invalid-rows` names at most this many of the rows that fail the schema. */
export const INVALID_ID_COUNT_MAX = 200;

// Waiting and retrying.

/** The pause before a broken stream is started again, and the first pause between the attempts of a join. */
export const RETRY_MS = 1_000;
/** The pause between the attempts of a join doubles up to this. */
export const JOIN_RETRY_MS_MAX = 15_000;
/** A join or a recovery reports its progress this often. */
export const PROGRESS_MS = 250;
/** The pause between two attempts to watch the account of a node that is closed. */
export const REOPEN_PAUSE_MS = 100;
/**
 * `emptyTrash` waits this long for other devices to confirm the deletes. The receipts of those that are online lag by
 * about a second.
 */
export const RECEIPTS_WAIT_MS = 3000;

// The preview: the rows that a page or a program saves, to show them at its next start while its node starts.

/** A page saves its preview this long after a change. */
export const PREVIEW_SAVE_MS = 1_000;
/** A preview leaves out each query that shows more rows than this. */
export const PREVIEW_ROW_COUNT_MAX = 500;
/** The encoded queries of a preview have at most this many characters together. Those that do not fit are left out. */
export const PREVIEW_LENGTH_MAX = 500_000;
/** The preview of a program has at most this many queries. */
export const PREVIEW_QUERY_COUNT_MAX = 32;
/** A program's team closes without a preview if the node takes longer than this to update its rows. */
export const CLOSING_PREVIEW_MS = 5_000;
/** The node starts this long after a preview was read, so that the page can draw that first. */
export const PREVIEW_HEAD_START_MS = 50;
/**
 * A query that begins within this time after its store has opened still starts with its saved rows. A later one does
 * not, because a row may have been deleted since.
 */
export const LATE_PREVIEW_MS = 5_000;
