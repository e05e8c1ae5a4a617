/**
 * Describes how a column of the table writes its dates and times, such as `2026-02-05`, `05.02.26` or `10:30`, and
 * writes an edited one in the same way.
 */
import { partsOf, type DateOrder, type Moment, type MomentParts } from "./moments.ts";

export interface DateForm {
  /** The sign between day and month. It is empty for a time without a date. */
  readonly mark: string;
  readonly startsWithYear: boolean;
  readonly hasCentury: boolean;
  /** The text between the date and the time. It is undefined for a date without a time. */
  readonly joint: string | undefined;
  /** The length of the seconds with their fraction, or 0 without them. */
  readonly secondsLength: number;
  readonly hasHalfDays: boolean;
  readonly isUtc: boolean;
}

/** Which numbers below 10 get no zero. One text may not show that, so it is not part of its form. */
export interface Padding {
  readonly hasShortDate: boolean;
  readonly hasShortHour: boolean;
}

/** Returns undefined unless the text has a day, a month and a year in digits, or is only a time. */
export function formOf(text: string): DateForm | undefined {
  const parts = partsOf(text);
  if (parts === undefined) return undefined;
  const { first, mark, third, hour, joint, seconds = "", suffix } = parts;
  const startsWithYear = first.length === 4;
  const hasCentury = startsWithYear || third.length === 4;
  // A text such as 1.2.10 is more likely a version.
  const isVersion = mark === "." && !hasCentury && paddingOf(parts).hasShortDate;
  if (mark !== "" && (third === "" || isVersion)) return undefined;
  return {
    mark,
    startsWithYear,
    hasCentury,
    joint: hour === undefined ? undefined : joint,
    secondsLength: seconds.length,
    hasHalfDays: /m/i.test(suffix),
    isUtc: /z/i.test(suffix),
  };
}

export function paddingOf({ first, second, third, hour }: MomentParts): Padding {
  return {
    hasShortDate: [first, second, third].some((number) => number.length === 1),
    hasShortHour: hour?.length === 1,
  };
}

/** Keeps any part of the time that the form lacks, unless it is zero. A form with a century needs a year with one. */
export function writeMoment(moment: Moment, form: DateForm & Padding, order: DateOrder): string {
  const { hour, minute, seconds = "0" } = moment;
  const date = form.mark === "" ? "" : writeDate(moment, form, order);
  const isMidnight = hour === 0 && minute === 0 && Number(seconds) === 0;
  if (form.joint === undefined && isMidnight) return date;
  return `${date}${form.joint ?? (moment.isUtc ? "T" : " ")}${writeTime(moment, form)}`;
}

function writeDate({ year, month, day }: Moment, form: DateForm & Padding, order: DateOrder): string {
  const length = form.hasShortDate ? 1 : 2;
  const numbers: Record<string, string> = {
    y: form.hasCentury ? year : year.slice(-2),
    m: String(month).padStart(length, "0"),
    d: String(day).padStart(length, "0"),
  };
  return Array.from(order, (letter) => numbers[letter]).join(form.mark);
}

function writeTime({ hour, minute, seconds = "00", isUtc }: Moment, form: DateForm & Padding): string {
  const shownHour = form.hasHalfDays ? hour % 12 || 12 : hour;
  const parts = [String(shownHour).padStart(form.hasShortHour ? 1 : 2, "0"), String(minute).padStart(2, "0")];
  const withFraction = form.secondsLength > 2 && !seconds.includes(".") ? `${seconds}.` : seconds;
  if (form.secondsLength > 0 || Number(seconds) !== 0)
    parts.push(withFraction.padEnd(form.secondsLength, "0"));
  if (form.hasHalfDays) return `${parts.join(":")} ${hour < 12 ? "AM" : "PM"}`;
  return parts.join(":") + (form.isUtc || isUtc ? "Z" : "");
}
