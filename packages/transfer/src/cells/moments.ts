/** The grammar of dates and times of day, such as `1/31/26`, `5. März 2026`, `Feb-26` and `2026-01-31T10:30:00Z`. */
import { BoundedCache } from "@lattice/model";
import type { ImportOptions } from "../options.ts";

export type DateOrder = NonNullable<ImportOptions["dateOrder"]>;

/** A date, a time of day or both in ISO 8601. Without the brand, a text that fails `isIso` would have no type. */
export type Iso = string & { readonly isIso: true };

/** One reading of a text. It has only the parts that the text shows. */
export interface Moment {
  /** As written, so it may lack the century. */
  readonly year?: string | undefined;
  readonly month?: number | undefined;
  readonly day?: number | undefined;
  /** The order that this reading assumes. Undefined if the text leaves no choice. */
  readonly order?: DateOrder | undefined;
  /** Such as `13:05:00` or `13:05:09.12`, without zeros at the end of the fraction. */
  readonly time?: string | undefined;
  readonly zone?: string | undefined;
}

/** A date without a time means this one. */
export const MIDNIGHT = "00:00:00";

const TIME =
  /(?:^|T|,? +(?:at +)?)(\d\d?)(?::(\d\d?)(?::(\d\d?)(?:[.,](\d+))?)?|(?= ?[ap]\.?m))(?: ?([ap])\.?m\.?)? ?(Z|[-+]\d\d(?::?\d\d)?)?$/i;
const ISO = /^(\d{4}-\d\d-\d\d([T ]\d\d:\d\d(:\d\d(\.\d+)?)?(Z|[-+]\d\d(:?\d\d)?)?)?|\d\d:\d\d(:\d\d)?)$/;
/** The orders to try, by the tokens of a date: `n` is a number, and `M` the name of a month. */
const ORDERS: Readonly<Record<string, readonly string[]>> = {
  nnn: ["dmy", "mdy", "ymd", "ydm"],
  nMn: ["dmy", "ymd"],
  Mnn: ["mdy"],
  nn: ["dm", "md", "my", "ym"],
  nM: ["dm", "ym"],
  Mn: ["md", "my"],
};
const LOCALES = "en en-GB de de-AT fr es it pt nl sv da nb fi pl cs tr ru".split(" ");
/** Besides weekdays, these words may be part of a date, and say nothing. */
const FILLERS = "st nd rd th of de er г 年 月 日".split(" ");
const LENGTH_MAX = 60;
const DAY_MS = 86_400_000;

/** The number of the month for each name, and 0 for the other words of a date. */
let dateWords: ReadonlyMap<string, number> | undefined;

/** Dates repeat, and a cell is read several times. */
const recent = new BoundedCache<readonly Moment[]>(20_000);

export function momentsOf(text: string): readonly Moment[] {
  if (text.length > LENGTH_MAX || !/\d/.test(text)) return [];
  return recent.getOrCompute(text, () => parseMoments(text.trim().replace(/\s/g, " ")));
}

function parseMoments(plain: string): Moment[] {
  const match = TIME.exec(plain);
  if (match === null) return datesOf(plain);
  const time = timeOf(match);
  if (time === undefined) return [];
  const dates = match.index === 0 ? [{}] : datesOf(plain.slice(0, match.index));
  return dates.map((date) => ({ ...date, time, zone: match[6] }));
}

function timeOf(match: RegExpExecArray): string | undefined {
  const [, hours, minutes = "0", seconds = "0", fraction = "", half] = match;
  if (Number(minutes) > 59 || Number(seconds) > 59 || (half && Number(hours) > 12)) return undefined;
  const hour = half === undefined ? hours! : (Number(hours) % 12) + (/p/i.test(half) ? 12 : 0);
  return [hour, minutes, seconds].map(twoDigits).join(":") + `.${fraction}`.replace(/\.?0*$/, "");
}

function datesOf(text: string): Moment[] {
  if (!/^[\p{L}\d][-\p{L}\d ,./]*$/u.test(text)) return [];
  const all = text.toLowerCase().match(/\d+|\p{L}+/gu)!;
  // Most ids have too many parts, which saves loading the names of months.
  if (all.length > 7) return [];
  // A list such as `1, 2, 3` is not a date.
  if (!/\p{L}/u.test(text) && !/^\d+([-./]) ?\d+(\1 ?\d+)?\.?$/.test(text)) return [];
  const tokens = all.filter((token) => /\d/.test(token) || monthOf(token) !== 0);
  const form = tokens.map((token) => (/\d/.test(token) ? "n" : monthOf(token) ? "M" : "?")).join("");
  return (ORDERS[form] ?? []).flatMap((order) => dateOf(tokens, order, form) ?? []);
}

function dateOf(tokens: readonly string[], order: string, form: string): Moment | undefined {
  const [year, monthText = "", dayText] = ["y", "m", "d"].map((part) => tokens[order.indexOf(part)]);
  const month = /^\d\d?$/.test(monthText) ? Number(monthText) : monthOf(monthText);
  if (!month || month > 12 || !/^(\d\d?|[1-9]\d{3})$/.test(year ?? "0")) return undefined;
  const day = dayText === undefined ? undefined : Number(dayText);
  const fullYear = 2000 + (Number(year ?? 0) % 400);
  const dayCount = (Date.UTC(fullYear, month) - Date.UTC(fullYear, month - 1)) / DAY_MS;
  if (day !== undefined && (day < 1 || day > dayCount || dayText!.length > 2)) return undefined;
  const isOpen = form === "nnn" || (form === "nMn" && order === "ymd" && year!.length < 4);
  return { year, month, day, order: isOpen ? (order as DateOrder) : undefined };
}

/** Returns 0 for a weekday or a filler, and undefined for a word that is not part of dates. */
export function monthOf(word: string): number | undefined {
  dateWords ??= new Map([
    ...FILLERS.map((filler) => [filler, 0] as const),
    ...namesOf("weekday").map(([name]) => [name, 0] as const),
    ...namesOf("month"),
    // German Excel has its own abbreviation.
    ["mrz", 3],
  ]);
  return dateWords.get(word.toLowerCase());
}

/** Some languages inflect a month beside a day, so each is formatted with and without one. */
function namesOf(part: "month" | "weekday"): (readonly [string, number])[] {
  const styles = ["long", "short"].flatMap((width) => [{ [part]: width }, { [part]: width, day: "numeric" }]);
  const formats = LOCALES.flatMap((locale) =>
    styles.map((style) => new Intl.DateTimeFormat(locale, { ...(style as object), timeZone: "UTC" })),
  );
  // The first days of the months of a year include every weekday.
  return formats.flatMap((format) =>
    Array.from({ length: 12 }, (_, month) => {
      const name = format.formatToParts(Date.UTC(2001, month)).find(({ type }) => type === part)!.value;
      return [name.toLowerCase().replace(".", ""), month + 1] as const;
    }),
  );
}

export function isIso(value: unknown): value is Iso {
  return typeof value === "string" && ISO.test(value);
}

/** Whether the moment is a whole date, perhaps with a time of day. */
export function isDate({ year = "", day, time = "" }: Moment): boolean {
  return year.length > 1 && day !== undefined && time < "24";
}

export function isTimeOfDay({ month }: Moment): boolean {
  return month === undefined;
}

/** Fills a pattern in which `Y`, `M`, `D`, `H`, `N` and `S` are padded, and `y`, `m`, `d` and `h` are short. */
export function formatMoment(
  { year = "", month = 1, day = 1, time = MIDNIGHT }: Moment,
  pattern: string,
): string {
  const [H = "", N = "", S = ""] = time.split(":");
  const long = { Y: year, M: twoDigits(month), D: twoDigits(day), H, N, S };
  const parts: Record<string, string | number> = {
    ...long,
    y: year.slice(-2),
    m: month,
    d: day,
    h: Number(H),
  };
  return pattern.replace(/[YMDHNSymdh]/g, (letter) => String(parts[letter]));
}

/** Writes ISO 8601 like `model`, a value of the same column, as far as that loses nothing. */
export function isoOf(moment: Moment, model = "T00:00:00"): string {
  const { day, time, zone = "" } = moment;
  const isBareDay = time === undefined || (time === MIDNIGHT && zone === "" && !model.includes(":"));
  if (isBareDay) return formatMoment(moment, "Y-M-D");
  const date = day === undefined ? "" : `Y-M-D${model.includes(" ") ? " " : "T"}`;
  const clock = time.endsWith(":00") && !/:\d\d:/.test(model) ? "H:N" : "H:N:S";
  return formatMoment(moment, date + clock) + zone;
}

function twoDigits(number: string | number): string {
  return String(number).padStart(2, "0");
}
