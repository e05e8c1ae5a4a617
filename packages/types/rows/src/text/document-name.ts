/**
 * Maps the rich texts of rows to documents of `lattice:yjs`, whose code and tables this store type reuses. It needs no
 * Yjs itself. Core; no I/O.
 *
 * The name of a document is part of stored keys, so it is a released format. No part of it can contain a tab, because
 * names and ids may have no control characters. `0` is a zero byte:
 *
 *   name     table TAB id TAB generation TAB field
 *   updates  name 0 id of the write → an update of the document
 *   texts    name                   → nothing; an index of the documents that have updates
 *
 * The *generation* of a row counts the insertions over a deleted row of the same id.
 * So a new row starts with empty texts.
 */
import { utf8 } from "@lattice/model";
import type { StateReader } from "@lattice/store";
import { UPDATES, type DocumentOp } from "@lattice/yjs/internal";
import type { TextWrite } from "../gen/lattice/rows/v1/rows.ts";
import { NAME_COUNT_MAX, TEXT_COUNT_MAX } from "../limits.ts";
import { rangeUnder, TEXTS, type RowName } from "../state/keys.ts";
import { decodeUtf8 } from "../utf8.ts";

/** One generation of a row. */
export interface Generation extends RowName {
  readonly generation: number;
}

export function documentName({ table, id, generation }: Generation, field: string): string {
  return `${table}\t${id}\t${generation}\t${field}`;
}

/** Returns the row to which a document belongs. */
export function generationOf(name: string): Generation {
  const [table = "", id = "", generation] = name.split("\t");
  return { table, id, generation: Number(generation) };
}

/** Converts a part of this type's op to an op of `lattice:yjs`. The two differ only in how they name the document. */
export function documentOpOf(
  { table, id }: RowName,
  { field, generation, ...change }: TextWrite,
): DocumentOp {
  return { ...change, name: documentName({ table, id, generation }, field) };
}

/** The reverse of `documentOpOf`. */
export function textWriteOf({ name, ...change }: DocumentOp): TextWrite {
  const [, , generation, field = ""] = name.split("\t");
  return { ...change, field, generation: Number(generation) };
}

/** Whether the store has any rich text, also of a deleted row. */
export function hasTexts(read: StateReader): boolean {
  return read.table(UPDATES).count() > 0;
}

export function hasTextsIn(read: StateReader, table: string): boolean {
  const [first] = read.table(TEXTS).range({ ...namesUnder(table), limit: 1 });
  return first !== undefined;
}

/**
 * Returns the fields of a row that have a rich text. Concurrent writes can exceed the limit for a row, and only the
 * first ones count then.
 */
export function textFieldsOf(read: StateReader, row: Generation): string[] {
  // This runs for each written row. The test is for speed: a store without rich texts need not open a range.
  if (!hasTexts(read)) return [];
  const range = namesUnder(`${row.table}\t${row.id}\t${row.generation}`);
  const fieldStart = range.gte.length;
  const names = read.table(TEXTS).range({ ...range, limit: TEXT_COUNT_MAX });
  return Array.from(names, ([key]) => decodeUtf8(key, fieldStart));
}

/**
 * Yields names of documents that a field has in any rows, so that the caller can see which form the app's editor uses.
 * It needs only a sample, so it looks only at the table's first documents.
 */
export function* documentsOf(read: StateReader, table: string, field: string): Iterable<string> {
  // The array ends the range at once, so none stays open while the caller works.
  const entries = [...read.table(TEXTS).range({ ...namesUnder(table), limit: NAME_COUNT_MAX })];
  for (const [key] of entries) {
    const name = decodeUtf8(key);
    if (name.endsWith(`\t${field}`)) yield name;
  }
}

/**
 * Returns the id of the last write of each rich text of a row. An undo uses them to notice later edits. Ids start with
 * their time, so the last write has the last key.
 */
export function lastTextWrites(read: StateReader, row: Generation): Uint8Array[] {
  return textFieldsOf(read, row).flatMap((field) => {
    const range = rangeUnder(documentName(row, field));
    const idStart = range.gte.length;
    const last = read.table(UPDATES).range({ ...range, reverse: true, limit: 1 });
    // The copy is only defensive, so that the id shares no memory with the storage.
    return Array.from(last, ([key]) => new Uint8Array(key.subarray(idStart)));
  });
}

/** The names that continue `prefix` with a tab. A line feed is the byte after a tab. */
function namesUnder(prefix: string): { gte: Uint8Array; lt: Uint8Array } {
  return { gte: utf8(`${prefix}\t`), lt: utf8(`${prefix}\n`) };
}
