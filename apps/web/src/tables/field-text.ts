/** Converts between the values of fields and the texts that people edit. The kind of the field decides what a text means. */
import { roundingMistake } from "../text/rounding.ts";
import type { Table } from "./row-messages.ts";

/** The fields of a table, each with the kind that most of its rows have. */
export function kindsOf({ fields }: Table): Map<string, string> {
  const kinds = new Map(fields.map(({ name }) => [name, "string"]));
  for (const { name, kind } of fields.toSorted((a, b) => a.count - b.count))
    if (kind !== "null") kinds.set(name, kind);
  return kinds;
}

/** The kind of a field in one row. */
export function kindIn(value: unknown, usual: string): string {
  if (value === undefined || value === null || usual === "set" || usual === "text") return usual;
  return Array.isArray(value) ? "array" : typeof value;
}

function isTextKind(kind: string): boolean {
  return kind === "string" || kind === "text";
}

export function textOfValue(value: unknown, kind: string): string {
  if (value === undefined || value === null) return "";
  return typeof value === "string" && isTextKind(kind) ? value : JSON.stringify(value);
}

const EXPECTED: Readonly<Record<string, string>> = {
  number: "a number, such as 1.5",
  boolean: "true or false",
  set: 'a list, such as ["a", "b"]',
  array: 'a list, such as ["a", "b"]',
  object: 'an object, such as {"a": 1}',
};

/** Without a value, the field is removed. */
export function valueOfText(
  text: string,
  kind: string,
): { readonly value?: unknown; readonly mistake?: string } {
  if (isTextKind(kind)) return { value: text };
  if (text.trim() === "") return {};
  const value = parsed(text);
  const fits =
    value === null || (value !== undefined && kindIn(value, "") === (kind === "set" ? "array" : kind));
  const mistake = fits ? roundingMistake(text) : `This must be ${EXPECTED[kind]}.`;
  return mistake === undefined ? { value } : { mistake };
}

/** Undefined if the text is not JSON. */
export function parsed(text: string): unknown {
  try {
    return JSON.parse(text) as unknown;
  } catch {
    return undefined;
  }
}
