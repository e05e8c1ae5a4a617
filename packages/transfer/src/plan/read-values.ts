/** Gives the cells of the lines their values. Core; no I/O. */
import { LEFT_OUT, type Cell, type Column } from "../cells/column.ts";
import { writtenNumbers } from "../cells/json.ts";
import { readColumn } from "../cells/read-column.ts";
import type { CsvSheet } from "../files/sheet.ts";
import type { Fault, ImportOptions } from "../options.ts";
import type { Json, Row } from "../row.ts";
import type { Columns } from "./columns.ts";
import { sift, type Line, type Sifted } from "./lines.ts";
import type { OpenFile } from "./open-file.ts";

/** Only a line with such a number is worth parsing again. */
const LONG_NUMBER = /[:,[]\s*-?(\d{16}|[\d.]+e)/i;

export interface ReadLine extends Line {
  /** A field with an undefined value is to have none. The line says nothing about a field that is missing here. */
  readonly values: ReadonlyMap<string, Json | undefined>;
  /** JSON Lines: the fields of its row that the line lacks. */
  readonly lacked?: readonly string[];
}

interface ReadValues extends Sifted<ReadLine> {
  readonly notes: readonly string[];
}

/** `sample` has some rows of the table, which show the form of its values. */
export function readValues(file: OpenFile, lines: readonly Line[], sample: readonly Row[]): ReadValues {
  if (file.sheet.format === "csv") return readCsvValues(file, lines, sample);
  return { ...sift(lines.map((line) => readJsonLine(line, file.columns))), notes: [] };
}

function readJsonLine(line: Line, { fields, unset, idName }: Columns): ReadLine | Fault {
  const fault = (text: string): Fault => ({ line: line.number, text });
  // A table stores numbers as doubles. It may round a fraction, but not a whole number, which may be an id.
  const rounded = (LONG_NUMBER.test(line.source ?? "") ? writtenNumbers(line.source!) : []).find(
    ({ name, value, digits }) =>
      !Number.isFinite(value) || (name !== idName && /^-?[1-9]\d*$/.test(digits) && String(value) !== digits),
  );
  if (rounded !== undefined)
    return fault(
      `the number ${rounded.digits} in "${rounded.name}" would be rounded: write it in quotes, as text`,
    );
  const removed = line.cells[unset] ?? [];
  if (!Array.isArray(removed) || removed.some((name) => typeof name !== "string"))
    return fault('"$unset" must be a list of the names of fields');

  const values = new Map<string, Json | undefined>(removed.map((name: string) => [name, undefined]));
  for (const [name, at] of fields) if (line.cells[at] !== undefined) values.set(name, line.cells[at]);
  return {
    ...line,
    values,
    lacked: [...(line.row?.fields.keys() ?? [])].filter((name) => !values.has(name)),
  };
}

/** A column has one spelling, so all its cells are read together. */
function readCsvValues(file: OpenFile, lines: readonly Line[], sample: readonly Row[]): ReadValues {
  const { target, sheet, columns, schema, options } = file;
  const { delimiter } = sheet as CsvSheet;
  const isText = target.shape !== "table";
  const given = Array.from(columns.fields, ([name, at]): Column => {
    const cells = lines.map((line) => cellOf(line, { name, at, options }));
    const known = sample.map(({ fields }) => fields.get(name)).filter((value) => value !== undefined);
    return { name, cells, kinds: schema.get(name) ?? [], sample: known, isText, delimiter };
  });

  const read = given.map((column) => readColumn(column, options));
  const values = lines.map(() => new Map<string, Json | undefined>());
  for (const [at, { name }] of given.entries())
    for (const [index, value] of read[at]!.values.entries()) {
      // An empty cell removes a value only in an export.
      const isSilent = value === LEFT_OUT || (value === undefined && !columns.isExport);
      if (!isSilent) values[index]!.set(name, value);
    }
  const faults = read.flatMap((column) => column.faults);
  const invalid = new Set(faults.map(({ line }) => line));
  const valid = lines
    .map((line, at) => ({ ...line, values: values[at]! }))
    .filter(({ number }) => !invalid.has(number));
  return { lines: valid, faults, notes: read.flatMap(({ notes }) => notes) };
}

interface Place {
  readonly name: string;
  readonly at: number;
  readonly options: ImportOptions;
}

function cellOf(line: Line, { name, at, options }: Place): Cell {
  const { number, cells, id, row, mark, hints, standing } = line;
  // A repeated line corrects its row with `overwrite`, so the row's reading of the cell must not win.
  const corrects = standing === "unnamed" && options.overwrite === true;
  return {
    line: number,
    text: cells[at] as string,
    stored: corrects ? undefined : row?.fields.get(name),
    hint: hints && (hints.get(name) ?? null),
    wasShown: mark && ((value) => mark.hasShown(id!, name, value)),
  };
}
