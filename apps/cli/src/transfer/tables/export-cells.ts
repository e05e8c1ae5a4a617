/**
 * The cells of an export. A cell is JSON if it looks like JSON, unless `$kinds` says otherwise. So a spreadsheet shows
 * texts as they are. Besides the kinds of the store, `$kinds` has these hints:
 *
 *   "zip": "string"   the cell is a text, such as 12345
 *   "note": "empty"   an empty cell is an empty text
 *   "id": "007"       the id, which a spreadsheet may save as 7
 */
import { jsonOfWord } from "../../fields/json-words.ts";
import type { Json } from "../../fields/json.ts";
import { decodePrintable, jsonText } from "../../print/text.ts";
import { isFormula } from "../csv/formulas.ts";
import { amountOf } from "./amounts.ts";
import { valueOfCell } from "./cells.ts";
import { isRespelling, looksTyped } from "./respelling.ts";
import { fieldOf, type HeldRow } from "./row-lines.ts";

export const LAST_COLUMNS: readonly string[] = ["$created", "$kinds"];

/** Spreadsheets save it unchanged. */
const SHORT_NUMBER = /^(0|[1-9]\d{0,10})$/;

/** `$kinds` is the last name. A text gets JSON's quotes only if it could run as a formula, or no hint can explain it. */
export function cellsOfRow(row: HeldRow, names: readonly string[], guards: boolean): string[] {
  const kinds = new Map(Object.entries((row["$kinds"] ?? {}) as HeldRow));
  return names.map((name) => {
    if (name === "$kinds") return kinds.size === 0 ? "" : jsonText(Object.fromEntries(kinds));
    const value = fieldOf(row, name);
    if (typeof value !== "string") return value === undefined ? "" : jsonText(value);
    if (decodePrintable(Buffer.from(value)) !== value || (guards && isFormula(value))) return jsonText(value);
    if (name === "id" && (looksTyped(value) || value.startsWith("'")) && !SHORT_NUMBER.test(value))
      kinds.set(name, value);
    if (name === "id" || kinds.has(name)) {
      const read = name === "id" ? textOf(value) : valueOfExported(value, kinds.get(name));
      return read === value && value.trim() !== "" ? value : jsonText(value);
    }
    if (value === "") kinds.set(name, "empty");
    else if (valueOfCell(value) !== value || !Number.isNaN(Number(value)) || amountOf(value) !== undefined)
      kinds.set(name, "string");
    return value;
  });
}

export function valueOfExported(cell: string, kind: Json | undefined): Json | undefined {
  if (cell === "") return kind === "empty" ? "" : undefined;
  if (isHint(kind)) return cell;
  return kind === "text" || kind === "blocks" ? textOf(cell) : valueOfCell(cell);
}

export function idOfExported(cell: string, hint: Json | undefined): string {
  const isHinted = [true, false].some((isDayFirst) => isRespelling(cell, hint, isDayFirst));
  return typeof hint === "string" && isHinted ? hint : textOf(cell);
}

/** Returns undefined unless the cell of `$kinds` is a JSON object. */
export function kindsOfCell(cell = ""): HeldRow | undefined {
  return cell.startsWith("{") ? (jsonOfWord(cell) as HeldRow | undefined) : undefined;
}

export function withoutHints(kinds: HeldRow): HeldRow {
  return Object.fromEntries(Object.entries(kinds).filter(([name, kind]) => name !== "id" && !isHint(kind)));
}

function isHint(kind: Json | undefined): boolean {
  return kind === "string" || kind === "empty";
}

function textOf(cell: string): string {
  const json = jsonOfWord(cell);
  return typeof json === "string" ? json : cell;
}
