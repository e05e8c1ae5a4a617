/**
 * Gives ids to the lines of an imported file that have none, so that importing the file again, or a longer version of
 * it, does not add the same rows twice. Think of a bank statement that repeats last week's payments.
 *
 * A line gets the first of these rows that exists, or else a new one:
 *
 *   1. the row that this very line of this very file has made, which has an *id by place*
 *   2. a row that an equal line of any file has made
 *   3. a row with the line's values
 *
 * Each row takes one line, so two equal lines stay two rows. The first two rules read only the id, so they still match
 * after somebody edits the row:
 *
 *   id of a new row   "r" ‖ a number that keeps the rows in order [8] ‖ hash of the line [13]
 *   id by place       hash of file and table [13] ‖ number of the line [9]
 *
 * Lengths are in characters. `--add-all` makes ids by place, and releases 0.3 and 0.4 made no others. In a table where
 * only a row's author may change it, each id starts with that person's prefix.
 */
import { hash } from "node:crypto";
import { withDecimalPoint } from "../csv/decimal-commas.ts";
import type { Fields } from "../entry-fields.ts";
import { digitsOf } from "../read-json-lines.ts";
import { dateKeys, isMoment } from "./spelling/moments.ts";
import { fieldOf, isField, type RowLine } from "./row-lines.ts";
import type { Table } from "./table.ts";

const NEW_ROW_ID = /^r(\d{8})([0-9a-f]{13})$/;

/** The hashes of a line. Only they are kept, so that a large file fits into memory. */
export interface LineFingerprint {
  readonly line: number;
  /** A hash of the cells as the file spells them, which no flag changes. */
  readonly written: string;
  /** The values that the import has read from those cells. */
  readonly values: Values;
}

interface Values {
  /** A hash of the fields without their dates, which a spreadsheet spells in its own way. */
  readonly digest: string;
  readonly dates: readonly string[];
}

interface FileFacts {
  /** A hash of the whole file. */
  readonly digest: string;
  /** The ids that lines of the file state. Those rows are not free for lines without an id. */
  readonly named: ReadonlySet<string>;
  /** The fields that the lines have. Other fields of a row are not compared. */
  readonly names: readonly string[];
  /** Whether `--add-all` is given. Then only the same line of the same file finds a row again. */
  readonly appends: boolean;
}

interface Pairing {
  readonly fingerprints: readonly LineFingerprint[];
  /** The ids of the rows that no line has taken yet. */
  readonly free: Set<string>;
  /** The row that each line has taken, by the line's number. */
  readonly ids: Map<number, string>;
}

/** The `added` columns are new to the table, so its rows cannot have their values, and they are not compared. */
export function fingerprintOf({ line, written, fields }: RowLine, added: readonly string[]): LineFingerprint {
  const names = Object.keys(fields).filter((name) => !added.includes(name));
  return { line, written: hashOf(pairsOf(written, Object.keys(written))), values: valuesOf(fields, names) };
}

/** Returns the id for each line, by the line's number: that of a row of the table, or a new one. */
export async function matchLines(
  fingerprints: readonly LineFingerprint[],
  table: Table,
  { digest, named, names, appends }: FileFacts,
): Promise<Map<number, string>> {
  // This saves loading the table.
  if (fingerprints.length === 0) return new Map();
  const rows = await table.rows();
  const ownPrefix = await table.ownPrefix();
  const placePrefix = ownPrefix + shortHash(`${digest} ${table.name}`);
  const idByPlace = ({ line }: LineFingerprint): string => placePrefix + String(line).padStart(9, "0");
  if (appends) return new Map(fingerprints.map((fingerprint) => [fingerprint.line, idByPlace(fingerprint)]));

  // Each round pairs only the lines and rows that are left, from the surest sign to the weakest. The rows of other
  // authors are never free, because two people's equal lines are separate rows.
  const free = new Set(rows.keys().filter((id) => id.startsWith(ownPrefix) && !named.has(id)));
  const pairing = { fingerprints, free, ids: new Map<number, string>() };
  pairEqual(pairing, { ofLine: idByPlace, ofRow: (id) => id });
  pairEqual(pairing, { ofLine: ({ written }) => written, ofRow: (id) => decodeId(id, ownPrefix)?.lineHash });
  pairByValues(pairing, new Map(Array.from(free, (id) => [id, valuesOf(rows.get(id)!, names)])));

  const { ids } = pairing;
  // New rows are numbered after all others, including those that this file's lines with ids will create.
  let lastNumber = [...rows.keys(), ...named].reduce(
    (last, id) => Math.max(last, decodeId(id, ownPrefix)?.number ?? 0),
    0,
  );
  for (const { line, written } of fingerprints) {
    if (ids.has(line)) continue;
    lastNumber++;
    ids.set(line, `${ownPrefix}r${String(lastNumber).padStart(8, "0")}${written}`);
  }
  return ids;
}

/** Returns undefined for an id of another form. */
function decodeId(id: string, prefix: string): { number: number; lineHash: string } | undefined {
  const match = NEW_ROW_ID.exec(id.slice(prefix.length));
  return match === null ? undefined : { number: Number(match[1]), lineHash: match[2]! };
}

/**
 * Pairs lines and rows with equal values. The first round takes dates as they are spelled, and the second by their
 * meaning. The file and the table each have their own order of day and month.
 */
function pairByValues(pairing: Pairing, valuesById: ReadonlyMap<string, Values>): void {
  pairEqual(pairing, { ofLine: ({ values }) => keyOf(values), ofRow: (id) => keyOf(valuesById.get(id)!) });

  const dateInFile = dateKeys(pairing.fingerprints.flatMap(({ values }) => values.dates));
  const dateInTable = dateKeys([...valuesById.values()].flatMap(({ dates }) => dates));
  pairEqual(pairing, {
    ofLine: ({ values }) => keyOf(values, dateInFile),
    ofRow: (id) => keyOf(valuesById.get(id)!, dateInTable),
  });
}

/** Gives each line without a row the first free row that has the same key. */
function pairEqual(
  { fingerprints, free, ids }: Pairing,
  keys: { ofLine: (fingerprint: LineFingerprint) => string; ofRow: (id: string) => string | undefined },
): void {
  // The rows are reversed, so that `pop` takes them in the order of the table.
  const rowsByKey = Map.groupBy([...free].toReversed(), keys.ofRow);
  for (const fingerprint of fingerprints) {
    if (ids.has(fingerprint.line)) continue;
    const id = rowsByKey.get(keys.ofLine(fingerprint))?.pop();
    if (id === undefined) continue;
    free.delete(id);
    ids.set(fingerprint.line, id);
  }
}

function valuesOf(fields: Fields, names: readonly string[]): Values {
  const isDate = (value: unknown): value is string => typeof value === "string" && isMoment(value);
  const pairs = pairsOf(fields, names);
  return {
    // A date leaves only its field's name in the hash, so that `keyOf` can add it in either form.
    digest: hashOf(pairs.map(([name, value]) => (isDate(value) ? [name] : [name, value]))),
    dates: pairs.map(([, value]) => value).filter(isDate),
  };
}

/** By default, the dates stay as they are spelled. */
function keyOf({ digest, dates }: Values, keyOfDate: (text: string) => string = String): string {
  return [digest, ...dates.map(keyOfDate)].join("\n");
}

/**
 * Returns the names and values of the fields that are set, sorted, so that the order of the columns does not
 * matter.
 */
function pairsOf(fields: Fields, names: readonly string[]): [string, unknown][] {
  return names
    .filter((name) => isField(name) && fieldOf(fields, name) !== undefined)
    .toSorted()
    .map((name) => [name, fields[name]]);
}

/** Stored ids contain this hash, so neither it nor the shape of its input may change. */
function hashOf(pairs: readonly unknown[]): string {
  return shortHash(
    JSON.stringify(pairs, (_name, value: unknown) => {
      // The first import may turn decimal commas into points in a column that stays text, while later imports leave
      // that column as written. So the hash always uses points. It also ignores spaces around a text, and how Unicode
      // encodes its accents.
      if (typeof value === "string")
        return (value.includes(",") ? withDecimalPoint(value) : value).trim().normalize();
      // JSON Lines keeps the digits of a number, and `3.50` there must match 3.5 in the table.
      return digitsOf(value) === undefined ? value : Number(digitsOf(value));
    }),
  );
}

function shortHash(text: string): string {
  return hash("sha256", text).slice(0, 13);
}
