/** Reads the key and the value of each line of a file for keys or a log, as the texts of bytes-text.ts. */
import { BASE, indexOfName } from "../files/names.ts";
import type { Sheet, SheetLine } from "../files/sheet.ts";
import { isFormula } from "../files/write-csv.ts";
import { refusal } from "../refusal.ts";
import { textOfBase64, textOfPlain } from "./bytes-text.ts";
import { twinOf, withoutGuards } from "./twin-columns.ts";

/** Throws a `LineProblem` if the line is invalid. */
export type TextReader = (line: SheetLine) => string;

export class LineProblem extends Error {}

/** Node has this function, but TypeScript does not declare it yet. */
const { rawJSON } = JSON as unknown as { rawJSON?: (text: string) => object };

/** Finds a column, if necessary without regard to case. A twin stands for its plain column. */
export function findColumn({ columns }: Sheet, wanted: string): string | undefined {
  return columns.includes(twinOf(wanted)) ? wanted : columns[indexOfName(columns, wanted)];
}

/** Takes the name that a user has given, or in CSV a number from 1. */
export function namedColumn(sheet: Sheet, wanted: string): string {
  const numbered = sheet.format === "csv" ? sheet.columns[Number(wanted) - 1] : undefined;
  const found = findColumn(sheet, wanted) ?? numbered;
  if (found !== undefined || sheet.lines.length === 0) return found ?? wanted;
  const names = sheet.columns.slice(0, 20).join(", ");
  throw refusal(`the file has no column "${wanted}": choose one of ${names}`);
}

/** Reads a column or its twin. A value that is not a text is stored as its JSON. */
export function columnReader(sheet: Sheet, name: string): TextReader {
  const plainAt = sheet.columns.indexOf(name);
  const twinAt = sheet.columns.indexOf(twinOf(name));
  const baseAt = sheet.columns.indexOf(BASE);
  return (line) => {
    // A null in the twin counts as missing. In the plain column it is a value.
    let encoded = line.cells[twinAt] ?? undefined;
    let plain = line.cells[plainAt];
    if (sheet.format === "csv")
      [plain, encoded] = withoutGuards([(plain ?? "") as string, (encoded ?? "") as string]);
    if (encoded !== undefined && (encoded !== "" || plain === undefined)) {
      if ((plain ?? "") !== "") throw new LineProblem(`both "${name}" and "${twinOf(name)}" are set`);
      if (typeof encoded !== "string") throw new LineProblem(`"${twinOf(name)}" is not valid base64`);
      const text = textOfBase64(encoded);
      // An export has a formula in both columns, so somebody has emptied one.
      if (sheet.format === "csv" && line.cells[baseAt] && isFormula(text))
        throw new LineProblem(
          `"${name}" is empty, but "${twinOf(name)}" still has its text: empty both, or restore it`,
        );
      return text;
    }
    if (plain === undefined) throw new LineProblem(`"${name}" is missing`);
    if (typeof plain !== "string") return textOfPlain(JSON.stringify(exactFields(line)[name]));
    // JSON can spell half of a surrogate pair, which UTF-8 cannot hold.
    if (!plain.isWellFormed()) throw new LineProblem(`"${name}" is not valid Unicode`);
    return textOfPlain(plain);
  };
}

/** Makes one JSON object of several columns. A line of JSON Lines keeps the order of its fields. */
export function objectReader({ columns }: Sheet, names: readonly string[]): TextReader {
  const wanted = new Set(names);
  return (line) => {
    const all =
      line.source === undefined
        ? columns.map((name, at) => [name, line.cells[at]] as const)
        : Object.entries(exactFields(line));
    return textOfPlain(JSON.stringify(Object.fromEntries(all.filter(([name]) => wanted.has(name)))));
  };
}

/** Keeps numbers as their digits, because a double would round long ones, such as 64-bit ids. */
function exactFields({ source, cells }: SheetLine): Record<string, unknown> {
  // Parsing with a reviver is slow, and a line of only texts has no digits to keep.
  if (cells.every((cell) => cell === undefined || typeof cell === "string")) return JSON.parse(source!);
  return JSON.parse(source!, (_name, value: unknown, context?: { source: string }) => {
    if (typeof value !== "number") return value;
    if (rawJSON !== undefined) return rawJSON(context!.source);
    if (Number.isSafeInteger(value)) return value;
    throw new LineProblem("this browser would round a number of the line: use a newer one, or the command");
  });
}
