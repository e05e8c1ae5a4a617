/**
 * Checks the values and files that a request gives to fields, and converts them to what the state stores. Core; no I/O.
 *
 * The *content* of a field is one text: the JSON of a value, an encoded file, or `REMOVED`. `apply` enforces the same
 * limits on every node. Checking them here gives the caller an error that names the field, before anything is written.
 */
import { LatticeError, sizeText } from "@lattice/model";
import type { FileField } from "../gen/lattice/rows/v1/rows.ts";
import type { JsonObject } from "../json.ts";
import { ELEMENT_BYTES_MAX, VALUE_BYTES_MAX } from "../limits.ts";
import { checkFieldName } from "../names.ts";
import type { Json } from "../query.ts";
import { fileContent, fileProblem, REMOVED } from "../state/content.ts";
import { byteCount, fitsInBytes } from "../utf8.ts";

/** What a request gives to the fields of one row. Each field may be in only one of the three. */
export interface GivenFields {
  readonly values: JsonObject;
  readonly files?: readonly FileField[];
  /** The fields to remove. */
  readonly unset?: readonly string[];
}

/** Returns the content of each field. */
export function contentsOf({ values, files = [], unset = [] }: GivenFields): Map<string, string> {
  const contents = new Map<string, string>();
  // Naming a field twice in `unset` contradicts nothing, so that is allowed.
  for (const field of new Set(unset)) {
    checkNewField(contents, field);
    contents.set(field, REMOVED);
  }
  for (const field of Object.keys(values)) {
    checkNewField(contents, field);
    contents.set(field, checkedValueContent(field, values[field]!));
  }
  for (const file of files) {
    checkNewField(contents, file.field);
    contents.set(file.field, checkedFileContent(file));
  }
  return contents;
}

/**
 * Checks a value for the set `field`, and returns it as JSON.
 * An element becomes part of a key, so it must be plain and short.
 */
export function elementOf(field: string, value: Json): string {
  // This also refuses null and arrays.
  if (typeof value === "object")
    throw new LatticeError("invalid-argument", `the set "${field}" takes only texts, numbers and booleans`);
  const element = JSON.stringify(value);
  const bytes = byteCount(element);
  if (bytes <= ELEMENT_BYTES_MAX) return element;
  throw new LatticeError(
    "too-large",
    `an element of "${field}" has ${bytes} bytes; at most ${ELEMENT_BYTES_MAX} are allowed`,
  );
}

function checkNewField(contents: ReadonlyMap<string, string>, field: string): void {
  checkFieldName(field);
  if (contents.has(field))
    throw new LatticeError("invalid-argument", `the field "${field}" is given twice: give it once`);
}

/** `JSON.stringify` gives the one form of a value that nodes accept, however the request has spelled it. */
function checkedValueContent(field: string, value: Json): string {
  const content = JSON.stringify(value);
  if (fitsInBytes(content, VALUE_BYTES_MAX)) return content;
  throw new LatticeError(
    "too-large",
    `the value of "${field}" has ${byteCount(content)} bytes; at most ${VALUE_BYTES_MAX} (${sizeText(VALUE_BYTES_MAX)}) are allowed: store it as a file`,
  );
}

function checkedFileContent(file: FileField): string {
  const problem = fileProblem(file);
  if (problem !== undefined)
    throw new LatticeError("invalid-argument", `the file of "${file.field}" is invalid: ${problem}`);
  return fileContent(file);
}
