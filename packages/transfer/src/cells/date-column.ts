/** Reads the dates of a column with one order of day and month, which only its cells or an option can decide. */
import type { ImportOptions } from "../options.ts";
import { quoted } from "../quote.ts";
import { Unreadable } from "./column.ts";
import { isDate, isIso, isoOf, isTimeOfDay, momentsOf, type DateOrder, type Moment } from "./moments.ts";

export class DateColumn {
  readonly #options: ImportOptions;
  /** The orders that some cell needs, each with such a cell. */
  readonly #needed = new Map<DateOrder, string>();

  /** `texts` are the cells that are not as exported. */
  constructor(texts: readonly string[], options: ImportOptions) {
    this.#options = options;
    for (const text of new Set(texts)) {
      const [only, other] = isIso(text) ? [] : usualDates(text, options.dateOrder);
      if (only?.order !== undefined && other === undefined && !/^\d{4}/.test(text))
        this.#needed.set(only.order, text);
    }
  }

  /** Returns undefined if the cell is not a date. `model` is a date that the store has in the column. */
  read(text: string, model?: string): string | Unreadable | undefined {
    const all = usualDates(text, this.#options.dateOrder);
    if (all.length === 0) return undefined;
    const { nameOption, yearsFrom, dateOrder } = this.#options;
    const [proven] = this.#needed.size === 1 ? this.#needed.keys() : [];
    // No country puts the month first in a date with points.
    const usual = this.#needed.size === 0 && /^\d+\./.test(text) ? "dmy" : undefined;
    const order = [proven, dateOrder, usual].find((each) => each && all.some((date) => date.order === each));
    const chosen = all.find((date) => order !== undefined && date.order === order);
    const named = all.find((date) => dateOrder !== undefined && date.order === dateOrder);
    if (named !== undefined && isoOf(named) !== isoOf(chosen!))
      return new Unreadable(
        `is an ambiguous date, and ${quoted(this.#needed.get(proven!)!)} contradicts ${nameOption("dateOrder", dateOrder)}; correct that cell, or use ${nameOption("dateOrder", proven)}`,
      );
    const isOpen = chosen === undefined && all.length > 1 && new Set(all.map((each) => isoOf(each))).size > 1;

    const remedies = isOpen ? [all.map((date) => nameOption("dateOrder", date.order)).join(" or ")] : [];
    const moment = chosen ?? all[0]!;
    if (moment.year!.length < 4 && yearsFrom === undefined)
      remedies.push(`the first year that two digits may stand for, as in ${nameOption("yearsFrom", 1950)}`);
    if (remedies.length > 0) return new Unreadable(`is an ambiguous date; add ${remedies.join(", and ")}`);
    return isoOf({ ...moment, year: fullYear(moment.year!, yearsFrom!) }, model);
  }
}

/** Leaves out the rare orders, unless the option names them: `2026/31/01`, and a short year first, as in `26/01/31`. */
function usualDates(text: string, named: DateOrder | undefined): Moment[] {
  const dates = momentsOf(text).filter(isDate);
  const yearFirst = dates.filter(({ order }) => order === named && named?.startsWith("y"));
  if (yearFirst.length > 0) return yearFirst;
  return dates.filter(({ order }) => order !== "ydm" && (order !== "ymd" || /^\d{4}|^\d\d-\d\d-/.test(text)));
}

function fullYear(year: string, from: number): string {
  return year.length === 4 ? year : String(from + ((Number(year) + 100 - (from % 100)) % 100));
}

/** Returns a time of day in the form of `model`, or undefined if the cell is not one. */
export function timeOfDay(text: string, model: string): string | undefined {
  const moment = momentsOf(text).find(isTimeOfDay);
  return moment && isoOf(moment, model);
}
