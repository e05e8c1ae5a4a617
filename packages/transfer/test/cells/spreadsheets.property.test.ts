/** Imitated spreadsheets save random columns. No wrong value is stored, and the named options resolve every refusal. */
import { seededRandom, type RandomNumber } from "@lattice/testkit";
import { expect, test } from "vitest";
import { effort, SEED } from "../../../../test/harness/effort.ts";
import { exported, readExport, readForeign, type Choices, type Result } from "./columns.ts";

type Value = string | number | boolean;

interface Sheet {
  readonly locale: string;
  readonly decimal: "point" | "comma";
  readonly dateOrder: "dmy" | "mdy";
  readonly truths: readonly string[];
  readonly number: Intl.NumberFormat;
  readonly date: Intl.DateTimeFormat;
  readonly time: Intl.DateTimeFormat;
  readonly delimiter: string;
}

const COUNTRIES = [
  { locale: "en-US", decimal: "point", dateOrder: "mdy", truths: ["FALSE", "TRUE"] },
  { locale: "en-GB", decimal: "point", dateOrder: "dmy", truths: ["FALSE", "TRUE"] },
  { locale: "de-DE", decimal: "comma", dateOrder: "dmy", truths: ["FALSCH", "WAHR"] },
  { locale: "fr-FR", decimal: "comma", dateOrder: "dmy", truths: ["FAUX", "VRAI"] },
] as const;
const COLUMN_COUNT = effort(600, 10_000);

const pick = <Item>(random: RandomNumber, items: readonly Item[]): Item => items[random(items.length)]!;
const whole = (random: RandomNumber): number => random(pick(random, [100, 20_000, 3_000_000])) - 20;
const moment = (random: RandomNumber): string =>
  new Date(Date.UTC(1950 + random(100), random(12), 1 + random(28), random(24), random(60))).toISOString();

const KINDS: Readonly<Record<string, (random: RandomNumber) => Value>> = {
  count: whole,
  price: (random) => whole(random) / pick(random, [1, 10, 100]),
  weight: (random) => random(5000) / 1000,
  paid: (random) => random(2) === 0,
  day: (random) => moment(random).slice(0, 10),
  stamp: (random) => moment(random).slice(0, 19),
  time: (random) => moment(random).slice(11, 16),
  code: (random) => String(random(30_000)).padStart(5, "0"),
  name: (random) => pick(random, ["Tea", "Jam, red", "Éclair", "Why?"]),
};

function sheetsWith(format: Intl.NumberFormatOptions): Sheet[] {
  return COUNTRIES.flatMap((country) =>
    (["2-digit", "numeric"] as const).flatMap((year) =>
      [",", ";"].map((delimiter) => ({
        ...country,
        delimiter,
        number: new Intl.NumberFormat(country.locale, format),
        date: new Intl.DateTimeFormat(country.locale, {
          year,
          month: "2-digit",
          day: "2-digit",
          timeZone: "UTC",
        }),
        time: new Intl.DateTimeFormat(country.locale, { timeStyle: "medium", timeZone: "UTC" }),
      })),
    ),
  );
}

const EXACT = [...sheetsWith({ useGrouping: false }), ...sheetsWith({})];
const ROUNDING = [
  ...sheetsWith({ maximumFractionDigits: 0 }),
  ...sheetsWith({ style: "currency", currency: "EUR" }),
];

/** Returns the cell of a value that the sheet has understood. */
function typed(value: Value, sheet: Sheet): string {
  if (typeof value === "boolean") return sheet.truths[Number(value)]!;
  if (typeof value === "number") return sheet.number.format(value);
  if (/^\d\d:/.test(value)) return sheet.time.format(new Date(`2000-01-01T${value}Z`));
  if (!/^\d{4}-/.test(value)) return value;
  const date = new Date(`${value}Z`);
  return sheet.date.format(date) + (value.includes("T") ? ` ${sheet.time.format(date)}` : "");
}

/** With decimal commas, `12.5` stays a text, and a German sheet takes the point of `0.125` for a separator of groups. */
function untouched(value: Value, sheet: Sheet): string {
  const { text } = exported(value);
  if (!/^-?[\d.]+$/.test(text)) return typed(value, sheet);
  if (sheet.decimal === "point" || !text.includes(".")) return typed(Number(text), sheet);
  return sheet.locale === "de-DE" && /\.\d{3}$/.test(text)
    ? typed(Number(text.replace(".", "")), sheet)
    : text;
}

/** Values with the same digits may have the same cell: 1234 and 1.234, or the 3rd of April and the 4th of March. */
function digitsOf(value: Value): string {
  return String(value)
    .replace(/^\d\d(?=\d\d-)|[-.0]/g, "")
    .split("")
    .toSorted()
    .join("");
}

/** Adds the options that the faults name, with the values that are true of the sheet. */
function resolved(read: (choices: Choices) => Result, { decimal, dateOrder, delimiter }: Sheet): Result {
  const truth = Object.entries({ decimal, dateOrder, yearsFrom: 1950, converted: "keep" });
  const { faults } = read({ delimiter });
  return read({ delimiter, ...Object.fromEntries(truth.filter(([name]) => faults.includes(`<${name} `))) });
}

function* columns(
  sheets: readonly Sheet[],
): Generator<{ kind: string; sheet: Sheet; draw: () => Value; shown: Value[]; random: RandomNumber }> {
  const random = seededRandom(SEED);
  for (let count = 0; count < COLUMN_COUNT; count++) {
    const kind = pick(random, Object.keys(KINDS));
    const draw = (): Value => KINDS[kind]!(random);
    yield {
      kind,
      sheet: pick(random, sheets),
      draw,
      shown: Array.from({ length: 1 + random(6) }, draw),
      random,
    };
  }
}

test("an untouched export needs no option and changes nothing, whatever the store has by now", () => {
  for (const { sheet, draw, shown, random } of columns(EXACT)) {
    const texts = shown.map((value) => untouched(value, sheet));
    const stored = shown.map((value) => pick(random, [value, value, draw(), undefined]));
    const { values, faults } = readExport(shown, texts, { stored, delimiter: sheet.delimiter });
    expect({ shown, texts, values, faults }).toEqual({ shown, texts, values: stored, faults: "" });
  }
});

test("a format that rounds changes nothing", () => {
  for (const { sheet, shown } of columns(ROUNDING)) {
    const texts = shown.map((value) => untouched(value, sheet));
    const { values, faults } = resolved((choices) => readExport(shown, texts, choices), sheet);
    expect({ texts, values, faults }).toEqual({ texts, values: shown, faults: "" });
  }
});

test("an edit is stored as it is meant, unless it may be the exported value", () => {
  for (const { sheet, draw, shown, random } of columns(EXACT)) {
    const meant = shown.map((value) => (random(3) === 0 ? draw() : value));
    const texts = meant.map((value, at) => (value === shown[at] ? untouched : typed)(value, sheet));
    const { values, faults, notes } = resolved((choices) => readExport(shown, texts, choices), sheet);
    const mayStay = (at: number): boolean =>
      values[at] === shown[at] &&
      (notes.includes("leaves out") || digitsOf(meant[at]!) === digitsOf(shown[at]!));
    const expected = meant.map((value, at) => (mayStay(at) ? shown[at] : value));
    expect({ shown, texts, values, faults }).toEqual({ shown, texts, values: expected, faults: "" });
  }
});

test("a new column of another program has the right values, or stays as written with a note", () => {
  for (const { kind, sheet, shown } of columns(EXACT)) {
    if (kind === "time" || kind === "code") continue;
    const texts = shown.map((value) => typed(value, sheet));
    const { values, faults, notes } = resolved((choices) => readForeign(texts, choices), sheet);
    expect({ texts, values, faults }).toEqual({
      texts,
      values: notes.includes("stays text") ? texts : shown,
      faults: "",
    });
  }
});
