/** A model of how LibreOffice Calc reads and writes the cells of our stories. libreoffice.soak.test.ts compares the two. */
import { csvLine, readRecords } from "@lattice/transfer";
import type { Format, Locale, OpenedExport, Sitting, Spreadsheet } from "./sitting.ts";

interface Day {
  readonly year: string;
  readonly month: string;
  readonly day: string;
  readonly isIso: boolean;
}

type Value = string | number | Day;

export const modelSheet: Spreadsheet = async (exports) => exports.map(save);

export function cellsOf(csv: string, delimiter: string): string[][] {
  const rows: string[][] = [];
  readRecords(csv.replace(/^\ufeff/, ""), { delimiter, isPadded: false }, ({ cells }) =>
    rows.push([...cells]),
  );
  return rows;
}

function save({ csv, sitting }: OpenedExport): string {
  const { locale, formats, delimiter } = sitting;
  const rows = cellsOf(csv, ",").map((cells) => cells.map((cell) => valueOf(cell, sitting)));
  for (const { row, column, text } of sitting.typed) {
    const cells = (rows[row] ??= rows[0]!.map(() => ""));
    cells[column] = valueTypedOver(cells[column]!, text, locale);
  }
  const textsOf = (values: Value[]): string[] =>
    values.map((value, at) => textOf(value, locale, formats.get(at)));
  return rows.map((values) => csvLine(textsOf(values), delimiter)).join("");
}

/** A cell keeps its format. A text that could have been a value has got the format for texts. */
function valueTypedOver(before: Value, text: string, locale: Locale): Value {
  const typing = { locale, detectsDates: true };
  if (typeof before === "string" && valueOf(before, typing) !== before) return text;
  const value = valueOf(text, typing);
  return typeof value === "object" && typeof before === "object" ? { ...value, isIso: before.isIso } : value;
}

function valueOf(text: string, { locale, detectsDates }: Pick<Sitting, "locale" | "detectsDates">): Value {
  const { decimal, group, order, dateMarks } = locale;
  // In German, this makes 125 of `0.125`, and leaves `12.5` a text.
  if (new RegExp(`^-?\\d+([${group}]\\d{3})*([${decimal}]\\d+)?$`).test(text))
    return Number(text.replaceAll(group, "").replace(",", "."));

  const iso = /^(\d{4})-(\d\d)-(\d\d)$/.exec(text);
  if (iso !== null) return { year: iso[1]!, month: iso[2]!, day: iso[3]!, isIso: true };
  if (!detectsDates) return text;
  if (/^(true|false)$/.test(text) && decimal === ".") return text.toUpperCase();

  const date = new RegExp(`^(\\d\\d?)[${dateMarks}](\\d\\d?)[${dateMarks}](\\d+)$`).exec(text);
  if (date === null) return text;
  const [day, month] = (order === "dmy" ? [date[1]!, date[2]!] : [date[2]!, date[1]!]).map((number) =>
    number.padStart(2, "0"),
  );
  return Number(month) > 12
    ? text
    : { year: date[3]!.padStart(4, "20"), month: month!, day: day!, isIso: false };
}

function textOf(value: Value, locale: Locale, format: Format | undefined): string {
  if (typeof value === "string") return value;
  if (typeof value === "number") return numberText(value, locale, format);
  const { year, month, day, isIso } = value;
  if (isIso && format !== "date") return `${year}-${month}-${day}`;
  return [...(locale.order === "dmy" ? [day, month] : [month, day]), year.slice(2)].join(locale.dateMarks[0]);
}

function numberText(
  number: number,
  { decimal, group, currency }: Locale,
  format: Format | undefined,
): string {
  const local = (text: string): string => text.replace(/[.,]/g, (sign) => (sign === "." ? decimal : group));
  const kept = Number(number.toPrecision(15));
  if (format === undefined) {
    if (Math.abs(number) <= Number.MAX_SAFE_INTEGER) return local(String(kept));
    return local(kept.toExponential().replace("e+", "E+0"));
  }
  const count = format === "currency" ? 2 : 0;
  const digits = Math.abs(kept).toLocaleString("en", {
    minimumFractionDigits: count,
    maximumFractionDigits: count,
  });
  return (number < 0 ? "-" : "") + (format === "currency" ? currency : "#").replace("#", () => local(digits));
}
