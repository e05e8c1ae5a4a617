/**
 * Finds out whether a cell is only a spreadsheet's spelling of an exported value, such as `7` for `007` or `1/31/26`
 * for `2026-01-31`. Any reading of the cell counts, whatever the rest of its column shows.
 */
import type { Json } from "../row.ts";
import { amountOf, decimalsIn, decimalsOf, significantDigits, type Decimal } from "./amounts.ts";
import { EXACT_DIGIT_COUNT, isSameJson, jsonOfText } from "./json.ts";
import { formatMoment, isDate, isTimeOfDay, MIDNIGHT, momentsOf, type Moment } from "./moments.ts";

/** Spreadsheets save truth values in their own language. */
const TRUE = /^(true|wahr|vrai|verdadero|verdadeiro|vero|waar|prawda)$/i;
const FALSE = /^(false|falsch|faux|falso|onwaar|fałsz)$/i;

const ISO_FORMS = ["", " H:N", " H:N:S", "TH:N", "TH:N:S", "TH:N:SZ", "TH:N:S.000Z"].map(
  (time) => `Y-M-D${time}`,
);
const LOCAL_FORMS = "D.M.Y D.M.y d.m.Y D/M/Y D/M/y d/m/Y M/D/Y M/D/y m/d/Y m/d/y D-M-Y Y/M/D Y-m-d".split(
  " ",
);
const TIME_FORMS = ["H:N", "H:N:S", "h:N"];
const CODE_LENGTH_MAX = 14;

export function truthOf(text: string): boolean | undefined {
  return TRUE.test(text) || (FALSE.test(text) ? false : undefined);
}

/** Whether a spreadsheet may save `value` as `text` without losing anything. */
export function spells(text: string, value: Json): boolean {
  if (typeof value === "boolean") return truthOf(text.trim()) === value;
  if (typeof value === "object") return isSameJson(value, jsonOfText(text));
  if (typeof value === "number")
    return decimalsIn(text).some((each) => isSameNumber(each, value)) || spellsMoment(text, `${value}`);
  // A spreadsheet may drop a leading apostrophe, which is its own mark for text.
  if (value === `'${text}` || value === text.replaceAll("\r\n", "\n")) return true;
  if (truthOf(value) !== undefined) return text === text.toUpperCase() && truthOf(text) === truthOf(value);
  return spellsAmount(text, value) || spellsMoment(text, value);
}

/** A difference beyond the digits that a spreadsheet keeps is not an edit. */
function isSameNumber(decimal: Decimal, value: number): boolean {
  const difference = Math.abs(Number(decimal) - value);
  const lastDigit = 10 ** (Math.floor(Math.log10(Math.abs(value))) + 1 - EXACT_DIGIT_COUNT);
  return difference === 0 || (!Number.isSafeInteger(value) && difference < lastDigit);
}

function spellsAmount(text: string, value: string): boolean {
  const saved = amountOf(text);
  const exported = amountOf(value.replace(/\.$/, ""));
  if (saved === undefined || exported === undefined) return false;
  // Only a person adds a plus sign, a zero as in `007` or `1.10`, or another unit.
  if (/^\+|^0\d|^\d+\.\d?0$/.test(text) || (saved.unit !== "" && saved.unit !== exported.unit)) return false;
  const isSame = (a: Decimal, b: Decimal): boolean =>
    Number(a) === Number(b) && significantDigits(a) === significantDigits(b);
  return decimalsOf(saved).some((a) => decimalsOf(exported).some((b) => isSame(a, b)));
}

function spellsMoment(text: string, value: string): boolean {
  return momentPairs(text, value).some(
    ([saved, exported]) => (saved.time ?? MIDNIGHT) === (exported.time ?? MIDNIGHT),
  );
}

/** Returns the readings of a cell and of an exported text that are on the same day. */
export function momentPairs(text: string, value: string): [saved: Moment, exported: Moment][] {
  // A spreadsheet takes `12.5` or `3/4` for a date, but never writes a date so.
  if (/^\d+[-./]\d+$/.test(text)) return [];
  const exported = momentsOf(value).filter(({ order }) => order !== "ydm");
  return momentsOf(text)
    .filter(({ order, year }) => order !== "ydm" || (text.startsWith(`${year}/`) && !/^\d{4}/.test(value)))
    .flatMap((a) => exported.filter((b) => isSameDay(a, b)).map((b): [Moment, Moment] => [a, b]))
    .filter(([a, b]) => (a.zone ?? b.zone) === b.zone);
}

/** A spreadsheet adds the first day to a month, and the current year to a day. */
function isSameDay(saved: Moment, exported: Moment): boolean {
  if (saved.month !== exported.month || (saved.day ?? 0) !== (exported.day ?? (saved.day && 1) ?? 0))
    return false;
  // It leaves the numbers of `03/02/24` in place, so `02/03/24` is an edit.
  const isOpen = ({ order, year = "" }: Moment): boolean =>
    order !== undefined && !(order.startsWith("y") && year.length === 4);
  if (isOpen(saved) && isOpen(exported) && saved.order !== exported.order) return false;
  if (saved.year === undefined || exported.year === undefined) return exported.year === undefined;
  const modulus = saved.year.length === 4 && exported.year.length === 4 ? 10_000 : 100;
  return Number(saved.year) % modulus === Number(exported.year) % modulus;
}

/** Whether the cell is what a spreadsheet with decimal commas makes of a fraction: `125` of `0.125`. */
export function lacksPoint(text: string, value: Json): boolean {
  if (typeof value === "object" || !/^-?\d+\.\d{3,}$/.test(String(value))) return false;
  return Number(amountOf(text)?.comma) === Number(String(value).replace(".", ""));
}

/** Yields the usual values that `text` may be a spelling of, for a mark to recognize when the store has another by now. */
export function* originalsOf(text: string): Generator<Json> {
  yield* [text, `'${text}`, text.replaceAll("\r\n", "\n")];
  const truth = truthOf(text);
  if (truth !== undefined)
    yield* [truth, String(truth), truth ? "True" : "False", String(truth).toUpperCase()];
  const amount = amountOf(text);
  if (amount !== undefined)
    for (const decimal of decimalsOf(amount)) yield* numberForms(decimal, amount.unit);
  for (const moment of momentsOf(text)) yield* momentForms(moment).filter((form) => spells(text, form));
}

function* numberForms(decimal: Decimal, unit: string): Generator<Json> {
  const number = Number(decimal);
  if (!Number.isFinite(number)) return;
  yield* [number, String(number), `+${number}`, number.toFixed(1), number.toFixed(2), number.toFixed(3)];
  if (unit === "%") yield `${Number((number * 100).toPrecision(EXACT_DIGIT_COUNT))}%`;
  else if (unit !== "") yield* [unit + number, `${number} ${unit}`];
  if (!Number.isSafeInteger(number)) return yield* longerNumbers(number);
  yield* [number / 1000, (number / 1000).toFixed(3), String(number).replace(/\B(?=(\d{3})+$)/g, ",")];
  for (let length = String(number).length + 1; length <= CODE_LENGTH_MAX; length++)
    yield String(number).padStart(length, "0");
}

/** Returns the doubles that have the same first 15 digits, such as the result of `0.1 + 0.2` for 0.3. */
function longerNumbers(number: number): Set<number> {
  const [digits, exponent] = number.toExponential(EXACT_DIGIT_COUNT + 1).split("e");
  const whole = BigInt(digits!.replace(".", ""));
  const power = Number(exponent) - EXACT_DIGIT_COUNT - 1;
  return new Set(Array.from({ length: 121 }, (_, at) => Number(`${whole + BigInt(at - 60)}e${power}`)));
}

function momentForms(moment: Moment): string[] {
  const { year = "" } = moment;
  if (isTimeOfDay(moment)) return TIME_FORMS.map((form) => formatMoment(moment, form));
  if (!isDate(moment)) return [];
  const years = year.length === 4 ? [year] : [`20${year}`, `19${year}`];
  const forms = [...ISO_FORMS, ...LOCAL_FORMS];
  return years.flatMap((full) => forms.map((form) => formatMoment({ ...moment, year: full }, form)));
}
