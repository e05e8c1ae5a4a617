/**
 * Compares dates and times ("moments") that are spelled in different ways, such as `2026-01-31`, `1/31/26`
 * and `31 Jan`. A spreadsheet rewrites them when it saves a file, and an import into a table must not take
 * that for an edit.
 *
 * `1/2/26` does not show whether its day or its month comes first, so the functions take that order as
 * `isDayFirst`.
 */

/** A date of two or three numbers with one kind of separator, a time, or both. */
const MOMENT =
  /^(?:(\d{1,4})([-/.])(\d\d?)(?:\2(\d{1,4}))?)?(?:(?:^|[T ])(\d\d?):(\d\d)(?::(\d\d(?:\.\d+)?))? ?([AP]M|Z)?)?$/i;
/** `31 Jan` or `January 31`, with an optional year. */
const NAMED_MONTH = /^(?:(\d\d?)[- ]([a-z]{3,9})|([a-z]{3,9}) (\d\d?))(?:,?[- ](\d{4}|\d\d))?$/i;
const MONTHS = "january february march april may june july august september october november december".split(
  " ",
);

interface Moment {
  /** Four, two or no digits. */
  readonly year: string;
  /** The month, day, hour and minute, joined for comparing. */
  readonly rest: string;
  readonly seconds: number | undefined;
}

export function isMoment(text: string): boolean {
  return (momentOf(text, true) ?? momentOf(text, false)) !== undefined;
}

/**
 * Whether a spreadsheet may have saved the table's `text` as `cell`. It may hide the century and the seconds, and it
 * adds a year to `1/2`. So two years match if one is the end of the other, except that a cell without a year does not
 * match a text with one.
 */
export function isSameMoment(cell: string, text: string, isDayFirst: boolean): boolean {
  const saved = momentOf(cell, isDayFirst);
  const stored = momentOf(text, isDayFirst);
  if (saved === undefined || stored === undefined) return false;
  if (saved.year === "" && stored.year !== "") return false;
  return (
    (stored.year.endsWith(saved.year) || saved.year.endsWith(stored.year)) &&
    stored.rest === saved.rest &&
    // A cell without seconds may only hide them. A text without seconds means 0.
    (saved.seconds === undefined || saved.seconds === (stored.seconds ?? 0))
  );
}

/**
 * Returns a function that gives all spellings of a date the same key. `texts` are all dates of one source. If only one
 * order of day and month fits them all, each is read in that order. A date that stays ambiguous or has no year is its
 * own key.
 */
export function dateKeys(texts: readonly string[]): (text: string) => string {
  const possible = [true, false].filter((order) =>
    texts.every((text) => momentOf(text, order) !== undefined),
  );
  const onlyOrder = possible.length === 1 ? possible[0] : undefined;
  return (text) => {
    if (onlyOrder !== undefined) return dateKey(text, onlyOrder);
    const dayFirst = dateKey(text, true);
    return dayFirst === dateKey(text, false) ? dayFirst : text;
  };
}

function dateKey(text: string, isDayFirst: boolean): string {
  const { year, rest, seconds = 0 } = momentOf(text, isDayFirst) ?? {};
  // A year of two digits is taken as 20xx.
  return year ? [year.padStart(4, "20"), rest, seconds].join() : text;
}

function momentOf(text: string, isDayFirst: boolean): Moment | undefined {
  // `MOMENT` would match the empty text, which is not a moment.
  const match = text === "" ? null : MOMENT.exec(text);
  if (match === null) return namedDateOf(text);

  const [, first = "", mark, second = "", third = "", hour = "0", minute = "0", seconds, suffix = ""] = match;
  // A date with points, such as `1.2.2026`, never starts with the month.
  const { year, month, day } = dateOf({ first, second, third }, isDayFirst || mark === ".");
  // Versions are not dates: 1.2.3 has a year of one or three digits, and 1.2 has points but no year.
  const isVersion = year.length % 2 === 1 || (mark === "." && third === "");
  // A month above 12 shows that the order is wrong. Other impossible dates do no harm, since they are only compared.
  if (isVersion || Number(month) > 12) return undefined;

  const rest = [Number(month), Number(day), hourOfDay(Number(hour), suffix), Number(minute)].join();
  return { year, rest, seconds: seconds === undefined ? undefined : Number(seconds) };
}

/** Four digits at the start are a year. `2026-01` is the first day of its month. */
function dateOf(
  { first, second, third }: { first: string; second: string; third: string },
  isDayFirst: boolean,
): { year: string; month: string; day: string } {
  if (first.length === 4) return { year: first, month: second, day: third || "1" };
  return isDayFirst ? { year: third, month: second, day: first } : { year: third, month: first, day: second };
}

function hourOfDay(hour: number, suffix: string): number {
  if (/am/i.test(suffix)) return hour % 12;
  return /pm/i.test(suffix) ? (hour % 12) + 12 : hour;
}

function namedDateOf(text: string): Moment | undefined {
  const match = NAMED_MONTH.exec(text);
  if (match === null) return undefined;
  const [, dayBefore, nameAfter, nameBefore, dayAfter, year = ""] = match;
  const name = (nameBefore ?? nameAfter!).toLowerCase();
  // The name may be cut short, as in "Jan" or "Sept".
  const monthIndex = MONTHS.findIndex((each) => each.startsWith(name));
  if (monthIndex < 0) return undefined;
  return { year, rest: [monthIndex + 1, Number(dayAfter ?? dayBefore), 0, 0].join(), seconds: undefined };
}
