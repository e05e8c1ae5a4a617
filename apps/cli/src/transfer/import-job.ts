/**
 * The input and the result of importing one JSON Lines or CSV file. They are the same for keys and for the
 * rows of a table.
 */
import type { CommandArguments } from "../commands/command.ts";
import type { Context } from "../line/context.ts";
import type { PlainFormat } from "./format.ts";
import type { ImportReport } from "./import-report.ts";
import type { InputFile } from "./input-file.ts";
import type { Conflict } from "./tables/merge/conflicts.ts";

export interface ImportJob {
  readonly context: Context;
  readonly args: CommandArguments;
  readonly file: InputFile;
  readonly format: PlainFormat;
  /** Counts the valid and invalid lines, and shows notes about them. */
  readonly report: ImportReport;
}

export interface ImportOutcome {
  /** The entries or rows that this run has written. It is 0 in a dry run. */
  readonly writtenCount: number;
  /** The rows of a table that `--delete-others` has deleted, or would delete in a dry run. */
  readonly deletedCount?: number;
  /** The changes of an edited export that were left out. */
  readonly conflicts?: readonly Conflict[];
}
