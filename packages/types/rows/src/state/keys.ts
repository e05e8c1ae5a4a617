/**
 * The registers of a row. They lie side by side, so one range reads the row. Core; no I/O.
 *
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

export const EXISTENCE = "a";
export const BIRTH = "b";
export const FIELD = "f";
export const ELEMENT = "s";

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
export function cellOf({
  field,
  element = "",
}: {
  readonly field: string;
  readonly element?: string;
}): string {
  return element === "" ? FIELD + field : `${ELEMENT}${field}\0${element}`;
}

export function isElementKey(key: Uint8Array): boolean {
  return textOf(key).split("\0")[2]![0] === ELEMENT;
}

/** The keys that continue `start` with a zero. */
export function below(start: string): StateRange & { readonly gte: Uint8Array; readonly lt: Uint8Array } {
  return { gte: utf8(`${start}\0`), lt: utf8(`${start}\x01`) };
}

const decoder = new TextDecoder("utf-8", { ignoreBOM: true });
/** A decoder is slower for shorter texts. */
const SHORT_BYTES = 12;

export function textOf(bytes: Uint8Array, from = 0): string {
  if (bytes.length - from <= SHORT_BYTES) {
    let text = "";
    for (let at = from; at < bytes.length && bytes[at]! < 0x80; at++) text += String.fromCharCode(bytes[at]!);
    if (text.length === bytes.length - from) return text;
  }
  return decoder.decode(from === 0 ? bytes : bytes.subarray(from));
}
