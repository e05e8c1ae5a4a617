/** Shows the values of a JSON object in a string as columns of a table, or as lines of a block. */
import { embeddedJson, isRepeated, jsonFormOf } from "@lattice/rpc/reflecting";
import type { FieldInfo } from "@protobuf-ts/runtime";
import { wordOfValue } from "../fields/json-words.ts";
import { isObject, type Json } from "../fields/json.ts";
import { escapeText } from "./text.ts";
import type { ValueOptions } from "./value.ts";

/** Objects with more names than this stay in one column. */
const COLUMN_COUNT_MAX = 40;
const CELL_LENGTH_MAX = 40;

export interface TextColumn {
  readonly label: string;
  /** Empty for a row without a value. */
  readonly cells: readonly string[];
}

/** Returns a column for each name. Undefined if the field has other values, or too many names. */
export function objectColumns(
  field: FieldInfo,
  texts: readonly unknown[],
  { onShortened }: Pick<ValueOptions, "onShortened">,
): TextColumn[] | undefined {
  const objects = texts.map((text) => valuesOf(field, text));
  if (!objects.every((values) => values !== undefined)) return undefined;
  const names = new Set(objects.flatMap((values) => [...values.keys()]));
  if (names.size > COLUMN_COUNT_MAX) return undefined;
  const cellOf = (value: Json | undefined): string => {
    const text = value === undefined ? "" : escapeText(wordOfValue(value));
    if (onShortened === undefined || text.length <= CELL_LENGTH_MAX) return text;
    onShortened();
    return `${text.slice(0, CELL_LENGTH_MAX - 1).replace(/[\ud800-\udbff]$/, "")}…`;
  };
  return [...names].toSorted().map((name) => ({
    label: escapeText(name),
    cells: objects.map((values) => cellOf(values.get(name))),
  }));
}

/** Returns the names with their whole values. Further lines of a text have no name. */
export function objectLines(field: FieldInfo, text: unknown): (readonly [string, string])[] | undefined {
  const values = valuesOf(field, text);
  if (values === undefined) return undefined;
  return [...values].flatMap(([name, value]) =>
    wordOfValue(value)
      .split("\n")
      .map((line, at) => [at === 0 ? escapeText(name) : "", escapeText(line)] as const),
  );
}

function valuesOf(field: FieldInfo, text: unknown): ReadonlyMap<string, Json> | undefined {
  if (jsonFormOf(field) !== "object" || isRepeated(field)) return undefined;
  const json = embeddedJson((text as string | undefined) ?? "") ?? {};
  return isObject(json) ? new Map(Object.entries(json)) : undefined;
}
