/**
 * Recognizes what a spreadsheet does to cells that nobody edits: it saves `007` as `7`, rounds long numbers,
 * and saves `2026-01-31` as `1/31/26`. When an edited export is imported again, such a cell must not replace
 * the table's value.
 *
 * In this file, `cell` is what the spreadsheet has saved, and `value` or `text` is what the table has.
 */
import type { Json } from "../../../fields/json.ts";
import { amountOf } from "../amounts.ts";
import { booleanOf } from "../cells.ts";
import { isMoment, isSameMoment } from "./moments.ts";

const NUMBER = /^[-+]?(\d+([.,]\d*)?|\.\d+)(e[-+]?\d+)?$/i;
/**
 * A number as a spreadsheet saves it, without needless zeros at its ends. A cell that has them was typed on
 * purpose.
 */
const SAVED_NUMBER = /^-?(0|[1-9]\d*)([.,]\d*[1-9])?$|^-?\d([.,]\d+)?E[-+]\d+$/;
/** Spreadsheets show at least this many digits of a fraction. */
const SHOWN_DIGIT_COUNT = 9;
/** Spreadsheets keep this many digits of a whole number, and turn the rest into zeros. */
const KEPT_DIGIT_COUNT = 15;

/** Whether `cell` only spells `value` in another way. `isDayFirst` says how the file writes dates. */
export function isRespelling(cell: string, value: Json | undefined, isDayFirst: boolean): boolean {
  if (typeof value === "number") return isRounded(cell, value);
  if (typeof value !== "string") return false;
  // A spreadsheet may drop a leading apostrophe, which is its own mark for text.
  if (value === `'${cell}`) return true;
  // It saves truth values in capitals, and in its own language.
  if (/^(true|false)$/i.test(value))
    return cell === cell.toUpperCase() && booleanOf(cell) === booleanOf(value);
  // A spreadsheet that saves `2026/01/02` has guessed the order of day and month for each date separately. The cell
  // does not show how it has read the table's `01/02/2026`, so both orders count.
  const orders = /^\d{4}\//.test(cell) ? [true, false] : [isDayFirst];
  return isSameNumber(cell, value.trim()) || orders.some((order) => isSameMoment(cell, value, order));
}

/** Whether a spreadsheet may take this text for a number, a date or a truth value. */
export function looksTyped(text: string): boolean {
  return (
    NUMBER.test(text.trim()) || amountOf(text) !== undefined || isMoment(text) || /^(true|false)$/i.test(text)
  );
}

/** Whether the cell is the number or amount that a spreadsheet makes of the table's text. */
function isSameNumber(cell: string, text: string): boolean {
  const saved = amountOf(cell);
  const amount = amountOf(text);
  // A cell with a currency or a percent sign must have the same one as the text. A plain number has the unit "".
  if (saved?.unit)
    return saved.unit === amount?.unit && (saved.point ?? saved.comma) === (amount.point ?? amount.comma);
  if (!SAVED_NUMBER.test(cell)) return false;

  // Long ids that differ in their last digits are the same double, so whole numbers are compared as text.
  if (/^\d+$/.test(cell) && /^\+?\d+$/.test(text)) {
    // A spreadsheet drops a plus sign and leading zeros.
    const digits = text.replace(/^\+?0*(?=\d)/, "");
    const cut = digits.slice(0, KEPT_DIGIT_COUNT).padEnd(digits.length, "0");
    return cell === digits || cell === cut;
  }

  const readings = [NUMBER.test(text) ? numberOf(text) : undefined, amount?.point, amount?.comma];
  return readings.some(
    (number) => number !== undefined && (number === numberOf(cell) || isRounded(cell, number)),
  );
}

/**
 * Whether the cell differs from the number only by a spreadsheet's rounding. `3.14` for 3.14159 is an edit. A cell with
 * exactly that number is not rounded, and is read like any other.
 */
function isRounded(cell: string, number: number): boolean {
  if (!SAVED_NUMBER.test(cell) || numberOf(cell) === number) return false;
  // These are the significant digits, without the exponent and leading zeros.
  const digits = cell.replace(/E.*|\D/g, "").replace(/^0+/, "");
  // `toPrecision` accepts 1 to 100 digits.
  const roundsTo = (count: number): boolean =>
    Number(number.toPrecision(Math.min(Math.max(1, count), 100))) === numberOf(cell);

  // With an exponent, a spreadsheet may show any number of digits.
  if (cell.includes("E")) return roundsTo(digits.length);
  if (Number.isInteger(number)) return roundsTo(KEPT_DIGIT_COUNT);
  // Below 1, the zeros after the decimal point may count as shown digits. But a plain `0` is an edit.
  const isSmall = Math.abs(number) < 1 && Number(number.toFixed(SHOWN_DIGIT_COUNT)) === numberOf(cell);
  return (isSmall && digits !== "") || roundsTo(Math.max(SHOWN_DIGIT_COUNT, digits.length));
}

function numberOf(text: string): number {
  return Number(text.replace(",", "."));
}
