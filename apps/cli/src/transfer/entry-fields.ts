/** Converts between entries and the named fields of a line, for both JSON Lines and CSV. */
import { isUtf8 } from "node:buffer";
import type { Entry } from "./key-value-store.ts";

/** Bytes that are not text go into the field with the suffix. */
export const ENTRY_FIELDS: readonly string[] = ["key", "value", "key_base64", "value_base64"];

export type Fields = Readonly<Record<string, unknown>>;

/** A record of a file, with the number of its first line. */
export type Row =
  | { readonly line: number; readonly entry: Entry; readonly doubt: string | undefined }
  | Problem;

export interface Problem {
  readonly line: number;
  readonly problem: string;
}

/** Names the fields of an entry. */
export interface Mapping {
  readonly key: string;
  /** If undefined, the value is a JSON object of all fields except the key. */
  readonly value: string | undefined;
  readonly prefix: string;
}

/** Control characters other than tabs and line feeds do not survive editors, and U+FFFD looks like damage. */
const NOT_TEXT = /[^\P{Cc}\t\n]|\ufffd/u;
export const TOTAL = /^(Grand [Tt]otal|Subtotal|Totals?|TOTALS?|Sum):?$/;

export function toFields({ key, value }: Entry): Readonly<Record<string, string>> {
  return { ...toField("key", key), ...toField("value", value) };
}

function toField(name: string, bytes: Uint8Array): Record<string, string> {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const text = buffer.toString();
  return isUtf8(buffer) && !NOT_TEXT.test(text)
    ? { [name]: text }
    : { [`${name}_base64`]: buffer.toString("base64") };
}

/** Finds a name, if necessary without regard to case. */
export function findName(names: readonly string[], wanted: string): string | undefined {
  return names.includes(wanted) ? wanted : names.find((name) => name.toLowerCase() === wanted.toLowerCase());
}

/** Returns the field that holds the key by its name. */
export function findKeyName(names: readonly string[]): string | undefined {
  return findName(names, "key") ?? (names.includes("key_base64") ? "key" : findName(names, "id"));
}

export function toRow(line: number, fields: Fields, mapping: Mapping): Row {
  const key = bytesOf(fields, mapping.key);
  if (typeof key === "string") return { line, problem: key };
  if (key.length === 0) return { line, problem: `the key ("${mapping.key}") is empty` };
  const value =
    mapping.value === undefined ? otherFields(fields, mapping.key) : bytesOf(fields, mapping.value);
  if (typeof value === "string") return { line, problem: value };
  return {
    line,
    doubt: warningOf(fields, mapping),
    entry: { key: mapping.prefix === "" ? key : Buffer.concat([Buffer.from(mapping.prefix), key]), value },
  };
}

/** Says why a valid row may not be imported as its author meant it. */
function warningOf(fields: Fields, mapping: Mapping): string | undefined {
  const key = fields[mapping.key];
  if (typeof key === "string" && key !== key.trim()) return "the key keeps the spaces around it";
  if (typeof key === "string" && TOTAL.test(key)) return "a row of totals is imported like any other row";
  if (mapping.value !== undefined || !("value" in fields || "value_base64" in fields)) return undefined;
  return 'the file has more fields than "value", so each row becomes one JSON object; --value value takes only that one';
}

function otherFields(fields: Fields, key: string): Uint8Array {
  return Buffer.from(JSON.stringify({ ...fields, [key]: undefined, [`${key}_base64`]: undefined }));
}

/** Returns a problem as text. */
function bytesOf(fields: Fields, name: string): Uint8Array | string {
  const plain = Object.hasOwn(fields, name) ? fields[name] : undefined;
  const encoded = fields[`${name}_base64`] ?? undefined;
  if (encoded !== undefined && (encoded !== "" || plain === undefined)) {
    if ((plain ?? "") !== "") return `both "${name}" and "${name}_base64" are set`;
    return fromBase64(encoded) ?? `"${name}_base64" is not valid base64`;
  }
  if (plain === undefined) return `"${name}" is missing`;
  if (typeof plain !== "string") return Buffer.from(JSON.stringify(plain));
  return plain.isWellFormed() ? Buffer.from(plain) : `"${name}" is not valid Unicode`;
}

/** Node's decoder skips invalid characters. */
function fromBase64(text: unknown): Uint8Array | undefined {
  if (typeof text !== "string") return undefined;
  const bytes = Buffer.from(text, "base64");
  return bytes.toString("base64") === text.padEnd(4 * Math.ceil(text.length / 4), "=") ? bytes : undefined;
}
