/**
 * Keys whose bytes sort as `compareValues` sorts values. They are texts with one letter for each byte, as `bytesKey` makes
 * them. A key is a rank and then the value. A zero follows it in the index. Core; no I/O.
 */
import { SORTED_UNIT_COUNT_MAX } from "../limits.ts";
import type { Json } from "../query.ts";

export const RANK = {
  null: "\x01",
  false: "\x02",
  true: "\x03",
  number: "\x04",
  string: "\x05",
  other: "\x06",
  /** Before the key of an element of a set. */
  element: "\x07",
  text: "\x08",
} as const;

/** Ends the key of a text that goes on. */
const CUT = "\x01";
const BITS = new DataView(new ArrayBuffer(8));
const PRINTABLE = /^[ -~]*$/;

export function sortKey(value: Json): string {
  if (typeof value === "string") return RANK.string + textKey(value);
  if (typeof value === "number") return RANK.number + numberKey(value);
  if (typeof value === "boolean") return value ? RANK.true : RANK.false;
  return value === null ? RANK.null : RANK.other;
}

/** Whether values that differ can share this key. */
export function isCut(key: string): boolean {
  return key[0] === RANK.string && key.endsWith(CUT);
}

/** Encodes a text without the units 0 and 1. UTF-8 would sort by code points, and not by UTF-16 code units. */
export function encodeUnits(text: string): string {
  if (PRINTABLE.test(text)) return text;
  let key = "";
  for (let at = 0; at < text.length; at++) {
    const unit = text.charCodeAt(at);
    key +=
      unit < 0x80
        ? text[at]
        : String.fromCharCode(0x80 | (unit >> 14), 0x80 | ((unit >> 7) & 0x7f), 0x80 | (unit & 0x7f));
  }
  return key;
}

export function decodeUnits(key: string): string {
  return key.replace(/[\x80-\xff]{3}/g, (bytes) => {
    const bits = (at: number): number => bytes.charCodeAt(at) & 0x7f;
    return String.fromCharCode((bits(0) << 14) | (bits(1) << 7) | bits(2));
  });
}

function textKey(text: string): string {
  const lengthMax = Math.min(text.length, SORTED_UNIT_COUNT_MAX);
  let length = 0;
  while (length < lengthMax && text.charCodeAt(length) > 1) length++;
  return length === text.length ? encodeUnits(text) : encodeUnits(text.slice(0, length)) + CUT;
}

function numberKey(value: number): string {
  // Adding 0 turns -0 into 0.
  BITS.setFloat64(0, value + 0);
  let key = "";
  for (let at = 0; at < 8; at++)
    key += String.fromCharCode(BITS.getUint8(at) ^ (value < 0 ? 0xff : at === 0 ? 0x80 : 0));
  return key;
}
