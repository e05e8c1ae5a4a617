/** Finds out which columns of a CSV file hold numbers or other JSON values, and says which cells keep a column from that. */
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
  valueCount: number;
  textCount: number;
  /** The first ones. */
  readonly texts: Cell[];
  /** Postal codes and the like are texts on purpose, and so are their neighbours. */
  hasCodes: boolean;
}

const TEXT_COUNT_MAX = 3;
const SHOWN_LENGTH_MAX = 40;
const CODE = /^(0\d+|\+\d+|\d{16,}|\d+e\d+)$/i;
const WORDS = /^[\p{L} ]{1,40}$/u;
const MISSING = /^(#?n\/?a|n\.a\.|nan|null|none|nil|tbd|unknown|[-–—?.]+|#[\w/]+[!?])$/i;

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
  let firstLine: number | undefined;
  for await (const lines of names.length === 0 ? [] : file.lines("reading")) {
    for (const each of lines) {
      if ("problem" in each) continue;
      firstLine ??= each.line;
      for (const survey of surveys) {
        const value = valueOfTypedCell(each.cells[survey.name]!);
        if (typeof value !== "string") survey.valueCount += Number(value !== undefined);
        else if (survey.textCount++ < TEXT_COUNT_MAX) survey.texts.push({ line: each.line, text: value });
        survey.hasCodes ||= typeof value === "string" && CODE.test(value);
      }
    }
  }
  return { surveys, firstLine };
}

/** Whether somebody who looks at the column would expect numbers. */
export function isSpoiled({ valueCount, textCount, texts, hasCodes }: Survey): boolean {
  if (textCount === 0 || hasCodes) return false;
  return valueCount >= textCount || texts.some(({ text }) => withoutThousands(text) !== text);
}

/** `outcome` says what becomes of a column. A line that spoils several, or the first one, is probably not data. */
export function notesOn(
  spoiled: readonly Survey[],
  { firstLine, outcome }: { firstLine: number | undefined; outcome: (name: string) => string },
): string[] {
  const isStrange = ({ text }: Cell): boolean =>
    !MISSING.test(text) && !/\d/.test(text.replace(/\p{L}\d\b/gu, ""));
  const cells = spoiled.flatMap(({ name, texts }) =>
    texts.filter(isStrange).map((cell) => ({ name, ...cell })),
  );
  const lines = [...Map.groupBy(cells, ({ line }) => line)].filter(
    ([line, all]) => line === firstLine || all.length > 1,
  );
  const ofLines = lines.map(([line, all]) => {
    const where = all.map(({ name, text }) => `${quoted(text)} in column "${name}"`).join(" and ");
    return `line ${line} counts as a row, but has text among numbers (${where}); if it holds units or a remark, --skip-line ${line} leaves it out`;
  });
  const ofCells = spoiled.flatMap(({ name, texts }) => {
    const cell = texts.find(({ line }) => !lines.some(([other]) => other === line));
    if (cell === undefined) return [];
    return `column "${name}" ${outcome(name)}, because ${quoted(cell.text)} in line ${cell.line} is not a number; ${remedyFor(name, cell.text)}`;
  });
  return [...ofLines, ...ofCells];
}

export function remedyFor(name: string, text: string): string {
  if (MISSING.test(text)) return `--missing '${text}' reads such cells as empty`;
  if (withoutThousands(text) !== text) return `--decimal point reads it as ${withoutThousands(text)}`;
  const otherwise = `correct that cell, or confirm the text with --text ${quoted(name)}`;
  return WORDS.test(text)
    ? `--missing '${text}' reads such cells as empty; otherwise ${otherwise}`
    : otherwise;
}

export function quoted(text: string): string {
  return JSON.stringify(cutText(text, SHOWN_LENGTH_MAX, () => 1));
}
