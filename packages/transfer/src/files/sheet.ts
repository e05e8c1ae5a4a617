/** A file as lines and columns, before any cell has a meaning. */
import type { Fault } from "../options.ts";
import type { Json } from "../row.ts";

export type Sheet = CsvSheet | SheetOf<"jsonl", Json | undefined>;

export interface CsvSheet extends SheetOf<"csv", string> {
  readonly delimiter: string;
  /** Without a header, the columns are named by their numbers, from 1. */
  readonly hasHeader: boolean;
  /** Whether the first line has the quotes of an export, which no spreadsheet keeps. */
  readonly hasExportQuotes: boolean;
}

interface SheetOf<Format, Cell> {
  readonly format: Format;
  /** In the order of the file. For JSON Lines, these are the names of all lines. */
  readonly columns: readonly string[];
  /** Without empty rows, titles, the header, skipped lines and those of `faults`. */
  readonly lines: readonly SheetLine<Cell>[];
  readonly faults: readonly Fault[];
  readonly notes: readonly string[];
}

export interface SheetLine<Cell = Json | undefined> {
  /** Where it starts in the file, from 1. */
  readonly number: number;
  /** In the order of the columns. A line of CSV has a cell for each. */
  readonly cells: readonly Cell[];
  /** JSON Lines: the line as written, for numbers with more digits than JavaScript keeps. */
  readonly source?: string;
}
