/** What a write gives a field, as one text: the JSON of a value, "@" and a file, or nothing for a removal. Core; no I/O. */
import { fromHex, isFileRef, toHex } from "@lattice/model";
import type { Head } from "@lattice/kvstore/internal";
import { damagedState } from "@lattice/store";
import type { Birth, CellWrite, FileField } from "../gen/lattice/rows/v1/rows.ts";
import { FILE_LABEL_BYTES_MAX } from "../limits.ts";
import type { Json } from "../query.ts";
import { byteCount, decodeUtf8 } from "../utf8.ts";

export const REMOVED = "";
/** The content of an element that is in its set. */
export const PRESENT = "true";

const FILE_MARK = "@";

export function contentOf({ value }: Head): string {
  return value === undefined ? REMOVED : decodeUtf8(value);
}

export function isFile(content: string): boolean {
  return content[0] === FILE_MARK;
}

export function isValue(content: string): boolean {
  return content !== REMOVED && !isFile(content);
}

const KINDS: Readonly<Record<string, string>> = {
  '"': "string",
  "[": "array",
  "{": "object",
  t: "boolean",
  f: "boolean",
  n: "null",
  [FILE_MARK]: "file",
};

/** Requires a content that is not a removal. */
export function kindOfContent(content: string): string {
  return KINDS[content[0]!] ?? "number";
}

export function kindOf(value: Json): string {
  return value === null ? "null" : Array.isArray(value) ? "array" : typeof value;
}

export function valueOf(content: string): Json {
  if (content[0] === '"' && !content.includes("\\")) return content.slice(1, -1);
  try {
    return JSON.parse(content) as Json;
  } catch (error) {
    throw damagedState("a value of a row is not JSON", error);
  }
}

export function birthContent({ generation, createdMs }: Birth): string {
  return createdMs === undefined ? String(generation) : `${generation} ${createdMs}`;
}

export function fileContent({ size, hash, name, type }: FileField): string {
  return FILE_MARK + JSON.stringify([Number(size), toHex(hash), name, type]);
}

export function fileOf(field: string, content: string): FileField {
  const [size, hash, name, type] = valueOf(content.slice(1)) as [number, string, string, string];
  return { field, size: BigInt(size), hash: fromHex(hash)!, name, type };
}

/** The fields of a message that carry the content. */
export function contentFields(field: string, content: string): Pick<CellWrite, "value" | "file"> {
  return isFile(content) ? { value: "", file: fileOf(field, content) } : { value: content };
}

export function fileProblem(file: FileField): string | undefined {
  if (!isFileRef(file)) return "a file needs a hash of 32 bytes and a size of at most 1 GiB";
  const isShort = [file.name, file.type].every((label) => byteCount(label) <= FILE_LABEL_BYTES_MAX);
  return isShort
    ? undefined
    : `the name and the type of a file may each have at most ${FILE_LABEL_BYTES_MAX} bytes`;
}
