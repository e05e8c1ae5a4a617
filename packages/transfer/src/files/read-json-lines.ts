/** Reads JSON Lines: one object in each line. The names of all objects are the columns. */
import type { Fault, ImportOptions } from "../options.ts";
import { refusal } from "../refusal.ts";
import type { Json } from "../row.ts";
import type { TextFile } from "./decode-file.ts";
import { assertCellCount, COLUMN_COUNT_MAX, DEPTH_MAX, ROW_LENGTH_MAX } from "./limits.ts";
import type { SheetLine, Sheet } from "./sheet.ts";

type JsonObject = Readonly<Record<string, Json>>;

const EXPECTED = "expected one JSON object per line";

export function readJsonLines({ text, faultOf }: TextFile, { skipLine }: ImportOptions): Sheet {
  assertNotOneDocument(text);
  const skipped = new Set(skipLine);
  const places = new Map<string, number>();
  const lines: SheetLine[] = [];
  const faults: Fault[] = [];
  for (const [number, source] of filledLines(text)) {
    if (skipped.has(number)) continue;
    const object = faultOf(source) ?? parseObject(source);
    if (typeof object === "string") faults.push({ line: number, text: object });
    else lines.push({ number, cells: cellsOf(object, places), source });
    if (places.size > COLUMN_COUNT_MAX)
      throw refusal(`the file has more than ${COLUMN_COUNT_MAX} fields: split it`, number);
    assertCellCount(lines.length * Math.max(1, places.size) + faults.length);
  }
  return { format: "jsonl", columns: [...places.keys()], lines, faults, notes: [] };
}

/** One error for such a file is more useful than one for each of its lines. */
function assertNotOneDocument(text: string): void {
  const start = text.trimStart();
  if (start.startsWith("[")) throw refusal(`${EXPECTED}; convert an array with: jq -c '.[]'`);
  if (/^\{[ \t]*[\r\n]/.test(start))
    throw refusal(`${EXPECTED}; join the lines of each object with: jq -c .`);
}

function* filledLines(text: string): Generator<[number: number, source: string]> {
  let number = 0;
  for (const [line] of text.matchAll(/[^\r\n]*(?:\r\n?|\n|$)/g)) {
    number++;
    if (line.length > ROW_LENGTH_MAX) throw refusal(`the row is longer than 4 MiB; ${EXPECTED}`, number);
    const source = line.trim();
    if (source !== "") yield [number, source];
  }
}

/** Returns the object, or else what is wrong. */
function parseObject(source: string): JsonObject | string {
  if (!source.startsWith("{")) return EXPECTED;
  try {
    const object = JSON.parse(source) as JsonObject;
    return isDeeper(object, DEPTH_MAX) ? `the object has more than ${DEPTH_MAX} levels: split it` : object;
  } catch (error) {
    // The parser sees a single line, so its own line number would mislead.
    return `invalid JSON: ${(error as Error).message.replace(/ \(line \d+ column \d+\)$/, "")}`;
  }
}

function isDeeper(value: Json, levelCount: number): boolean {
  if (typeof value !== "object" || value === null) return false;
  return levelCount === 0 || Object.values(value).some((inner: Json) => isDeeper(inner, levelCount - 1));
}

/** Gives each new name the next place. */
function cellsOf(object: JsonObject, places: Map<string, number>): (Json | undefined)[] {
  const names = Object.keys(object);
  for (const name of names) if (!places.has(name)) places.set(name, places.size);
  const cells = new Array<Json | undefined>(places.size).fill(undefined);
  for (const name of names) cells[places.get(name)!] = object[name];
  return cells;
}
