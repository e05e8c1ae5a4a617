/**
 * Imports one *plain* file, which is JSON Lines or CSV and not a signed export, into the selected store, and prints what
 * it changes. In a store with tables, the lines become rows of one table. Otherwise they become keys and values. Both
 * check all lines before they write the first.
 */
import { counted } from "@lattice/model";
import type { CommandArguments } from "../commands/command.ts";
import type { Context } from "../line/context.ts";
import { escapeText } from "../print/text.ts";
import type { ImportChanges } from "./changes/import-changes.ts";
import { changeLines, keyChangeJson, rowChangeJson } from "./changes/show-changes.ts";
import { tellWayBack } from "./changes/way-back.ts";
import type { PlainFormat } from "./format.ts";
import { EntryImporter } from "./import-entries.ts";
import type { Importer, ImportJob } from "./import-job.ts";
import { ImportReport } from "./import-report.ts";
import type { InputFile } from "./input-file.ts";
import { KeyValueStore } from "./key-value-store.ts";
import { StoreCalls } from "./store-calls.ts";
import { RowImporter } from "./tables/import-rows.ts";
import { jsonOfConflict, type Conflict } from "./tables/merge/conflicts.ts";
import { Table } from "./tables/table.ts";

/** Returns the changes of the file that it has left out. */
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

  const importer: Importer =
    table === undefined ? new EntryImporter(job, new KeyValueStore(calls)) : new RowImporter(job, table);

  const isDryRun = args.has("dry-run");
  const offerWayBack = async (what: string): Promise<string | undefined> =>
    !isDryRun && importer.replacesData ? await tellWayBack(job, calls, what) : undefined;

  // After Ctrl-C, the import still has to say how to take its finished batches back.
  using _windingUp = context.allowWindingUp();
  try {
    // `named` puts the file's name before the message of an error.
    await file.named(importer.run());
  } catch (error) {
    const command = await offerWayBack("the finished batches");
    // `--json` hides the note, and a failure has no document.
    if (command !== undefined && output.json)
      report.warn(`to take the finished batches back, run: ${command}`);
    if (calls.mayLackWrites)
      report.warn(
        'the last batch may be written although it has failed; "store history" then shows a write that you can pass to "store revert"',
      );
    throw error;
  }

  const { changes, conflicts } = importer;
  if (!output.json)
    output.lines([escapeText(summaryOf(job, table, changes)), ...(isDryRun ? changeLines(changes) : [])]);
  const revertCommand = await offerWayBack("this import");
  if (output.json)
    output.document({
      file: file.path,
      format,
      store: calls.id,
      // The total leaves out the invalid lines.
      total_count: report.validCount,
      written_count: isDryRun ? 0 : changes.counts.added + changes.counts.changed,
      invalid_count: report.invalidCount,
      ...(table && { table: table.name }),
      added_count: changes.counts.added,
      changed_count: changes.counts.changed,
      unchanged_count: changes.counts.unchanged,
      ...(args.has("delete-others") && { deleted_count: changes.counts.deleted }),
      changes: changes.listed.map(table ? rowChangeJson : keyChangeJson),
      ...(conflicts.length > 0 && { conflicts: conflicts.map(jsonOfConflict) }),
      ...(revertCommand !== undefined && { revert_command: revertCommand }),
    });
  return conflicts;
}

function summaryOf(
  { args, file, report }: ImportJob,
  table: Table | undefined,
  { counts }: ImportChanges,
): string {
  // The summary counts all valid lines, even those that needed no write.
  const { validCount, invalidCount } = report;
  const { added, changed, unchanged, conflicting, deleted } = counts;
  const isDryRun = args.has("dry-run");
  const verb = isDryRun ? "would import" : "imported";
  const what = table ? counted(validCount, "row") : counted(validCount, "entry", "entries");
  const place = table ? ` into ${table.name}` : "";
  const isAllNew = changed + unchanged + conflicting === 0;
  const inConflict = conflicting === 0 ? "" : `, ${conflicting} in conflict`;
  const details =
    isAllNew && !isDryRun ? "" : ` (${added} new, ${changed} changed, ${unchanged} unchanged${inConflict})`;
  const skipped = invalidCount === 0 ? "" : `, without ${counted(invalidCount, "invalid line")}`;
  const deletion = `, and ${isDryRun ? "delete" : "deleted"} ${counted(deleted, "other row")}`;
  return `${verb} ${what} from ${file.name}${place}${details}${skipped}${args.has("delete-others") ? deletion : ""}`;
}
