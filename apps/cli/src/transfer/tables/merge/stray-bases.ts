/**
 * Finds the lines of an export that have the base of another row, because somebody has sorted the sheet without the
 * column `$base`. Every cell of such a line would look like an edit, and replace the table's newer values.
 *
 * A line that was copied, or given a new id, has the base of another row too. That is harmless, and stays allowed.
 */
import type { CsvFile, CsvLine } from "../../csv/csv-file.ts";
import type { Table } from "../table.ts";
import { BASE_COLUMN, decodeBase, originOf } from "./base.ts";

/** Returns the problem of each such line, by its number. */
export async function findStrayBases(
  file: CsvFile,
  table: Table,
  idOf: (line: CsvLine) => string,
): Promise<Map<number, string>> {
  const intactIds = new Set<string>();
  const otherIds = new Set<string>();
  const suspects: { line: number; id: string; owner: string; origin: string }[] = [];
  for await (const lines of file.lines("reading"))
    for (const line of lines.filter((each) => "cells" in each)) {
      const id = idOf(line);
      const base = decodeBase(line.written[BASE_COLUMN]);
      (base?.id === id ? intactIds : otherIds).add(id);
      if (base !== undefined && base.id !== id)
        suspects.push({ line: line.line, id, owner: base.id, origin: base.origin });
    }

  const rows = await table.rows(suspects.flatMap(({ id }) => id || []));
  const strays = suspects.filter(({ id, owner, origin }) => {
    const isCopy = intactIds.has(owner);
    // The line of the owner may have been deleted after the sorting.
    const replacesRow = origin === originOf(table) && rows.has(id);
    return !isCopy && (otherIds.has(owner) || replacesRow);
  });
  return new Map(strays.map(({ line, owner }) => [line, problemOf(owner)]));
}

function problemOf(owner: string): string {
  return `the cell "$base" belongs to the row ${JSON.stringify(owner)}: sort all columns together, or empty it to write all values of the line`;
}
