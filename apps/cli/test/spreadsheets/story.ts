/** Makes up a table, what a person does with its export, and what others change in the table meanwhile. */
import type { RandomNumber } from "@lattice/testkit";
import { LOCALES, type Format, type Locale, type Sitting } from "./sitting.ts";

type Value = string | number | boolean;
export type Row = Readonly<Record<string, Value>>;

/** `row` is the index in the story's rows. One past the last is a line that the person adds. */
export interface Edit {
  readonly row: number;
  readonly field: string;
  /** Undefined empties the cell. */
  readonly value: Value | undefined;
  /** Whether the store has plain text here, so that the cell may also be stored as the sheet has saved it. */
  readonly isText?: boolean;
  /** The same day in each form that a column of mixed dates has. */
  readonly forms?: readonly string[];
}

export interface Story {
  /** Their ids are in the order of an export, and so are the names of their fields. */
  readonly rows: readonly Row[];
  readonly sitting: Sitting;
  /** What the person means by the sitting. */
  readonly edits: readonly Edit[];
  readonly concurrent: readonly Edit[];
  /** The flags of each import. */
  readonly flags: readonly string[];
  /** Whether each row is a key, with the one field `value`. */
  readonly isOfKeys?: boolean;
}

interface ColumnKind {
  readonly draw: (random: RandomNumber) => Value;
  /** Replaces `draw` for edits, if a spreadsheet could not hold all its values. */
  readonly drawEdit?: (random: RandomNumber) => Value;
  /** What a person types for the value. The default is the value itself. */
  readonly type?: (value: Value, locale: Locale, random: RandomNumber) => string;
  readonly formats?: readonly Format[];
  /** Dates that are not in ISO 8601 are plain text. */
  readonly isText?: boolean;
  readonly formsOf?: (value: Value) => string[];
}

export function pick<Item>(random: RandomNumber, items: readonly Item[]): Item {
  return items[random(items.length)]!;
}

function whole(random: RandomNumber): number {
  return random(pick(random, [100, 20_000, 3_000_000])) - 20;
}

function price(random: RandomNumber): number {
  return whole(random) / pick(random, [1, 10, 100]);
}

function typeNumber(value: Value, { decimal }: Locale): string {
  return String(value).replace(".", decimal);
}

/** `pattern` has the letters d, m and y, and Y for a year with its century. */
function dateIn(pattern: string): ColumnKind["draw"] {
  return (random) => {
    const year = 24 + random(5);
    const numbers: Record<string, number> = { d: 1 + random(28), m: 1 + random(12), y: year, Y: 2000 + year };
    return pattern.replace(/[dmyY]/g, (letter) => String(numbers[letter]).padStart(2, "0"));
  };
}

/** Half of the time, the person types a date in the way of their country, and not in that of the column. */
function typeDate(pattern: RegExp): NonNullable<ColumnKind["type"]> {
  return (value, { order, dateMarks }, random) => {
    if (random(2) === 0) return String(value);
    const { d, m, y } = pattern.exec(String(value))!.groups!;
    return [...(order === "dmy" ? [d, m] : [m, d]), y].map(Number).join(dateMarks[0]);
  };
}

function formsOfDay(day: Value): string[] {
  return ["$1-$2-$3", "$3.$2.$1", "$1-$2-$3T00:00:00Z"].map((form) =>
    String(day).replace(/(.+)-(.+)-(.+)/, form),
  );
}

const KINDS: Readonly<Record<string, ColumnKind>> = {
  code: {
    draw: (random) => pick(random, ["007", "01234", "A-1", "1.10", "12000"]),
    drawEdit: (random) => `${20_000 + random(999)}`,
  },
  count: { draw: whole, type: typeNumber, formats: ["thousands", "currency"] },
  day: { draw: dateIn("Y-m-d"), type: typeDate(/(?<y>.+)-(?<m>.+)-(?<d>.+)/), formats: ["date"] },
  dotted: { draw: dateIn("d.m.y"), type: typeDate(/(?<d>.+)\.(?<m>.+)\.(?<y>.+)/), isText: true },
  english: { draw: dateIn("d/m/Y"), isText: true },
  huge: {
    draw: (random) => 1.234_567_890_123_456_7e19 * (1 + random(8)),
    drawEdit: whole,
    formats: ["thousands"],
  },
  mixed: {
    draw: (random) => pick(random, formsOfDay(dateIn("Y-m-d")(random))),
    drawEdit: dateIn("Y-m-d"),
    type: typeDate(/(?<y>.+)-(?<m>.+)-(?<d>.+)/),
    formats: ["date"],
    formsOf: formsOfDay,
    isText: true,
  },
  name: { draw: (random) => pick(random, ["Tea", "Jam, red", "Éclair", "No; never"]) },
  paid: { draw: (random) => random(2) === 0 },
  price: { draw: price, type: typeNumber, formats: ["currency"] },
  rate: {
    draw: (random) => (1 + random(90)) / 7,
    drawEdit: (random) => 20 + random(9),
    formats: ["currency"],
  },
  usa: { draw: dateIn("m/d/Y"), isText: true },
  weight: { draw: (random) => random(5000) / 1000, type: typeNumber },
};

/** Whether a format may show the old value as the new one. No import can tell that from an edit. */
function mayShow(before: Value | undefined, value: Value | undefined): boolean {
  if (typeof before !== "number") return value === before;
  return value === before || [0, 1, 2].some((count) => value === Number(before.toFixed(count)));
}

/** The person only opens and saves the file. */
export function withoutEdits(story: Story): Story {
  return { ...story, edits: [], sitting: { ...story.sitting, typed: [], formats: new Map() } };
}

/** A script writes each value as the table has it, and has no formats. Only the delimiter of its sitting counts. */
export function drawScriptStory(random: RandomNumber): Story {
  const story = drawStory(random, LOCALES[0]!);
  const { sitting, edits } = story;
  const typed = sitting.typed.map((cell, at) => ({ ...cell, text: String(edits[at]!.value ?? "") }));
  return { ...story, sitting: { ...sitting, typed, delimiter: pick(random, [",", "\t"] as const) } };
}

/** Each cell of a small table becomes a key, so the one column of values may mix all kinds. */
export function drawKeyStory(random: RandomNumber, locale: Locale): Story {
  const drawn = Array.from({ length: 1 + random(2) }, () => pick(random, Object.keys(KINDS)));
  const fields = [...new Set(drawn)].toSorted();
  const table = storyOf(random, locale, { fields, rowCountMax: 8 });
  const idOf = (row: number, field: string): string => `r${10 + row}/${field}`;
  const rows = table.rows.flatMap((row, at) =>
    fields.flatMap((field) => (field in row ? { id: idOf(at, field), value: String(row[field]) } : [])),
  );
  const ids = [
    ...new Set([...rows.map(({ id }) => id), ...table.edits.map(({ row, field }) => idOf(row, field))]),
  ];
  const ofKey = ({ row, field, value = "", forms = [] }: Edit): Edit => ({
    row: ids.indexOf(idOf(row, field)),
    field: "value",
    value: String(value),
    isText: true,
    forms,
  });
  const newKeys = ids.map((value, row) => ({ row, field: "id", value })).slice(rows.length);
  const edits = table.edits.map(ofKey);
  const typed = [
    ...newKeys.map(({ row, value }) => ({ row: 1 + row, column: 0, text: value })),
    ...table.sitting.typed.map(({ text }, at) => ({ row: 1 + edits[at]!.row, column: 1, text })),
  ];
  const formats = fields.length === 1 ? table.sitting.formats : new Map();
  return {
    rows,
    sitting: { ...table.sitting, typed, formats },
    edits: [...newKeys, ...edits],
    concurrent: table.concurrent.map(ofKey).filter(({ row }) => row in rows),
    flags: [],
    isOfKeys: true,
  };
}

export function drawStory(random: RandomNumber, locale: Locale): Story {
  const fields = Object.keys(KINDS).filter((field) => field === "name" || random(3) === 0);
  return storyOf(random, locale, { fields, rowCountMax: 12 });
}

function storyOf(
  random: RandomNumber,
  locale: Locale,
  { fields, rowCountMax }: { fields: readonly string[]; rowCountMax: number },
): Story {
  const rows = Array.from({ length: 1 + random(rowCountMax) }, (_, at): Row => {
    const filled = fields.filter(() => at === 0 || random(10) > 0);
    return {
      id: `r${10 + at}`,
      ...Object.fromEntries(filled.map((field) => [field, KINDS[field]!.draw(random)])),
    };
  });
  const drawEdits = (row: number, isEdited: () => boolean): Edit[] =>
    fields.filter(isEdited).map((field) => {
      const { draw, drawEdit = draw, isText = false, formsOf } = KINDS[field]!;
      const value = drawEdit(random);
      return { row, field, value, isText, forms: formsOf?.(value) ?? [] };
    });

  const changes = rows.flatMap((_row, at) => drawEdits(at, () => random(8) === 0));
  const edits = [
    ...changes.map((edit) => (random(10) === 0 ? { ...edit, value: undefined } : edit)),
    ...(random(3) === 0 ? drawEdits(rows.length, () => true) : []),
  ].filter(({ row, field, value }) => !mayShow(rows[row]?.[field], value));
  const typed = edits.map(({ row, field, value }) => ({
    row: 1 + row,
    column: 1 + fields.indexOf(field),
    text: value === undefined ? "" : (KINDS[field]!.type?.(value, locale, random) ?? String(value)),
  }));
  const formats = new Map(
    fields.flatMap((field, at) => {
      const { formats: possible } = KINDS[field]!;
      return possible !== undefined && random(2) === 0 ? [[1 + at, pick(random, possible)] as const] : [];
    }),
  );
  const sitting = {
    locale,
    detectsDates: random(2) === 0,
    formats,
    typed,
    delimiter: pick(random, [",", ";", "\t"] as const),
  };
  return {
    rows,
    sitting,
    edits,
    concurrent: rows.flatMap((_row, at) => drawEdits(at, () => random(10) === 0)),
    flags: fields
      .filter((field) => typeof rows[0]![field] === "string" && random(4) === 0)
      .flatMap((field) => ["--text", field]),
  };
}
