/**
 * Answers which tables and fields a store has. A node knows no schema, so it goes by the rows that exist now.
 * Core; no I/O.
 *
 * The answers come from the index `counts`, which `apply` keeps current. `0` is a zero byte:
 *
 *   table 0 field 0 kind → u64, big-endian: the number of rows in which the field has this kind
 *
 * A *kind* is a type of content, such as "string" or "set". A count of zero has no entry. Each row also counts once for
 * the field `id`, which gives the size of its table.
 */
import { readSeqBe, utf8 } from "@lattice/model";
import type { StateReader } from "@lattice/store";
import type { Field } from "../gen/lattice/rows/v1/rows.ts";
import { CIRCLE_TABLE_COUNT_MAX, NAME_COUNT_MAX } from "../limits.ts";
import { isCircleTable } from "../names.ts";
import { decodeUtf8 } from "../utf8.ts";
import { CELLS, NO_BYTES, rangeUnder, rowNameOf, SEEN_FIELD } from "./keys.ts";

export const COUNTS = "counts";

/**
 * An id is *wide* if it has a code unit from U+D800 on, as an emoji does. Keys sort by UTF-8 and queries by UTF-16, and
 * the two orders differ only for such ids. So a table without them can be listed in the order of its keys.
 */
export const WIDE_LETTER: RegExp = /[^\0-\ud7ff]/;
/** The field under which the index counts the rows with wide ids. No real field starts with "$". */
export const WIDE_IDS = "$wide";

/** A key of the index, before it is encoded. */
export function countKey(table: string, field: string, kind: string): string {
  return `${table}\0${field}\0${kind}`;
}

/** Looks at the rows themselves and not at the index, so a table whose rows are all deleted is still known. */
export function isKnownTable(read: StateReader, table: string): boolean {
  const [first] = read.table(CELLS).range({ ...rangeUnder(table), limit: 1 });
  return first !== undefined;
}

export function rowCount(read: StateReader, table: string): number {
  // A table without rows has no entry, and `NO_BYTES` is read as zero.
  return readSeqBe(read.table(COUNTS).get(utf8(countKey(table, "id", "string"))) ?? NO_BYTES);
}

export function hasWideIds(read: StateReader, table: string): boolean {
  return read.table(COUNTS).has(utf8(countKey(table, WIDE_IDS, "string")));
}

/** Returns the number of rows for each kind that the field has. */
export function kindsOf(read: StateReader, table: string, field: string): Map<string, number> {
  const range = rangeUnder(`${table}\0${field}`);
  const kindStart = range.gte.length;
  const kinds = new Map<string, number>();
  for (const [key, count] of read.table(COUNTS).range(range))
    kinds.set(decodeUtf8(key, kindStart), readSeqBe(count));
  return kinds;
}

/**
 * Lists a field once for each of its kinds. Writers can invent any number of names, so this list and that of tables
 * have a limit.
 */
export function fieldsOf(read: StateReader, table: string): Field[] {
  const entries = read.table(COUNTS).range({ ...rangeUnder(table), limit: NAME_COUNT_MAX });
  const fields = Array.from(entries, ([key, count]) => {
    const [, name = "", kind = ""] = decodeUtf8(key).split("\0");
    return { name, kind, count: readSeqBe(count) };
  });
  return fields.filter((field) => !isInternal(field));
}

/**
 * The index also counts ids, and the set in which a delete notes the child rows that it has seen. Only a set of that
 * name is internal: a plain value under it is an ordinary field.
 */
function isInternal({ name, kind }: Field): boolean {
  return name === "id" || name === WIDE_IDS || (name === SEEN_FIELD && kind === "set");
}

/**
 * Lists the tables that have rows. It reads one entry of each, and then jumps past its others. The tables of circles
 * need a prefix, and have a limit of their own, so that they crowd out no other.
 */
export function tableNames(read: StateReader, prefix = ""): string[] {
  const names: string[] = [];
  // Without a prefix, it starts at a zero byte, which sorts before every name. An empty key would do as well.
  let gte = utf8(prefix || "\0");
  let circleCount = 0;
  while (names.length - circleCount < NAME_COUNT_MAX) {
    const [first] = read.table(COUNTS).range({ gte, limit: 1 });
    if (first === undefined) break;
    const [key] = first;
    // The key starts with the table and a zero byte, as that of a row does.
    const { table } = rowNameOf(decodeUtf8(key));
    if (!table.startsWith(prefix)) break;
    gte = rangeUnder(table).lt;
    if (isCircleTable(table)) {
      if (prefix === "" || circleCount === CIRCLE_TABLE_COUNT_MAX) continue;
      circleCount += 1;
    }
    names.push(table);
  }
  return names;
}
