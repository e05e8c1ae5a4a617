/** Reads the numbers of a column with one decimal sign, which only its cells or an option can decide. */
import type { ImportOptions } from "../options.ts";
import { quoted } from "../quote.ts";
import { amountOf, decimalsIn, decimalsOf, type Amount, type Decimal, type DecimalSign } from "./amounts.ts";
import { Unreadable, type Column } from "./column.ts";

/** Digits that are never a quantity in a new column: `007` and `12e34`. */
const CODE = /^[-+]?0\d+$|^\d+e\d+$/i;
/** A phone number, a footnote, a range, or a day such as `01.02`. Among quantities, these are quantities too. */
const LOOKALIKE = /^\+[\d\s.]+$|^\(\d+\)$|^\d+\s*[-+\u2013]$|^0\d[.,]\d\d$/;
/** The same for a code or an address in groups. A no-break space comes from a format of numbers. */
const GROUPS = /^\d+( \d{3})+$|^\d+([.,]\d{2,3}){2,}$(?<![.,]\d\d)/;
const LIST = /^[1-9]\d*,[1-9]\d*$/;
const QUANTITY =
  /(?<!\p{L})(price|cost|amount|total|sum|balance|rate|weight|debit|credit|saldo|solde|betrag|summe|prix|montant|importe|importo|bedrag|eur|usd|chf|kg)(?!\p{L})|preis|[%\p{Sc}]/iu;

export class NumberColumn {
  readonly #column: Column;
  readonly #options: ImportOptions;
  /** The signs that some cell needs. */
  readonly #needed = new Set<DecimalSign>();
  /** The same, without cells such as `3.5`, which a spreadsheet with the other sign passes through as text. */
  readonly #certain = new Set<DecimalSign>();

  /** `texts` are the cells that are not as exported. */
  constructor(texts: readonly string[], column: Column, options: ImportOptions) {
    this.#column = column;
    this.#options = options;
    for (const text of texts) {
      const amount = /[.,]/.test(text) ? amountOf(text) : undefined;
      if (amount === undefined || (amount.point !== undefined && amount.comma !== undefined)) continue;
      const sign = amount.point === undefined ? "comma" : "point";
      this.#needed.add(sign);
      if (amount.unit !== "" || /[.,' ]\d{3}(?!\d)/.test(amount.digits)) this.#certain.add(sign);
    }
  }

  get hasBothSigns(): boolean {
    return this.#needed.size > 1;
  }

  read(amount: Amount): Decimal | Unreadable {
    const decimals = decimalsOf(amount);
    if (decimals.length === 1) return decimals[0]!;
    const sign = this.#signFor(amount);
    if (sign !== undefined) return amount[sign]!;
    const [first, second] = ["point", "comma"].map((each) => this.#options.nameOption("decimal", each));
    return new Unreadable(
      `is ambiguous; ${first} reads it as ${Number(amount.point)}, and ${second} as ${Number(amount.comma)}`,
    );
  }

  #signFor({ digits }: Amount): DecimalSign | undefined {
    const { decimal } = this.#options;
    const [sign] = this.#needed.size === 1 ? this.#needed : [];
    if (sign !== undefined && this.#certain.has(sign)) return sign;
    if (decimal === "point" || decimal === "comma") return decimal;
    // Semicolons are a sign of decimal commas.
    if (this.#column.delimiter === ";") return sign === "comma" ? sign : undefined;
    // A program that writes `3.5` would write 2.5 without the zeros of `2.500`.
    return digits.endsWith("0") && digits.includes(sign === "point" ? "." : ",") ? undefined : sign;
  }
}

/** Says why the amounts of a new column may not be numbers. Returns undefined if they are. */
export function doubtAboutNumbers(
  texts: readonly string[],
  column: Column,
  options: ImportOptions,
): string | undefined {
  const spelled = texts.filter((text) => !/^(0|[1-9]\d*)$/.test(text) && amountOf(text) !== undefined);
  const isLookalike = (text: string): boolean =>
    LOOKALIKE.test(text) ||
    (options.decimal === undefined && (GROUPS.test(text) || (column.delimiter === "," && isList(text))));
  const hasQuantities =
    QUANTITY.test(column.name) || spelled.some((text) => !isLookalike(text) && isUnambiguous(text));
  const code =
    spelled.find((text) => CODE.test(text) || (!hasQuantities && isLookalike(text))) ?? versionAmong(spelled);
  return (
    code &&
    `${quoted(code)} may be a code or a list; ${options.nameOption("number", column.name)} reads it as a number`
  );
}

function isList(text: string): boolean {
  return LIST.test(text) && isUnambiguous(text);
}

function isUnambiguous(text: string): boolean {
  return decimalsIn(text).length === 1 || /[^\d.,]/.test(text);
}

/** Returns `1.10` if `1.1` is there too. As versions or sections, they differ. */
function versionAmong(texts: readonly string[]): string | undefined {
  const short = new Set(texts.filter((text) => /^\d\d?\.[1-9]0?$/.test(text)));
  return short.values().find((text) => short.has(text.slice(0, -1)));
}

/** Returns two cells with different units, if there are any. The unit is not stored, so they cannot share a column. */
export function mixedUnits(texts: readonly string[], isNew: boolean): [string, string] | undefined {
  const byUnit = new Map<string | undefined, string>();
  for (const text of texts)
    if (text !== "0") byUnit.set(/[^-\d.,]/.test(text) ? amountOf(text)?.unit : "", text);
  // Beside a percentage, 5 may be 5% or 500%.
  const [first, second] = [...byUnit].filter(([unit]) => unit || (unit === "" && isNew && byUnit.has("%")));
  return second && [first![1], second[1]];
}
