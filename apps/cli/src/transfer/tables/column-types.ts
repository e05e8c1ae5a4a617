/**
 * Decides what each column holds when a CSV file from elsewhere is imported into a table. (An export of Lattice says so
 * itself; see export-reader.ts.) A column is judged as a whole, so the postal code 12345 is text, like the 01234 above
 * it. The first rule that applies decides:
 *
 *   1. The table has only text in the column: it stays text, unless the import corrects an earlier one of this file.
 *   2. The table has no text in it, but other values: each cell is read as a number or other JSON value if it can be.
 *   3. The table has numbers in it or `--number` names it, and the file has few texts there: as in rule 2.
 *   4. All its cells are JSON values or amounts, and `AmountColumn` finds one way to read them: as in rule 2.
 *   5. Otherwise, it stays text.
 */
import type { CommandArguments } from "../../commands/command.ts";
import { UsageError } from "../../errors.ts";
import type { Json } from "../../fields/json.ts";
import type { CsvFile, CsvLine } from "../csv/csv-file.ts";
import { hasOnePoint } from "../csv/decimal-commas.ts";
import type { Verdict } from "./amount-column.ts";
import { numberOf, valueWith, type DecimalSign } from "./amounts.ts";
import { flagFor, quoted } from "./cell-notes.ts";
import { booleanOf, valueOfTypedCell } from "./cells.ts";
import { looksLikeNumbers, notesOn, surveyColumns, type Survey } from "./column-survey.ts";
import type { StoredColumns } from "./stored-columns.ts";

export interface Columns {
  /** The columns to judge: those that neither have the ids, nor are declared with `--text`. */
  readonly names: readonly string[];
  /** The kinds of values that the table already has in a column, such as "number", except null. */
  readonly kindsOf: (name: string) => readonly string[];
}

/** Returns the value of a line in a column, or undefined if the cell is empty. */
export type CellReader = (line: CsvLine, name: string) => Json | undefined;

interface Task extends Columns {
  readonly stored: StoredColumns;
  /** The value of `--decimal`. */
  readonly decimal: string | undefined;
  /** The columns that `--number` names. */
  readonly declared: readonly string[];
}

interface Column extends Survey, Verdict {
  /** Whether its cells are read as numbers or other JSON values if they can be. */
  readonly isTyped: boolean;
  /** Whether its amounts are read, and not only the plain numbers of JSON. */
  readonly readsAmounts: boolean;
}

/** Reads the file, and adds its guesses to the notes of the file. */
export async function findColumnTypes(
  file: CsvFile,
  args: CommandArguments,
  columns: Columns & { readonly stored: StoredColumns },
): Promise<CellReader> {
  const { names, kindsOf } = columns;
  const task = { ...columns, decimal: args.value("decimal"), declared: declaredColumns(file, args, names) };
  const { judged, firstLine } = await judgeColumns(file, task);

  // This is rule 1. The other rules have judged these columns as if they were new.
  const open = judged.filter(({ name }) => !holdsOnlyText(kindsOf(name)));
  const kept: Column[] = [];
  for (const column of judged.filter((each) => !open.includes(each))) {
    const { isCorrected, note } = await judgeCorrection(column, { file, task, allowsNew: args.has("new") });
    if (isCorrected) open.push(column);
    else kept.push({ ...column, isTyped: false });
    if (note !== undefined) file.notes.push(note);
  }

  // A column of text gets a note on its cells only if it has amounts, because codes look like plain numbers.
  const unread = [...open, ...kept.filter(hasAmounts)].filter(isUnread);
  file.notes.push(...notesOnRead(open, task), ...notesOnUnread(unread, firstLine));
  // After a dry run, the table has no such column yet.
  if (unread.some(({ isTyped }) => !isTyped) && !args.has("dry-run"))
    file.notes.push(
      "to correct this table, repeat the import with such a flag and --new; a corrected file needs another --table",
    );

  const byName = new Map(open.map((column) => [column.name, column]));
  return ({ written }, name) => {
    const cell = written[name]!;
    const column = byName.get(name);
    if (cell === "" || (column !== undefined && file.isMissing(cell))) return undefined;
    return column?.isTyped ? valueOf(cell, column, task) : cell;
  };
}

function declaredColumns(file: CsvFile, args: CommandArguments, names: readonly string[]): string[] {
  const declared = args.values("number").map((name) => file.column(name)!);
  const excluded = declared.find((name) => !names.includes(name));
  if (excluded !== undefined)
    throw new UsageError(`--number: the column "${excluded}" has the ids, or --text names it too`);
  return declared;
}

async function judgeColumns(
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

  const judged = surveys.map((survey): Column => {
    const { name, amounts, valueCount, textCount } = survey;
    const kinds = task.kindsOf(name);
    const holdsNumbers = kinds.includes("number");
    const isDeclared = task.declared.includes(name);
    const expectsPoints = !mayHaveCommas && (showsPoints || withFractions.has(name));
    const verdict = amounts.verdict({ decimal: signOf(task), isDeclared, holdsNumbers, expectsPoints });

    const keepsAmounts = task.decimal === "keep";
    const readsAmounts = !keepsAmounts && verdict.obstacles.length === 0;
    const isReadable = keepsAmounts ? amounts.spelled === undefined : readsAmounts;
    const isTyped =
      (kinds.length > 0 && !kinds.some(isTextKind)) ||
      ((holdsNumbers || (isDeclared && isReadable)) && looksLikeNumbers(survey)) ||
      (valueCount > 0 && textCount === 0 && isReadable);
    return {
      ...survey,
      sign: verdict.sign,
      obstacles: keepsAmounts ? [] : verdict.obstacles,
      isTyped,
      readsAmounts,
    };
  });
  return { judged, firstLine };
}

/**
 * Decides whether a column that the table has as text gets numbers now. That needs a flag without which the column is
 * text, so that repeating a command changes nothing. And the file must have all rows, so that no text stays behind.
 */
async function judgeCorrection(
  column: Column,
  { file, task, allowsNew }: { file: CsvFile; task: Task; allowsNew: boolean },
): Promise<{ isCorrected: boolean; note?: string }> {
  const { name, isTyped, readsAmounts } = column;
  if (!isTyped || !readsAmounts) return { isCorrected: false };
  const isAsked = task.declared.includes(name) || (await needsFlags(file, name, task));
  if (!isAsked && !hasAmounts(column) && !(await task.stored.sample(name)).some(isAmountAsText))
    return { isCorrected: false };

  const isWhole = await task.stored.areAllIn(
    file.withoutFlags(),
    name,
    task.names.filter((each) => holdsOnlyText(task.kindsOf(each))),
  );
  if (isWhole && isAsked && allowsNew) {
    const leftover = file.skipsLines ? "; delete the rows of skipped lines yourself" : "";
    return { isCorrected: true, note: `column "${name}" changes from text to numbers${leftover}` };
  }
  const flags = isAsked ? "--new" : `${flagFor("number", name)} --new`;
  const remedy = isWhole ? `add ${flags}` : "import into another --table";
  return {
    isCorrected: false,
    note: `column "${name}" stays text, which does not compare like numbers, because the table has it as text; for numbers, ${remedy}`,
  };
}

/** Whether the column would be text without `--decimal`, `--missing` and `--skip-line`. */
async function needsFlags(file: CsvFile, name: string, task: Task): Promise<boolean> {
  const plainFile = file.withoutFlags();
  if (plainFile === file) return false;
  const { judged } = await judgeColumns(plainFile, { ...task, decimal: undefined });
  return !judged.find((column) => column.name === name)!.isTyped;
}

function hasAmounts(column: Column): boolean {
  const { amounts, resemblingCount } = column;
  return (
    looksLikeNumbers(column) && (amounts.spelled !== undefined || amounts.lacksSign || resemblingCount > 0)
  );
}

/** Whether a column looks like numbers, but some or all of its cells stay text. */
function isUnread(column: Column): boolean {
  if (column.obstacles.length > 0) return column.isTyped || looksLikeNumbers(column);
  return column.textCount > 0 && looksLikeNumbers(column);
}

function notesOnRead(columns: readonly Column[], task: Task): string[] {
  const advice = "--text NAME keeps a column as text";
  const typed = columns.filter(({ isTyped }) => isTyped);
  const spelled = typed.filter(({ readsAmounts, amounts }) => readsAmounts && amounts.spelled !== undefined);
  // Plain values need a note only if the table does not show the kind of the column.
  const guessed = typed
    .filter((column) => !spelled.includes(column) && column.textCount === 0 && column.obstacles.length === 0)
    .map(({ name }) => name)
    .filter((name) => task.kindsOf(name).length === 0 || task.kindsOf(name).some(isTextKind));
  return [
    ...(guessed.length > 0
      ? [`taken as numbers or other JSON values: ${guessed.join(", ")}; ${advice}`]
      : []),
    ...spelled.map((column) => {
      const { text } = column.amounts.spelled!;
      const value = JSON.stringify(valueOf(text, column, task));
      return `column "${column.name}" is taken as numbers, so ${quoted(text)} is ${value}; ${advice}`;
    }),
  ];
}

function notesOnUnread(columns: readonly Column[], firstLine: number | undefined): string[] {
  const outcome = (name: string): string =>
    columns.find((column) => column.name === name)!.isTyped ? "mixes numbers and text" : "stays text";
  return [
    ...columns.flatMap(({ name, obstacles }) =>
      obstacles.map((why) => `column "${name}" ${outcome(name)}, because ${why}`),
    ),
    ...notesOn(columns, { firstLine, outcome }),
  ];
}

function valueOf(cell: string, { name, sign, readsAmounts }: Column, task: Task): Json | undefined {
  const amount = readsAmounts ? numberOf(cell) : undefined;
  if (amount !== undefined) return valueWith(amount, sign);
  // JSON would read `12.000` as 12, but this file may mean twelve thousand.
  if (sign !== "point" && task.decimal !== "keep" && hasOnePoint(cell)) return cell;
  const truthValue = task.kindsOf(name).includes("boolean") ? booleanOf(cell) : undefined;
  return truthValue ?? valueOfTypedCell(cell);
}

function isFraction(value: Json): boolean {
  return typeof value === "number" && !Number.isInteger(value);
}

function isAmountAsText(value: Json): boolean {
  return typeof value === "string" && /[.,]/.test(value) && numberOf(value) !== undefined;
}

function signOf({ decimal }: Task): DecimalSign | undefined {
  return decimal === "point" || decimal === "comma" ? decimal : undefined;
}

export function holdsOnlyText(kinds: readonly string[]): boolean {
  return kinds.length > 0 && kinds.every(isTextKind);
}

/** A plain text has the kind "string", and a rich text the kind "text". */
export function isTextKind(kind: string): boolean {
  return kind === "string" || kind === "text";
}
