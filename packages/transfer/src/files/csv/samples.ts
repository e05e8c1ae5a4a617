/** Reads the first records of a CSV file once with each delimiter that it may have. */
import type { ImportOptions } from "../../options.ts";
import { refusal } from "../../refusal.ts";
import { ROW_LENGTH_MAX } from "../limits.ts";
import { readRecords, type CsvRecord } from "./records.ts";

export interface Sample {
  readonly delimiter: string;
  readonly records: readonly CsvRecord[];
  /** Why the records end early. It counts only if the delimiter is right, and then shows again in the whole file. */
  readonly error?: Error;
}

export const SAMPLE_COUNT = 200;
const DELIMITERS = ["\t", ";", ",", "|"];
/** Excel takes the delimiter from a first line such as `sep=;`. It may have quotes, and empty cells after it. */
const DECLARED_DELIMITER = /^"?sep=([^"\r\n])"?[,;\t]*[\r\n]/i;

export function samplesOf(text: string, options: ImportOptions): Sample[] {
  const declared = DECLARED_DELIMITER.exec(text)?.[1];
  const known = chosenDelimiter(options) ?? declared ?? (options.format === "tsv" ? "\t" : undefined);
  const firstLine = options.header || (declared === undefined ? 1 : 2);
  const skipped = new Set(options.skipLine);
  const isWanted = (line: number): boolean => line >= firstLine && !skipped.has(line);
  const start = text.slice(0, text.search(/\S/) + 2 * ROW_LENGTH_MAX);
  const delimiters = known === undefined ? DELIMITERS : [known];
  const samples = delimiters.map((delimiter) => sampleOf(start, delimiter, isWanted));
  if (samples.some(({ records }) => records.length > 0)) return samples;
  throw (
    samples[0]!.error ??
    refusal(options.header ? `the file has no line ${options.header}` : "the file is empty")
  );
}

function sampleOf(text: string, delimiter: string, isWanted: (line: number) => boolean): Sample {
  const records: CsvRecord[] = [];
  try {
    readRecords(text, { delimiter, isPadded: false }, (record) => {
      if (isWanted(record.line)) records.push(record);
      // Only an error stops the parser.
      if (records.length === SAMPLE_COUNT) throw new RangeError("the sample is full");
    });
    return { delimiter, records };
  } catch (error) {
    return { delimiter, records, error: error as Error };
  }
}

function chosenDelimiter({ delimiter, nameOption }: ImportOptions): string | undefined {
  // A tab is hard to type.
  const chosen = delimiter?.replace(/^(tab|\\t)$/i, "\t");
  if (chosen === undefined || /^[^"\r\n]$/.test(chosen)) return chosen;
  throw refusal(`${nameOption("delimiter")} needs one character other than a quote, or "tab"`);
}
