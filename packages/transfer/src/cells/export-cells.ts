/**
 * Defines the cells of a table's CSV export, for writing them and for reading them back exactly.
 *
 * A cell is JSON if it looks like JSON, and otherwise text. The column `$kinds` is a JSON object that lists the
 * exceptions by field. It has the store's special kinds, such as "text" for a rich text, and these hints:
 *
 *   "zip": "string"   the cell is a text, such as 12345
 *   "note": "empty"   an empty cell is an empty text
 *   "id": "007"       the id, which a spreadsheet may save as 7
 */
import { isFormula } from "../files/write-csv.ts";
import type { Json, Row } from "../row.ts";
import { amountOf, decimalsIn, isRounding } from "./amounts.ts";
import { EXACT_DIGIT_COUNT, isPrintable, jsonOfText, jsonText, unquoted } from "./json.ts";
import { isDate, isoOf, MIDNIGHT, momentsOf } from "./moments.ts";
import { lacksPoint, originalsOf, spells, truthOf } from "./readings.ts";

/** Spreadsheets save a whole number of up to 11 digits unchanged, so as an id it needs no hint. */
const SHORT_NUMBER = /^(0|[1-9]\d{0,10})$/;

/** `columns` may include `id`, `$created` and `$kinds`. If `guards` is true, no cell can run as a formula. */
export function cellsOfRow(row: Row, columns: readonly string[], { guards }: { guards: boolean }): string[] {
  const kinds = new Map(row.kinds);
  const cells = columns.map((name) => {
    const value = name === "id" ? row.id : name === "$created" ? row.created : row.fields.get(name);
    if (value === undefined) return "";
    // The quotes of JSON escape control characters, and keep a formula from running.
    if (typeof value !== "string" || !isPrintable(value) || (guards && isFormula(value)))
      return jsonText(value);
    return name === "$created" ? value : cellOfText(value, name, kinds);
  });
  const at = columns.indexOf("$kinds");
  return at < 0 || kinds.size === 0 ? cells : cells.with(at, jsonText(Object.fromEntries(kinds)));
}

/** Adds a hint to `kinds` if the text would be misread. A text gets quotes only if no hint can explain it. */
function cellOfText(text: string, name: string, kinds: Map<string, string>): string {
  if (name === "id" || kinds.has(name)) {
    const read = name === "id" ? unquoted(text) : valueOfExported(text, kinds.get(name));
    if (name === "id" && mayBeRespelled(text)) kinds.set(name, text);
    return read === text && text.trim() !== "" ? text : jsonText(text);
  }
  if (text === "") kinds.set(name, "empty");
  else if (looksLikeValue(text)) kinds.set(name, "string");
  return text;
}

function looksLikeValue(text: string): boolean {
  return valueOfExported(text, null) !== text || !Number.isNaN(Number(text)) || amountOf(text) !== undefined;
}

function mayBeRespelled(id: string): boolean {
  if (SHORT_NUMBER.test(id)) return false;
  return (
    id.startsWith("'") ||
    truthOf(id) !== undefined ||
    amountOf(id.replace(/\.$/, "")) !== undefined ||
    momentsOf(id).length > 0
  );
}

/** Reads a cell back. `hint` is the entry of its field in `$kinds`. Returns undefined if the row lacks the field. */
export function valueOfExported(text: string, hint: Json | undefined): Json | undefined {
  if (text === "") return hint === "empty" ? "" : undefined;
  // Both hints say that the field is a text, even if somebody has since filled the empty cell.
  if (isTextHint(hint)) return text;
  if (hint === "text" || hint === "blocks") return unquoted(text);
  if (/^(true|false)$/i.test(text)) return truthOf(text);
  const json = jsonOfText(text);
  return json === undefined ? text : json;
}

export function isTextHint(hint: Json | undefined): boolean {
  return hint === "string" || hint === "empty";
}

/** Reads the cell of `$kinds`. Returns undefined unless it is empty or a JSON object. */
export function kindsOfCell(text: string): ReadonlyMap<string, Json> | undefined {
  if (text.trim() === "") return new Map();
  const json = text.startsWith("{") ? jsonOfText(text) : undefined;
  return json === undefined ? undefined : new Map(Object.entries(json as Record<string, Json>));
}

/** Returns only the kinds that the store knows. */
export function withoutHints(kinds: ReadonlyMap<string, Json>): Map<string, string> {
  const known = [...kinds].filter(([name, kind]) => name !== "id" && !isTextHint(kind));
  return new Map(known.map(([name, kind]) => [name, typeof kind === "string" ? kind : jsonText(kind)]));
}

/**
 * Returns the ids that a cell may have been before a spreadsheet saved it: first the cell itself, then the id in
 * `$kinds` if the cell may have come from it, and then the usual spellings. `hint` is as in `Cell`.
 */
export function idsOfCell(text: string, hint?: Json): string[] {
  const id = hint === undefined ? text : unquoted(text);
  if (id === hint) return [id];
  const isHinted =
    typeof hint === "string" && (spells(id, hint) || lacksPoint(id, hint) || isRoundedId(id, hint));
  const texts = [...originalsOf(id)].filter((each) => typeof each === "string");
  // Every form of a whole number is a spelling of it, and ids are often such numbers.
  const usual = SHORT_NUMBER.test(id) ? texts : texts.filter((each) => spells(id, each));
  return [...new Set([id, ...(isHinted ? [hint] : []), ...usual])];
}

/** A spreadsheet saves a long number with an exponent, or with zeros for its last digits. */
function isRoundedId(id: string, hint: string): boolean {
  if (/^\d+$/.test(id)) return id === hint.slice(0, EXACT_DIGIT_COUNT).padEnd(hint.length, "0");
  return id.includes("E+") && decimalsIn(id).some((decimal) => isRounding(decimal, Number(hint)));
}

/** Reads the cell of `$created`. Gnumeric saves that time with slashes and without its zone, which is UTC. */
export function createdOfCell(text: string): string | undefined {
  const moment = /^\d{4}\//.test(text) ? momentsOf(text).find(isDate) : undefined;
  return moment === undefined ? text.trim() || undefined : isoOf({ time: MIDNIGHT, ...moment, zone: "Z" });
}
