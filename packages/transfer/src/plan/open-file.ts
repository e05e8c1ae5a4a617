/** Splits a file into lines, and gives its columns their roles. All later steps of a plan share the result. */
import { readSheet } from "../files/read-sheet.ts";
import type { Sheet } from "../files/sheet.ts";
import { MarkReader } from "../marks/mark-reader.ts";
import type { ImportOptions } from "../options.ts";
import type { Schema } from "../row.ts";
import { readShape } from "../shapes/read-shape.ts";
import type { Target } from "../targets/target.ts";
import {
  assertIdsInPlace,
  assertMarksInPlace,
  assertNoForeignSpelling,
  columnsOf,
  type Columns,
} from "./columns.ts";

export interface OpenFile {
  readonly target: Target;
  readonly bytes: Uint8Array;
  readonly sheet: Sheet;
  /** For keys and logs, they differ from those that the user has given. */
  readonly options: ImportOptions;
  readonly schema: Schema;
  readonly columns: Columns;
  /** Undefined if the file has no marks that count. */
  readonly marks: MarkReader | undefined;
  /** The field that `options.key` names, if the table has it. */
  readonly keyField: string | undefined;
  /** The fields of the file that no row has. */
  readonly newNames: readonly string[];
}

export async function openFile(target: Target, bytes: Uint8Array, given: ImportOptions): Promise<OpenFile> {
  const origin = { store: target.store, table: target.name };
  const written = readSheet(bytes, given, target.shape);
  const keyless = new MarkReader([], origin);
  assertMarksInPlace(written, keyless);
  const { sheet, options } = await readShape(target, written, given);
  const schema = await target.columns();
  const columns = columnsOf(sheet, schema, options);
  // Under a prefix, the lines are other keys than those of the export.
  const hasMarks = columns.base >= 0 && !options.prefix;
  const marks = hasMarks ? new MarkReader(await target.markKeys(), origin) : undefined;
  assertNoForeignSpelling(written, marks ?? keyless, options);
  if (marks !== undefined && !options.addAll) assertIdsInPlace(sheet, columns, marks);
  const isKnown = (name: string): boolean => (schema.get(name) ?? []).length > 0;
  const keyField = options.key !== undefined && isKnown(columns.idName) ? columns.idName : undefined;
  const newNames = [...columns.fields.keys()].filter((name) => !isKnown(name));
  return { target, bytes, sheet, options, schema, columns, marks, keyField, newNames };
}
