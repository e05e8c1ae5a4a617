/** Checks what a request gives to fields, and turns it into their contents. Core; no I/O. */
import { LatticeError, sizeText } from "@lattice/model";
import type { FileField } from "../gen/lattice/rows/v1/rows.ts";
import type { JsonObject } from "../json.ts";
import { ELEMENT_BYTES_MAX, VALUE_BYTES_MAX } from "../limits.ts";
import { checkFieldName } from "../names.ts";
import type { Json } from "../query.ts";
import { fileContent, fileProblem, REMOVED } from "../state/content.ts";
import { byteCount, fitsInBytes } from "../utf8.ts";

export interface Given {
  readonly values: JsonObject;
  readonly files?: readonly FileField[];
  readonly unset?: readonly string[];
}

/** Returns the content of each field. */
export function contentsOf({ values, files = [], unset = [] }: Given): Map<string, string> {
  const contents = new Map<string, string>();
  const add = (field: string, contentOf: () => string): void => {
    checkFieldName(field);
    if (contents.has(field))
      throw new LatticeError("invalid-argument", `the field "${field}" is given twice: give it once`);
    contents.set(field, contentOf());
  };
  for (const field of new Set(unset)) add(field, () => REMOVED);
  for (const field of Object.keys(values)) add(field, () => valueContent(field, values[field]!));
  for (const file of files) add(file.field, () => checkedFile(file));
  return contents;
}

export function elementOf(field: string, value: Json): string {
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

function valueContent(field: string, value: Json): string {
  const content = JSON.stringify(value);
  if (fitsInBytes(content, VALUE_BYTES_MAX)) return content;
  throw new LatticeError(
    "too-large",
    `the value of "${field}" has ${byteCount(content)} bytes; at most ${VALUE_BYTES_MAX} (${sizeText(VALUE_BYTES_MAX)}) are allowed: store it as a file`,
  );
}

function checkedFile(file: FileField): string {
  const problem = fileProblem(file);
  if (problem !== undefined)
    throw new LatticeError("invalid-argument", `the file of "${file.field}" is invalid: ${problem}`);
  return fileContent(file);
}
