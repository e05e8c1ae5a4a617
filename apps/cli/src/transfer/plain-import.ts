/**
 * Imports one *plain* file, which is JSON Lines or CSV and not a signed export, into the selected store, and prints the
 * summary. In a store with tables, the lines become rows of one table. Otherwise they become keys and values. Both
 * check all lines before they write the first.
 */
import { counted } from "@lattice/model";
import type { CommandArguments } from "../commands/command.ts";
import type { Context } from "../line/context.ts";
import { escapeText } from "../print/text.ts";
import type { PlainFormat } from "./format.ts";
import { importEntries } from "./import-entries.ts";
import type { ImportJob } from "./import-job.ts";
import { ImportReport } from "./import-report.ts";
import type { InputFile } from "./input-file.ts";
import { KeyValueStore } from "./key-value-store.ts";
import { StoreCalls } from "./store-calls.ts";
import { importRows } from "./tables/import-rows.ts";
import { jsonOfConflict, type Conflict } from "./tables/merge/conflicts.ts";
import { Table } from "./tables/table.ts";

/** Returns the changes of an edited export that it has left out. */
export async function importPlain(
  context: Context,
  args: CommandArguments,
  { file, format }: { file: InputFile; format: PlainFormat },
): Promise<readonly Conflict[]> {
  const { output } = context;
  const calls = await StoreCalls.open(context);
  // Without `--table`, the table is named like the file. This also refuses the flags of the other kind of store, so
  // `--delete-others` occurs only with a table.
  const table = Table.find(calls, args, file.path);
  const report = new ImportReport(output, { fileName: file.name, skipsInvalid: args.has("skip-invalid") });
  const job = { context, args, file, format, report };

  const importing =
    table === undefined ? importEntries(job, new KeyValueStore(calls)) : importRows(job, table);
  // `named` puts the file's name before the message of an error. Only an import of rows returns a `deletedCount`.
  const { writtenCount, deletedCount = 0, conflicts = [] } = await file.named(importing);

  if (!output.json) output.line(escapeText(summaryOf(job, table, deletedCount)));
  else
    output.document({
      file: file.path,
      format,
      store: calls.id,
      // The total leaves out the invalid lines. After a dry run, `written_count` is 0.
      total_count: report.validCount,
      written_count: writtenCount,
      invalid_count: report.invalidCount,
      ...(table && { table: table.name }),
      ...(args.has("delete-others") && { deleted_count: deletedCount }),
      ...(conflicts.length > 0 && { conflicts: conflicts.map(jsonOfConflict) }),
    });
  return conflicts;
}

function summaryOf(
  { args, file, report }: ImportJob,
  table: Table | undefined,
  deletedCount: number,
): string {
  // The summary counts all valid lines, even those that needed no write or that an interrupted run has imported.
  const { validCount, invalidCount } = report;
  const isDryRun = args.has("dry-run");
  const verb = isDryRun ? "would import" : "imported";
  const what = table ? counted(validCount, "row") : counted(validCount, "entry", "entries");
  const place = table ? ` into ${table.name}${changesText(table.counts)}` : "";
  const skipped = invalidCount === 0 ? "" : `, without ${counted(invalidCount, "invalid line")}`;
  const deletion = `, and ${isDryRun ? "delete" : "deleted"} ${counted(deletedCount, "other row")}`;
  return `${verb} ${what} from ${file.name}${place}${skipped}${args.has("delete-others") ? deletion : ""}`;
}

/** Says nothing if all rows are new, or after a dry run, which counts nothing. */
function changesText({ inserted, updated, unchanged }: Table["counts"]): string {
  return updated + unchanged === 0 ? "" : ` (${inserted} new, ${updated} changed, ${unchanged} unchanged)`;
}
