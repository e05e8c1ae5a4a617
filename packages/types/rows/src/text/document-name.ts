/**
 * Each rich text is a document of `lattice:yjs` in this store's tables. Its name has the table, the id, the generation of the
 * row and the field, with tabs between them. Core; no I/O.
 */
import { utf8 } from "@lattice/model";
import type { StateReader } from "@lattice/store";
import { UPDATES, type DocumentOp } from "@lattice/yjs/internal";
import type { TextWrite } from "../gen/lattice/rows/v1/rows.ts";
import { NAME_COUNT_MAX, TEXT_COUNT_MAX } from "../limits.ts";
import { rangeUnder, TEXTS, type RowName } from "../state/keys.ts";
import { decodeUtf8 } from "../utf8.ts";

export interface Generation extends RowName {
  readonly generation: number;
}

export function documentName({ table, id, generation }: Generation, field: string): string {
  return `${table}\t${id}\t${generation}\t${field}`;
}

export function generationOf(name: string): Generation {
  const [table = "", id = "", generation] = name.split("\t");
  return { table, id, generation: Number(generation) };
}

export function documentOpOf(
  { table, id }: RowName,
  { field, generation, ...change }: TextWrite,
): DocumentOp {
  return { ...change, name: documentName({ table, id, generation }, field) };
}

export function textWriteOf({ name, ...change }: DocumentOp): TextWrite {
  const [, , generation, field = ""] = name.split("\t");
  return { ...change, field, generation: Number(generation) };
}

export function hasTexts(read: StateReader): boolean {
  return read.table(UPDATES).count() > 0;
}

export function hasTextsIn(read: StateReader, table: string): boolean {
  const [first] = read.table(TEXTS).range({ ...namesWithin(table), limit: 1 });
  return first !== undefined;
}

export function textFieldsOf(read: StateReader, row: Generation): string[] {
  if (!hasTexts(read)) return [];
  const range = namesWithin(`${row.table}\t${row.id}\t${row.generation}`);
  const names = read.table(TEXTS).range({ ...range, limit: TEXT_COUNT_MAX });
  return Array.from(names, ([key]) => decodeUtf8(key, range.gte.length));
}

/** Yields the first documents of a table that belong to a field. */
export function* documentsOf(read: StateReader, table: string, field: string): Iterable<string> {
  const keys = [...read.table(TEXTS).range({ ...namesWithin(table), limit: NAME_COUNT_MAX })];
  for (const [key] of keys) if (decodeUtf8(key).endsWith(`\t${field}`)) yield decodeUtf8(key);
}

function namesWithin(start: string): { gte: Uint8Array; lt: Uint8Array } {
  return {
    gte: utf8(`${start}\t`),
    lt: utf8(`${start}\n`),
  };
}

/** The id of the last write of each rich text of a row. */
export function lastTextWrites(read: StateReader, row: Generation): Uint8Array[] {
  return textFieldsOf(read, row).flatMap((field) => {
    const range = rangeUnder(documentName(row, field));
    const last = read.table(UPDATES).range({ ...range, reverse: true, limit: 1 });
    return Array.from(last, ([key]) => new Uint8Array(key.subarray(range.gte.length)));
  });
}
