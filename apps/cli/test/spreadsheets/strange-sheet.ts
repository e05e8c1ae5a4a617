/** A model of a spreadsheet whose respellings the import does not know, and the tables that it may damage. */
import { seededRandom, type RandomNumber } from "@lattice/testkit";
import { SEED } from "../../../../test/harness/effort.ts";
import { csvLine } from "@lattice/transfer";
import { cellsOf } from "./model-sheet.ts";
import type { Locale, OpenedExport, Spreadsheet } from "./sitting.ts";
import { pick, type Edit, type Story } from "./story.ts";

type Respelling = (text: string, random: RandomNumber) => string;

interface FragileKind {
  /** All texts of a field have one shape, so each is an edit of any other. */
  readonly texts: readonly string[];
  readonly respellings: readonly Respelling[];
}

const asError: Respelling = (_text, random) => pick(random, ["#VALUE!", "#WERT!", "########", "Err:502"]);
const asSerial: Respelling = (_text, random) => `${40_000 + random(9000)}${pick(random, ["", ".25", ",5"])}`;
const asDate: Respelling = (_text, random) =>
  pick(random, ["m/d/27", "d. Okt", "2027年m月d日", "2027. m. d.", "d-Nov-27 12:00 AM"])
    .replace(/\bm|m(?=月)/, String(1 + random(12)))
    .replace(/\bd/, String(1 + random(28)));
const withOtherSeparators: Respelling = (text) => text.replace(/\.(?=\d+$)/, ",");
const withFewerDigits: Respelling = (text) => text.replace(/(?<=\.\d\d)\d+/, "");
const withoutHours: Respelling = (text) => text.replace(/^.*?\d\d:(.+\.\d)\d*$/, "$1");
const withoutLetters: Respelling = (text) => text.replace(/[^ -ÿ]/g, "?");
const asMojibake: Respelling = (text) => new TextDecoder("windows-1252").decode(Buffer.from(text));

const OF_VALUES = [asError, asSerial, asDate];
const OF_TIMES = [asError, asSerial, withOtherSeparators, withFewerDigits, withoutHours];

const KINDS: Readonly<Record<string, FragileKind>> = {
  city: { texts: ["Dvořák, Łódź", "支付宝", "Café 東京"], respellings: [withoutLetters, asMojibake] },
  clock: { texts: ["11:46:02.924", "09:15:59.999", "23:01:10.174"], respellings: OF_TIMES },
  code: { texts: ["1234E567", "77E999"], respellings: [asError, () => "1.79769313486232E+308"] },
  due: { texts: ["Dec-25", "Jan-14"], respellings: OF_VALUES },
  gene: { texts: ["SEPT2", "MARCH1"], respellings: OF_VALUES },
  hour: { texts: ["2 PM", "11 AM"], respellings: OF_VALUES },
  local: { texts: ["5. März 2024", "17. Juni 2025"], respellings: OF_VALUES },
  long: { texts: ["Monday, May 5, 2020", "Friday, June 12, 2020"], respellings: OF_VALUES },
  micro: { texts: ["2024-01-31 13:05:09.123456", "2024-03-14 08:00:01.987654"], respellings: OF_TIMES },
  month: { texts: ["Sep 2024", "Oct 2024", "May 2025"], respellings: OF_VALUES },
  cost: { texts: ["$1,200.505", "$3.125"], respellings: [asError, withFewerDigits] },
  rate: { texts: ["12.345%", "7.891%"], respellings: [asError, withFewerDigits] },
  score: { texts: ["3:1", "2:0", "4:4"], respellings: OF_VALUES },
  short: { texts: ["5 févr. 2026", "9 déc. 2025"], respellings: OF_VALUES },
  stamp: { texts: ["2024-01-31T13:05:09.123", "2025-06-20T07:30:44.567"], respellings: OF_TIMES },
  sold: { texts: ["May 5, 2020, 10:10:57 PM", "Jun 9, 2021, 8:01:02 AM"], respellings: OF_VALUES },
  version: { texts: ["1.2.3", "2.0.1", "1.10.4"], respellings: [asError, asSerial] },
};
/** They are in the order of an export. */
const FIELDS = Object.keys(KINDS).toSorted();

/** Returns a table with every fragile text, which nobody edits. */
export function untouchedStory(sitting: Story["sitting"]): Story {
  const rows = [0, 1, 2].map((at) => ({
    id: `r${10 + at}`,
    ...Object.fromEntries(FIELDS.map((field) => [field, KINDS[field]!.texts.at(at - 1)!])),
  }));
  return { rows, sitting, edits: [], concurrent: [], flags: [] };
}

export function drawFragileStory(random: RandomNumber, locale: Locale): Story {
  const fields = FIELDS.filter((field) => field === "city" || random(4) === 0);
  const textOf = (field: string): string => pick(random, KINDS[field]!.texts);
  const rows = Array.from({ length: 1 + random(5) }, (_, at): Record<string, string> => ({
    id: `r${10 + at}`,
    ...Object.fromEntries(fields.map((field) => [field, textOf(field)])),
  }));
  const drawEdits = (): Edit[] =>
    rows.flatMap((_row, row) =>
      fields
        .filter(() => random(6) === 0)
        .map((field) => ({ row, field, value: random(3) === 0 ? "ask Ann" : textOf(field) }))
        .filter(({ field, value }) => value !== rows[row]![field]),
    );
  const edits = drawEdits();
  const typed = edits.map(({ row, field, value }) => ({
    row: 1 + row,
    column: 1 + fields.indexOf(field),
    text: String(value),
  }));
  const delimiter = pick(random, [",", ";"] as const);
  const sitting = { locale, detectsDates: true, formats: new Map(), typed, delimiter };
  return { rows, sitting, edits, concurrent: drawEdits(), flags: [] };
}

/** It respells half of the untouched cells, and saves the typed ones as they are. */
export const strangeSheet: Spreadsheet = async (exports) =>
  exports.map((each, at) => save(each, seededRandom(SEED + at)));

function save({ csv, sitting }: OpenedExport, random: RandomNumber): string {
  const [header, ...lines] = cellsOf(csv, ",");
  const respell = (cell: string, at: number): string => {
    const kind = KINDS[header![at]!];
    return kind === undefined || random(2) === 0 ? cell : pick(random, kind.respellings)(cell, random);
  };
  const rows = [header!, ...lines.map((cells) => cells.map(respell))];
  for (const { row, column, text } of sitting.typed) rows[row]![column] = text;
  return rows.map((cells) => csvLine(cells, sitting.delimiter)).join("");
}
