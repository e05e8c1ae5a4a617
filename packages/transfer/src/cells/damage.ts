/** Recognizes a changed cell that a spreadsheet may have written by itself. Nobody but the user can tell it from an edit. */
import type { Json } from "../row.ts";
import { amountOf, decimalsIn, isRounding, significantDigits, type Decimal } from "./amounts.ts";
import { EXACT_DIGIT_COUNT, jsonText } from "./json.ts";
import { isDate, isIso, isTimeOfDay, MIDNIGHT, momentsOf, monthOf } from "./moments.ts";
import { lacksPoint, momentPairs } from "./readings.ts";

/** Spreadsheets cut, empty or split a cell at various lengths just above this. */
const TEXT_LENGTH_MAX = 32_000;
const ERROR = /^(#{3,}|#[\p{Lu}/\d]{2,}[!?]|#(N\/A|NV|N\/D)|Err:\d{3})$/u;
/** A replacement sign, or the first two bytes of a character of UTF-8 that was read as Windows-1252. */
const LOST_LETTER = /[?\ufffd]|[Â-ô][^\p{ASCII}À-ÿ]/gu;

/** Whether `text` may be what is left of `value` in a file of any origin. */
export function isLoss(text: string, value: Json): boolean {
  const exported = typeof value === "string" ? value : jsonText(value);
  return exported.length > TEXT_LENGTH_MAX || isError(text) || hasLostLetters(text, exported);
}

export function isError(text: string): boolean {
  return ERROR.test(text);
}

/** Whether `text` may be what a spreadsheet has made of `value` in an export. */
export function isDamage(text: string, value: Json): boolean {
  if (isLoss(text, value)) return true;
  if (typeof value !== "string" && typeof value !== "number") return false;
  if (!/\d/.test(String(value)) || !isNumberOrMoment(text)) return false;
  if (lacksPoint(text, value) || isOtherNumber(text, String(value))) return true;
  return typeof value === "number" ? amountOf(text) === undefined : isOtherFigure(text, value);
}

function hasLostLetters(text: string, value: string): boolean {
  const countIn = (each: string): number => each.match(LOST_LETTER)?.length ?? 0;
  if (countIn(text) <= countIn(value)) return false;
  const skeletonOf = (each: string): string => each.replace(/[?\P{ASCII}]+/gu, "?");
  const skeleton = skeletonOf(text);
  const words = new Set(value.match(/[a-zA-Z\P{ASCII}]+/gu));
  return words
    .values()
    .some((word) => !text.includes(word) && skeleton.includes(skeletonOf(word)) && /\P{ASCII}/u.test(word));
}

/** Whether a text has digits, and no words except those of numbers, dates and times. */
function isNumberOrMoment(text: string): boolean {
  if (text.length > 100 || !/\d/.test(text)) return false;
  const words = text.match(/\p{L}+/gu) ?? [];
  return (
    amountOf(text) !== undefined ||
    words.every((word) => /^([ap]m|[etz])$/i.test(word) || monthOf(word) !== undefined)
  );
}

/** Whether the cell is a rounding of the number in `value`, or has its digits with another value. */
function isOtherNumber(text: string, value: string): boolean {
  // Zeros at the end count here, unlike in `significantDigits`: 120 for 12 is an edit.
  const digitsOf = (decimal: string): string => decimal.replace(/e.*|\D/g, "").replace(/^0+/, "");
  const isNear = (saved: string, exported: string): boolean =>
    isRounding(saved, Number(exported)) ||
    (digitsOf(saved) === digitsOf(exported) && Number(saved) * Number(exported) > 0);
  return decimalsIn(text).some((a) => decimalsIn(value).some((b) => isNear(a, b)));
}

/** Whether a spreadsheet may have taken the text `value` for a number or a date, and saved that as the cell. */
function isOtherFigure(text: string, value: string): boolean {
  const decimals = decimalsIn(value);
  if (decimals.some(exceedsSpreadsheet)) return true;
  if (decimals.length > 0 && /^-?\d+(\.\d+)?$/.test(text)) return false;
  if (hasCutTime(text, value)) return true;
  // A column of ISO dates or times reads them in any shape.
  const isOfKind = value.includes("-") ? isDate : isTimeOfDay;
  if (isIso(value) && momentsOf(text).some(isOfKind)) return false;
  return shapeOf(text) !== shapeOf(value);
}

function exceedsSpreadsheet(decimal: Decimal): boolean {
  return significantDigits(decimal).length > EXACT_DIGIT_COUNT || !Number.isFinite(Number(decimal));
}

/** Whether the cell has the moment in `value` with less precision. */
function hasCutTime(text: string, value: string): boolean {
  const secondsOf = (time: string): number =>
    time.split(":").reduce((sum, part) => sum * 60 + Number(part), 0);
  return momentPairs(text, value).some(([{ time: saved = MIDNIGHT }, { time: exported = MIDNIGHT }]) => {
    const kept = saved.replace(/(^00)?(:00)*$/, "");
    return (
      exported.startsWith(kept) ||
      (exported.length > saved.length && Math.abs(secondsOf(saved) - secondsOf(exported)) < 1)
    );
  });
}

/** Returns `9 a 9` for `5 May 26`. A date that has lost or gained its century has another shape. */
function shapeOf(text: string): string {
  const year = momentsOf(text).length > 0 && /(?<![\d.,])\d{4}|\.\d{4}$/.test(text) ? "year" : "";
  return (
    year +
    text
      .trim()
      .replace(/\p{L}+\.?/gu, "a")
      .replace(/\d+/g, "9")
  );
}
