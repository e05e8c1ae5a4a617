/** Reads what a line says about itself: its id, its mark, its time of creation and its special kinds of values. */
import { createdOfCell, idsOfCell, kindsOfCell, withoutHints } from "../cells/export-cells.ts";
import { textOf, unquoted, writtenNumbers, type WrittenNumber } from "../cells/json.ts";
import { spells, truthOf } from "../cells/readings.ts";
import type { SheetLine } from "../files/sheet.ts";
import type { Mark } from "../marks/mark.ts";
import type { Fault } from "../options.ts";
import type { Json, Row } from "../row.ts";
import type { Columns } from "./columns.ts";
import type { OpenFile } from "./open-file.ts";

/** How a spreadsheet writes an id that it has taken for a number or a date, or whose letters it lacks. */
const CONVERTED = /^[-+(]?\.?\d|^\p{L}{3}\W+\d+$|\?/iu;

export interface Line extends SheetLine {
  /** Undefined until a line without an id is matched with a row, or gets a new id. */
  readonly id: string | undefined;
  /**
   * What the line may do, by the way it has got its id:
   *
   *   marked     its mark is that of its row, so it writes its edits
   *   named      it has an id and no mark of this table
   *   stray      its mark is that of another row, after a partial sort or a change of its id
   *   unnamed    it has no id
   */
  readonly standing: "marked" | "named" | "stray" | "unnamed";
  /** Only in a marked line. */
  readonly mark?: Mark | undefined;
  /** Whether a stray line has the `$base` of a marked line of the same file. */
  readonly isCopy?: boolean;
  /** The content of `$kinds`. Only in an export as CSV. */
  readonly hints?: ReadonlyMap<string, Json> | undefined;
  readonly kinds: Row["kinds"];
  readonly created: Row["created"];
  /** The row that the line refers to, if it exists. */
  readonly row?: Row | undefined;
}

/** The lines that have passed a step, in the order of the file, and the faults of the others. */
export interface Sifted<Each extends Line = Line> {
  readonly lines: readonly Each[];
  readonly faults: readonly Fault[];
}

interface LineContext extends OpenFile {
  /** The ids that the store has, if a line's cell and mark alone do not give its id. */
  readonly storedIds?: readonly string[];
}

export function readLines(context: LineContext): Sifted {
  const { lines, faults } = sift(context.sheet.lines.map((line) => readLine(line, context)));
  const baseOf = ({ cells }: Line): Json | undefined => cells[context.columns.base];
  const intact = new Set(lines.filter(({ standing }) => standing === "marked").map(baseOf));
  const isCopy = (line: Line): boolean => line.standing === "stray" && intact.has(baseOf(line));
  return { lines: lines.map((line) => (isCopy(line) ? { ...line, isCopy: true } : line)), faults };
}

export function sift<Each extends Line>(all: readonly (Each | Fault)[]): Sifted<Each> {
  const isLine = (each: Each | Fault): each is Each => "standing" in each;
  return { lines: all.filter(isLine), faults: all.filter((each): each is Fault => !isLine(each)) };
}

function readLine(line: SheetLine, context: LineContext): Line | Fault {
  const { sheet, columns, marks, options } = context;
  const fault = (text: string): Fault => ({ line: line.number, text });
  const cell = (at = -1): Json | undefined =>
    line.cells[at] === "" ? undefined : (line.cells[at] ?? undefined);

  const base = cell(columns.base);
  const mark = base === undefined ? undefined : marks?.read(textOf(base));
  if (mark === "damaged")
    return fault('the cell "$base" was changed, perhaps by "replace all": restore it, or empty it');
  const kinds = kindsOfCell(textOf(cell(columns.kinds) ?? ""));
  if (kinds === undefined) return fault('"$kinds" must be a JSON object: restore it, or empty it');
  const id = cell(columns.id);
  if (typeof id === "object" || typeof id === "boolean")
    return fault(`the id ("${columns.idName}") must be text or a number`);
  if (cell(columns.fields.get("id")) !== undefined)
    return fault(
      `the line has an "id" besides "${columns.idName}": leave out ${options.nameOption("key")} to use that id, or rename "id"`,
    );

  const hints = sheet.format === "csv" && columns.isExport ? kinds : undefined;
  const stated = typeof id === "number" ? digitsOfId(line, id, columns) : id;
  const identity = identify(stated, { mark: mark === "foreign" ? undefined : mark, hints }, context);
  // A copied line is a new row, and does not have the age of its original.
  const created = id === undefined && base !== undefined ? undefined : createdOf(cell(columns.created));
  return { ...line, ...identity, hints, kinds: kinds.size === 0 ? undefined : withoutHints(kinds), created };
}

function identify(
  cell: string | undefined,
  { mark, hints }: Pick<Line, "mark" | "hints">,
  { target, sheet, storedIds }: LineContext,
): Pick<Line, "id" | "standing" | "mark"> {
  if (cell === undefined) return { id: undefined, standing: "unnamed" };
  const hint = hints !== undefined && target.shape === "table" ? (hints.get("id") ?? null) : undefined;
  const written = hint === undefined ? cell : unquoted(cell);
  if (mark?.isOf(written)) return { id: written, standing: "marked", mark };
  // Only a spreadsheet respells an id, or sorts a line apart.
  if (sheet.format !== "csv" || (mark === undefined && !hint)) return { id: written, standing: "named" };

  const ids = idsOfCell(cell, hint);
  const marked = ids.find((id) => mark?.isOf(id));
  if (marked !== undefined) return { id: marked, standing: "marked", mark };
  const stored = storedIds && mark?.idAmong(storedIds);
  if (stored !== undefined && spells(cell, stored)) return { id: stored, standing: "marked", mark };
  return { id: ids.find((id) => id === hint) ?? written, standing: mark === undefined ? "named" : "stray" };
}

/** Whether a spreadsheet may have made the id of a stray line out of the exported one. */
export function mayBeConverted(id: string): boolean {
  return CONVERTED.test(id) || truthOf(id) !== undefined;
}

function digitsOfId({ source = "{}" }: SheetLine, id: number, { idName }: Columns): string {
  const isId = ({ name, value }: WrittenNumber): boolean =>
    value === id && name.toLowerCase() === idName.toLowerCase();
  return writtenNumbers(source).findLast(isId)?.digits ?? String(id);
}

/** A cell that is not a time stays as it is. The store refuses it if the row is new. */
function createdOf(cell: Json | undefined): string | undefined {
  const text = textOf(cell ?? "");
  return /^\d{1,15}$/.test(text) ? new Date(Number(text)).toISOString() : createdOfCell(text);
}
