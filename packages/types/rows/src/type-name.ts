/**
 * The name of the store type for tables, which each such store has in its first write. It has a file of its own, so
 * that a page can name the type without loading its code.
 */
export const ROWS_TYPE = "core:rows";
