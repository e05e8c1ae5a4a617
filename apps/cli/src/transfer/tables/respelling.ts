/** Recognizes what a spreadsheet does to cells that nobody edits: it saves `007` as `7`, and `2026-01-31` as `1/31/26`. */
import type { Json } from "../../fields/json.ts";
import { amountOf } from "./amounts.ts";
import { booleanOf } from "./cells.ts";
import { isMoment, isSameMoment } from "./moments.ts";

const NUMBER = /^[-+]?(\d+([.,]\d*)?|\.\d+)(e[-+]?\d+)?$/i;
/** Without zeros at its ends. A cell that has them was typed on purpose. */
const SAVED_NUMBER = /^-?(0|[1-9]\d*)([.,]\d*[1-9])?$|^-?\d([.,]\d+)?E[-+]\d+$/;
/** Spreadsheets show this many digits of a fraction, or more. They keep 15 of a whole number. */
const SHOWN_DIGIT_COUNT = 9;
const KEPT_DIGIT_COUNT = 15;

/** Whether `cell` only spells `value` in another way. `isDayFirst` says how the file writes dates. */
export function isRespelling(cell: string, value: Json | undefined, isDayFirst: boolean): boolean {
  if (typeof value === "number") return isRounded(cell, value);
  if (typeof value !== "string") return false;
  if (value === `'${cell}`) return true;
  if (/^(true|false)$/i.test(value))
    return cell === cell.toUpperCase() && booleanOf(cell) === booleanOf(value);
  // A spreadsheet that saves the year first has guessed the order of each date.
  const orders = /^\d{4}\//.test(cell) ? [true, false] : [isDayFirst];
  return isSameNumber(cell, value.trim()) || orders.some((order) => isSameMoment(cell, value, order));
}

/** Whether a spreadsheet may take this text for a number, a date or a truth value. */
export function looksTyped(text: string): boolean {
  return (
    NUMBER.test(text.trim()) || amountOf(text) !== undefined || isMoment(text) || /^(true|false)$/i.test(text)
  );
}

function isSameNumber(cell: string, text: string): boolean {
  const saved = amountOf(cell);
  const amount = amountOf(text);
  if (saved?.unit)
    return saved.unit === amount?.unit && (saved.point ?? saved.comma) === (amount.point ?? amount.comma);
  if (!SAVED_NUMBER.test(cell)) return false;
  // Long ids that differ in their last digits are the same double.
  if (/^\d+$/.test(cell) && /^\+?\d+$/.test(text)) {
    const digits = text.replace(/^\+?0*(?=\d)/, "");
    const cut = digits.slice(0, KEPT_DIGIT_COUNT).padEnd(digits.length, "0");
    return cell === digits || cell === cut;
  }
  return [NUMBER.test(text) ? numberOf(text) : undefined, amount?.point, amount?.comma].some(
    (number) => number !== undefined && (number === numberOf(cell) || isRounded(cell, number)),
  );
}

function isRounded(cell: string, number: number): boolean {
  if (!SAVED_NUMBER.test(cell) || numberOf(cell) === number) return false;
  const digits = cell.replace(/E.*|\D/g, "").replace(/^0+/, "");
  const roundsTo = (count: number): boolean =>
    Number(number.toPrecision(Math.min(Math.max(1, count), 100))) === numberOf(cell);
  if (cell.includes("E")) return roundsTo(digits.length);
  if (Number.isInteger(number)) return roundsTo(KEPT_DIGIT_COUNT);
  const isSmall = Math.abs(number) < 1 && Number(number.toFixed(SHOWN_DIGIT_COUNT)) === numberOf(cell);
  return (isSmall && digits !== "") || roundsTo(Math.max(SHOWN_DIGIT_COUNT, digits.length));
}

function numberOf(text: string): number {
  return Number(text.replace(",", "."));
}
