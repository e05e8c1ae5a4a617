/** Reads the numbers that are written with a currency or as a percentage, such as `$1,200.50`, `(3,20 €)` or `12%`. */
import { jsonOfWord } from "../../fields/json-words.ts";
import { withDecimalPoint, withoutThousands } from "../csv/decimal-commas.ts";

/** Only common codes, because others are also words, as in `TOP 10`. */
const CURRENCY =
  "[A-Z]{0,2}\\p{Sc}|USD|EUR|GBP|CHF|JPY|CNY|INR|CAD|AUD|NZD|SEK|NOK|DKK|PLN|CZK|HUF|BRL|MXN|ZAR|kr\\.?|Fr\\.|zł|Kč|円|元";
const AMOUNT = new RegExp(
  `^([-+(]?) *(${CURRENCY})? *([-+(]?)(\\d(?:[\\d.,' ]*\\d)?)([-)]?) *(${CURRENCY}|%)?([-)]?)$`,
  "u",
);
const LENGTH_MAX = 50;

export type DecimalSign = "point" | "comma";

/** Has the value for each decimal sign with which the digits make sense. */
export interface Amount extends Readonly<Record<DecimalSign, number | undefined>> {
  /** Empty for a plain number. */
  readonly unit: string;
}

/** As in a spreadsheet, `12%` is 0.12, and `(5)` is negative. */
export function amountOf(cell: string): Amount | undefined {
  if (cell.length > LENGTH_MAX) return undefined;
  const match = AMOUNT.exec(cell.trim().replace(/\s/g, " ").replace("\u2212", "-").replaceAll("\u2019", "'"));
  if (match === null) return undefined;
  const [, first, before = "", second, digits = "", third, after = "", fourth] = match;
  const signs = [first, second, third, fourth].join("");
  if (!["", "+", "-", "()"].includes(signs) || (before !== "" && after !== "")) return undefined;
  const valueOf = (text: string): number | undefined =>
    jsonOfWord(text) === undefined
      ? undefined
      : Number(`${/[-(]/.test(signs) ? "-" : ""}${text}e${after === "%" ? -2 : 0}`);
  const converted = withDecimalPoint(digits);
  const point = valueOf(withoutThousands(digits));
  const comma = converted === digits && digits.includes(".") ? undefined : valueOf(converted);
  return (point ?? comma) === undefined ? undefined : { unit: before + after, point, comma };
}
