/** Gives values to the cells of a column that say something new. The store's values, or else all these cells, decide their type. */
import type { ImportOptions } from "../options.ts";
import { quoted } from "../quote.ts";
import type { Json } from "../row.ts";
import { amountOf, decimalsOf, isExact, type Amount } from "./amounts.ts";
import { Unreadable, type Cell, type Column } from "./column.ts";
import { isError } from "./damage.ts";
import { DateColumn, timeOfDay } from "./date-column.ts";
import { isTextHint, valueOfExported } from "./export-cells.ts";
import { jsonOfText, unquoted } from "./json.ts";
import { isIso } from "./moments.ts";
import { doubtAboutNumbers, mixedUnits, NumberColumn } from "./number-column.ts";
import { truthOf } from "./readings.ts";

/** "values" are numbers, truth values and JSON. "mixed" columns have text too, and "exported" ones are as `$kinds` says. */
type ColumnType = "text" | "dates" | "values" | "mixed" | "exported";

const UNREADABLE_FIGURE = "is not a number; correct it in the file";

export class EditReader {
  readonly notes: string[] = [];
  readonly #column: Column;
  readonly #options: ImportOptions;
  /** The filled cells that are not as exported, without spaces around them. */
  readonly #texts: readonly string[];
  readonly #declared: "text" | "number" | undefined;
  readonly #type: ColumnType;
  /** A stored date whose form the others get. One with a time shows more of it. */
  readonly #model: string | undefined;
  #numberColumn: NumberColumn | undefined;
  #dateColumn: DateColumn | undefined;
  #units: readonly string[] | undefined;

  constructor(cells: readonly Cell[], column: Column, options: ImportOptions) {
    this.#column = column;
    this.#options = options;
    this.#texts = cells.map(({ text }) => text.trim()).filter((text) => text !== "");
    this.#declared = declaredType(column, options);
    const dates = column.sample.filter(isIso);
    this.#model = dates.find((date) => date.includes(":")) ?? dates[0];
    this.#type = this.#typeOf(cells);
  }

  get #numbers(): NumberColumn {
    return (this.#numberColumn ??= new NumberColumn(this.#texts, this.#column, this.#options));
  }

  get #dates(): DateColumn {
    return (this.#dateColumn ??= new DateColumn(this.#texts, this.#options));
  }

  read(cell: Cell): Json | undefined | Unreadable {
    const { text, hint } = cell;
    if (text === "" && this.#column.isText) return "";
    if (text === "" || this.#type === "exported") return valueOfExported(text, hint);
    return this.#isText(cell) ? this.#textOf(cell) : this.#valueOf(text);
  }

  #isText({ hint, stored }: Cell): boolean {
    if (this.#type === "text" || this.#type === "dates") return true;
    if (this.#declared === "number") return false;
    return isTextHint(hint) || hint === "text" || (this.#type === "mixed" && typeof stored === "string");
  }

  #textOf({ text, hint, stored }: Cell): string | Unreadable {
    const written = this.#column.isText || hint === undefined || isTextHint(hint) ? text : unquoted(text);
    if (this.#declared === "text") return written;
    // Among other texts, only a row of an export shows that its cell is a date.
    const own = isIso(stored) && (hint !== undefined || this.#type === "dates") ? stored : undefined;
    if (own === undefined && this.#type !== "dates") return written;
    // A spreadsheet adds seconds to a time, and midnight to a day. Other ISO 8601 stays as written.
    const isPadded = own !== undefined && hint !== undefined && /(^| )[\d:]{5}:00$/.test(text);
    if (!isPadded && isIso(text)) return text;
    const model = own ?? this.#model;
    const isTime = model !== undefined && !model.includes("-");
    return (isTime ? timeOfDay(text, model) : this.#dates.read(text.trim(), model)) ?? written;
  }

  #valueOf(written: string): Json | undefined | Unreadable {
    const text = written.trim();
    if (text === "") return undefined;
    const isStrict = this.#type !== "mixed";
    const amount = amountOf(text);
    const json = amount === undefined || this.#options.decimal === "keep" ? jsonOfText(text) : undefined;
    if (json !== undefined) return json;
    if (amount !== undefined && (isStrict || !/^(\+|0\d)/.test(text))) return this.#numberOf(amount);
    const truth = isStrict || isSavedTruth(text) ? truthOf(text) : undefined;
    if (truth !== undefined) return truth;
    if (this.#declared === undefined && !(isStrict && hasDigit(text))) return written;
    if (mayHaveValue(text)) return new Unreadable(UNREADABLE_FIGURE);
    return new Unreadable(
      `is not a number; correct it, or leave it out with ${this.#options.nameOption("missing", text)}`,
    );
  }

  #numberOf(amount: Amount): number | Unreadable {
    const units = amount.unit === "" ? [] : (this.#units ??= mixedUnits(this.#texts, false) ?? []);
    if (units.length > 0) return new Unreadable(`cannot be a number, because ${unitsText(units)}`);
    const decimal = this.#numbers.read(amount);
    if (decimal instanceof Unreadable) return decimal;
    if (isExact(decimal)) return Number(decimal) + 0;
    return new Unreadable(`has more digits than a number can hold; ${this.#asText()}`);
  }

  #typeOf(cells: readonly Cell[]): ColumnType {
    const { isText, sample } = this.#column;
    if (isText || this.#declared === "text" || this.#texts.length === 0) return "text";
    if (this.#declared === "number") return "values";
    const kinds = this.#column.kinds.filter((kind) => kind !== "null");
    if (kinds.length === 0) return this.#isPlainExport(cells) ? "exported" : this.#typeOfNew();
    const textKinds = kinds.filter((kind) => kind === "string" || kind === "text");
    if (textKinds.length < kinds.length) return textKinds.length === 0 ? "values" : "mixed";
    const known = sample.length > 0 ? sample : cells.flatMap(({ stored }) => stored ?? []);
    return known.filter(isIso).length > known.length / 2 ? "dates" : "text";
  }

  /** Whether the cells come from the export of another table, and no spreadsheet has respelled their numbers. */
  #isPlainExport(cells: readonly Cell[]): boolean {
    if (!cells.every(({ hint, wasShown }) => hint !== undefined && wasShown === undefined)) return false;
    if (this.#options.decimal !== undefined) return false;
    const texts = cells.filter(({ hint, text }) => hint === null && text !== "").map(({ text }) => text);
    const others = texts.filter((text) => typeof jsonOfText(text) !== "number");
    // Early releases gave no hint to a text such as `1,5`, so one such cell does not prove a spreadsheet.
    if (others.length === 0 || !others.every(amountOf)) return true;
    return this.#column.delimiter !== ";" && others.length === texts.length;
  }

  #typeOfNew(): ColumnType {
    const texts = this.#texts;
    const other = texts.find((text) => !this.#isValue(text));
    if (other !== undefined) return this.#isNewDates() ? "dates" : this.#keepText(this.#doubtAbout(other));
    const doubt = this.#doubt();
    if (doubt !== undefined) return this.#keepText(doubt);
    const spelled = texts.find((text) => /[^-\d.]/.test(text) && amountOf(text) !== undefined);
    if (spelled !== undefined)
      this.#note(`is read as numbers, such as ${quoted(spelled)}; ${this.#asText()}`);
    return "values";
  }

  #isValue(text: string): boolean {
    const amount = this.#options.decimal === "keep" ? undefined : amountOf(text);
    if (amount !== undefined) return isExact(decimalsOf(amount)[0]!);
    return jsonOfText(text) !== undefined || isSavedTruth(text);
  }

  #doubt(): string | undefined {
    const { decimal, nameOption } = this.#options;
    const units = mixedUnits(this.#texts, true);
    if (units !== undefined) return unitsText(units);
    if (decimal === undefined && this.#numbers.hasBothSigns)
      return `it has decimal points and decimal commas; ${nameOption("number", this.#column.name)} reads both`;
    return doubtAboutNumbers(this.#texts, this.#column, this.#options);
  }

  /** A note helps only if the column looks like numbers, except for a few cells. */
  #doubtAbout(other: string): string | undefined {
    const some = this.#texts.slice(0, 1000);
    if (some.filter((text) => this.#isValue(text) && /\d/.test(text)).length < some.length / 2)
      return undefined;
    if (mayHaveValue(other)) return `${quoted(other)} ${UNREADABLE_FIGURE}`;
    const { nameOption } = this.#options;
    return `${quoted(other)} is not a number; if it means no value, add ${nameOption("missing", other)} and ${nameOption("number", this.#column.name)}`;
  }

  #isNewDates(): boolean {
    const [first = ""] = this.#texts;
    if (new DateColumn([], this.#options).read(first) === undefined) return false;
    const distinct = [...new Set(this.#texts)];
    const dates = distinct.map((text) => (isIso(text) ? text : this.#dates.read(text)));
    if (dates.includes(undefined)) return false;
    const at = dates.findIndex((date) => date instanceof Unreadable);
    if (at >= 0) this.#keepText(`${quoted(distinct[at]!)} ${(dates[at] as Unreadable).reason}`);
    return at < 0;
  }

  #keepText(reason: string | undefined): "text" {
    if (reason !== undefined) this.#note(`stays text, because ${reason}`);
    return "text";
  }

  #note(text: string): void {
    this.notes.push(`column ${quoted(this.#column.name)} ${text}`);
  }

  #asText(): string {
    return `${this.#options.nameOption("text", this.#column.name)} keeps it as text`;
  }
}

/** Returns the type that an option gives to the column. */
export function declaredType({ name }: Column, options: ImportOptions): "text" | "number" | undefined {
  const isName = (each: string): boolean => each.trim().toLowerCase() === name.toLowerCase();
  return (["text", "number"] as const).find((type) => options[type]?.some(isName));
}

/** A cell such as `50.` has a value, which the option `missing` would drop. `#DIV/0!` has none. */
function mayHaveValue(text: string): boolean {
  return hasDigit(text) && !isError(text);
}

function hasDigit(text: string): boolean {
  return /\p{Nd}/u.test(text);
}

/** Outside a column of truth values, `faux` or `vero` is an ordinary word. */
function isSavedTruth(text: string): boolean {
  return /^(true|false)$/i.test(text) || (truthOf(text) !== undefined && text === text.toUpperCase());
}

function unitsText(texts: readonly string[]): string {
  return `${texts.map(quoted).join(" and ")} have different units; move the units to a column of their own`;
}
