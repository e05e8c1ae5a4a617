/** Reads the rows of a table from JSON Lines or CSV. The key of each entry is its id, and the value is the whole row. */
import { counted, utf8 } from "@lattice/model";
import type { CommandArguments } from "../../commands/command.ts";
import { CsvFile } from "../csv/csv-file.ts";
import type { Fields, Problem, Row } from "../entry-fields.ts";
import type { PlainFormat } from "../format.ts";
import { digitsOf, jsonLines, type JsonLine } from "../read-json-lines.ts";
import type { RowSource } from "../row-source.ts";
import type { TextFile } from "../text-file.ts";
import { amountOf } from "./amounts.ts";
import { valueOfTypedCell } from "./cells.ts";
import { csvRows } from "./csv-rows.ts";
import { matchLines, printOf, type LinePrint } from "./match-lines.ts";
import { fieldOf, type HeldRow, type RowLine, type RowLines } from "./row-lines.ts";
import type { Table } from "./table.ts";

interface Input {
  readonly text: TextFile;
  readonly args: CommandArguments;
  readonly table: Table;
}

export interface TableSource extends RowSource {
  readonly columns: readonly string[] | undefined;
  /** The ids of the rows to delete. */
  readonly obsolete: readonly string[];
}

export async function readRows({ text, args, table }: Input, format: PlainFormat): Promise<TableSource> {
  const file =
    format === "jsonl"
      ? jsonRows(text, args.value("key"))
      : await csvRows(await CsvFile.open(text, args, { format, isTable: true }), args, table);
  const { named, prints, names, notes } = await scan(file);
  const appends = args.has("add-all");
  const deletes = args.has("delete-others");
  const rows =
    prints.length > 0 || deletes || format !== "jsonl" ? await table.rows() : new Map<string, HeldRow>();
  const own = await table.ownPrefix();
  for (const id of named) if (rows.has(own + id)) named.add(own + id);
  const ids = await matchLines(prints, table, { digest: text.digest, named, names, appends });
  const matched = new Set(ids.values().filter((id) => rows.has(id)));
  const others = [...rows.keys()].filter((id) => !named.has(id) && !matched.has(id));
  if (matched.size > 0 && !appends)
    notes.push(
      `the table already has ${counted(matched.size, "line")} without an id, and keeps later edits of such rows; --add-all adds the lines of another file even if they are equal`,
    );
  if (others.length > 0 && !deletes && file.isExport)
    notes.push(
      `the table keeps ${counted(others.length, "row")} that the file lacks; --delete-others deletes such rows`,
    );
  else if (others.length > 0 && !deletes && !appends && ids.size > matched.size)
    notes.push(
      `the table keeps ${counted(others.length, "row")} that the file lacks, and an edited line without an id is a new row; to change rows, edit an export`,
    );

  const rowOf = (line: RowLine): Row => {
    if (line.fields["id"] !== undefined)
      return { line: line.line, problem: `the ids come from "${file.key}", so "id" needs another name` };
    const id = line.id ?? ids.get(line.line)!;
    const fields = matched.has(id) ? uneditedFields(line, rows.get(id)!, file.added) : line.fields;
    return entryOf(line, id, withHeldNumbers(fields, rows.get(id) ?? rows.get(own + id), file.guessed));
  };
  return {
    notes: [...file.notes, ...notes],
    uniqueKey: file.key,
    columns: file.columns,
    obsolete: deletes ? others : [],
    async *rows(activity) {
      for await (const lines of file.lines(activity))
        yield lines.map((each) => ("problem" in each ? each : rowOf(each)));
    },
  };
}

function jsonRows(text: TextFile, chosen: string | undefined): RowLines {
  const key = chosen ?? "id";
  const rowOf = ({ line, fields: all }: JsonLine): RowLine | Problem => {
    if (chosen !== undefined && !Object.hasOwn(all, key)) return { line, problem: `"${key}" is missing` };
    const { [key]: given = null, ...fields } = all;
    const id = typeof given === "string" ? given : digitsOf(given);
    if (id === undefined && given !== null)
      return { line, problem: `the id ("${key}") must be text or a number` };
    return { line, id: id || undefined, fields, written: fields };
  };
  return {
    notes: [],
    key,
    added: [],
    isExport: false,
    guessed: [],
    async *lines(activity) {
      for await (const lines of jsonLines(text, activity))
        yield lines.map((each) => ("problem" in each ? each : rowOf(each)));
    },
  };
}

async function scan(
  file: RowLines,
): Promise<{ named: Set<string>; prints: LinePrint[]; names: string[]; notes: string[] }> {
  const named = new Set<string>();
  const names = new Set<string>();
  const prints: LinePrint[] = [];
  const remarks = new Map<string, { line: number; moreCount: number }>();
  for await (const lines of file.lines("comparing")) {
    for (const each of lines.filter((line) => "fields" in line)) {
      if (each.id === undefined) prints.push(printOf(each, file.added));
      else named.add(each.id);
      for (const name of Object.keys(each.fields)) names.add(name);
      for (const remark of each.remarks ?? [])
        if (remarks.has(remark)) remarks.get(remark)!.moreCount++;
        else remarks.set(remark, { line: each.line, moreCount: 0 });
    }
  }
  const notes = Array.from(
    remarks,
    ([remark, { line, moreCount }]) =>
      `line ${line}${moreCount > 0 ? ` and ${moreCount} more` : ""}: ${remark}`,
  );
  return { named, prints, names: [...names], notes };
}

/** An old line must not undo an edit of its row. But other flags, such as `--decimal`, may correct how a cell was read. */
function uneditedFields({ fields, written }: RowLine, row: HeldRow, added: readonly string[]): Fields {
  const isCorrected = ([name, value]: [string, unknown]): boolean => {
    if (added.includes(name)) return true;
    const cell = fieldOf(written, name);
    const held = fieldOf(row, name);
    if (typeof cell !== "string" || held === undefined || held === value) return false;
    return readingsOf(cell).includes(held);
  };
  return Object.fromEntries(Object.entries(fields).filter(isCorrected));
}

/** Other cells can make a column look like text. That must not turn the numbers of the table into texts. */
function withHeldNumbers(fields: Fields, row: HeldRow | undefined, guessed: readonly string[]): Fields {
  const kept = guessed.flatMap((name) => {
    const value = fieldOf(fields, name);
    const held = fieldOf(row, name);
    const isSame = typeof value === "string" && typeof held === "number" && readingsOf(value).includes(held);
    return isSame ? [[name, held] as const] : [];
  });
  return { ...fields, ...Object.fromEntries(kept) };
}

function readingsOf(cell: string): unknown[] {
  return [cell, valueOfTypedCell(cell), amountOf(cell)?.point, amountOf(cell)?.comma];
}

function entryOf({ line, doubt }: RowLine, id: string, fields: Fields): Row {
  let rounded: string | undefined;
  const json = JSON.stringify({ ...fields, id }, (name, value: unknown) => {
    const digits = digitsOf(value);
    if (digits !== undefined && /^-?[1-9]\d*$/.test(digits) && String(Number(digits)) !== digits)
      rounded = `the number ${digits} in "${name}" would be rounded: write it in quotes, as text`;
    return value;
  });
  if (rounded !== undefined) return { line, problem: rounded };
  return { line, entry: { key: utf8(id), value: utf8(json) }, doubt };
}
