/**
 * Imports a JSON Lines or CSV file into a table. It sends all rows to the store twice: as a dry run, and then for real.
 * So the user hears of the rows that the store refuses before anything is written.
 *
 * A table does not write a row that it already has. So an interrupted import can simply be repeated, and
 * needs no resume point. The store refuses a new table, field or kind of value unless the user passes
 * `--new`. Its error then has the detail `unknown`, which is "table", "field" or "kind".
 */
import { LatticeError } from "@lattice/model";
import { quoteWord } from "../../line/quote.ts";
import { BatchWriter } from "../batch-writer.ts";
import { checkRows } from "../check-rows.ts";
import type { ImportJob, ImportOutcome } from "../import-job.ts";
import type { RowSource } from "../row-source.ts";
import { openText } from "../text-file.ts";
import { rememberColumns } from "./column-order.ts";
import { warnOfConflicts } from "./merge/conflicts.ts";
import { readRows } from "./read-rows.ts";
import type { Table } from "./table.ts";

/** Browsers and file managers number the copies of a file, as in `people (2)`. */
const NUMBERED_COPY = /^(.+?) ?\(\d+\)$/;

export async function importRows(job: ImportJob, table: Table): Promise<ImportOutcome> {
  const { args, file, format, report } = job;
  const text = await openText(file, args.value("encoding"));
  const source = await readRows({ text, args, table }, format);
  for (const note of [...text.notes, ...source.notes]) report.note(note);

  const refusedLines = await checkWithStore(job, table, source);
  const deletedCount = source.obsolete.length;
  const { conflicts } = source;
  warnOfConflicts(report, conflicts);
  if (args.has("dry-run")) return { writtenCount: 0, deletedCount, conflicts };

  const writer = new BatchWriter(table, { refused: (line, error) => report.refusedInWrite(line, error) });
  // With `--skip-invalid`, this leaves out the lines that the check has reported: those without an entry, and those
  // that the store has refused.
  for await (const rows of source.rows("importing")) {
    const valid = rows.filter((row) => "entry" in row).filter(({ line }) => !refusedLines.has(line));
    const changing = valid.filter((row) => !row.changesNothing);
    table.counts.unchanged += valid.length - changing.length;
    await writer.add(changing);
  }
  await writer.finish();

  // Only CSV has an order of columns. `rememberColumns` compares it with the table's fields, so the rows come first.
  if (source.columns !== undefined) await rememberColumns(table, source.columns);
  // `obsolete` has the rows for `--delete-others`. They go last, so that a failed import deletes nothing.
  await table.delete(source.obsolete);
  // The writer's own count would include the unchanged rows.
  return { writtenCount: table.counts.inserted + table.counts.updated, deletedCount, conflicts };
}

/** Throws if the import should not start. Returns the lines that the store refuses, for `--skip-invalid`. */
async function checkWithStore(
  { args, report }: ImportJob,
  table: Table,
  source: RowSource,
): Promise<ReadonlySet<number>> {
  const isNamedLikeFile = args.value("table") === undefined;
  const original = isNamedLikeFile ? NUMBERED_COPY.exec(table.name)?.[1] : undefined;
  if (original !== undefined)
    report.note(`the table is named like the file; for "${original}", pass --table ${quoteWord(original)}`);

  const refusedLines = new Set<number>();
  const refused = (line: number, error: LatticeError): void => {
    // The refused row was alone in its batch, so the store calls it row 1.
    const message = error.message.replace(/^row 1: /, "");
    if (stopsAtOnce(error, { skipsInvalid: args.has("skip-invalid") }))
      throw new LatticeError(error.code, `nothing was imported: line ${line}: ${message}`, {
        details: error.details,
      });
    refusedLines.add(line);
    report.invalidate(line, message);
  };
  const checker = new BatchWriter(
    { write: (entries) => table.check(entries, { allowsNew: args.has("new") }) },
    { refused },
  );

  try {
    await checkRows(source, report, checker);
  } catch (error) {
    const lacksTable = LatticeError.from(error).details["unknown"] === "table";
    // For a numbered copy, the note above has already said this.
    if (lacksTable && isNamedLikeFile && original === undefined)
      report.note("the table is named like the file; --table chooses another");
    throw error;
  }
  return refusedLines;
}

/**
 * Whether a refused line ends the check. An unknown table, field or kind of value is usually in every line, with the
 * same remedy for all, so listing the lines would not help. But an unknown kind may also be one stray cell, so
 * `--skip-invalid` can skip its line.
 */
function stopsAtOnce({ details }: LatticeError, { skipsInvalid }: { skipsInvalid: boolean }): boolean {
  if (details["unknown"] === "kind") return !skipsInvalid;
  return details["unknown"] !== undefined;
}
