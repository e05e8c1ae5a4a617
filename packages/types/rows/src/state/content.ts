/**
 * The *content* of a cell: what a write gives to a field, an element of a set or a row's birth, as one text. The state
 * stores it as UTF-8, so these forms are a released format. Core; no I/O.
 *
 *   a value     its JSON, exactly as `JSON.stringify` writes it              "Crash"
 *   a file      "@" and the JSON of [size, hash in hex, name, media type]    @[12,"9f86…","a.txt","text/plain"]
 *   a removal   the empty text
 *   an element  "true" while its set has it, and otherwise a removal
 *   a birth     the generation, and perhaps a space and a time               0 1767225600000
 *
 * Equal values have equal contents, so code compares them without parsing.
 * The first letter gives the kind of a field's content.
 */
import type { Head } from "@lattice/kvstore/internal";
import { fromHex, isFileRef, toHex } from "@lattice/model";
import { damagedState } from "@lattice/store";
import type { Birth, CellWrite, FileField } from "../gen/lattice/rows/v1/rows.ts";
import { FILE_LABEL_BYTES_MAX } from "../limits.ts";
import type { Json } from "../query.ts";
import { byteCount, decodeUtf8 } from "../utf8.ts";

export const REMOVED = "";
/** The content of an element that is in its set. */
export const PRESENT = "true";

/** No JSON starts with it. */
export const FILE_MARK = "@";

/** Takes a *head*, which is one of the current writes of a cell. A removal is stored as a head without a value. */
export function contentOf({ value }: Head): string {
  return value === undefined ? REMOVED : decodeUtf8(value);
}

export function isFile(content: string): boolean {
  return content[0] === FILE_MARK;
}

export function isValue(content: string): boolean {
  return content !== REMOVED && !isFile(content);
}

/** The kind under which a table counts and lists a field. Requires a content that is not a removal. */
export function kindOfContent(content: string): string {
  // This runs for each cell of an import, and a lookup in an object is several times slower.
  switch (content[0]) {
    case '"':
      return "string";
    case "[":
      return "array";
    case "{":
      return "object";
    case "t":
    case "f":
      return "boolean";
    case "n":
      return "null";
    case FILE_MARK:
      return "file";
    default:
      return "number";
  }
}

/** Like `kindOfContent`, for a value that is parsed. */
export function kindOf(value: Json): string {
  if (value === null) return "null";
  return Array.isArray(value) ? "array" : typeof value;
}

/** Parses a stored value. `apply` has checked it, so invalid JSON means that the disk is damaged. */
export function valueOf(content: string): Json {
  // For speed, a text without escapes bypasses the parser.
  if (content[0] === '"' && !content.includes("\\")) return content.slice(1, -1);
  try {
    return JSON.parse(content) as Json;
  } catch (error) {
    throw damagedState("a value of a row is not JSON", error);
  }
}

/**
 * A *birth* is the cell that an insertion writes. Its generation counts the insertions over a deleted row of the same
 * id. Copies, imports and restores also give a time of creation, because the row is older than their write.
 */
export function birthContent({ generation, createdMs }: Birth): string {
  return createdMs === undefined ? String(generation) : `${generation} ${createdMs}`;
}

export function generationInBirth(content: string): number {
  // `parseInt` stops at the space.
  return parseInt(content);
}

/** Undefined if the row was created at the time of the write that inserted it. */
export function createdMsInBirth(content: string): number | undefined {
  const given = content.split(" ")[1];
  return given === undefined ? undefined : Number(given);
}

/** JSON has no bigint. A valid size is at most 1 GiB, so a number holds it exactly. */
export function fileContent({ size, hash, name, type }: FileField): string {
  return FILE_MARK + JSON.stringify([Number(size), toHex(hash), name, type]);
}

/** Decodes a `fileContent`. That lacks the name of its field, so the caller gives it. */
export function fileOf(field: string, content: string): FileField {
  const [size, hash, name, type] = valueOf(content.slice(1)) as [number, string, string, string];
  return { field, size: BigInt(size), hash: fromHex(hash)!, name, type };
}

/**
 * Converts a content to the two properties that carry it in the messages `CellWrite` and `Version`. With a file,
 * `value` must be empty.
 */
export function contentFields(field: string, content: string): Pick<CellWrite, "value" | "file"> {
  return isFile(content) ? { value: "", file: fileOf(field, content) } : { value: content };
}

/** Says why a field cannot have this file. Undefined if it can. */
export function fileProblem(file: FileField): string | undefined {
  if (!isFileRef(file)) return "a file needs a hash of 32 bytes and a size of at most 1 GiB";
  const hasShortLabels = [file.name, file.type].every((label) => byteCount(label) <= FILE_LABEL_BYTES_MAX);
  return hasShortLabels
    ? undefined
    : `the name and the type of a file may each have at most ${FILE_LABEL_BYTES_MAX} bytes`;
}
