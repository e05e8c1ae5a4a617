/**
 * The ids that an import makes for lines without one. Tables have held them since release 0.3, so nothing here may
 * change. They find a line's row again even after somebody has edited it.
 *
 *   id by content   "r" ‖ a number that keeps the rows in order [8] ‖ hash of the cells as written [13]
 *   id by place     hash of file and table [13] ‖ number of the line [9]
 *
 * Lengths are in characters. In an `@author` table, the prefix of the person comes first.
 */
import { sha256, toHex, utf8 } from "@lattice/model";
import type { Json } from "../row.ts";

const ID_BY_CONTENT = /^r(\d{8})([0-9a-f]{13})$/;
/** Stored ids depend on this form, so it must not follow the grammar of amounts. */
const COMMA_NUMBER = /^[-+\u2212]?(\d+|[1-9]\d{0,2}([.' \u00a0\u202f]\d{3})+)(,\d+)?(e[-+]?\d+)?$/i;

export function encodeIdByContent(number: number, hash: string): string {
  return `r${String(number).padStart(8, "0")}${hash}`;
}

/** Returns undefined for an id of another form. */
export function decodeIdByContent(id: string): { number: number; hash: string } | undefined {
  const match = ID_BY_CONTENT.exec(id);
  return match === null ? undefined : { number: Number(match[1]), hash: match[2]! };
}

/** Returns a function that gives the id for the number of a line. */
export function idsByPlace(file: Uint8Array, table: string): (line: number) => string {
  const start = shortHash(`${toHex(sha256(file))} ${table}`);
  return (line) => start + String(line).padStart(9, "0");
}

/**
 * Returns a text that is equal for equal values in the named fields. It ignores the order of the names, spaces around a
 * text, how Unicode encodes accents, and whether a number in a text has a decimal comma.
 */
export function contentOf(names: readonly string[], valueOf: (name: string) => Json | undefined): string {
  const pairs = names.toSorted().map((name) => [name, valueOf(name)]);
  return JSON.stringify(
    pairs.filter(([, value]) => value !== undefined),
    (_name, value: unknown) => (typeof value === "string" ? withPoint(value).trim().normalize() : value),
  );
}

export function shortHash(text: string): string {
  return toHex(sha256(utf8(text))).slice(0, 13);
}

function withPoint(text: string): string {
  const hasDecimalComma = text.includes(",") && COMMA_NUMBER.test(text.trim());
  return hasDecimalComma ? text.replace(/[.'\s]/g, "").replace(",", ".") : text;
}
