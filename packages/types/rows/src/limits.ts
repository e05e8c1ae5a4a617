/** Limits of core:rows, in bytes unless the name says otherwise. */

/** The name of a table or a field. */
export const NAME_BYTES_MAX = 64;
/** With two names, an id fits into the name of a Yjs document. */
export const ID_BYTES_MAX = 100;
/** A value, as JSON. */
export const VALUE_BYTES_MAX = 256 << 10;
/** Arrays and objects within each other. */
export const VALUE_DEPTH_MAX = 32;
/** An element of a set, as JSON. */
export const ELEMENT_BYTES_MAX = 512;
/** The name of a file, and also its type. */
export const FILE_LABEL_BYTES_MAX = 255;
/** The names, values and elements of a row together. */
export const ROW_BYTES_MAX = 512 << 10;
/** The fields and elements of a row together. */
export const ROW_ENTRY_COUNT_MAX = 4096;
/** All changes of one write, encoded. */
export const WRITE_BYTES_MAX = 1000 << 10;
/** A value of presence, as JSON. */
export const PRESENCE_BYTES_MAX = 8000;
export const CLIENT_BYTES_MAX = 60;
/** The rich texts of a row. */
export const TEXT_COUNT_MAX = 64;
/** The latest time that a `Date` can hold. */
export const TIME_MS_MAX = 8.64e15;

export const ORDER_COUNT_MAX = 8;
export const CONDITION_COUNT_MAX = 64;
/** The values of the operator `in`. */
export const CHOICE_COUNT_MAX = 5000;
export const QUERY_COUNT_MAX = 1000;
export const RELATION_COUNT_MAX = 1000;
/** The lists of relations, such as those of two versions of an app, for which a store keeps a graph in memory. */
export const GRAPH_COUNT_MAX = 4;

/**
 * Concurrent or malicious writes can take a row beyond its limits. Readers then get its first fields and elements, up to this
 * weight. A row within its limits always weighs less.
 */
export const READ_WEIGHT_MAX = 1536 << 10;
/** What an entry adds to the weight of a row besides its name and value: at least the write that a reply lists for it. */
export const ENTRY_WEIGHT = 120;
/** The heads of a field that readers compare. */
export const VERSION_COUNT_MAX = 32;
/** The versions of all conflicts of a row in a reply. */
export const CONFLICTS_BYTES_MAX = 1 << 20;
/** The rich texts of a row in a reply, as plain text. With the limits above, a row stays below gRPC's 4 MiB. */
export const TEXTS_BYTES_MAX = 1 << 20;
export const TIP_COUNT_MAX = 256;
export const UNDO_BYTES_MAX = 3 << 20;
export const PRESENCE_LIST_BYTES_MAX = 3 << 20;

/** An event or a page has more only if it has a single row. */
export const REPLY_BYTES_MAX = 1 << 20;
export const EVENT_ROW_COUNT_MAX = 200;
export const PAGE_COUNT_DEFAULT = 1000;
export const PAGE_COUNT_MAX = 10_000;
/** The tables, and the fields of each, that people see. */
export const NAME_COUNT_MAX = 1000;

/** A step of a stream with more touched rows is a gap. So is one that needs to read more. */
export const STEP_ROW_COUNT_MAX = 500;
export const STEP_BYTES_MAX = 8 << 20;
/** The rows of all tables in the writes that a step looks through. */
export const STEP_WRITE_COUNT_MAX = 5000;

/** Changes of the same fields are one entry of activity, unless this much time lies between them. */
export const ACTIVITY_PAUSE_MS = 60_000;
/** A larger value is not in its entry. */
export const ACTIVITY_VALUE_BYTES_MAX = 4 << 10;
/** With more entries in the state, it is faster to read the log backwards than to start at each row. */
export const ACTIVITY_START_COUNT_MAX = 200;

/** The rows in one write of an import or a copy. */
export const BATCH_ROW_COUNT_MAX = 250;
/** The work between two pauses. Passing a small entry of the state costs 1. */
export const TURN_COST_MAX = 4000;

/** The cells that a record lists, and the largest value that it holds itself. Both are part of layout 2. */
export const RECORD_CELL_COUNT_MAX = 64;
export const RECORD_VALUE_BYTES_MAX = 2 << 10;

/** The UTF-16 code units of a text that an index keeps, and the elements of an array or a set. */
export const INDEXED_UNIT_COUNT_MAX = 64;
export const INDEXED_ELEMENT_COUNT_MAX = 16;
/** The conditions of one query that get an index, and the indexes that one table keeps. */
export const INDEXED_CONDITION_COUNT_MAX = 8;
export const INDEX_COUNT_MAX = 24;
/** The searched texts that one store keeps in memory. */
export const TEXT_COLUMNS_BYTES_MAX = 32 << 20;
