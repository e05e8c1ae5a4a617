/** Surveys the texts that an export showed in one column, to find out whether they are dates, and in which form. */
import { formOf, paddingOf, type DateForm, type Padding } from "./date-form.ts";
import { existingMomentOf, ordersOf, partsOf, type DateOrder } from "./moments.ts";

/** The texts of one form. */
export interface DateGroup {
  readonly form: DateForm & Padding;
  /** The orders in which all of them are dates. Both may remain, as for `05/02/2026`. */
  readonly orders: readonly DateOrder[];
  readonly count: number;
  readonly example: string;
  readonly firstYear: number;
  readonly lastYear: number;
}

/** A year of two digits belongs to the century that puts it at most this far from the other years of its column. */
const YEAR_DISTANCE_MAX = 25;

export class ShownDates {
  readonly #groups = new Map<string, DateGroup>();
  #textCount = 0;

  add(text: string): void {
    this.#textCount++;
    const form = formOf(text);
    if (form === undefined) return;
    const key = JSON.stringify(form);
    const group = this.#groups.get(key);
    const orders = (group?.orders ?? ownOrdersOf(text)).filter((order) => existingMomentOf(text, order));
    // A text that is not a date in the order of those before it is a stray, like any other text.
    if (orders.length === 0) return;

    const { hasShortDate, hasShortHour } = paddingOf(partsOf(text)!);
    const year = Number(existingMomentOf(text, orders[0]!)!.year);
    this.#groups.set(key, {
      form: {
        ...form,
        hasShortDate: hasShortDate || group?.form.hasShortDate === true,
        hasShortHour: hasShortHour || group?.form.hasShortHour === true,
      },
      orders,
      count: (group?.count ?? 0) + 1,
      example: group?.example ?? text,
      firstYear: Math.min(year, group?.firstYear ?? year),
      lastYear: Math.max(year, group?.lastYear ?? year),
    });
  }

  /** The largest group, which gives the column its form. It is undefined unless most texts are dates. */
  get usual(): DateGroup | undefined {
    const groups = [...this.#groups.values()];
    return 2 * this.#dateCount > this.#textCount
      ? groups.toSorted((a, b) => b.count - a.count)[0]
      : undefined;
  }

  get hasOnlyDates(): boolean {
    return this.#dateCount === this.#textCount;
  }

  /** Returns the group of the texts that have the same form. */
  groupOf(text: string): DateGroup | undefined {
    const form = formOf(text);
    return form && this.#groups.get(JSON.stringify(form));
  }

  get #dateCount(): number {
    return this.#groups.values().reduce((sum, { count }) => sum + count, 0);
  }
}

/** Returns the orders that a text of the table may have. Only a spreadsheet writes the rare ones. */
export function ownOrdersOf(text: string): readonly DateOrder[] {
  const orders = ordersOf(text);
  return orders[0] === "ymd" ? ["ymd"] : orders.filter((order) => order !== "ymd");
}

/** Returns the year with its century if the group needs one, and undefined if that would be a guess. */
export function yearIn({ form, firstYear, lastYear }: DateGroup, year: string): string | undefined {
  if (!form.hasCentury || year.length === 4) return year;
  const near = [`19${year}`, `20${year}`].filter(
    (each) => Number(each) >= firstYear - YEAR_DISTANCE_MAX && Number(each) <= lastYear + YEAR_DISTANCE_MAX,
  );
  return near.length === 1 ? near[0] : undefined;
}
