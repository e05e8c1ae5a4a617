/** While somebody types into a field or a text, it is written this often. */
export const TYPING_MS = 800;
/** Typing without a pause of this length is one step of undo. */
export const UNDO_PAUSE_MS = 2_000;
export const UNDO_STEP_COUNT_MAX = 200;
/** A query stays loaded for this time after its last use, so that a component can come back to it. */
export const LINGER_MS = 5_000;
/** Rows that a query loads beyond its limit, so that the list stays full when some go. */
export const SPARE_ROW_COUNT = 10;
/** The pause before a broken stream is started again. */
export const RETRY_MS = 1_000;
/** The pause between the attempts of a join doubles up to this. */
export const JOIN_RETRY_MS_MAX = 15_000;

/** A page saves its rows this long after a change. */
export const PREVIEW_SAVE_MS = 1_000;
/** A preview leaves out the queries with more rows, and those beyond this many letters. */
export const PREVIEW_ROW_COUNT_MAX = 500;
export const PREVIEW_LENGTH_MAX = 500_000;
/** The node starts this long after a preview, so that the page can draw that first. */
export const PREVIEW_HEAD_START_MS = 50;
/** How often a join or a recovery reports its progress. */
export const PROGRESS_MS = 250;
/** A query that begins within this time after the first answer still continues from its saved rows. */
export const LATE_PREVIEW_MS = 5_000;
/** Between two attempts to watch the account of a node that is closed. */
export const REOPEN_PAUSE_MS = 100;
/** The entries of a list of activity. */
export const ACTIVITY_COUNT_DEFAULT = 50;

/** How long `emptyTrash` waits for receipts. Those of devices that are online lag by about a second. */
export const RECEIPTS_WAIT_MS = 3000;

/** The ids that the problem `invalid-rows` names. */
export const INVALID_ID_COUNT_MAX = 200;
