/** The tables and fields that rows have now, from the index of counts. Core; no I/O. */
import { readSeqBe, utf8 } from "@lattice/model";
import type { StateReader } from "@lattice/store";
import type { Field } from "../gen/lattice/rows/v1/rows.ts";
import { NAME_COUNT_MAX } from "../limits.ts";
import { rangeUnder, CELLS, NO_BYTES, rowNameOf, SEEN_FIELD } from "./keys.ts";
import { decodeUtf8 } from "../utf8.ts";

export const COUNTS = "counts";
/** Counts the ids with letters from U+D800 on. Keys sort those in another order than queries do. */
export const WIDE_IDS = "$wide";

/** A table whose rows are all deleted is still known. */
export function isKnownTable(read: StateReader, table: string): boolean {
  const [first] = read.table(CELLS).range({ ...rangeUnder(table), limit: 1 });
  return first !== undefined;
}

export function rowCount(read: StateReader, table: string): number {
  return readSeqBe(read.table(COUNTS).get(utf8(`${table}\0id\0string`)) ?? NO_BYTES);
}

/** Returns the number of rows for each kind that the field has. */
export function kindsOf(read: StateReader, table: string, field: string): Map<string, number> {
  const range = rangeUnder(`${table}\0${field}`);
  return new Map(
    Array.from(read.table(COUNTS).range(range), ([key, count]) => [
      decodeUtf8(key, range.gte.length),
      readSeqBe(count),
    ]),
  );
}

export function fieldsOf(read: StateReader, table: string): Field[] {
  return Array.from(
    read.table(COUNTS).range({ ...rangeUnder(table), limit: NAME_COUNT_MAX }),
    ([key, count]) => {
      const [, name = "", kind = ""] = decodeUtf8(key).split("\0");
      return { name, kind, count: readSeqBe(count) };
    },
  ).filter(
    ({ name, kind }) => name !== "id" && name !== WIDE_IDS && !(name === SEEN_FIELD && kind === "set"),
  );
}

export function tableNames(read: StateReader, prefix = ""): string[] {
  const names: string[] = [];
  for (let gte = utf8(prefix || "\0"); names.length < NAME_COUNT_MAX;) {
    const [first] = read.table(COUNTS).range({ gte, limit: 1 });
    const name = first && rowNameOf(decodeUtf8(first[0])).table;
    if (name === undefined || !name.startsWith(prefix)) break;
    names.push(name);
    gte = rangeUnder(name).lt;
  }
  return names;
}
