/** Reads the lines of a CSV file as rows. */
import type { CommandArguments } from "../../commands/command.ts";
import { jsonOfWord, valueOfWord } from "../../fields/json-words.ts";
import type { Json } from "../../fields/json.ts";
import type { CsvFile, CsvLine } from "../csv/csv-file.ts";
import { findName, TOTAL } from "../entry-fields.ts";
import { nameOfCell } from "./cells.ts";
import { findColumnTypes } from "./column-types.ts";
import { idOfExported, kindsOfCell, LAST_COLUMNS, withoutHints } from "./export-cells.ts";
import { ExportReader, type Reading } from "./export-reader.ts";
import { fieldOf, isField, type HeldRow, type RowLine, type RowLines } from "./row-lines.ts";
import type { Table } from "./table.ts";

const KEPT = "an empty cell keeps the table's value; only in an export does it remove the field";
const REMOVED = "an empty cell removes the table's value";

export async function csvRows(file: CsvFile, args: CommandArguments, table: Table): Promise<RowLines> {
  const { names } = file.layout;
  const key = file.column(args.value("key")) ?? findName(names, "id") ?? "id";
  const isExport = LAST_COLUMNS.every((name) => names.includes(name));
  const declared = new Set(args.values("text").map((name) => file.column(name)));
  const others = names.filter((name) => name !== key && !LAST_COLUMNS.includes(name));
  const kinds = await table.kinds();
  const rows = await table.rows();
  const idOf = ({ cells }: CsvLine): string => {
    const cell = cells[key] ?? "";
    return isExport ? idOfExported(cell, kindsOfCell(cells["$kinds"])?.["id"]) : cell;
  };
  const target = {
    names: others.filter((name) => !declared.has(name)),
    kindsOf: (name: string): string[] =>
      (kinds.get(nameOfCell(name)) ?? []).filter((kind) => kind !== "null"),
    heldOf: (line: CsvLine): HeldRow | undefined => rows.get(idOf(line)),
  };
  const reader = await (isExport
    ? ExportReader.open(file, args, target)
    : findColumnTypes(file, args, target));

  const rowOf = (line: CsvLine): RowLine => {
    const { cells, written } = line;
    const id = idOf(line);
    const hints = kindsOfCell(cells["$kinds"]);
    const held = rows.get(id);
    const read = (name: string, field: string): Reading => {
      const cell = written[name]!;
      const before = fieldOf(held, field);
      // An export may have lost its last columns, and still have the quotes around a formula.
      if (typeof before === "string" && (jsonOfWord(cell) === before || cell + before === ""))
        if (fieldOf(hints, field) !== "string") return { value: before };
      if (declared.has(name)) return { value: cell || undefined };
      return reader instanceof ExportReader
        ? reader.read(line, name, { held, kind: fieldOf(hints, field) })
        : { value: reader(line, name) };
    };
    const readings = others.map((name) => ({ field: nameOfCell(name), ...read(name, nameOfCell(name)) }));
    const emptied = readings
      .filter(
        ({ field, value }) => value === undefined && isField(field) && fieldOf(held, field) !== undefined,
      )
      .map(({ field }) => field);
    const total = TOTAL.test(cells[names[0]!]!)
      ? "a row of totals is imported like any other row"
      : undefined;
    return {
      line: line.line,
      id: id || undefined,
      fields: {
        ...Object.fromEntries(readings.map(({ field, value }) => [field, value])),
        $created: held === undefined ? createdOf(cells["$created"]) : undefined,
        $kinds: hints === undefined ? cells["$kinds"] || undefined : withoutHints(hints),
        ...(isExport && emptied.length > 0 && { $unset: emptied }),
      },
      written: Object.fromEntries(others.map((name) => [nameOfCell(name), written[name] || undefined])),
      doubt: line.doubt ?? total,
      remarks: [
        ...readings.flatMap(({ remark }) => remark ?? []),
        ...(emptied.length === 0 ? [] : [isExport ? REMOVED : KEPT]),
      ],
    };
  };
  const columns = others.map(nameOfCell).filter(isField);
  const hasAll = kinds.size > 0 && kinds.keys().every((name) => columns.includes(name));
  return {
    notes: file.notes,
    key,
    columns,
    added: hasAll ? columns.filter((name) => !kinds.has(name)) : [],
    isExport,
    guessed: isExport || args.value("decimal") === "keep" ? [] : target.names.map(nameOfCell),
    async *lines(activity) {
      for await (const lines of file.lines(activity))
        yield lines.map((each) => ("problem" in each ? each : rowOf(each)));
    },
  };
}

/** Gnumeric saves a time with slashes, and without its zone. */
function createdOf(cell = ""): Json | undefined {
  const time = cell.replace(
    /^(\d{4})\/(\d\d)\/(\d\d)(?: ([\d:.]+))?$/,
    (_all, year: string, month: string, day: string, clock = "00:00") => `${year}-${month}-${day}T${clock}Z`,
  );
  return cell === "" ? undefined : valueOfWord(time.trim());
}
