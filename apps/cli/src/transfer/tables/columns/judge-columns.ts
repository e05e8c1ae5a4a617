/** Applies the rules 2 to 5 of column-types.ts, and reads the cells of the columns that they do not leave as text. */
import type { Json } from "../../../fields/json.ts";
import type { CsvFile } from "../../csv/csv-file.ts";
import { hasOnePoint } from "../../csv/decimal-commas.ts";
import { numberOf, valueWith, type DecimalSign } from "../amounts.ts";
import { booleanOf, valueOfTypedCell } from "../cells.ts";
import { SIGNS, type Verdict } from "./amount-column.ts";
import { looksLikeNumbers, surveyColumns, type Survey } from "./column-survey.ts";
import type { Replacement, StoredColumns } from "./stored-columns.ts";

/** The columns to judge, and what the table and the flags say about them. */
export interface Task {
  readonly names: readonly string[];
  readonly kindsOf: (name: string) => readonly string[];
  /** The columns in which the table has only text. */
  readonly textColumns: readonly string[];
  /** The columns in which the table has values, but no text. */
  readonly valueColumns: readonly string[];
  readonly stored: StoredColumns;
  /** The value of `--decimal`. */
  readonly decimal: string | undefined;
  /** The columns that `--number` names. */
  readonly declared: readonly string[];
}

export interface Column extends Survey, Verdict {
  /** Whether its cells are read as numbers or other JSON values if they can be. */
  readonly isTyped: boolean;
  /** Whether its amounts are read, and not only the plain numbers of JSON. */
  readonly readsAmounts: boolean;
  /** Whether `1.234` counts as a fraction only because the whole number that it replaces is small. */
  readonly isJudgedBySize: boolean;
}

export async function judgeColumns(
  file: CsvFile,
  task: Task,
): Promise<{ judged: Column[]; firstLine: number | undefined }> {
  const { surveys, firstLine } = await surveyColumns(file, task.names);
  const shows = (sign: DecimalSign): boolean =>
    surveys.some(({ amounts, textCount, valueCount }) => valueCount >= textCount && amounts.shows(sign));
  // Spreadsheets with decimal commas usually separate cells by semicolons.
  const mayHaveCommas = file.layout.delimiter === ";" || shows("comma");
  const showsPoints = shows("point");

  // A program that groups the thousands of a column with fractions writes `1.234,00`, and not `1.234`.
  const withFractions = new Set<string>();
  for (const { name, amounts } of surveys)
    if (
      amounts.lacksSign &&
      task.kindsOf(name).includes("number") &&
      (await task.stored.sample(name)).some(isFraction)
    )
      withFractions.add(name);

  const replacements = new Map<string, readonly Replacement[]>();
  for (const { name, amounts } of surveys)
    if (
      amounts.ambiguous !== undefined &&
      task.decimal === undefined &&
      task.kindsOf(name).includes("number")
    )
      replacements.set(name, await task.stored.replacements(file, name));

  const judged = surveys.map((survey): Column => {
    const { name, amounts, valueCount, textCount } = survey;
    const holdsNumbers = task.kindsOf(name).includes("number");
    const isDeclared = task.declared.includes(name);
    const replaced = replacements.get(name) ?? [];
    const hasFractions = showsPoints || withFractions.has(name);
    // A script writes its numbers as JSON does, so it would not write `12.000`.
    const isFromScript = replaced.length > 0 && replaced.every(({ text }) => text === String(Number(text)));
    const expectsPoints =
      !mayHaveCommas && !replaced.some(suggestsThousands) && (hasFractions || isFromScript);
    const keepingSigns = SIGNS.filter((sign) =>
      replaced.some(({ amount, stored }) => amount[sign] === stored),
    );
    const verdict = amounts.verdict({
      decimal: signOf(task),
      isDeclared,
      holdsNumbers,
      expectsPoints,
      keepingSigns,
    });

    const keepsAmounts = task.decimal === "keep";
    const readsAmounts = !keepsAmounts && verdict.obstacles.length === 0;
    const isReadable = keepsAmounts ? amounts.spelled === undefined : readsAmounts;
    const isTyped =
      task.valueColumns.includes(name) ||
      ((holdsNumbers || (isDeclared && isReadable)) && looksLikeNumbers(survey)) ||
      (valueCount > 0 && textCount === 0 && isReadable);
    return {
      ...survey,
      sign: verdict.sign,
      obstacles: keepsAmounts ? [] : verdict.obstacles,
      isTyped,
      readsAmounts,
      isJudgedBySize: expectsPoints && !hasFractions && readsAmounts,
    };
  });
  return { judged, firstLine };
}

export function valueOf(cell: string, { name, sign, readsAmounts }: Column, task: Task): Json | undefined {
  const amount = readsAmounts ? numberOf(cell) : undefined;
  if (amount !== undefined) return valueWith(amount, sign);
  // JSON would read `12.000` as 12, but this file may mean twelve thousand.
  if (sign !== "point" && task.decimal !== "keep" && hasOnePoint(cell)) return cell;
  const truthValue = task.kindsOf(name).includes("boolean") ? booleanOf(cell) : undefined;
  return truthValue ?? valueOfTypedCell(cell);
}

/** Whether a column looks like numbers, and not all of them are plain. */
export function hasAmounts(column: Column): boolean {
  const { amounts, resemblingCount } = column;
  return (
    looksLikeNumbers(column) && (amounts.spelled !== undefined || amounts.lacksSign || resemblingCount > 0)
  );
}

/** Whether the row's number is closer in size to 1234 than to 1.234, for the cell `1.234`. */
function suggestsThousands({ amount, stored }: Replacement): boolean {
  return stored ** 2 > amount.point! * amount.comma!;
}

function isFraction(value: Json): boolean {
  return typeof value === "number" && !Number.isInteger(value);
}

function signOf({ decimal }: Task): DecimalSign | undefined {
  return decimal === "point" || decimal === "comma" ? decimal : undefined;
}
