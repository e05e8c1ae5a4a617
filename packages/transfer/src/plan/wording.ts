/** Puts the verdicts of an import into words. */
import { counted } from "@lattice/model";
import type { Fault, ImportOptions } from "../options.ts";
import { valueText, wholeText } from "../quote.ts";
import type { Target } from "../targets/target.ts";
import { SOURCE_ID } from "./columns.ts";
import type { Remark, Verdict } from "./decide.ts";
import type { Conflict } from "./plan.ts";

const NOUNS = {
  table: { place: "the table", row: "row", rows: "rows" },
  keys: { place: "the store", row: "key", rows: "keys" },
  log: { place: "the log", row: "entry", rows: "entries" },
} as const;

export function textOfConflict(conflict: Conflict, shape: Target["shape"]): string {
  const { place, row } = NOUNS[shape];
  if (conflict.kind === "row-overtaken")
    return `the ${row} ${wholeText(conflict.id, shape)} has changed during the import, and keeps that change`;
  const { kind, id, line, field, file, table } = conflict;
  const change =
    kind === "row-deleted" ? `the ${row} was deleted` : `it became ${valueText(table, shape)} in ${place}`;
  const name = shape === "table" ? `"${field}"` : wholeText(id, shape);
  return `line ${line}: ${name} is ${valueText(file, shape)} in the file, but ${change} after the export`;
}

/** Each kind of remark becomes one note, with a count and an example. */
export function notesOf(
  verdicts: readonly Verdict[],
  shape: Target["shape"],
  options: ImportOptions,
): string[] {
  const remarks = verdicts.flatMap(({ line, remarks = [] }) => remarks.map((each) => ({ ...each, line })));
  const overwrite = options.nameOption("overwrite");
  const addAll = options.nameOption("addAll");
  const { place, row, rows } = NOUNS[shape];
  const texts: Record<Remark["kind"], (count: number, example: string) => string> = {
    "newer-kept": (count, example) =>
      `${place} keeps ${counted(count, "value")} that changed after the export (${example}); ${overwrite} sets such values back`,
    "row-gone": (count, example) =>
      `${place} has lost ${counted(count, row, rows)} since the export (${example}); ${overwrite} brings such ${rows} back`,
    "file-preferred": (count, example) => `the file wins ${counted(count, "conflict")} (${example})`,
    "row-differs": (count, example) =>
      `${place} has other values for ${counted(count, "line")} of an earlier import (${example}), and keeps them; ${overwrite} writes those of the file, and ${addAll} adds all lines as new ${rows}`,
    "lack-ignored": (count, example) =>
      `${place} keeps ${counted(count, "exported value")} that the file lacks (${example}); a line removes the fields that it lists in "$unset"`,
    "empty-ignored": (count, example) =>
      `${place} keeps ${counted(count, "value")} that the file leaves empty (${example}); ${overwrite} removes such values`,
  };
  return Array.from(
    Map.groupBy(remarks, ({ kind }) => kind),
    ([kind, alike]) => {
      const { line, field } = alike[0]!;
      const example =
        field === undefined || shape !== "table" ? `line ${line}` : `"${field}" in line ${line}`;
      return texts[kind](alike.length, alike.length === 1 ? example : `such as ${example}`);
    },
  );
}

export interface Failure {
  /** With one for each line, in the order of the file. */
  readonly faults: readonly Fault[];
  readonly verdicts: readonly Verdict[];
  /** Whether the column of the ids has only whole numbers, and so may only number the lines. */
  readonly mayNumberLines: boolean;
}

/** Returns undefined if the import may go on. A file with only invalid lines fails even if they are to be skipped. */
export function refusalOf(
  { faults, verdicts, mayNumberLines }: Failure,
  options: ImportOptions,
): string | undefined {
  const { nameOption, skipInvalid, deleteOthers } = options;
  const invalid = new Set(faults.map(({ line }) => line));
  // An invalid line may be that of any row, so it is not known which rows the file lacks.
  const maySkip = !deleteOthers && verdicts.some(({ line }) => !invalid.has(line));
  if (faults.length === 0 || (skipInvalid && maySkip)) return undefined;

  const [{ line, text }] = faults as [Fault];
  const lines = faults.length === 1 ? `line ${line}` : `line ${line} and ${faults.length - 1} more`;
  if (verdicts.filter(({ wouldReplace }) => wouldReplace).length === faults.length) {
    const orAddAll = `. If the ids only number the lines, ${nameOption("addAll")} with ${nameOption("new")} adds all lines, and stores the ids as "${SOURCE_ID}"`;
    return `${lines} would replace values, so nothing was imported: ${nameOption("overwrite")} allows that${mayNumberLines ? orAddAll : ""}`;
  }
  const remedy = maySkip ? `correct the file, or add ${nameOption("skipInvalid")}` : text;
  return `${lines} ${faults.length === 1 ? "is" : "are"} invalid, so nothing was imported: ${remedy}`;
}

/** Returns one fault for each line, in the order of the file. */
export function joinFaults(faults: readonly Fault[]): Fault[] {
  const byLine = Map.groupBy(faults, ({ line }) => line);
  const joined = Array.from(byLine, ([line, own]) => ({
    line,
    text: own.map(({ text }) => text).join("; also, "),
  }));
  return joined.sort((a, b) => a.line - b.line);
}
