/** Reads a file against its target: each valid line gets its id, its row and its values. It writes nothing. */
import { numberOfText } from "../cells/json.ts";
import type { ImportOptions } from "../options.ts";
import type { Row } from "../row.ts";
import { assertDistinctIds, collect, findByField, findByIds } from "./find-rows.ts";
import { LineMatcher } from "./line-matcher.ts";
import { mayBeConverted, readLines, type Line, type Sifted } from "./lines.ts";
import { idsByPlace } from "./made-ids.ts";
import type { OpenFile } from "./open-file.ts";
import { readValues, type ReadLine } from "./read-values.ts";

const SAMPLE_ROW_COUNT = 250;

export interface ReadFile extends OpenFile, Sifted<ReadLine> {
  readonly notes: readonly string[];
  /** All rows, if a line lacks an id or others are to be deleted. */
  readonly rows: readonly Row[] | undefined;
  /** Some rows, which show the form of the values. */
  readonly sample: readonly Row[];
  /** The columns that the file has gained since it has made the rows of its lines. */
  readonly gained: readonly string[];
}

export async function readFile(file: OpenFile): Promise<ReadFile> {
  const { target, sheet, options } = file;
  const stated = await statedLines(file);
  const needsMatching = stated.lines.some(({ id }) => id === undefined);
  const rows = needsMatching || options.deleteOthers ? await collect(target.rows()) : undefined;
  const matcher = needsMatching ? new LineMatcher(file, stated.lines, rows!) : undefined;

  const found = matcher?.byMadeIds(stated.lines) ?? stated.lines;
  const sample = (rows ?? (await sampleOf(file, found))).slice(0, SAMPLE_ROW_COUNT);
  const read = readValues(file, found, sample);
  const { lines, gained } = matcher?.finish(read.lines) ?? { lines: read.lines, gained: file.newNames };
  return {
    ...file,
    lines: lines.map((line) => withKeyField(line, file)),
    faults: [...sheet.faults, ...stated.faults, ...read.faults],
    notes: [...sheet.notes, ...read.notes, ...notesOnEmptyKey(stated.lines, options)],
    rows,
    sample,
    gained,
  };
}

/** Returns the lines with the rows that they name by an id, a key, or with `addAll` by their place. */
async function statedLines(file: OpenFile): Promise<Sifted> {
  const { lines, faults } = await identifiedLines(file);
  assertDistinctIds(lines, file);
  const byIds = await findByIds(file.target, file.options.addAll ? withIdsByPlace(lines, file) : lines);
  if (file.keyField === undefined) return { lines: byIds, faults };
  const byField = await findByField(file, byIds, file.keyField);
  return { lines: byField.lines, faults: [...faults, ...byField.faults] };
}

function withIdsByPlace(lines: readonly Line[], { target, bytes }: OpenFile): Line[] {
  const idByPlace = idsByPlace(bytes, target.name);
  return lines.map((line) => ({ ...line, id: line.id ?? target.ownPrefix + idByPlace(line.number) }));
}

/** An export of keys has no `$kinds`. So if a spreadsheet has given a key a rare spelling, only the store still knows it. */
async function identifiedLines(file: OpenFile): Promise<Sifted> {
  const read = readLines(file);
  const isRespelled = ({ standing, id }: Line): boolean => standing === "stray" && mayBeConverted(id!);
  if (file.target.shape === "table" || !read.lines.some(isRespelled)) return read;
  const storedIds = (await collect(file.target.rows())).map(({ id }) => id);
  return readLines({ ...file, storedIds });
}

/** The rows of the lines are the sample. Only new lines of CSV need the table's first page besides. */
async function sampleOf(
  { target, sheet, schema }: OpenFile,
  lines: readonly Line[],
): Promise<readonly Row[]> {
  const own = lines.flatMap(({ row }) => row ?? []);
  const isEnough = own.length === lines.length || own.length >= SAMPLE_ROW_COUNT;
  if (isEnough || sheet.format !== "csv" || target.shape !== "table" || schema.size === 0) return own;
  for await (const page of target.rows()) return [...own, ...page];
  return own;
}

function notesOnEmptyKey(lines: readonly Line[], { key, nameOption }: ImportOptions): string[] {
  const line = key === undefined ? undefined : lines.find(({ standing }) => standing === "unnamed");
  if (line === undefined) return [];
  return [
    `line ${line.number}: the cell of ${nameOption("key")} is empty, so the line is recognized only by its content`,
  ];
}

/** A new row has its key both as its id and in the field. */
function withKeyField(line: ReadLine, { keyField, schema }: OpenFile): ReadLine {
  if (keyField === undefined || line.row !== undefined || line.standing === "unnamed") return line;
  const key = schema.get(keyField)!.includes("string") ? line.id! : (numberOfText(line.id!) ?? line.id!);
  return { ...line, values: new Map([...line.values, [keyField, key]]) };
}
