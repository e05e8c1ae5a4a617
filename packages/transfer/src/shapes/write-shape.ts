/** The lines of an export of keys or of a log, without their marks. */
import type { Row } from "../row.ts";
import type { Target } from "../targets/target.ts";
import { VALUE } from "./bytes-text.ts";
import { memberOf, twinCells, twinOf } from "./twin-columns.ts";

export interface WriteShape {
  /** The header of a CSV file. */
  readonly columns: readonly string[];
  /** `guards` keeps spreadsheets from running cells as formulas. */
  cellsOf(row: Row, options: { guards: boolean }): string[];
  objectOf(row: Row): Record<string, string>;
}

export const KEY = "key";
export const HASH = "hash";
/** What an export says about an entry besides its value. An import cannot set these. */
export const ENTRY_COLUMNS: readonly string[] = ["time", "author", HASH];

const KEYS: WriteShape = {
  columns: [KEY, VALUE, twinOf(KEY), twinOf(VALUE)],
  cellsOf(row, options) {
    const key = twinCells(row.id, options);
    const value = twinCells(valueOf(row), options);
    return [key[0], value[0], key[1], value[1]];
  },
  objectOf: (row) => ({ ...memberOf(KEY, row.id), ...memberOf(VALUE, valueOf(row)) }),
};

const LOG: WriteShape = {
  columns: [VALUE, twinOf(VALUE), ...ENTRY_COLUMNS],
  cellsOf: (row, options) => [...twinCells(valueOf(row), options), ...Object.values(aboutEntry(row))],
  objectOf: (row) => ({ ...memberOf(VALUE, valueOf(row)), ...aboutEntry(row) }),
};

/** Returns undefined for a table. */
export function writeShape(shape: Target["shape"]): WriteShape | undefined {
  return { keys: KEYS, log: LOG, table: undefined }[shape];
}

function aboutEntry({ created = "", author = "", id }: Row): Record<string, string> {
  return { time: created, author, [HASH]: id };
}

function valueOf({ fields }: Row): string {
  return fields.get(VALUE) as string;
}
