/** Compares dates and times that are spelled in different ways. */

const MOMENT =
  /^(?:(\d{1,4})([-/.])(\d\d?)(?:\2(\d{1,4}))?)?(?:(?:^|[T ])(\d\d?):(\d\d)(?::(\d\d(?:\.\d+)?))? ?([AP]M|Z)?)?$/i;
const NAMED_MONTH = /^(?:(\d\d?)[- ]([a-z]{3,9})|([a-z]{3,9}) (\d\d?))(?:,?[- ](\d{4}|\d\d))?$/i;
const MONTHS = "january february march april may june july august september october november december".split(
  " ",
);

interface Moment {
  /** Four, two or no digits. */
  readonly year: string;
  /** From the month to the minute. */
  readonly rest: string;
  readonly seconds: number | undefined;
}

export function isMoment(text: string): boolean {
  return (momentOf(text, true) ?? momentOf(text, false)) !== undefined;
}

/** A spreadsheet may hide the century and the seconds, and adds a year to `1/2`. */
export function isSameMoment(cell: string, text: string, isDayFirst: boolean): boolean {
  const saved = momentOf(cell, isDayFirst);
  const held = momentOf(text, isDayFirst);
  if (saved === undefined || held === undefined || (saved.year === "" && held.year !== "")) return false;
  return (
    (held.year.endsWith(saved.year) || saved.year.endsWith(held.year)) &&
    held.rest === saved.rest &&
    (saved.seconds === undefined || saved.seconds === (held.seconds ?? 0))
  );
}

/** Returns a function that gives all spellings of a date one key. `1/2/26` needs another text that shows the order. */
export function dateKeys(texts: readonly string[]): (text: string) => string {
  const possible = [true, false].filter((order) =>
    texts.every((text) => momentOf(text, order) !== undefined),
  );
  return (text) => {
    const [first, second = first] = (possible.length === 1 ? possible : [true, false]).map((order) => {
      const { year, rest, seconds = 0 } = momentOf(text, order) ?? {};
      return year ? [year.padStart(4, "20"), rest, seconds].join() : text;
    });
    return first === second ? first! : text;
  };
}

function momentOf(text: string, isDayFirst: boolean): Moment | undefined {
  const match = text === "" ? null : MOMENT.exec(text);
  if (match === null) return namedDateOf(text);
  const [, a = "", mark, b = "", c = "", hour = "0", minute = "0", seconds, half = ""] = match;
  const [year, month, day] =
    a.length === 4 ? [a, b, c || "1"] : isDayFirst || mark === "." ? [c, b, a] : [c, a, b];
  // Versions such as 1.2 and 1.2.3 are not dates.
  if (year.length % 2 === 1 || (mark === "." && c === "") || Number(month) > 12) return undefined;
  const hours = /m/i.test(half) ? (Number(hour) % 12) + (/p/i.test(half) ? 12 : 0) : hour;
  const rest = [month, day, hours, minute].map(Number).join();
  return { year, rest, seconds: seconds === undefined ? undefined : Number(seconds) };
}

function namedDateOf(text: string): Moment | undefined {
  const [, dayBefore, nameAfter, name = nameAfter, day = dayBefore, year = ""] = NAMED_MONTH.exec(text) ?? [];
  const month = name === undefined ? 0 : 1 + MONTHS.findIndex((each) => each.startsWith(name.toLowerCase()));
  return month === 0 ? undefined : { year, rest: [month, Number(day), 0, 0].join(), seconds: undefined };
}
