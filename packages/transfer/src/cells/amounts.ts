/** The grammar of numbers and amounts, such as `1.200,50`, `$1,200.50`, `(3,20 €)`, `12%` and `1.5E+03`. */
import { EXACT_DIGIT_COUNT } from "./json.ts";

export type DecimalSign = "point" | "comma";

/** A number as `Number` reads it, with all digits of its cell: `-1200.50` or `12e-2`. */
export type Decimal = string;

/** Has a reading for each decimal sign with which the digits make sense, and at least one. */
export interface Amount extends Readonly<Record<DecimalSign, Decimal | undefined>> {
  /** The currency or `%`. It is empty for a plain number. */
  readonly unit: string;
  /** As written, with separators. */
  readonly digits: string;
}

/** Only common codes are listed, because others are also words, as in `TOP 10`. */
const CURRENCY =
  "[A-Z]{0,2}\\p{Sc}|USD|EUR|GBP|CHF|JPY|CNY|INR|CAD|AUD|NZD|SEK|NOK|DKK|PLN|CZK|HUF|BRL|MXN|ZAR|kr\\.?|Fr\\.|zł|Kč|円|元";
/** A sign or parenthesis may be on either side of the currency: `-$3`, `$-3`, `3- €`. */
const AMOUNT = new RegExp(
  `^([-+(]?) *(${CURRENCY})? *([-+(]?)([.,]?\\d(?:[\\d.,' ]*\\d)?)(?:[eE]([-+]?\\d{1,3}))? *([-+)]?) *(${CURRENCY}|%)?([-)]?)$`,
  "u",
);
/** The whole part, which may have groups of thousands or India's groups, and the fraction. */
const DIGITS: Readonly<Record<DecimalSign, RegExp>> = {
  point: /^(\d*|[1-9]\d{0,2}(?:[,' ]\d{3})+|[1-9]\d?(?:,\d\d)+,\d{3})(?:\.(\d+))?$/,
  comma: /^(\d*|[1-9]\d{0,2}(?:[.' ]\d{3})+)(?:,(\d+))?$/,
};
/** Most numbers are whole, or have a separator that cannot group thousands. */
const PLAIN = /^-?(?:0|[1-9]\d*)(?:[.,](?:\d\d?|\d{4,}))?$/;
const LENGTH_MAX = 50;

export function amountOf(text: string): Amount | undefined {
  if (text.length > LENGTH_MAX || !/\d/.test(text)) return undefined;
  if (PLAIN.test(text)) return plainAmount(text);

  const match = AMOUNT.exec(withPlainSigns(text));
  if (match === null) return undefined;
  const [, sign1, before = "", sign2, digits = "", power = "0", sign3, after = "", sign4] = match;
  const signs = [sign1, sign2, sign3, sign4].join("");
  if (!["", "+", "-", "()"].includes(signs) || (before !== "" && after !== "")) return undefined;

  // An exponent moves the point exactly. A division by 100 would add rounding errors.
  const exponent = Number(power) - (after === "%" ? 2 : 0);
  const [point, comma] = [DIGITS.point, DIGITS.comma].map((form) => {
    const plain = plainDigits(digits, form);
    return plain && `${/[-(]/.test(signs) ? "-" : ""}${plain}${exponent === 0 ? "" : `e${exponent}`}`;
  });
  return (point ?? comma) === undefined ? undefined : { unit: before + after, digits, point, comma };
}

function plainAmount(digits: string): Amount {
  if (digits.includes(",")) return { unit: "", digits, point: undefined, comma: digits.replace(",", ".") };
  return { unit: "", digits, point: digits, comma: digits.includes(".") ? undefined : digits };
}

/** Typeset text has its own spaces, minus signs and apostrophe, and invisible marks of direction. */
function withPlainSigns(text: string): string {
  return text
    .replace(/[\u200e\u200f\u061c]/g, "")
    .trim()
    .replace(/\s/g, " ")
    .replace(/[\u2212\u2013]/, "-")
    .replaceAll("\u2019", "'");
}

function plainDigits(digits: string, form: RegExp): string | undefined {
  const [, whole, fraction] = form.exec(digits) ?? [];
  if (whole === undefined) return undefined;
  return (whole.replace(/^0+|\D/g, "") || "0") + (fraction === undefined ? "" : `.${fraction}`);
}

/** Returns the numbers that a text may mean: none, one, or two if the decimal sign matters. */
export function decimalsIn(text: string): Decimal[] {
  const amount = amountOf(text);
  return amount === undefined ? [] : decimalsOf(amount);
}

export function decimalsOf({ point, comma }: Amount): Decimal[] {
  return point === undefined || comma === undefined || point === comma ? [(point ?? comma)!] : [point, comma];
}

/** Returns the digits without the zeros at either end. */
export function significantDigits(text: string): string {
  return text.replace(/e.*|\D/gi, "").replace(/^0+|0+$/g, "");
}

/** Whether a double holds the number without loss. */
export function isExact(decimal: Decimal): boolean {
  if (decimal.length <= EXACT_DIGIT_COUNT && !decimal.includes("e")) return true;
  return significantDigits(String(Number(decimal))) === significantDigits(decimal);
}

/** Whether rounding `value` to the digits of `decimal` may give that. */
export function isRounding(decimal: Decimal, value: number): boolean {
  const [, fraction = "", exponent = "0"] = /(?:\.(\d+))?(?:e(.+))?$/.exec(decimal)!;
  const halfDigit = 0.500_001 * 10 ** (Number(exponent) - fraction.length);
  return Math.abs(Number(decimal) - value) <= halfDigit + Math.abs(value) * Number.EPSILON;
}
