/**
 * Handles numbers in imported CSV files that are not written as in JSON. Many countries write `1.234,50` for
 * 1234.50.
 *
 * One cell often does not show which way it is meant, so `findCommaColumns` collects evidence from whole
 * columns, and its caller decides. `withDecimalPoint` and `withoutThousands` then rewrite single cells.
 */
import type { CsvRecord } from "./records.ts";

/** A number that may have a decimal comma and groups of thousands: `1.234,50`. U+2212 is the typographic minus. */
const COMMA_NUMBER = /^[-+\u2212]?(\d+|[1-9]\d{0,2}([.' \u00a0\u202f]\d{3})+)(,\d+)?(e[-+]?\d+)?$/i;
/** A number that has groups of thousands, and may have a decimal point: `1,234.50`. */
const GROUPED_NUMBER = /^[-\u2212]?[1-9]\d{0,2}([,' \u00a0\u202f]\d{3})+(\.\d+)?$/;
/** `1,234` may be more than a thousand, `3.141` a fraction, and `192.168.100.200` not a number at all. */
const AMBIGUOUS = /^[-+\u2212]?[1-9]\d{0,2}(,\d{3}|[.'\s][^,]*)$/;
/** `12.000` is a number in JSON too, but a thousandth of what it is beside decimal commas. */
const ONE_POINT = /^[-+\u2212]?[1-9]\d{0,2}\.\d{3}$/;
/**
 * Matches the cells that do not prove a decimal comma: those without a comma, and those like `3,10`, which
 * may be rooms 3 and 10. A list has no sign, no exponent, no groups of thousands, and no part that starts
 * with 0.
 */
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

/** What the cells of a column have shown so far. */
interface Evidence {
  sample: Pick<CommaColumn, "example" | "line" | "isCertain"> | undefined;
  hasCommas: boolean;
  hasOnePoint: boolean;
  mayBeLists: boolean;
}

/** Returns those of `columns` that have commas or a cell such as `12.000`, and no digits outside of such numbers. */
export async function findCommaColumns(
  records: AsyncIterable<readonly CsvRecord[]>,
  columns: readonly number[],
): Promise<CommaColumn[]> {
  const candidates = new Map<number, Evidence>(
    columns.map((index) => [
      index,
      { sample: undefined, hasCommas: false, hasOnePoint: false, mayBeLists: true },
    ]),
  );
  for await (const some of records) {
    for (const { line, cells } of some) {
      for (const [index, text] of cells.entries()) {
        const evidence = candidates.get(index);
        if (evidence === undefined || !/\d/.test(text)) continue;
        const cell = text.trim();
        if (COMMA_NUMBER.test(cell)) addEvidence(evidence, cell, line);
        else candidates.delete(index);
      }
    }
    if (candidates.size === 0) break;
  }

  return [...candidates].flatMap(([index, evidence]) => {
    const { sample, hasCommas, mayBeLists } = evidence;
    const isAffected = sample !== undefined && (hasCommas || evidence.hasOnePoint);
    return isAffected ? [{ index, ...sample, hasCommas, mayBeLists }] : [];
  });
}

function addEvidence(evidence: Evidence, cell: string, line: number): void {
  const hasComma = cell.includes(",");
  if (hasComma) evidence.hasCommas = true;
  if (hasOnePoint(cell)) evidence.hasOnePoint = true;
  if (!LIST.test(cell)) evidence.mayBeLists = false;

  // An ambiguous cell replaces a certain one as the example, because it decides about the column.
  const { sample } = evidence;
  const isCertain = !AMBIGUOUS.test(cell);
  const isExample = isCertain ? sample === undefined && hasComma : sample === undefined || sample.isCertain;
  if (isExample) evidence.sample = { example: cell, line, isCertain };
}

/** Whether a cell looks like `12.000`, which is either twelve or twelve thousand. */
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
