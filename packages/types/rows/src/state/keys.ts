/**
 * The registers of a row. They lie side by side, so one range reads the row. Core; no I/O.
 *
 *   table 0 id 0                      → in layout 2: a record, which holds most of the next three; see record.ts
 *   table 0 id 0 "a"                  → the sequence number of the write; a removal deletes the row
 *   table 0 id 0 "b"                  → generation, and the time of creation if it is not that of the write
 *   table 0 id 0 "f" field            → content; see content.ts
 *   table 0 id 0 "s" field 0 element  → "true"
 *
 * Every write to a row writes "a", and a deletion removes nothing else. A value wins over a removal that had not seen it, so
 * an edit beside a deletion keeps the whole row, and an addition to a set wins too.
 */
import { utf8 } from "@lattice/model";
import type { StateRange } from "@lattice/store";

/** The name of the registers. */
export const CELLS = "cells";
/** An index: the keys of the elements that sets have now, so that readers need not skip the removed ones. */
export const ELEMENTS = "elements";

/** An index: the names of the rich texts, so that readers need not skip their updates. */
export const TEXTS = "texts";

export const NO_BYTES: Uint8Array = new Uint8Array();

export const EXISTENCE = "a";
export const BIRTH = "b";
export const FIELD = "f";
export const ELEMENT = "s";

/** The set in which a deleted row keeps what it hides; see parents/seen.ts. Readers do not get it. */
export const SEEN_FIELD = "~seen";

export interface RowName {
  readonly table: string;
  readonly id: string;
}

/** One text for a table and an id. It is also the event of a write to that row. */
export function rowKey({ table, id }: RowName): string {
  return `${table}\0${id}`;
}

/** Takes a `rowKey`, or the text of a register's key. */
export function rowNameOf(key: string): RowName {
  const [table = "", id = ""] = key.split("\0", 2);
  return { table, id };
}

export function cellKey({ table, id }: RowName, cell: string): Uint8Array {
  return utf8(`${table}\0${id}\0${cell}`);
}

/** The end of the key of a field, or of an element if that is not empty. */
export function cellName({
  field,
  element = "",
}: {
  readonly field: string;
  readonly element?: string;
}): string {
  return element === "" ? FIELD + field : `${ELEMENT}${field}\0${element}`;
}

export function isElementKey(key: Uint8Array): boolean {
  return key[cellNameStart(key)] === ELEMENT.charCodeAt(0);
}

export function isRecordKey(key: Uint8Array): boolean {
  return key.at(-1) === 0;
}

/** Where the key of the record ends, and the name of the cell begins. */
export function cellNameStart(key: Uint8Array): number {
  return key.indexOf(0, key.indexOf(0) + 1) + 1;
}

/** The keys that continue `start` with a zero. */
export function rangeUnder(
  start: string,
): StateRange & { readonly gte: Uint8Array; readonly lt: Uint8Array } {
  return { gte: utf8(`${start}\0`), lt: utf8(`${start}\x01`) };
}
