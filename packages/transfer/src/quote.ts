/** Quotes cells and values in messages. */
import { cutText } from "@lattice/model";
import { jsonText, textOf } from "./cells/json.ts";
import type { Json } from "./row.ts";
import { shownText } from "./shapes/bytes-text.ts";
import type { Target } from "./targets/target.ts";

const CELL_LENGTH_MAX = 40;
const VALUE_LENGTH_MAX = 60;

/** Returns the start of a cell in quotes. A number gets them too, because a cell has no type. */
export function quoted(cell: Json): string {
  const text = textOf(cell);
  return jsonText(text.length > CELL_LENGTH_MAX ? `${text.slice(0, CELL_LENGTH_MAX)}…` : text);
}

/** Returns the start of a row's value as JSON, so that 7 differs from "7". */
export function valueText(value: Json | undefined, shape: Target["shape"]): string {
  return value === undefined ? "empty" : cutText(wholeText(value, shape), VALUE_LENGTH_MAX, () => 1);
}

/** Outside tables, ids and values are texts that stand for bytes. */
export function wholeText(value: Json, shape: Target["shape"]): string {
  return JSON.stringify(shape === "table" ? value : shownText(value as string));
}
