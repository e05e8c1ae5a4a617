/** Finds the columns whose numbers have decimal commas, and gives them points. */
import type { CsvRecord } from "./records.ts";

const COMMA_NUMBER = /^[-+\u2212]?(\d+|[1-9]\d{0,2}([.' \u00a0\u202f]\d{3})+)(,\d+)?(e[-+]?\d+)?$/i;
const GROUPED_NUMBER = /^[-\u2212]?[1-9]\d{0,2}([,' \u00a0\u202f]\d{3})+(\.\d+)?$/;
/** `1,234` may be more than a thousand, `3.141` a fraction, and `192.168.100.200` not a number at all. */
const AMBIGUOUS = /^[-+\u2212]?[1-9]\d{0,2}(,\d{3}|[.'\s][^,]*)$/;
/** `12.000` is a number in JSON too, but a thousandth of what it is beside decimal commas. */
const ONE_POINT = /^[-+\u2212]?[1-9]\d{0,2}\.\d{3}$/;
/** `3,10` may be rooms 3 and 10. A list has no sign, no exponent, no groups of thousands, and no part that starts with 0. */
const LIST = /^[1-9]\d*,[1-9]\d*$|^[^,]*$/;
/** Words in the name of a column, in the languages of some countries that write decimal commas. */
const QUANTITY =
  /(?<!\p{L})(price|cost|amount|total|sum|balance|rate|ratio|weight|length|width|height|temperature|percent|betrag|summe|menge|gewicht|prix|montant|poids|precio|importe|peso|prezzo|importo|preço|prijs|bedrag|cena|eur|usd|chf|kg|km|cm)(?!\p{L})|preis|[%€$£°]/iu;

export interface CommaColumn {
  readonly index: number;
  /** The first ambiguous cell, or else the first one with a comma, and its line. */
  readonly example: string;
  readonly line: number;
  readonly hasCommas: boolean;
  /** Whether none of its cells is ambiguous. */
  readonly isCertain: boolean;
  /** Whether each cell with a comma could also be a list of two whole numbers. */
  readonly mayBeLists: boolean;
}

/** Returns those of `columns` that have commas or a cell such as `12.000`, and no digits outside of such numbers. */
export async function findCommaColumns(
  records: AsyncIterable<readonly CsvRecord[]>,
  columns: readonly number[],
): Promise<CommaColumn[]> {
  const numeric = new Map<number, Omit<CommaColumn, "hasCommas" | "mayBeLists"> | undefined>(
    columns.map((index) => [index, undefined]),
  );
  const withCommas = new Set<number>();
  const withOnePoint = new Set<number>();
  const withFractions = new Set<number>();
  for await (const some of records) {
    for (const { line, cells } of some) {
      for (const [index, text] of cells.entries()) {
        if (!numeric.has(index) || !/\d/.test(text)) continue;
        const cell = text.trim();
        const found = numeric.get(index);
        if (cell.includes(",")) withCommas.add(index);
        if (hasOnePoint(cell)) withOnePoint.add(index);
        if (!LIST.test(cell)) withFractions.add(index);
        const isCertain = !AMBIGUOUS.test(cell);
        const isExample = isCertain ? found === undefined && cell.includes(",") : found?.isCertain !== false;
        if (!COMMA_NUMBER.test(cell)) numeric.delete(index);
        else if (isExample) numeric.set(index, { index, example: cell, line, isCertain });
      }
    }
    if (numeric.size === 0) break;
  }
  return [...numeric.values()]
    .filter((found) => found !== undefined)
    .filter(({ index }) => withCommas.has(index) || withOnePoint.has(index))
    .map((found) => ({
      ...found,
      hasCommas: withCommas.has(found.index),
      mayBeLists: !withFractions.has(found.index),
    }));
}

export function hasOnePoint(cell: string): boolean {
  return ONE_POINT.test(cell.trim());
}

/** Whether the name of a column says that it holds numbers. */
export function namesQuantity(name: string): boolean {
  return QUANTITY.test(name);
}

/** Turns `1.234,50` into `1234.50`. Leaves cells that are not numbers unchanged. */
export function withDecimalPoint(cell: string): string {
  return COMMA_NUMBER.test(cell.trim()) ? cell.replace(/[.'\s]/g, "").replace(",", ".") : cell;
}

/** Turns `1,234.50` into `1234.50`. Leaves other cells unchanged. */
export function withoutThousands(cell: string): string {
  return GROUPED_NUMBER.test(cell.trim()) ? cell.replace(/[,'\s]/g, "") : cell;
}
