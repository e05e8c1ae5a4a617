/** Turns a file for keys or a log into that of a table with the columns `id` and `value`, so that one plan serves all. */
import { concatBytes, utf8 } from "@lattice/model/internal/bytes";
import { BASE } from "../files/names.ts";
import type { Sheet, SheetLine } from "../files/sheet.ts";
import type { Fault, ImportOptions } from "../options.ts";
import { refusal } from "../refusal.ts";
import type { Target } from "../targets/target.ts";
import { base64In, bytesOfBase64, bytesOfText, textOfBytes, textOfPlain, VALUE } from "./bytes-text.ts";
import { withDecimalPoints } from "./decimal-points.ts";
import {
  columnReader,
  findColumn,
  LineProblem,
  namedColumn,
  objectReader,
  type TextReader,
} from "./line-texts.ts";
import { twinOf } from "./twin-columns.ts";
import { ENTRY_COLUMNS, HASH, KEY } from "./write-shape.ts";

/** A line as a row. An empty `base` stands for no mark. */
interface Pair {
  readonly number: number;
  readonly id: string;
  readonly value: string;
  readonly base: string;
}

/** A file that is being read, with what there is to say about it. */
interface Reading {
  readonly sheet: Sheet;
  readonly options: ImportOptions;
  readonly faults: Fault[];
  readonly notes: string[];
}

/** Leaves the file for a table as it is. */
export async function readShape(
  target: Target,
  sheet: Sheet,
  options: ImportOptions,
): Promise<{ sheet: Sheet; options: ImportOptions }> {
  if (target.shape === "table") return { sheet, options };
  if (options.deleteOthers) throw refusal(`${options.nameOption("deleteOthers")} works only for tables`);
  const reading = { sheet, options, faults: [...sheet.faults], notes: [...sheet.notes] };
  const pairs = target.shape === "keys" ? keyPairs(reading) : await logPairs(reading, target);
  const columns = sheet.columns.includes(BASE) ? ["id", VALUE, BASE] : ["id", VALUE];
  const lines = pairs.map(({ number, id, value, base }) => ({
    number,
    cells: columns.length === 2 ? [id, value] : [id, value, base],
  }));
  const { faults, notes } = reading;
  return {
    sheet: { ...sheet, columns, lines, faults, notes },
    // Each line now has an id, which never only numbers the lines.
    options: { ...options, addAll: false, key: options.key === undefined ? undefined : "id" },
  };
}

function keyPairs(reading: Reading): Pair[] {
  const { sheet, options, notes } = reading;
  if (sheet.lines.length === 0) return [];
  const choice = options.nameOption("key");
  const named = options.key === undefined ? usualKey(sheet) : namedColumn(sheet, options.key);
  if (named === undefined && sheet.format === "jsonl")
    throw refusal(`the file has no field "key" or "id": name the field with ${choice}`);
  const key = named ?? sheet.columns[0]!;
  if (named === undefined && sheet.format === "csv" && sheet.hasHeader)
    notes.push(`the keys come from the column "${key}"; ${choice} chooses another`);

  const taken = [key, twinOf(key), ...columnsWithoutKey(sheet, key)];
  const pairs = pairsOf(reading, { idOf: keyReader(reading, key), taken });
  const { kept, example } = withoutRepeats(pairs);
  if (example === undefined) return kept;
  // If the column is only a guess, repeated keys show that the guess is wrong.
  if (named === undefined)
    throw refusal(
      `the column "${key}" has duplicates, as in ${example}: choose the column of the keys with ${choice}`,
    );
  notes.push(`keys repeat, as in ${example}; the last line of each key counts`);
  return kept;
}

/** The first line decides, because a later line of JSON may have a field `key` among its data. */
function usualKey(sheet: Sheet): string | undefined {
  const first = {
    ...sheet,
    columns: sheet.columns.filter((_, at) => sheet.lines[0]!.cells[at] !== undefined),
  };
  return [first, sheet].map((each) => findColumn(each, KEY) ?? findColumn(each, "id")).find(Boolean);
}

/** A line of JSON without a key is invalid, so its fields must not turn the other lines' values into objects. */
function columnsWithoutKey({ columns, lines }: Sheet, key: string): string[] {
  const places = [columns.indexOf(key), columns.indexOf(twinOf(key))];
  const valid = lines.filter(({ cells }: SheetLine) => places.some((at) => cells[at] !== undefined));
  return columns.filter((_, at) => valid.every(({ cells }) => cells[at] === undefined));
}

function keyReader({ sheet, options: { prefix } }: Reading, name: string): TextReader {
  const read = columnReader(sheet, name);
  const at = sheet.columns.indexOf(name);
  return (line) => {
    const cell = line.cells[at];
    if (typeof cell === "object" || typeof cell === "boolean")
      throw new LineProblem(`the key ("${name}") must be text or a number`);
    const key = read(line);
    const encoded = base64In(key);
    if (encoded === "") throw new LineProblem(`the key ("${name}") is empty`);
    if (encoded === undefined) return prefix ? textOfPlain(prefix + key) : key;
    if (bytesOfBase64(encoded) === undefined) throw new LineProblem(`"${twinOf(name)}" is not valid base64`);
    return textOfBytes(concatBytes(utf8(prefix ?? ""), bytesOfText(key)));
  };
}

/** A marked line replaces no other, which may have an edit. Besides, a spreadsheet may have made `7` of the key `007`. */
function withoutRepeats(pairs: readonly Pair[]): { kept: Pair[]; example: string | undefined } {
  const lastById = new Map<string, Pair>();
  const replaced = new Set<Pair>();
  let example: string | undefined;
  for (const pair of pairs) {
    const earlier = lastById.get(pair.id);
    lastById.set(pair.id, pair);
    if (earlier === undefined || pair.base !== "") continue;
    replaced.add(earlier);
    example ??= `lines ${earlier.number} and ${pair.number}`;
  }
  return { kept: pairs.filter((pair) => !replaced.has(pair)), example };
}

/**
 * A line of the log's own export means the entry with its hash. Any other line that equals an entry may repeat it or be
 * a new event, and a log cannot take a wrong guess back. So the user decides. Each entry then counts once.
 */
async function logPairs(reading: Reading, target: Target): Promise<Pair[]> {
  const { options } = reading;
  const { columns } = reading.sheet;
  const isBareExport =
    ENTRY_COLUMNS.every((name) => columns.includes(name)) && columns.every(isColumnOfEntry);
  const taken = columns.includes(BASE) || isBareExport ? ENTRY_COLUMNS : [];
  const hashAt = columns.indexOf(HASH);
  const pairs = pairsOf(reading, { idOf: ({ cells }) => textIn(cells[hashAt]), taken });

  const valueByHash = new Map<string, string>();
  for await (const rows of target.rows())
    for (const { id, fields } of rows) valueByHash.set(id, fields.get(VALUE) as string);
  const namesEntry = ({ id, value, base }: Pair): boolean =>
    base !== "" || (!options.addAll && valueByHash.get(id) === value);
  const exported = new Set(pairs.filter((pair) => namesEntry(pair) && valueByHash.delete(pair.id)));
  const hashesByValue = Map.groupBy(options.addAll ? [] : valueByHash.keys(), (hash) =>
    valueByHash.get(hash),
  );
  const equal = pairs.find((pair) => !exported.has(pair) && hashesByValue.has(pair.value));
  if (equal !== undefined && !options.skipInvalid)
    throw refusal(
      `the log has an equal entry: add ${options.nameOption("addAll")} if such lines are new, or ${options.nameOption("skipInvalid")} if they were imported before`,
      equal.number,
    );
  return pairs.map((pair) => {
    if (exported.has(pair)) return pair;
    return { ...pair, id: hashesByValue.get(pair.value)?.pop() ?? `line ${pair.number}`, base: "" };
  });
}

function isColumnOfEntry(name: string): boolean {
  return name === VALUE || name === twinOf(VALUE) || ENTRY_COLUMNS.includes(name);
}

/** `taken` has the columns that are no part of the value. */
function pairsOf(reading: Reading, { idOf, taken }: { idOf: TextReader; taken: readonly string[] }): Pair[] {
  const { sheet, options, faults } = reading;
  const { names, valueOf } = valueSource(reading, taken);
  const baseAt = sheet.columns.indexOf(BASE);
  const pairs: Pair[] = [];
  const lines: readonly SheetLine[] = withDecimalPoints(sheet, names, options);
  for (const line of lines) {
    try {
      pairs.push({
        number: line.number,
        id: idOf(line),
        value: valueOf(line),
        base: textIn(line.cells[baseAt]),
      });
    } catch (error) {
      if (!(error instanceof LineProblem)) throw error;
      faults.push({ line: line.number, text: error.message });
    }
  }
  return pairs;
}

/** The value is the column that the user names, the only other one, or else a JSON object of all others. */
function valueSource(
  { sheet, options, notes }: Reading,
  taken: readonly string[],
): { names: readonly string[]; valueOf: TextReader } {
  const column = (name: string) => ({ names: [name], valueOf: columnReader(sheet, name) });
  if (options.value !== undefined) return column(namedColumn(sheet, options.value));
  const others = sheet.columns.filter((name) => name !== BASE && !taken.includes(name));
  const value = findColumn(sheet, VALUE);
  const further = others.filter((name) => name !== value && name !== twinOf(VALUE));
  if (sheet.columns.includes(BASE) && value !== undefined) {
    if (sheet.format === "csv" && !others.includes(value))
      throw refusal('the export lacks its column "value"');
    if (further.length > 0) notes.push(`an export has no column "${further[0]}", so it is left out`);
    return column(value);
  }
  if (further.length === 0 && (value !== undefined || sheet.format === "jsonl"))
    return column(value ?? VALUE);
  if (others.length === 1 && sheet.format === "csv") return column(others[0]!);
  if (value !== undefined)
    notes.push(
      `the file has more fields than "${value}", so each line becomes one JSON object; ${options.nameOption("value", value)} takes only that one`,
    );
  return { names: others, valueOf: objectReader(sheet, others) };
}

function textIn(cell: unknown): string {
  return typeof cell === "string" ? cell : "";
}
