/** Decides what the columns of a CSV file hold. So the postal code 12345 is a text, like the 01234 above it. */
import type { CommandArguments } from "../../commands/command.ts";
import type { Json } from "../../fields/json.ts";
import type { CsvFile, CsvLine } from "../csv/csv-file.ts";
import { hasOnePoint } from "../csv/decimal-commas.ts";
import { AmountColumn, type Verdict } from "./amount-column.ts";
import { amountOf } from "./amounts.ts";
import { booleanOf, valueOfTypedCell } from "./cells.ts";
import { isSpoiled, notesOn, surveyColumns } from "./column-survey.ts";

export interface Columns {
  /** The columns that neither have the ids, nor are declared as text. */
  readonly names: readonly string[];
  /** The kinds of values that the table has in a column, except null. */
  readonly kindsOf: (name: string) => readonly string[];
}

export type CellReader = (line: CsvLine, name: string) => Json | undefined;

/** Adds its guesses to the notes of the file. */
export async function findColumnTypes(
  file: CsvFile,
  args: CommandArguments,
  columns: Columns,
): Promise<CellReader> {
  const { names, kindsOf } = columns;
  const open = names.filter((name) => !holdsOnlyText(kindsOf(name)));
  await file.findDecimalCommas((name) => open.includes(name), { isExport: false, isTable: true });
  const amounts = await findAmounts(file, args.value("decimal"), columns);
  const unsure = open.filter((name) => kindsOf(name).length === 0 || kindsOf(name).some(isTextKind));
  const { surveys, firstLine } = await surveyColumns(
    file,
    open.filter((name) => !amounts.has(name)),
  );
  const guessed = surveys
    .filter(({ name, valueCount, textCount }) => unsure.includes(name) && valueCount > 0 && textCount === 0)
    .map(({ name }) => name)
    .filter((name) => !file.ambiguous.has(name));
  const typed = new Set(open.filter((name) => !unsure.includes(name) || guessed.includes(name)));
  if (guessed.length > 0)
    file.notes.push(
      `taken as numbers or other JSON values: ${guessed.join(", ")}; --text NAME keeps a column as text`,
    );
  const spoiled = surveys.filter((survey) => isSpoiled(survey) && !file.ambiguous.has(survey.name));
  for (const { name } of spoiled) if (kindsOf(name).includes("number")) typed.add(name);
  const outcome = (name: string): string => (typed.has(name) ? "mixes numbers and text" : "stays text");
  file.notes.push(
    ...Array.from(amounts.values(), ({ note }) => note),
    ...notesOn(spoiled, { firstLine, outcome }),
  );
  const unread = open.filter((name) => amounts.has(name) && amounts.get(name)!.sign === undefined);
  if (
    [...unread, ...spoiled.map(({ name }) => name)].some((name) => !typed.has(name)) &&
    !args.has("dry-run")
  )
    file.notes.push("a table keeps a column of text as it is, so repeat the import with another --table");

  return ({ cells, written }, name) => {
    const cell = cells[name]!;
    const sign = amounts.get(name)?.sign;
    if (cell === "") return undefined;
    if (sign !== undefined) return amountOf(written[name]!)?.[sign] ?? valueOfTypedCell(cell);
    if (!typed.has(name) || (file.ambiguous.has(name) && hasOnePoint(cell))) return cell;
    return (kindsOf(name).includes("boolean") ? booleanOf(cell) : undefined) ?? valueOfTypedCell(cell);
  };
}

export function holdsOnlyText(kinds: readonly string[]): boolean {
  return kinds.length > 0 && kinds.every(isTextKind);
}

export function isTextKind(kind: string): boolean {
  return kind === "string" || kind === "text";
}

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
