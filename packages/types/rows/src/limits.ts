/**
 * The limits of core:rows, the store type for tables. They are in bytes of UTF-8, unless the name says otherwise.
 *
 * Those of the first group decide which ops are valid, or what the state stores. Changing one makes nodes of different
 * releases disagree. The others do not affect the part of the state that nodes compare. Each comment names what its
 * limit counts.
 */

import { MINUTE_MS } from "@lattice/model/internal/time-units";

// What every node checks or stores.

/** The name of a table or a field. */
export const NAME_BYTES_MAX = 64;
/** The id of a row. Together with two names, it must fit into the 256 bytes of the name of a Yjs document. */
export const ID_BYTES_MAX = 100;
/** A value, as JSON. */
export const VALUE_BYTES_MAX = 256 << 10;
/** The levels of arrays and objects within a value. */
export const VALUE_DEPTH_MAX = 32;
/** The arrays and objects in one JSON text of a request, each of which takes far more memory than text. No write holds more. */
export const BRACKET_COUNT_MAX = 500_000;
/** An element of a set, as JSON. */
export const ELEMENT_BYTES_MAX = 512;
/** The name of a file, and also its media type. */
export const FILE_LABEL_BYTES_MAX = 255;
/** The latest time that a `Date` can hold. It bounds the time at which a row was created. */
export const TIME_MS_MAX = 8.64e15;
/**
 * From schema 2 on, the state packs a row into one entry, its *record*. That lists up to this many *cells*, such as
 * fields. Further cells have their own entries.
 */
export const RECORD_CELL_COUNT_MAX = 64;
/** A record holds values up to this size. A larger one has its own entry. */
export const RECORD_VALUE_BYTES_MAX = 2 << 10;

// What commands let a row or a write grow to. Concurrent or malicious writes can take a row beyond that.

/** The names, values and elements of a row together. */
export const ROW_BYTES_MAX = 512 << 10;
/** The fields and elements of a row together. */
export const ROW_ENTRY_COUNT_MAX = 4096;
/** The rich texts of a row. */
export const TEXT_COUNT_MAX = 64;
/** All changes of one write, encoded. */
export const WRITE_BYTES_MAX = 1000 << 10;
/** The rows in one write of an import, a restore or a copy. */
export const BATCH_ROW_COUNT_MAX = 250;
/** The rows in one call of `InsertMany`, and their number times that of the columns. */
export const INSERTED_ROW_COUNT_MAX = 500;
export const INSERTED_CELL_COUNT_MAX = 500_000;
/** The rows of each kind that `Load` shows, and the fields of each. */
export const SHOWN_ROW_COUNT_MAX = 100;
export const SHOWN_FIELD_COUNT_MAX = 20;

// Circles.

/** The name of a circle's table. Its stored name has 24 more bytes. */
export const CIRCLE_TABLE_NAME_BYTES_MAX = 40;
/** A value that is sealed, as JSON. Sealing adds 60 bytes, and then a third, which must fit into `VALUE_BYTES_MAX`. */
export const SEALED_VALUE_BYTES_MAX = 190 << 10;

// Presence: short-lived values that members show to each other.

/** One value, as JSON. */
export const PRESENCE_BYTES_MAX = 8000;
/** The id of the client that sets it, such as a tab. */
export const CLIENT_BYTES_MAX = 60;
/** All values in one event. */
export const PRESENCE_LIST_BYTES_MAX = 3 << 20;

// Queries.

/** The fields by which one query sorts. */
export const ORDER_COUNT_MAX = 8;
/** The conditions of one query, and also the alternatives of its `$or`. */
export const CONDITION_COUNT_MAX = 64;
/** The values of the operator `in`. */
export const CHOICE_COUNT_MAX = 5000;
/** The queries that one stream loads. */
export const QUERY_COUNT_MAX = 1000;
/** The *relations* of one request. Each names a field that refers to a parent row. */
export const RELATION_COUNT_MAX = 1000;

// What readers get of one row. Together, these keep it below gRPC's 4 MiB.

/**
 * The *weight* of a row is an upper bound for its size in a reply. Readers get only its first fields and elements, up
 * to this weight. A row within the limits of commands always weighs less.
 */
export const READ_WEIGHT_MAX = 1536 << 10;
/**
 * What a field or an element weighs besides its name and value. That covers the id and author of its write in a reply.
 */
export const ENTRY_WEIGHT = 120;
/** The concurrent writes of one field that readers compare. */
export const VERSION_COUNT_MAX = 32;
/** The versions of all conflicts of a row. */
export const CONFLICTS_BYTES_MAX = 1 << 20;
/** The rich texts of a row, as plain text. */
export const TEXTS_BYTES_MAX = 1 << 20;
/** The *tips* of a row: its latest writes, of which there are several if they are concurrent. */
export const TIP_COUNT_MAX = 256;

// Replies and events.

/** The size at which an event or a page ends. Its last row, or its only one, may take it beyond that. */
export const REPLY_BYTES_MAX = 1 << 20;
/** The rows in one event of a stream. */
export const EVENT_ROW_COUNT_MAX = 200;
/** The rows in a page if the request has no limit, and the highest limit that counts. */
export const PAGE_COUNT_DEFAULT = 1000;
export const PAGE_COUNT_MAX = 10_000;
/** The tables that the command or a node's page lists, and also the fields of each. */
export const NAME_COUNT_MAX = 1000;
/** The tables of circles that such a list has besides those. */
export const CIRCLE_TABLE_COUNT_MAX = 10_000;
/** The changes that undo a write. If they are larger, the reply has none. */
export const UNDO_BYTES_MAX = 3 << 20;

// One *step* of a stream, which has the rows that have changed since the last. Beyond these, it tells its caller to
// load again.

/** The changed rows. */
export const STEP_ROW_COUNT_MAX = 500;
/** The size of those rows. */
export const STEP_BYTES_MAX = 8 << 20;
/** The rows of all tables in the writes that a step looks through. */
export const STEP_WRITE_COUNT_MAX = 5000;

// The list of who has changed what.

/** An author's changes of the same fields are one entry, unless this much time lies between two of them. */
export const ACTIVITY_PAUSE_MS = MINUTE_MS;
/** An entry leaves out a larger value. */
export const ACTIVITY_VALUE_BYTES_MAX = 4 << 10;
/**
 * If the tables have more entries in the state, reading the log backwards is faster than following the writes of each
 * row.
 */
export const ACTIVITY_START_COUNT_MAX = 200;

// Work and memory.

/**
 * The work of a long query between two pauses, in which the node answers others. Passing a small stored entry costs 1.
 */
export const TURN_COST_MAX = 4000;
/** The UTF-16 code units of a text that an index in memory keeps. */
export const INDEXED_UNIT_COUNT_MAX = 64;
/** The UTF-16 code units of a text that count for an order by a language. An index for such an order keeps them all. */
export const COLLATED_UNIT_COUNT_MAX = 256;
/** The elements of the largest array or set that an index keeps. */
export const INDEXED_ELEMENT_COUNT_MAX = 16;
/** The conditions of one query that use an index. */
export const INDEXED_CONDITION_COUNT_MAX = 8;
/** The further fields whose values a count takes from indexes. With more, it reads the rows. */
export const INDEXED_CHECK_COUNT_MAX = 12;
/** The fields for which one table keeps an index, and also those whose texts one store keeps for searches. */
export const INDEX_COUNT_MAX = 24;
/** The searched texts that one store keeps in memory. */
export const TEXT_COLUMNS_BYTES_MAX = 32 << 20;
/**
 * The lists of relations, such as those of two versions of an app, for which a store keeps the links between its rows.
 */
export const GRAPH_COUNT_MAX = 4;
/** The circles for which a store keeps such links, besides those. */
export const LINKED_CIRCLE_COUNT_MAX = 256;
/** An unread row comes with at most this many of the groups that it has been in, because a writer can create any number. */
export const STAY_COUNT_MAX = 32;
