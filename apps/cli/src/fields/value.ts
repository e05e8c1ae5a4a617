/** Parses a word of the command line as the value of a field. */
import {
  type ElementInfo,
  elementOf,
  isIdField,
  isLong,
  isRepeated,
  jsonFormOf,
  timeFormOf,
} from "@lattice/rpc/reflecting";
import { ScalarType, type FieldInfo } from "@protobuf-ts/runtime";
import { UsageError } from "../errors.ts";
import { bytesOfWord, hasForm, parseHex, type ByteSources } from "./bytes.ts";
import { jsonOfWord, valueOfWord } from "./json-words.ts";
import { fromJson, isObject, type Json } from "./json.ts";
import { longValue, type MessageType } from "./message.ts";
import { enumNames, isTokenField, kebabCase } from "./names.ts";
import { parseFloating, parseInteger } from "./numbers.ts";

/** Returns the value, or one element of a repeated field. */
export function parseValue(field: FieldInfo, word: string, sources: ByteSources = {}): unknown {
  const element = elementOf(field);
  switch (element.kind) {
    case "message":
      return parseMessage(element.T(), word, field.name);
    case "enum":
      return parseEnum(element, word, field.name);
    case "scalar":
      return parseScalar(element, word, { field, sources });
  }
}

/** Accepts several messages as a JSON array. */
export function parseElements(field: FieldInfo, word: string, sources: ByteSources = {}): readonly unknown[] {
  const element = elementOf(field);
  if (element.kind !== "message" || !word.trimStart().startsWith("["))
    return [parseValue(field, word, sources)];
  const json = parseJson(word, field.name);
  return (json as readonly Json[]).map((item) => fromJson(element.T(), item, field.name));
}

/** Parses a map entry KEY=VALUE. */
export function parseEntry(
  field: FieldInfo & { kind: "map" },
  word: string,
  sources: ByteSources = {},
): readonly [string, unknown] {
  const at = word.indexOf("=");
  if (at < 0) throw new UsageError(`${field.name}: "${word}" is not of the form KEY=VALUE`);
  return [parseKey(field, word.slice(0, at)), parseValue(field, word.slice(at + 1), sources)];
}

function parseKey(field: FieldInfo & { kind: "map" }, word: string): string {
  if (field.K === ScalarType.STRING) return word;
  if (field.K === ScalarType.BOOL) return String(parseBool(word, field.name));
  return parseInteger(word, { type: field.K, name: field.name }).toString();
}

function parseBool(word: string, name: string): boolean {
  if (["true", "1", "yes"].includes(word)) return true;
  if (["false", "0", "no"].includes(word)) return false;
  throw new UsageError(`${name}: "${word}" is not true or false`);
}

function parseScalar(
  element: ElementInfo & { kind: "scalar" },
  word: string,
  { field, sources }: { field: FieldInfo; sources: ByteSources },
): unknown {
  const { T: type, L: form } = element;
  const { name } = field;
  switch (type) {
    case ScalarType.STRING:
      return parseString(field, word);
    case ScalarType.BYTES:
      return parseBytes(word, { field, sources });
    case ScalarType.BOOL:
      return parseBool(word, name);
    case ScalarType.DOUBLE:
    case ScalarType.FLOAT:
      return parseFloating(word, name);
    default: {
      const value = parseTime(field, word) ?? parseInteger(word, { type, name });
      return isLong(type) ? longValue(value, form) : Number(value);
    }
  }
}

function parseString(field: FieldInfo, word: string): string {
  const form = jsonFormOf(field);
  if (form === "value") return JSON.stringify(valueOfWord(word));
  if (form === undefined || isObject(jsonOfWord(word.trim()) ?? null)) return word;
  throw new UsageError(
    `${field.name}: "${word}" is not a JSON object${isRepeated(field) ? "" : " or NAME=VALUE"}`,
  );
}

/** Parses a date for a field in milliseconds since 1970. */
function parseTime(field: FieldInfo, word: string): bigint | undefined {
  if (timeFormOf(field) !== "ms" || !/^\d{4}-\d\d-\d\d/.test(word)) return undefined;
  const ms = Date.parse(word);
  if (Number.isNaN(ms)) throw new UsageError(`${field.name}: "${word}" is not a date`);
  return BigInt(ms);
}

function parseBytes(
  word: string,
  { field, sources }: { field: FieldInfo; sources: ByteSources },
): Uint8Array {
  // A script passes a cursor back in the form that `--json` has printed.
  const printed = isTokenField(field) ? /^\{\s*"base64":\s*"([^"]*)"\s*\}$/.exec(word) : null;
  if (printed !== null) return bytesOfWord(`base64:${printed[1]}`, field.name);
  return isIdField(field) && !hasForm(word)
    ? parseHex(word, field.name)
    : bytesOfWord(word, field.name, sources);
}

function parseEnum(element: ElementInfo & { kind: "enum" }, word: string, name: string): number {
  const names = enumNames(element);
  const [typeName] = element.T();
  const prefix = `${kebabCase(typeName.slice(typeName.lastIndexOf(".") + 1))}-`;
  const kebab = kebabCase(word);
  const value = names.get(kebab) ?? names.get(kebab.startsWith(prefix) ? kebab.slice(prefix.length) : kebab);
  if (value !== undefined) return value;
  if (/^-?\d+$/.test(word)) return Number(parseInteger(word, { type: ScalarType.INT32, name }));
  throw new UsageError(`${name}: "${word}" is not one of: ${[...names.keys()].join(", ")}`);
}

function parseMessage(type: MessageType, word: string, name: string): object {
  return fromJson(type, parseJson(word, name), name);
}

function parseJson(word: string, name: string): Json {
  try {
    return JSON.parse(word) as Json;
  } catch {
    throw new UsageError(`${name}: "${word}" is not JSON`);
  }
}
