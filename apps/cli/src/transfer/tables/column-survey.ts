/**
 * Counts how many cells of each CSV column are JSON values, such as numbers, and how many are text. An import
 * into a table chooses the kind of a new column from that.
 *
 * A single cell such as `n/a` keeps a column of numbers as text, which is easy to overlook. So this file also
 * writes the notes that point at such cells, and at the flag that helps.
 */
import { cutText } from "@lattice/model";
import type { CsvFile } from "../csv/csv-file.ts";
import { withoutThousands } from "../csv/decimal-commas.ts";
import { valueOfTypedCell } from "./cells.ts";

export interface Cell {
  readonly line: number;
  readonly text: string;
}

export interface Survey {
  readonly name: string;
  /** The cells that are JSON values other than text. Empty cells are not counted. */
  valueCount: number;
  textCount: number;
  /** The first cells of text, as examples for the notes. */
  readonly texts: Cell[];
  /** Whether a cell is a code, such as the postal code 01234. Then the column is text on purpose. */
  hasCodes: boolean;
}

const TEXT_COUNT_MAX = 3;
const SHOWN_LENGTH_MAX = 40;
/** Digits that would change as a number: with a leading zero or plus, too many of them, or with an `e`. */
const CODE = /^(0\d+|\+\d+|\d{16,}|\d+e\d+)$/i;
/** A short text that may be somebody's word for "no value", such as "Pending". */
const WORDS = /^[\p{L} ]{1,40}$/u;
/** What people and spreadsheets write for "no value", such as `n/a`, `-` and `#DIV/0!`. */
const MISSING = /^(#?n\/?a|n\.a\.|nan|null|none|nil|tbd|unknown|[-–—?.]+|#[\w/]+[!?])$/i;

/** Reads all of the file. `firstLine` is the number of its first valid line of data. */
export async function surveyColumns(
  file: CsvFile,
  names: readonly string[],
): Promise<{ surveys: Survey[]; firstLine: number | undefined }> {
  const surveys = names.map((name): Survey => ({
    name,
    valueCount: 0,
    textCount: 0,
    texts: [],
    hasCodes: false,
  }));
  // This saves a pass over the file.
  if (names.length === 0) return { surveys, firstLine: undefined };

  let firstLine: number | undefined;
  for await (const lines of file.lines("reading")) {
    for (const each of lines) {
      if ("problem" in each) continue;
      firstLine ??= each.line;
      for (const survey of surveys) countCell(survey, each.cells[survey.name]!, each.line);
    }
  }
  return { surveys, firstLine };
}

function countCell(survey: Survey, cell: string, line: number): void {
  const value = valueOfTypedCell(cell);
  if (value === undefined) return;
  if (typeof value !== "string") {
    survey.valueCount++;
    return;
  }
  survey.textCount++;
  if (survey.texts.length < TEXT_COUNT_MAX) survey.texts.push({ line, text: value });
  survey.hasCodes ||= CODE.test(value);
}

/**
 * Whether the column has text, although somebody who looks at it would expect numbers: at least half of its
 * cells are values, or a text is a number with groups of thousands, such as `1,234`.
 */
export function hasTextAmongNumbers({ valueCount, textCount, texts, hasCodes }: Survey): boolean {
  if (textCount === 0 || hasCodes) return false;
  return valueCount >= textCount || texts.some(({ text }) => withoutThousands(text) !== text);
}

/**
 * Returns notes on the columns that have text among numbers. `outcome` says what becomes of a column.
 *
 * If the first line has such text, or a line has it in several columns, that line probably holds units or a
 * remark. Then the note is about the line, and not about its columns.
 */
export function notesOn(
  mixed: readonly Survey[],
  { firstLine, outcome }: { firstLine: number | undefined; outcome: (name: string) => string },
): string[] {
  const cells = mixed.flatMap(({ name, texts }) =>
    texts.filter(mayBeRemark).map((cell) => ({ name, ...cell })),
  );
  const cellsByLine = Map.groupBy(cells, ({ line }) => line);
  const remarkLines = new Map([...cellsByLine].filter(([line, all]) => line === firstLine || all.length > 1));

  const ofLines = Array.from(remarkLines, ([line, all]) => {
    const where = all.map(({ name, text }) => `${quoted(text)} in column "${name}"`).join(" and ");
    return `line ${line} counts as a row, but has text among numbers (${where}); if it holds units or a remark, --skip-line ${line} leaves it out`;
  });
  const ofCells = mixed.flatMap(({ name, texts }) => {
    const cell = texts.find(({ line }) => !remarkLines.has(line));
    if (cell === undefined) return [];
    return `column "${name}" ${outcome(name)}, because ${quoted(cell.text)} in line ${cell.line} is not a number; ${remedyFor(name, cell.text)}`;
  });
  return [...ofLines, ...ofCells];
}

/**
 * Whether a text may be a unit or a remark. A word for "no value" is neither. A digit suggests a mistyped number,
 * unless it belongs to a unit such as `m2`.
 */
function mayBeRemark({ text }: Cell): boolean {
  return !MISSING.test(text) && !/\d/.test(text.replace(/\p{L}\d\b/gu, ""));
}

/**
 * Says what the user can do about a cell of text in a column of numbers. `MISSING` and `WORDS` match no apostrophe, so
 * the text is safe in the quotes of a shell.
 */
export function remedyFor(name: string, text: string): string {
  if (MISSING.test(text)) return `--missing '${text}' reads such cells as empty`;
  if (withoutThousands(text) !== text) return `--decimal point reads it as ${withoutThousands(text)}`;
  const otherwise = `correct that cell, or confirm the text with --text ${quoted(name)}`;
  return WORDS.test(text)
    ? `--missing '${text}' reads such cells as empty; otherwise ${otherwise}`
    : otherwise;
}

/** Quotes a cell for a note, and shortens it. The last argument of `cutText` gives each character the length 1. */
export function quoted(text: string): string {
  return JSON.stringify(cutText(text, SHOWN_LENGTH_MAX, () => 1));
}
