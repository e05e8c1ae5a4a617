/**
 * Decides what each column holds when a CSV file from elsewhere is imported into a table. (An export of Lattice says so
 * itself; see export-reader.ts.) A column is judged as a whole, so the postal code 12345 is text, like the 01234 above
 * it. The first rule that applies decides:
 *
 *   1. The table has only text in the column: it stays text.
 *   2. Its cells are amounts, such as `$1,200.50`, with one way to read them (`AmountColumn`): they become numbers.
 *   3. The table has no text in it, but other values: each cell is read as JSON if it can be.
 *   4. All its cells are JSON values, or the table has numbers in it and the file has few texts there: as in rule 3.
 *   5. Otherwise, it stays text.
 */
import type { CommandArguments } from "../../commands/command.ts";
import type { Json } from "../../fields/json.ts";
import type { CsvFile, CsvLine } from "../csv/csv-file.ts";
import { hasOnePoint } from "../csv/decimal-commas.ts";
import { AmountColumn, type Verdict } from "./amount-column.ts";
import { amountOf } from "./amounts.ts";
import { booleanOf, valueOfTypedCell } from "./cells.ts";
import { hasTextAmongNumbers, notesOn, surveyColumns, type Survey } from "./column-survey.ts";

export interface Columns {
  /** The columns to judge: those that neither have the ids, nor are declared with `--text`. */
  readonly names: readonly string[];
  /** The kinds of values that the table already has in a column, such as "number", except null. */
  readonly kindsOf: (name: string) => readonly string[];
}

/** Returns the value of a line in a column, or undefined if the cell is empty. */
export type CellReader = (line: CsvLine, name: string) => Json | undefined;

interface Findings {
  readonly amounts: ReadonlyMap<string, Verdict>;
  /** The columns that are read as JSON only because all their cells are JSON values. */
  readonly guessed: readonly string[];
  /** The columns with text among their numbers. */
  readonly mixed: readonly Survey[];
  /** All columns whose cells are read as JSON if they can be. */
  readonly typed: ReadonlySet<string>;
  /** The number of the first line of data. */
  readonly firstLine: number | undefined;
}

/** Reads the file several times, and adds its guesses to the notes of the file. */
export async function findColumnTypes(
  file: CsvFile,
  args: CommandArguments,
  columns: Columns,
): Promise<CellReader> {
  const { names, kindsOf } = columns;
  const candidates = names.filter((name) => !holdsOnlyText(kindsOf(name)));
  // This comes first, because it decides how the later passes see the cells.
  await file.findDecimalCommas((name) => candidates.includes(name), { isExport: false, isTable: true });
  const amounts = await findAmounts(file, args.value("decimal"), columns);
  const withoutAmounts = candidates.filter((name) => !amounts.has(name));
  const { surveys, firstLine } = await surveyColumns(file, withoutAmounts);

  // A column may be text if it is new, or if the table has some text in it. Otherwise rule 3 applies.
  const mayBeText = (name: string): boolean => kindsOf(name).length === 0 || kindsOf(name).some(isTextKind);
  // A column with ambiguous commas or points has its own note already, and rule 4 must not guess its numbers.
  const unambiguous = surveys.filter(({ name }) => !file.ambiguous.has(name));
  const guessed = unambiguous
    .filter(({ name, valueCount, textCount }) => mayBeText(name) && valueCount > 0 && textCount === 0)
    .map(({ name }) => name);
  const mixed = unambiguous.filter(hasTextAmongNumbers);
  const typed = new Set(candidates.filter((name) => !mayBeText(name) || guessed.includes(name)));
  // This is the second half of rule 4.
  for (const { name } of mixed) if (kindsOf(name).includes("number")) typed.add(name);

  const findings = { amounts, guessed, mixed, typed, firstLine };
  file.notes.push(...notesOf(findings));
  // After a dry run, the table has no such column yet, so the user can still correct the import in place.
  if (leavesNumbersAsText(findings, candidates) && !args.has("dry-run"))
    file.notes.push("a table keeps a column of text as it is, so repeat the import with another --table");
  return cellReaderOf(file, columns, findings);
}

function notesOf({ amounts, guessed, mixed, typed, firstLine }: Findings): string[] {
  const ofGuesses = `taken as numbers or other JSON values: ${guessed.join(", ")}; --text NAME keeps a column as text`;
  const outcome = (name: string): string => (typed.has(name) ? "mixes numbers and text" : "stays text");
  return [
    ...(guessed.length > 0 ? [ofGuesses] : []),
    ...Array.from(amounts.values(), ({ note }) => note),
    ...notesOn(mixed, { firstLine, outcome }),
  ];
}

/**
 * Whether a column that looks like numbers becomes text. By rule 1, a second import would not correct that.
 * `candidates` leaves out the columns that the table already has as text.
 */
function leavesNumbersAsText({ amounts, mixed, typed }: Findings, candidates: readonly string[]): boolean {
  const unreadAmounts = candidates.filter(
    (name) => amounts.has(name) && amounts.get(name)!.sign === undefined,
  );
  return [...unreadAmounts, ...mixed.map(({ name }) => name)].some((name) => !typed.has(name));
}

function cellReaderOf(file: CsvFile, { kindsOf }: Columns, { amounts, typed }: Findings): CellReader {
  return ({ cells, written }, name) => {
    const cell = cells[name]!;
    if (cell === "") return undefined;

    // `amountOf` applies the decimal sign itself, so it needs the cell as written. A cell that is not an amount, such
    // as a word among the table's numbers, is read like any other.
    const sign = amounts.get(name)?.sign;
    if (sign !== undefined) return amountOf(written[name]!)?.[sign] ?? valueOfTypedCell(cell);
    if (!typed.has(name)) return cell;
    // JSON would read `12.000` as 12, but this file may mean twelve thousand.
    if (file.ambiguous.has(name) && hasOnePoint(cell)) return cell;

    const truthValue = kindsOf(name).includes("boolean") ? booleanOf(cell) : undefined;
    return truthValue ?? valueOfTypedCell(cell);
  };
}

export function holdsOnlyText(kinds: readonly string[]): boolean {
  return kinds.length > 0 && kinds.every(isTextKind);
}

/** A plain text has the kind "string", and a rich text the kind "text". */
export function isTextKind(kind: string): boolean {
  return kind === "string" || kind === "text";
}

/**
 * Returns a verdict for each column of amounts. It includes the columns that the table has as text, so that their note
 * can say why they stay so. `--decimal keep` leaves all amounts as written.
 */
async function findAmounts(
  file: CsvFile,
  decimal: string | undefined,
  { names, kindsOf }: Columns,
): Promise<Map<string, Verdict>> {
  if (decimal === "keep") return new Map();
  const columns = names.map((name) => ({
    name,
    column: new AmountColumn(name, { decimal, holdsNumbers: kindsOf(name).includes("number") }),
  }));
  // A cell that is empty or null says nothing about its column. The test reads `cells`, in which `--missing` has
  // emptied further cells. The amount is read from `written`, in which no decimal sign has been converted.
  for await (const lines of file.lines("reading"))
    for (const { line, cells, written } of lines.filter((each) => "cells" in each))
      for (const { name, column } of columns)
        if (!["", "null"].includes(cells[name]!.trim())) column.add(line, written[name]!.trim());

  return new Map(
    columns.flatMap(({ name, column }) => {
      const verdict = column.verdict({ holdsText: holdsOnlyText(kindsOf(name)) });
      return verdict === undefined ? [] : [[name, verdict] as const];
    }),
  );
}
