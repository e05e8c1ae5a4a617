/** Finds the rows of the lines that have an id or a key. It reads no other rows. */
import { numberOfText } from "../cells/json.ts";
import type { Fault, ImportOptions } from "../options.ts";
import { refusal } from "../refusal.ts";
import type { Row } from "../row.ts";
import type { Target } from "../targets/target.ts";
import { sift, type Line, type Sifted } from "./lines.ts";
import type { OpenFile } from "./open-file.ts";

export async function collect(pages: AsyncIterable<readonly Row[]>): Promise<Row[]> {
  const rows: Row[] = [];
  for await (const page of pages) for (const row of page) rows.push(row);
  return rows;
}

/** An id means the same row with and without the prefix of this person's rows. */
export async function findByIds(target: Target, lines: readonly Line[]): Promise<Line[]> {
  const ids = lines.flatMap(({ id }) => id ?? []);
  const found = ids.length === 0 ? [] : await collect(target.rows(ids));
  const rows = new Map(found.map((row) => [row.id, row]));
  return lines.map((line) =>
    line.id === undefined
      ? line
      : { ...line, row: rows.get(line.id) ?? rows.get(target.ownPrefix + line.id) },
  );
}

/**
 * Takes lines that `findByIds` has seen, whose key is a field of the table. A line means the row with its key in that
 * field. A row that lacks the field counts as having its id there.
 */
export async function findByField(file: OpenFile, lines: readonly Line[], field: string): Promise<Sifted> {
  const { target, options } = file;
  const keys = lines.filter(hasKey).map(({ id }) => id!);
  const values = [...keys, ...keys.flatMap((key) => numberOfText(key) ?? [])];
  const rows = keys.length === 0 ? [] : await collect(target.rowsWith?.(field, values) ?? target.rows());
  const own = rows.filter(({ id }) => id.startsWith(target.ownPrefix));
  const rowsByKey = Map.groupBy(own, ({ fields }) => {
    const value = fields.get(field);
    return typeof value === "number" ? String(value) : value;
  });
  return sift(
    lines.map((line) =>
      hasKey(line) ? chooseRow(line, rowsByKey.get(line.id) ?? [], { field, options }) : line,
    ),
  );
}

function hasKey({ standing }: Line): boolean {
  return standing !== "unnamed";
}

function chooseRow(
  line: Line,
  keyed: readonly Row[],
  { field, options }: { field: string; options: ImportOptions },
): Line | Fault {
  const fault = (text: string): Fault => ({ line: line.number, text });
  const key = JSON.stringify(line.id);
  const namesakeKey = line.row?.fields.get(field) ?? undefined;
  const keyless = line.row !== undefined && namesakeKey === undefined ? [line.row] : [];
  const [row, other] = [...keyed, ...keyless];
  if (other !== undefined)
    return fault(
      `the rows "${row!.id}" and "${other.id}" both have ${key} in "${field}"${keyless.length > 0 ? " or as their id" : ""}: change or delete one of them`,
    );
  // A new row would get the key as its id, which is taken.
  if (row === undefined && line.row !== undefined)
    return fault(
      `no row has ${key} in "${field}", and the row with that id has ${JSON.stringify(namesakeKey)}: write that value to update the row, or import the line without ${options.nameOption("key")} to add one`,
    );
  if (row === undefined || line.standing !== "stray") return { ...line, row };
  return { ...line, row, standing: "named" };
}

/** Refuses the whole file, because it does not say which of two lines counts. */
export function assertDistinctIds(lines: readonly Line[], { target, columns, options }: OpenFile): void {
  const { ownPrefix, shape } = target;
  const numbers = new Map<string, number>();
  for (const { id, number } of lines) {
    if (id === undefined) continue;
    const short = id.startsWith(ownPrefix) ? id.slice(ownPrefix.length) : id;
    if (numbers.has(short)) {
      const example = `as in lines ${numbers.get(short)} and ${number}`;
      throw refusal(
        shape === "keys"
          ? `the export repeats a key, ${example}: remove one of the lines, or change its key`
          : `the column "${columns.idName}" has duplicates, ${example}: empty the id of a copied line, remove a repeated one, rename the column in the file if it does not identify lines, or choose the column of the ids with ${options.nameOption("key")}`,
      );
    }
    numbers.set(short, number);
  }
}
