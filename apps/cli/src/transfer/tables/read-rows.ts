/** Reads the rows of a table from JSON Lines or CSV. The key of each entry is its id, and the value is the whole row. */
import { sha256, toHex, utf8 } from "@lattice/model";
import type { CommandArguments } from "../../commands/command.ts";
import { jsonOfWord } from "../../fields/json-words.ts";
import { CsvFile, type CsvLine } from "../csv/csv-file.ts";
import { hasOnePoint } from "../csv/decimal-commas.ts";
import { findName, TOTAL, type Fields, type Row } from "../entry-fields.ts";
import type { PlainFormat } from "../format.ts";
import { digitsOf, jsonLines, type JsonLine } from "../read-json-lines.ts";
import type { RowSource } from "../row-source.ts";
import type { TextFile } from "../text-file.ts";
import { nameOfCell, valueOfCell, valueOfTypedCell } from "./cells.ts";
import { isSpoiled, notesOn, surveyColumns } from "./column-survey.ts";
import type { Table } from "./table.ts";

interface Input {
  readonly text: TextFile;
  readonly args: CommandArguments;
  readonly table: Table;
}

export async function readRows(input: Input, format: PlainFormat): Promise<RowSource> {
  if (format !== "jsonl") return await readCsvRows(input, format);
  const key = input.args.value("key");
  const toRow = rowMaker(input, key ?? "id");
  const rowOf = ({ line, fields }: JsonLine): Row =>
    key === undefined || Object.hasOwn(fields, key)
      ? toRow(line, fields)
      : { line, problem: `"${key}" is missing` };
  return {
    notes: [],
    uniqueKey: key ?? "id",
    async *rows(activity) {
      for await (const lines of jsonLines(input.text, activity))
        yield lines.map((each) => ("problem" in each ? each : rowOf(each)));
    },
  };
}

async function readCsvRows(input: Input, format: "csv" | "tsv"): Promise<RowSource> {
  const { text, args, table } = input;
  const file = await CsvFile.open(text, args, { format, isTable: true });
  const { names } = file.layout;
  const key = file.column(args.value("key")) ?? findName(names, "id") ?? "id";
  const isExport = names.includes("$created") && names.includes("$kinds");
  const declared = new Set(args.values("text").map((name) => file.column(name)));
  const kinds = isExport ? new Map<string, string[]>() : await table.kinds();
  const heldKinds = (name: string): readonly string[] =>
    (kinds.get(name) ?? []).filter((kind) => kind !== "null");
  const isText = (name: string): boolean =>
    name === key || declared.has(name) || (heldKinds(name).length > 0 && heldKinds(name).every(isTextKind));
  await file.findDecimalCommas((name) => !isText(name), { isExport, isTable: true });
  const open = isExport ? [] : names.filter((name) => !isText(name));
  const unsure = open.filter((name) => heldKinds(name).length === 0 || heldKinds(name).some(isTextKind));
  const { surveys, firstLine } = await surveyColumns(file, open);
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
  const outcome = (name: string): string => (typed.has(name) ? "mixes numbers and text" : "stays text");
  file.notes.push(...notesOn(spoiled, { firstLine, outcome }));
  if (spoiled.some(({ name }) => !typed.has(name)) && !args.has("dry-run"))
    file.notes.push("a table keeps a column of text as it is, so repeat the import with another --table");

  const valueOf = (name: string, cell: string): unknown => {
    if (cell === "") return undefined;
    if (file.ambiguous.has(name) && hasOnePoint(cell)) return cell;
    if (isExport && name === key) return typeof jsonOfWord(cell) === "string" ? jsonOfWord(cell) : cell;
    if (isExport && !declared.has(name)) return valueOfCell(cell);
    return typed.has(name) ? valueOfTypedCell(cell) : cell;
  };
  const toRow = rowMaker(input, key);
  const rowOf = ({ line, cells, doubt }: CsvLine): Row => {
    const row = toRow(
      line,
      Object.fromEntries(names.map((name) => [nameOfCell(name), valueOf(name, cells[name]!)])),
    );
    const total = TOTAL.test(cells[names[0]!]!)
      ? "a row of totals is imported like any other row"
      : undefined;
    return "problem" in row ? row : { ...row, doubt: doubt ?? total };
  };
  return {
    notes: file.notes,
    uniqueKey: key,
    async *rows(activity) {
      for await (const lines of file.lines(activity))
        yield lines.map((each) => ("problem" in each ? each : rowOf(each)));
    },
  };
}

function isTextKind(kind: string): boolean {
  return kind === "string" || kind === "text";
}

/**
 * A row without an id gets one from the file's content and its line. So it has the same id when an interrupted import
 * runs again, and the rows keep their order.
 */
function rowMaker({ text, table }: Input, key: string): (line: number, fields: Fields) => Row {
  const prefix = toHex(sha256(utf8(`${text.digest} ${table.name}`))).slice(0, 13);
  return (line, { [key]: given, ...fields }) => {
    const id = given ?? prefix + String(line).padStart(9, "0");
    const idText = typeof id === "string" ? id : digitsOf(id);
    if (idText === undefined) return { line, problem: `the id ("${key}") must be text or a number` };
    if (fields["id"] !== undefined)
      return { line, problem: `the ids come from "${key}", so "id" needs another name` };
    let rounded: string | undefined;
    const json = JSON.stringify({ id: idText, ...fields }, (name, value: unknown) => {
      const digits = digitsOf(value);
      if (digits !== undefined && /^-?[1-9]\d*$/.test(digits) && String(Number(digits)) !== digits)
        rounded = `the number ${digits} in "${name}" would be rounded: write it in quotes, as text`;
      return value;
    });
    if (rounded !== undefined) return { line, problem: rounded };
    return { line, entry: { key: utf8(idText), value: utf8(json) }, doubt: undefined };
  };
}
