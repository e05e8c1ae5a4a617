/**
 * Finds the rows of the lines without an id, so that a file can be imported again with more lines. A line belongs to the
 * row that an equal line has made, or else to a row with its values. Each row takes one line, so equal lines stay apart.
 *
 *   id of a new row   "r" ‖ a number that keeps the rows in order [8] ‖ hash of the line [13]
 *   id by place       hash of the file [13] ‖ number of the line [9]; for --add-all, and from releases 0.3 and 0.4
 */
import { hash } from "node:crypto";
import { withDecimalPoint } from "../csv/decimal-commas.ts";
import type { Fields } from "../entry-fields.ts";
import { digitsOf } from "../read-json-lines.ts";
import { dateKeys, isMoment } from "./moments.ts";
import { fieldOf, isField, type RowLine } from "./row-lines.ts";
import type { Table } from "./table.ts";

const ID = /^r(\d{8})([0-9a-f]{13})$/;

/** What is needed of a line, so that a large file fits into memory. */
export interface LinePrint {
  readonly line: number;
  readonly written: string;
  readonly values: Values;
}

interface Values {
  /** Without the dates, which a spreadsheet spells in its own way. */
  readonly digest: string;
  readonly dates: readonly string[];
}

interface FileFacts {
  readonly digest: string;
  /** The ids that other lines have. */
  readonly named: ReadonlySet<string>;
  /** The fields that the lines have. The others do not count. */
  readonly names: readonly string[];
  /** Whether the rows of other files are ignored. */
  readonly appends: boolean;
}

/** The `added` columns are new to the table, so its rows cannot have their values. */
export function printOf({ line, written, fields }: RowLine, added: readonly string[]): LinePrint {
  const names = Object.keys(fields).filter((name) => !added.includes(name));
  return { line, written: hashOf(pairsOf(written, Object.keys(written))), values: valuesOf(fields, names) };
}

/** Returns the id for each line. */
export async function matchLines(
  prints: readonly LinePrint[],
  table: Table,
  { digest, named, names, appends }: FileFacts,
): Promise<Map<number, string>> {
  if (prints.length === 0) return new Map();
  const rows = await table.rows();
  const own = await table.ownPrefix();
  const start = own + shortHash(`${digest} ${table.name}`);
  const idByPlace = ({ line }: LinePrint): string => start + String(line).padStart(9, "0");
  if (appends) return new Map(prints.map((print) => [print.line, idByPlace(print)]));

  const ids = new Map<number, string>();
  const free = new Set(rows.keys().filter((id) => id.startsWith(own) && !named.has(id)));
  const pair = (ofLine: (print: LinePrint) => string, ofRow: (id: string) => string | undefined): void => {
    const groups = Map.groupBy([...free].toReversed(), ofRow);
    for (const print of prints) {
      const id = ids.has(print.line) ? undefined : groups.get(ofLine(print))?.pop();
      if (id !== undefined && free.delete(id)) ids.set(print.line, id);
    }
  };
  const partsOf = (id: string): readonly string[] => ID.exec(id.slice(own.length)) ?? [];
  pair(idByPlace, (id) => id);
  pair(
    ({ written }) => written,
    (id) => partsOf(id)[2],
  );
  const held = new Map(Array.from(free, (id) => [id, valuesOf(rows.get(id)!, names)]));
  pair(
    ({ values }) => keyOf(values),
    (id) => keyOf(held.get(id)!),
  );
  const inFile = dateKeys(prints.flatMap(({ values }) => values.dates));
  const inTable = dateKeys([...held.values()].flatMap(({ dates }) => dates));
  pair(
    ({ values }) => keyOf(values, inFile),
    (id) => keyOf(held.get(id)!, inTable),
  );

  let number = [...rows.keys(), ...named].reduce(
    (last, id) => Math.max(last, Number(partsOf(id)[1] ?? 0)),
    0,
  );
  for (const { line, written } of prints)
    if (!ids.has(line)) ids.set(line, `${own}r${String(++number).padStart(8, "0")}${written}`);
  return ids;
}

function valuesOf(fields: Fields, names: readonly string[]): Values {
  const isDate = (value: unknown): value is string => typeof value === "string" && isMoment(value);
  const pairs = pairsOf(fields, names);
  return {
    digest: hashOf(pairs.map(([name, value]) => (isDate(value) ? [name] : [name, value]))),
    dates: pairs.map(([, value]) => value).filter(isDate),
  };
}

function keyOf({ digest, dates }: Values, keyOfDate: (text: string) => string = String): string {
  return [digest, ...dates.map(keyOfDate)].join("\n");
}

function pairsOf(fields: Fields, names: readonly string[]): [string, unknown][] {
  return names
    .filter((name) => isField(name) && fieldOf(fields, name) !== undefined)
    .toSorted()
    .map((name) => [name, fields[name]]);
}

/** Ids contain this hash, so it must not change. */
function hashOf(pairs: readonly unknown[]): string {
  return shortHash(
    JSON.stringify(pairs, (_name, value: unknown) => {
      // The first import may give decimal points to a column that stays text. Later ones leave it as written.
      if (typeof value === "string")
        return (value.includes(",") ? withDecimalPoint(value) : value).trim().normalize();
      return digitsOf(value) === undefined ? value : Number(digitsOf(value));
    }),
  );
}

function shortHash(text: string): string {
  return hash("sha256", text).slice(0, 13);
}
