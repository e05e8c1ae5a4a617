/**
 * Reads JSON Lines, one object per line, for an import. `jsonLines` yields the objects, which is all that a
 * table needs. `readJsonLines` also turns them into the entries of a key-value store.
 *
 * An invalid line becomes a `Problem`, and reading continues. Numbers are kept as their digits (raw JSON),
 * because a double would round long ones.
 */
import { LatticeError } from "@lattice/model";
import { jsonExcess } from "@lattice/proto";
import type { CommandArguments } from "../commands/command.ts";
import { findKeyName, findName, toRow, type Fields, type Problem, type Row } from "./entry-fields.ts";
import type { RowSource } from "./row-source.ts";
import { RECORD_LENGTH_MAX, type TextFile } from "./text-file.ts";

/**
 * Bounds the memory for parsing a line. An element is an inner object, or a text in a list. Each takes at least three
 * characters, so even the largest value that a store accepts, 512 KiB, has fewer elements than this.
 */
const ELEMENT_COUNT_MAX = 180_000;

/** Node has these functions, but TypeScript does not declare them yet. */
const { rawJSON, isRawJSON } = JSON as unknown as {
  rawJSON: (text: string) => object;
  isRawJSON: (value: unknown) => boolean;
};

export interface JsonLine {
  readonly line: number;
  readonly fields: Fields;
}

/** The object of a line, with the name of the field that holds the keys of the file. */
interface KeyedLine extends JsonLine {
  readonly key: string;
}

type Parsed = KeyedLine | Problem;

export async function readJsonLines(file: TextFile, args: CommandArguments): Promise<RowSource> {
  const value = args.value("value");
  const prefix = args.value("prefix") ?? "";
  // If any line has more than a key and a value, every value becomes an object of its line's fields, so that all have
  // one shape. Finding that out takes a pass of its own.
  const makesObjects = value === undefined && (await hasFurtherFields(keyedLines(file, args, "reading")));
  const rowOf = ({ line, fields, key }: KeyedLine): Row =>
    toRow(line, fields, { key, prefix, value: makesObjects ? undefined : (value ?? valueNameOf(fields)) });
  return {
    notes: [],
    async *rows(activity) {
      for await (const lines of keyedLines(file, args, activity))
        yield lines.map((each) => ("problem" in each ? each : rowOf(each)));
    },
  };
}

async function hasFurtherFields(parts: AsyncIterable<Parsed[]>): Promise<boolean> {
  for await (const lines of parts) if (lines.some((each) => "fields" in each && !isPair(each))) return true;
  return false;
}

/** Whether the line has only a key and a value, as in an export. */
function isPair({ fields, key }: KeyedLine): boolean {
  const known = [key, `${key}_base64`, valueNameOf(fields), "value_base64"];
  return Object.keys(fields).every((name) => known.includes(name));
}

function valueNameOf(fields: Fields): string {
  return findName(Object.keys(fields), "value") ?? "value";
}

/** Finds the field with the keys, and checks that each line has a usable key in it. */
async function* keyedLines(
  file: TextFile,
  args: CommandArguments,
  activity: string,
): AsyncGenerator<Parsed[]> {
  let key = args.value("key");
  const withKey = ({ line, fields }: JsonLine): Parsed => {
    // One field holds the keys of the whole file, even if later lines have both "key" and "id".
    key ??= findKeyName(Object.keys(fields));
    if (key === undefined) return { line, problem: 'no field "key" or "id"; name the field with --key' };
    const given = fields[`${key}_base64`] ?? fields[key];
    if (given === undefined) return { line, problem: `"${key}" is missing` };
    // `jsonLines` gives each number as raw JSON, so `isRawJSON` tests for a number.
    if (typeof given !== "string" && !isRawJSON(given))
      return { line, problem: `the key ("${key}") must be text or a number` };
    return { line, fields, key };
  };
  for await (const lines of jsonLines(file, activity))
    yield lines.map((each) => ("problem" in each ? each : withKey(each)));
}

/** Yields the objects of each part of the file. Their numbers are raw JSON. */
export async function* jsonLines(file: TextFile, activity: string): AsyncGenerator<(JsonLine | Problem)[]> {
  let line = 0;
  // The empty array makes `flatMap` drop an empty line.
  const read = (text: string): JsonLine | Problem | [] => {
    line++;
    if (text.trim() === "") return [];
    // The whole file is probably one array, so a single error is more useful than one for each line.
    if (line === 1 && text.startsWith("["))
      throw new LatticeError(
        "invalid-argument",
        "expected one JSON object per line; convert an array with: jq -c '.[]'",
      );
    const fields = file.problemOf(text) ?? parseObject(text.trim());
    return typeof fields === "string" ? { line, problem: fields } : { line, fields };
  };

  /** The start of a line that continues in the next part. */
  let rest = "";
  for await (const part of file.parts(activity)) {
    // A carriage return at the end of a part may be followed by a line feed in the next one.
    const lines = (rest + part).split(/\r\n|\n|\r(?!$)/);
    rest = lines.pop()!;
    yield lines.flatMap(read);
    // This comes after the `yield`, so that the caller still gets the lines before the long one.
    if (rest.length > RECORD_LENGTH_MAX)
      throw new LatticeError(
        "too-large",
        `line ${line + 1} is longer than 4 MiB: write one JSON object per line`,
      );
  }
  // The last line may have no line break.
  yield [rest].flatMap(read);
}

/** Returns the object, or else a text that says what is wrong. */
function parseObject(text: string): Fields | string {
  // A lone brace starts an object that is spread over several lines.
  if (!text.startsWith("{") || text === "{") return "expected one JSON object per line";
  const excess = jsonExcess(text, ELEMENT_COUNT_MAX);
  if (excess !== undefined) return `the object has ${excess}: split it`;
  try {
    const fields = JSON.parse(text) as Fields;
    // Parsing with a reviver is slow, and a line of only texts has no digits to keep.
    const hasOnlyTexts = Object.values(fields).every((value) => typeof value === "string");
    return hasOnlyTexts ? fields : (JSON.parse(text, keepDigits) as Fields);
  } catch (error) {
    // The parser sees a single line, so its own line number would mislead.
    return `invalid JSON: ${(error as Error).message.replace(/ \(line \d+ column \d+\)$/, "")}`;
  }
}

/** Returns the digits of a number that `jsonLines` has read, and undefined for any other value. */
export function digitsOf(value: unknown): string | undefined {
  return isRawJSON(value) ? (value as { rawJSON: string }).rawJSON : undefined;
}

/** A double would round long numbers, such as 64-bit ids. */
function keepDigits(_name: string, value: unknown, context?: { source: string }): unknown {
  return typeof value === "number" ? rawJSON(context!.source) : value;
}
