/**
 * Imports a JSON Lines or CSV file into a key-value store. It checks all lines, and then writes them in batches.
 *
 * After each batch it saves the number of the last line in a `ResumePoint`. If the import is interrupted, the same
 * command continues after that line, or earlier if the store has changed since.
 */
import { utf8 } from "@lattice/model";
import { BatchWriter } from "./batch-writer.ts";
import { checkRows } from "./check-rows.ts";
import { readCsv } from "./csv/read-csv.ts";
import type { ImportJob, ImportOutcome } from "./import-job.ts";
import type { KeyValueStore } from "./key-value-store.ts";
import { readJsonLines } from "./read-json-lines.ts";
import { ResumePoint } from "./resume-point.ts";
import type { RowSource } from "./row-source.ts";
import { StoredEntries } from "./stored-entries.ts";
import { openText } from "./text-file.ts";

/**
 * These flags decide how a file is read. With other values, it is another import, which does not resume. A flag that is
 * not listed does no harm, because `lastImportedLine` compares the rows with the store.
 */
const READING_FLAGS = [
  "key",
  "value",
  "prefix",
  "encoding",
  "delimiter",
  "header",
  "decimal",
  "skip-line",
  "missing",
];

interface Transfer {
  readonly source: RowSource;
  readonly store: KeyValueStore;
  readonly resume: ResumePoint;
}

export async function importEntries(job: ImportJob, store: KeyValueStore): Promise<ImportOutcome> {
  const { context, args, file, format, report } = job;
  const text = await openText(file, args.value("encoding"));
  const source = await (format === "jsonl" ? readJsonLines(text, args) : readCsv(text, args, format));
  for (const note of [...text.notes, ...source.notes]) report.note(note);

  // This throws if a line is invalid, unless the user has passed `--skip-invalid`.
  await checkRows(source, report);
  if (args.has("dry-run")) return { writtenCount: 0 };

  const identity = [store.id, text.digest, format, ...READING_FLAGS.map((flag) => args.values(flag))];
  const resume = new ResumePoint(context.session.options.dataDirectory, identity);
  return writeEntries(job, { source, store, resume });
}

async function writeEntries(job: ImportJob, transfer: Transfer): Promise<ImportOutcome> {
  const { report } = job;
  const { source, store, resume } = transfer;
  const doneLine = await lastImportedLine(job, transfer);
  if (doneLine > 0) report.note(`resuming after line ${doneLine}; --restart imports all lines again`);

  const writer = new BatchWriter(store, {
    written: (line) => resume.write(line),
    // This ends the import too, unless invalid lines are skipped.
    refused: (line, error) => report.refusedInWrite(line, error),
  });
  // A row without an entry is an invalid line, which the check has reported. "importing" labels the progress line.
  for await (const rows of source.rows("importing"))
    await writer.add(rows.filter((row) => "entry" in row).filter(({ line }) => line > doneLine));
  await writer.finish();
  resume.remove();
  return { writtenCount: writer.writtenCount };
}

/**
 * Returns the line after which the import continues, or 0. It compares the file with the store, because any later
 * write may have replaced imported entries, even one from an earlier file of the same command.
 */
async function lastImportedLine({ args }: ImportJob, { source, store, resume }: Transfer): Promise<number> {
  const savedLine = args.has("restart") ? 0 : resume.read();
  if (savedLine === 0) return 0;
  const prefix = utf8(args.value("prefix") ?? "");
  const stored = await StoredEntries.read(store.pages(prefix));
  return stored.lastMatchingLine(source.rows("comparing"), savedLine);
}
