/**
 * Turns the cells of one CSV line into a row, by the plan that csv-rows.ts has made for the file.
 *
 * A column's name is its header cell, and a field's name is what `nameOfCell` makes of that. Besides fields,
 * a row tells the store its time of creation (`$created`), special kinds of values (`$kinds`), and the fields
 * to remove (`$unset`).
 */
import { jsonOfWord, valueOfWord } from "../../fields/json-words.ts";
import type { Json } from "../../fields/json.ts";
import type { CsvLine } from "../csv/csv-file.ts";
import { TOTALS_CAVEAT, type Problem } from "../entry-fields.ts";
import { cellOfName, nameOfCell } from "./cells.ts";
import type { CellReader } from "./column-types.ts";
import { kindsOfCell, withoutHints } from "./export-cells.ts";
import { BASE_COLUMN, decodeBase, shownRowOf } from "./merge/base.ts";
import { fieldOf, isField, type StoredRow, type RowLine } from "./row-lines.ts";
import { ExportReader } from "./spelling/export-reader.ts";
import { refusalOfAmbiguous, type Reading } from "./spelling/reading.ts";

const KEPT_REMARK = "an empty cell keeps the table's value; only in an export does it remove the field";
const REMOVED_REMARK = "an empty cell removes the table's value";
/** The label of a line that sums up the others, such as "Transactions Total". A name such as "Total Wine" is not one. */
const TOTALS_LABEL =
  /^((\p{L}+ )?(sub)?totals?|sum|summe|gesamt|gesamtsumme|totaal|totale|合计\p{L}{0,2}) ?:?$/iu;
const TOTALS_REMEDY = "--skip-line leaves it out, but does not delete a row that the table has";
const DAMAGED_BASE =
  'the cell "$base" was changed, perhaps by "replace all": restore it, or empty it to write all values of the line';

/** What is known about a file before its lines become rows. */
export interface Plan {
  readonly isExport: boolean;
  readonly names: readonly string[];
  /** The columns other than the id, `$created`, `$kinds` and `$base`. */
  readonly dataColumns: readonly string[];
  /** The columns that `--text` keeps as text. Undefined is only in the type, as the result of `CsvFile.column`. */
  readonly textColumns: ReadonlySet<string | undefined>;
  /** The columns that take only numbers, and whose decimal sign no flag has named. */
  readonly numberColumns: ReadonlySet<string>;
  readonly reader: ExportReader | CellReader;
  readonly readId: (line: CsvLine) => Reading;
  /** Returns an empty text if the line has no id. */
  readonly idOf: (line: CsvLine) => string;
  readonly storedRows: ReadonlyMap<string, StoredRow>;
  /** The problems of the lines that have the base of another row, by the line's number. */
  readonly strayBases: ReadonlyMap<number, string>;
}

/**
 * A line, with the values that its cells are compared with. `hints` is the content of its cell `$kinds`: the store's own kinds, and
 * the marks that only an export adds, which `withoutHints` removes.
 */
interface LineInTable {
  readonly line: CsvLine;
  /** The values that the export showed in the line. For a line without a base, the table's row stands in. */
  readonly shown: StoredRow | undefined;
  readonly hints: StoredRow | undefined;
}

export function rowOfCells(line: CsvLine, plan: Plan): RowLine | Problem {
  // `written` has the cells as in the file, and `cells` has them after `--missing` and decimal signs are applied.
  const { cells, written } = line;
  const { isExport, dataColumns } = plan;
  const id = plan.idOf(line);
  const hints = kindsOfCell(cells["$kinds"]);
  const stored = plan.storedRows.get(id);
  const base = decodeBase(written[BASE_COLUMN]);
  if (base === undefined && written[BASE_COLUMN]?.trim()) return { line: line.line, problem: DAMAGED_BASE };
  if (plan.strayBases.has(line.line)) return { line: line.line, problem: plan.strayBases.get(line.line)! };
  const shown = base === undefined ? stored : shownRowOf(base, stored);
  const inTable = { line, shown, hints };

  const readings = dataColumns.map((name) => ({ field: nameOfCell(name), ...readCell(inTable, name, plan) }));
  const allReadings = [plan.readId(line), ...readings];
  const problems = allReadings.flatMap(({ problem }) => problem ?? []);
  if (problems.length > 0) return { line: line.line, problem: problems.join("; also, ") };
  const emptied = readings
    .filter(
      ({ field, value }) => value === undefined && isField(field) && fieldOf(stored, field) !== undefined,
    )
    // In another file, `removalOfMissing` handles a stored text that `--missing` now names.
    .filter(({ field }) => isExport || fieldOf(stored, field) !== written[cellOfName(field)])
    .map(({ field }) => field);
  // Both become notes for the user: a remark says how a cell was treated, and a caveat that the line may be misread.
  const remarks = allReadings.flatMap(({ remark }) => remark ?? []);
  // A cell that the export has left empty removes nothing, even if the table has got a value since.
  if (emptied.some((field) => fieldOf(shown, field) !== undefined))
    remarks.push(isExport ? REMOVED_REMARK : KEPT_REMARK);
  const label = plan.names.map((name) => cells[name]!.trim()).find((cell) => cell !== "");
  const totalsCaveat = TOTALS_LABEL.test(label ?? "") ? `${TOTALS_CAVEAT}; ${TOTALS_REMEDY}` : undefined;

  return {
    line: line.line,
    id: id || undefined,
    fields: {
      ...Object.fromEntries(readings.map(({ field, value }) => [field, value])),
      // A row that exists keeps its time of creation, so that cell is not sent, however a spreadsheet has spelled it.
      $created: stored === undefined ? createdOf(cells["$created"]) : undefined,
      // A cell that is not a JSON object goes to the store as it is, and the store judges it.
      $kinds: hints === undefined ? cells["$kinds"] || undefined : withoutHints(hints),
      ...(isExport && emptied.length > 0 && { $unset: emptied }),
    },
    written: Object.fromEntries(dataColumns.map((name) => [nameOfCell(name), written[name] || undefined])),
    caveat: line.caveat ?? totalsCaveat,
    remarks,
    base,
  };
}

function readCell({ line, shown, hints }: LineInTable, name: string, plan: Plan): Reading {
  const { textColumns, numberColumns, reader } = plan;
  const field = nameOfCell(name);
  const cell = line.written[name]!;
  const before = fieldOf(shown, field);
  const kind = fieldOf(hints, field);
  // An exported text that is unchanged keeps the table's value, even with `--text`. The hint "string" is the exception:
  // it says that the cell is literal, so any quotes in it belong to the text.
  if (kind !== "string" && isExportedText(cell, before)) return { value: before };
  if (reader instanceof ExportReader) return reader.read(line, name, { stored: shown, kind });
  const value = textColumns.has(name) ? cell || undefined : reader(line, name);
  // `unreadAmount` refuses a text that would replace a number. The store would refuse a new one too, but it does
  // not know the flag that reads it.
  const isNewText = typeof value === "string" && typeof before !== "number";
  return (isNewText && numberColumns.has(name) ? refusalOfAmbiguous(name, value) : undefined) ?? { value };
}

/**
 * Whether the cell is how an export writes the table's text: in the quotes of JSON, or empty. Any file is checked for
 * this, because an export that has lost its last columns is no longer recognized as one.
 */
function isExportedText(cell: string, before: Json | undefined): boolean {
  return typeof before === "string" && (jsonOfWord(cell) === before || (cell === "" && before === ""));
}

/**
 * Reads the cell `$created`. The spreadsheet Gnumeric saves that time with slashes and without its zone,
 * which is UTC.
 */
function createdOf(cell = ""): Json | undefined {
  const time = cell.replace(
    /^(\d{4})\/(\d\d)\/(\d\d)(?: ([\d:.]+))?$/,
    (_all, year: string, month: string, day: string, clock = "00:00") => `${year}-${month}-${day}T${clock}Z`,
  );
  return cell === "" ? undefined : valueOfWord(time.trim());
}
