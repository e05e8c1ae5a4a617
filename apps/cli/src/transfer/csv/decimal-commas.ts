/**
 * Handles numbers in imported CSV files that are not written as in JSON. Many countries write `1.234,50` for 1234.50.
 *
 * One cell often does not show which way it is meant, so `findCommaColumns` collects evidence from whole columns, and
 * its caller decides. `withDecimalPoint` and `withoutThousands` then rewrite single cells. The name of a column is
 * further evidence (`namesQuantity`).
 */
import type { CsvRecord } from "./records.ts";

/** A number that may have a decimal comma and groups of thousands: `1.234,50`. U+2212 is the typographic minus. */
const COMMA_NUMBER = /^[-+\u2212]?(\d+|[1-9]\d{0,2}([.' \u00a0\u202f]\d{3})+)(,\d+)?(e[-+]?\d+)?$/i;
/**
 * A number that has groups of thousands, and may have a decimal point: `1,234.50`, or India's `1,23,456.50`. Unlike
 * `COMMA_NUMBER`, it takes no exponent and no plus sign, so it leaves a phone number such as `+49 170 123` alone.
 */
const GROUPED_NUMBER = /^[-\u2212]?([1-9]\d{0,2}([,' \u00a0\u202f]\d{3})+|[1-9]\d?(,\d\d)+,\d{3})(\.\d+)?$/;
/**
 * The matches of `COMMA_NUMBER` that have another reading. `1,234` may be more than a thousand. Groups without a
 * decimal comma after them prove nothing, whatever separates them: `3.141` may be a fraction, `192.168.100.200` an
 * address, and `123 456 789` a phone number.
 */
const AMBIGUOUS = /^[-+\u2212]?[1-9]\d{0,2}(,\d{3}|[.'\s][^,]*)$/;
/** JSON reads `12.000` as twelve, but in a file with decimal commas it means twelve thousand. */
const ONE_POINT = /^[-+\u2212]?[1-9]\d{0,2}\.\d{3}$/;
/**
 * Matches the cells that do not prove a decimal comma: those without a comma, and those like `3,10`, which
 * may be rooms 3 and 10. A list has no sign, no exponent, no groups of thousands, and no part that starts
 * with 0.
 */
const PROVES_NO_DECIMAL_COMMA = /^[1-9]\d*,[1-9]\d*$|^[^,]*$/;
/**
 * Words in the name of a column, in the languages of some countries that write decimal commas. They must be whole
 * words, so that "summary" does not count as "sum". Only `preis` also matches in compounds, such as "Einzelpreis". The
 * list need not be complete: a column that it misses stays as written, with a note.
 */
const QUANTITY =
  /(?<!\p{L})(price|cost|amount|total|sum|balance|rate|ratio|weight|length|width|height|temperature|percent|debit|credit|saldo|solde|betrag|summe|menge|gewicht|prix|montant|poids|precio|importe|peso|prezzo|importo|preço|prijs|bedrag|cena|eur|usd|chf|kg|km|cm)(?!\p{L})|preis|[%€$£°]/iu;

export interface CommaColumn {
  readonly index: number;
  /** The first ambiguous cell, or else the first one with a comma, and its line. */
  readonly example: string;
  readonly line: number;
  /** Whether none of its cells is ambiguous. */
  readonly isCertain: boolean;
  /** Whether each cell with a comma could also be a list of two whole numbers. */
  readonly mayBeLists: boolean;
}

/** What the cells of a column have shown so far. */
interface Evidence {
  /** The example for the user. Its `isCertain` is that of the column. */
  sample: Pick<CommaColumn, "example" | "line" | "isCertain"> | undefined;
  hasCommas: boolean;
  mayBeLists: boolean;
}

/**
 * Returns those of `columns` that have a comma. A column drops out if one of its cells has
 * digits but is not a `COMMA_NUMBER`. Cells without digits, such as `n/a`, are ignored.
 */
export async function findCommaColumns(
  records: AsyncIterable<readonly CsvRecord[]>,
  columns: readonly number[],
): Promise<CommaColumn[]> {
  const candidates = new Map<number, Evidence>(
    columns.map((index) => [index, { sample: undefined, hasCommas: false, mayBeLists: true }]),
  );
  for await (const part of records) {
    for (const { line, cells } of part) {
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
    return sample !== undefined && hasCommas ? [{ index, ...sample, mayBeLists }] : [];
  });
}

function addEvidence(evidence: Evidence, cell: string, line: number): void {
  const hasComma = cell.includes(",");
  if (hasComma) evidence.hasCommas = true;
  if (!PROVES_NO_DECIMAL_COMMA.test(cell)) evidence.mayBeLists = false;

  // The first certain cell with a comma is the example, until the first ambiguous cell replaces it. One ambiguous cell
  // is enough to make the column uncertain.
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

/**
 * Turns `1.234,50` into `1234.50`. Leaves cells that are not numbers unchanged. The sign stays as written, here and in
 * `withoutThousands`. A table later reads U+2212 as a minus, and a key-value store keeps the text.
 */
export function withDecimalPoint(cell: string): string {
  return COMMA_NUMBER.test(cell.trim()) ? cell.replace(/[.'\s]/g, "").replace(",", ".") : cell;
}

/** Turns `1,234.50` into `1234.50`. Leaves other cells unchanged. */
export function withoutThousands(cell: string): string {
  return GROUPED_NUMBER.test(cell.trim()) ? cell.replace(/[,'\s]/g, "") : cell;
}
